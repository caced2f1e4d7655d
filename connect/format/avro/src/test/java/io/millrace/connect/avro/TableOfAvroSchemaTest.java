package io.millrace.connect.avro;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.connect.registry.RegisteredSchema;
import io.millrace.connect.registry.TableOfSchema;
import java.util.List;
import org.junit.jupiter.api.Test;

class TableOfAvroSchemaTest {
    private static final String SALE = """
            {"type": "record", "name": "Sale", "fields": [
              {"name": "id", "type": "long", "doc": "The number on the receipt"},
              {"name": "kind", "type": {"type": "enum", "name": "Kind", "symbols": ["A", "B"]}},
              {"name": "price", "type": ["null", {"type": "bytes", "logicalType": "decimal", "precision": 10, "scale": 2}]},
              {"name": "sold", "type": {"type": "long", "logicalType": "timestamp-micros"}},
              {"name": "changed", "type": {"type": "long", "connect.name": "io.debezium.time.MicroTimestamp"}},
              {"name": "day", "type": {"type": "int", "logicalType": "date"}},
              {"name": "tags", "type": {"type": "map", "values": {"type": "array", "items": "int"}}},
              {"name": "before", "type": ["null", "Sale"]},
              {"name": "any", "type": ["string", {"type": "array", "items": "int"}]},
              {"name": "buyer", "type": {"type": "record", "name": "Person", "fields": [
                {"name": "name", "type": "string"}, {"name": "friend", "type": ["null", "Person"]}]}}]}""";

    private static TableOfSchema.Description describe(String schema) {
        return new TableOfAvroSchema().describe(new RegisteredSchema(1, "AVRO", schema, List.of()));
    }

    @Test
    void givesEachFieldTheTypeThatReadsIt() {
        TableOfSchema.Description table = describe(SALE);
        assertThat(table.format()).isEqualTo("avro-confluent");
        assertThat(table.columns())
                .extracting(column -> column.name() + " " + column.type().asSummaryString())
                .containsExactly(
                        "id BIGINT",
                        "kind STRING",
                        "price DECIMAL(10, 2)",
                        "sold TIMESTAMP(3)",
                        "changed TIMESTAMP(3)",
                        "day DATE",
                        "tags MAP<STRING, ARRAY<INT>>",
                        "buyer ROW<`name` STRING>");
        assertThat(table.columns().get(0).comment()).isEqualTo("The number on the receipt");
        assertThat(table.notes())
                .containsExactly(
                        "'before' is left out: SQL has no matching type.",
                        "'any' is left out: SQL has no matching type.");
    }

    @Test
    void takesTheRowOutOfAChange() {
        TableOfSchema.Description table = describe("""
                {"type": "record", "name": "Envelope", "fields": [
                  {"name": "before", "type": ["null", {"type": "record", "name": "Value", "fields": [
                    {"name": "id", "type": "long"}]}]},
                  {"name": "after", "type": ["null", "Value"]}, {"name": "op", "type": "string"}]}""");
        assertThat(table.format()).isEqualTo("debezium-avro-confluent");
        assertThat(table.columns()).extracting(TableOfSchema.Column::name).containsExactly("id");
    }
}
