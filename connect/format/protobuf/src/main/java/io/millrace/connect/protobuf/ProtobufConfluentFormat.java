package io.millrace.connect.protobuf;

import io.millrace.connect.TableOptions;
import io.millrace.connect.format.BinaryEventFormat;
import io.millrace.connect.format.ByteSink;
import io.millrace.connect.format.Decoder;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.format.Encoder;
import io.millrace.connect.format.EncoderRequest;
import io.millrace.connect.registry.RegistryOptions;
import io.millrace.connect.registry.SchemaHeader;
import io.millrace.connect.registry.SchemaRegistry;
import io.millrace.data.Batch;
import io.millrace.data.Values;
import java.util.function.Supplier;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** {@code 'format' = 'protobuf-confluent'}: messages that begin with the id of their schema, which is in a registry. */
public final class ProtobufConfluentFormat implements BinaryEventFormat {
    @Override
    public String identifier() {
        return "protobuf-confluent";
    }

    @Override
    public Supplier<Decoder> decoders(TableOptions options, DecoderRequest request) {
        SchemaRegistry registry = SchemaRegistry.withDescriptors(RegistryOptions.read(options));
        options.find(RegistryOptions.SUBJECT); // of writing
        return () -> new RegistryProtobufDecoder(registry, request);
    }

    @Override
    public Supplier<Encoder> encoders(TableOptions options, EncoderRequest request) {
        RegisteredMessage message = new RegisteredMessage(options, request.type());
        return () -> new MessageEncoder(message, request);
    }

    /** Asks for its schema when the first event is there. */
    private static final class MessageEncoder implements Encoder {
        private final RegisteredMessage message;
        private final EncoderRequest request;
        private @Nullable MessageWriter writer;
        private int id;

        MessageEncoder(RegisteredMessage message, EncoderRequest request) {
            this.message = message;
            this.request = request;
        }

        @Override
        public void encode(Batch batch, int row, ByteSink into) {
            RowType type = request.type();
            MessageWriter known = writer;
            if (known == null) {
                id = message.get().id();
                known = MessageWriter.ofRegistered(message.get().message(), type);
                writer = known;
            }
            SchemaHeader.write(id, into);
            MessagePlace.writeFirst(into);
            known.write(
                    field -> Values.get(batch.column(request.columns().get(field)), type.getTypeAt(field), row), into);
        }
    }
}
