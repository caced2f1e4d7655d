package io.millrace.connect.avro;

import io.millrace.connect.TableOptions;
import io.millrace.connect.avro.AvroWriter.Place;
import io.millrace.connect.format.BinaryEventFormat;
import io.millrace.connect.format.Decoder;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.format.Encoder;
import io.millrace.connect.format.EncoderRequest;
import io.millrace.connect.registry.EventSchemas;
import io.millrace.connect.registry.RegistryOptions;
import io.millrace.connect.registry.SchemaRegistry;
import java.util.function.Supplier;
import org.apache.avro.Schema;

/** {@code 'format' = 'avro-confluent'}: records that begin with the id of their schema, which is in a registry. */
public final class AvroConfluentFormat implements BinaryEventFormat {
    @Override
    public String identifier() {
        return "avro-confluent";
    }

    @Override
    public Supplier<Decoder> decoders(TableOptions options, DecoderRequest request) {
        SchemaRegistry registry = new SchemaRegistry(RegistryOptions.read(options));
        options.find(RegistryOptions.SUBJECT); // of writing
        Schema given = TableSchema.given(options).orElse(null);
        return () -> new RegistryAvroDecoder(new EventSchemas<>(
                registry, "AVRO", schema -> AvroProgram.of(AvroSchemas.ofEvent(schema), given, request)));
    }

    @Override
    public Supplier<Encoder> encoders(TableOptions options, EncoderRequest request) {
        TableSchema schema = TableSchema.of(options, AvroSchemas.ofTable(request.type()));
        Place root = AvroWriters.place("", schema.schema(), request.type());
        int[] columns = request.columns().stream().mapToInt(Integer::intValue).toArray();
        return () -> (batch, row, into) -> {
            schema.writeHeader(into);
            root.writeRow(batch, row, columns, into);
        };
    }
}
