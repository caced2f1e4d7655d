package io.millrace.connect.protobuf;

import io.millrace.connect.TableOptions;
import io.millrace.connect.format.BinaryEventFormat;
import io.millrace.connect.format.Decoder;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.format.Encoder;
import io.millrace.connect.format.EncoderRequest;
import io.millrace.data.Values;
import java.util.function.Supplier;

/** {@code 'format' = 'protobuf'}: messages of a class that protoc has made. */
public final class ProtobufFormat implements BinaryEventFormat {
    @Override
    public String identifier() {
        return "protobuf";
    }

    @Override
    public Supplier<Decoder> decoders(TableOptions options, DecoderRequest request) {
        ProtobufOptions read = ProtobufOptions.read(options);
        new ProtobufDecoder(request, read); // refuses what cannot be read
        return () -> new ProtobufDecoder(request, read);
    }

    @Override
    public Supplier<Encoder> encoders(TableOptions options, EncoderRequest request) {
        ProtobufOptions read = ProtobufOptions.read(options);
        new MessageWriter(read.message(), request.type(), read.nullLiteral());
        return () -> {
            MessageWriter writer = new MessageWriter(read.message(), request.type(), read.nullLiteral());
            return (batch, row, into) -> writer.write(
                    field -> Values.get(
                            batch.column(request.columns().get(field)),
                            request.type().getTypeAt(field),
                            row),
                    into);
        };
    }
}
