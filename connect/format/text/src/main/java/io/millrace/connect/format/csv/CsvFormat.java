package io.millrace.connect.format.csv;

import io.millrace.connect.TableOptions;
import io.millrace.connect.format.ByteSink;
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
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.formats.csv.CsvFormatOptions;

/** {@code 'format' = 'csv'}. */
public final class CsvFormat implements Format {
    /** Of files only, and with the name that Flink gives it after 2.3. */
    private static final ConfigOption<Boolean> IGNORE_FIRST_LINE =
            ConfigOptions.key("ignore-first-line").booleanType().noDefaultValue();

    @Override
    public String identifier() {
        return "csv";
    }

    @Override
    public Supplier<Decoder> decoders(TableOptions options, DecoderRequest request) {
        CsvOptions read = CsvOptions.read(options);
        CsvColumns columns = CsvColumns.declared(request.type().getFieldCount());
        new CsvDecoder(request, read, columns); // refuses types that have no form in CSV
        return () -> new CsvDecoder(request, read, columns);
    }

    @Override
    public Supplier<Encoder> encoders(TableOptions options, EncoderRequest request) {
        CsvOptions read = CsvOptions.written(options);
        new CsvEncoder(request, read);
        return () -> new CsvEncoder(request, read);
    }

    @Override
    public FileFormat files(TableOptions options, DecoderRequest request) {
        CsvOptions read = CsvOptions.read(options);
        new CsvDecoder(request, read, CsvColumns.declared(request.type().getFieldCount()));
        return new CsvFileFormat(
                request,
                read,
                CharacterSets.of(options),
                options.find(CsvFormatOptions.FIELD_DELIMITER).isPresent(),
                options.find(IGNORE_FIRST_LINE).orElse(null));
    }

    @Override
    public FoundTable find(TableOptions given, List<FileSample> files) {
        return new CsvInference(
                        files,
                        CsvOptions.read(given),
                        given.find(CsvFormatOptions.FIELD_DELIMITER).isPresent(),
                        given.find(IGNORE_FIRST_LINE).orElse(null))
                .find();
    }

    /** With {@code ignore-first-line}, files begin with the names of their columns. */
    @Override
    public byte[] fileHeader(TableOptions options, EncoderRequest request) {
        CharacterSets.written(options);
        if (!options.find(IGNORE_FIRST_LINE).orElse(false)) {
            return new byte[0];
        }
        ByteSink header = new ByteSink();
        new CsvEncoder(request, CsvOptions.read(options))
                .encodeNames(request.type().getFieldNames(), header);
        header.put((byte) '\n');
        return header.toByteArray();
    }
}
