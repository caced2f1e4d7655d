package io.millrace.connect.format.json;

import io.millrace.connect.TableOptions;
import io.millrace.connect.format.CharacterSets;
import io.millrace.connect.format.Decoder;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.format.Encoder;
import io.millrace.connect.format.EncoderRequest;
import io.millrace.connect.format.FileFormat;
import io.millrace.connect.format.FileSample;
import io.millrace.connect.format.Format;
import io.millrace.connect.format.FoundTable;
import java.util.List;
import java.util.function.Supplier;

/** {@code 'format' = 'json'}. */
public final class JsonFormat implements Format {
    @Override
    public String identifier() {
        return "json";
    }

    @Override
    public Supplier<Decoder> decoders(TableOptions options, DecoderRequest request) {
        JsonOptions read = JsonOptions.read(options);
        new JsonDecoder(request, read); // refuses types that have no form in JSON
        return () -> new JsonDecoder(request, read);
    }

    @Override
    public Supplier<Encoder> encoders(TableOptions options, EncoderRequest request) {
        JsonOptions read = JsonOptions.read(options);
        new JsonEncoder(request, read);
        return () -> new JsonEncoder(request, read);
    }

    @Override
    public FileFormat files(TableOptions options, DecoderRequest request) {
        return new JsonFileFormat(CharacterSets.of(options), decoders(options, request));
    }

    @Override
    public FoundTable find(TableOptions given, List<FileSample> files) {
        JsonOptions.read(given);
        return JsonInference.find(files);
    }

    @Override
    public byte[] fileHeader(TableOptions options, EncoderRequest request) {
        CharacterSets.written(options);
        return new byte[0];
    }
}
