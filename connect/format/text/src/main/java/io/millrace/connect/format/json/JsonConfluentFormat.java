package io.millrace.connect.format.json;

import io.millrace.connect.TableOptions;
import io.millrace.connect.format.BinaryEventFormat;
import io.millrace.connect.format.Decoder;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.format.Encoder;
import io.millrace.connect.format.EncoderRequest;
import io.millrace.connect.registry.RegistryOptions;
import io.millrace.connect.registry.WrittenSchema;
import java.util.function.Supplier;

/**
 * {@code 'format' = 'json-confluent'}: JSON that begins with the id of its schema, which is in a registry. To read it nobody needs the
 * schema; {@code json} reads it, too.
 */
public final class JsonConfluentFormat implements BinaryEventFormat {
    @Override
    public String identifier() {
        return "json-confluent";
    }

    @Override
    public Supplier<Decoder> decoders(TableOptions options, DecoderRequest request) {
        RegistryOptions.read(options);
        options.find(RegistryOptions.SUBJECT); // of writing
        options.find(RegistryOptions.SCHEMA);
        return new JsonFormat().decoders(options, request);
    }

    @Override
    public Supplier<Encoder> encoders(TableOptions options, EncoderRequest request) {
        Supplier<Encoder> json = new JsonFormat().encoders(options, request);
        WrittenSchema schema = new WrittenSchema(
                options,
                "JSON",
                options.find(RegistryOptions.SCHEMA).orElseGet(() -> JsonSchemaOfTable.of(request.type())));
        return () -> {
            Encoder encoder = json.get();
            return (batch, row, into) -> {
                schema.writeHeader(into);
                encoder.encode(batch, row, into);
            };
        };
    }
}
