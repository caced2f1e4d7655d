package io.millrace.connect.avro;

import io.millrace.connect.TableOptions;
import io.millrace.connect.avro.AvroWriter.Place;
import io.millrace.connect.avro.DebeziumAvroDecoder.Envelope;
import io.millrace.connect.format.BinaryEventFormat;
import io.millrace.connect.format.Decoder;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.format.Encoder;
import io.millrace.connect.format.EncoderRequest;
import io.millrace.connect.registry.EventSchemas;
import io.millrace.connect.registry.RegistryOptions;
import io.millrace.connect.registry.SchemaRegistry;
import io.millrace.data.Batch;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.avro.Schema;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarCharType;
import org.apache.flink.types.RowKind;

/** {@code 'format' = 'debezium-avro-confluent'}: changes of a database, in records as those of {@code avro-confluent}. */
public final class DebeziumAvroFormat implements BinaryEventFormat {
    private static final StringData CREATED = StringData.fromString("c");
    private static final StringData DELETED = StringData.fromString("d");

    @Override
    public String identifier() {
        return "debezium-avro-confluent";
    }

    @Override
    public Set<RowKind> decodedRowKinds(TableOptions options) {
        return EnumSet.allOf(RowKind.class);
    }

    @Override
    public Set<RowKind> encodedRowKinds(TableOptions options) {
        return EnumSet.allOf(RowKind.class);
    }

    @Override
    public Supplier<Decoder> decoders(TableOptions options, DecoderRequest request) {
        SchemaRegistry registry = new SchemaRegistry(RegistryOptions.read(options));
        options.find(RegistryOptions.SUBJECT); // of writing
        Schema given = TableSchema.given(options).orElse(null);
        return () -> new DebeziumAvroDecoder(new EventSchemas<>(
                registry, "AVRO", schema -> Envelope.of(AvroSchemas.ofEvent(schema), given, request)));
    }

    /** A change of a row is written as the old one's end and the new one's beginning, as in Flink. */
    @Override
    public Supplier<Encoder> encoders(TableOptions options, EncoderRequest request) {
        RowType row = (RowType) request.type().copy(true);
        RowType change = RowType.of(
                new org.apache.flink.table.types.logical.LogicalType[] {
                    row, row, new VarCharType(VarCharType.MAX_LENGTH)
                },
                new String[] {"before", "after", "op"});
        TableSchema schema = TableSchema.of(options, AvroSchemas.ofTable(change));
        Place root = AvroWriters.place("", schema.schema(), change);
        List<Place> parts = AvroWriters.fields(AvroSchemas.withoutNull(schema.schema()), change);
        Place before = parts.get(0);
        Place after = parts.get(1);
        Place operation = parts.get(2);
        int[] columns = request.columns().stream().mapToInt(Integer::intValue).toArray();
        return () -> (batch, index, into) -> {
            schema.writeHeader(into);
            root.beginValue(into);
            if (Batch.isAddition(batch.rowKind(index))) {
                before.writeNull(into);
                after.writeRow(batch, index, columns, into);
                operation.write(CREATED, into);
            } else {
                before.writeRow(batch, index, columns, into);
                after.writeNull(into);
                operation.write(DELETED, into);
            }
        };
    }
}
