package io.millrace.registry.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.testkit.NodePackage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Registry clients of Node.js: they register schemas, write events with them and read those. */
@Tag("programs")
class NodeClientsTest {
    private static EmbeddedBroker broker;
    private static RegistryServer server;

    @BeforeAll
    static void start() {
        broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
        server = RegistryServer.start(
                RegistryOptions.over(broker.bootstrapServers()).withPort(0));
    }

    @AfterAll
    static void stop() {
        server.close();
        broker.close();
    }

    @Test
    void servesKafkajs() throws Exception {
        NodePackage node = NodePackage.install("kafkajs-registry", "@kafkajs/confluent-schema-registry@4.1.0");

        String printed = node.run("""
                const { SchemaRegistry, SchemaType } = require('@kafkajs/confluent-schema-registry');
                const open = () => new SchemaRegistry({ host: process.argv[1] });
                const record = fields => JSON.stringify({ type: 'record', name: 'R', namespace: 'n', fields });
                const a = { name: 'a', type: 'int' };
                const schemas = [
                  { type: SchemaType.AVRO, schema: record([a]) },
                  { type: SchemaType.JSON, schema: '{"type": "object", "properties": {"a": {"type": "integer"}}}' },
                  { type: SchemaType.PROTOBUF, schema: 'syntax = "proto3"; message R { int32 a = 1; }' }];
                (async () => {
                  for (const schema of schemas) {
                    const { id } = await open().register(schema, { subject: schema.type });
                    const event = await open().encode(id, { a: 7 });
                    console.log(schema.type, event.readInt32BE(1) === id, (await open().decode(event)).a);
                  }
                  const wrong = { type: SchemaType.AVRO, schema: record([a, { name: 'b', type: 'int' }]) };
                  await open().register(wrong, { subject: 'AVRO' }).catch(e => console.log(e.status, e.message));
                  console.log(await open().getLatestSchemaId('AVRO') > 0);
                })().catch(e => { console.error(e); process.exit(1); });
                """, server.url());

        assertThat(printed.lines().toList())
                .startsWith("AVRO true 7", "JSON true 7", "PROTOBUF true 7")
                .endsWith("true")
                .anyMatch(line -> line.contains("409") && line.contains("field 'b'"));
    }

    /** 170 MB of libraries for all clouds come along, so it is only run when somebody asks for it. */
    @Test
    @EnabledIfSystemProperty(named = "confluent.node", matches = "true")
    void servesConfluentsClientForNode() throws Exception {
        NodePackage node = NodePackage.install("confluent-registry", "@confluentinc/schemaregistry@1.10.1");

        String printed = node.run("""
                const sr = require('@confluentinc/schemaregistry');
                const { TimestampSchema } = require('@bufbuild/protobuf/wkt');
                const open = () => new sr.SchemaRegistryClient({ baseURLs: [process.argv[1]] });
                const write = { autoRegisterSchemas: false, useLatestVersion: true };
                (async () => {
                  const avro = { schemaType: 'AVRO', schema: '{"type":"record","name":"R","fields":[{"name":"a","type":"int"}]}' };
                  await open().register('avro-value', avro);
                  let event = await new sr.AvroSerializer(open(), sr.SerdeType.VALUE, write).serialize('avro', { a: 7 });
                  console.log('AVRO', (await new sr.AvroDeserializer(open(), sr.SerdeType.VALUE, {}).deserialize('avro', event)).a);

                  const json = { schemaType: 'JSON', schema: '{"type":"object","properties":{"a":{"type":"integer"}}}' };
                  await open().register('json-value', json);
                  event = await new sr.JsonSerializer(open(), sr.SerdeType.VALUE, write).serialize('json', { a: 7 });
                  console.log('JSON', (await new sr.JsonDeserializer(open(), sr.SerdeType.VALUE, {}).deserialize('json', event)).a);

                  const serializer = new sr.ProtobufSerializer(open(), sr.SerdeType.VALUE, { autoRegisterSchemas: true });
                  serializer.registry.add(TimestampSchema);
                  event = await serializer.serialize('proto', { $typeName: 'google.protobuf.Timestamp', seconds: 7n, nanos: 0 });
                  const read = await new sr.ProtobufDeserializer(open(), sr.SerdeType.VALUE, {}).deserialize('proto', event);
                  console.log('PROTOBUF', String(read.seconds));

                  await open().getLatestSchemaMetadata('nobody').catch(e => console.log(e.status, e.errorCode));
                  console.log(await open().getCompatibility('avro-value').catch(e => e.errorCode));
                })().catch(e => { console.error(e); process.exit(1); });
                """, server.url());

        assertThat(printed.lines().toList()).containsExactly("AVRO 7", "JSON 7", "PROTOBUF 7", "404 40401", "40408");
    }
}
