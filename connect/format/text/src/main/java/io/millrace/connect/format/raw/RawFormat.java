package io.millrace.connect.format.raw;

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
import io.millrace.connect.format.Utf8;
import io.millrace.connect.host.HostedFormats;
import io.millrace.data.Batch;
import io.millrace.data.BytesColumn;
import io.millrace.data.BytesColumnBuilder;
import io.millrace.data.NotNativeException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarCharType;

/** {@code 'format' = 'raw'}, a single column. Flink's classes convert numbers, and events in other character sets than UTF-8. */
public final class RawFormat implements Format {
    private static final ConfigOption<String> ENDIANNESS =
            ConfigOptions.key("endianness").stringType().defaultValue("big-endian");

    @Override
    public String identifier() {
        return "raw";
    }

    @Override
    public Supplier<Decoder> decoders(TableOptions options, DecoderRequest request) {
        return isPlain(options, request.type())
                ? decoders(request, false)
                : ofFlink().decoders(options, request);
    }

    /** @param isStrict whether text with invalid bytes is refused */
    private static Supplier<Decoder> decoders(DecoderRequest request, boolean isStrict) {
        boolean text = isText(request.type());
        int column = request.columns().get(0);
        boolean needed = request.needed().get(0);
        return () -> (bytes, from, to, into, rowEnd) -> {
            if (column >= 0) {
                BytesColumnBuilder builder = (BytesColumnBuilder) into.column(column);
                if (!needed) {
                    builder.appendNull();
                } else if (text && Utf8.firstInvalid(bytes, from, to) < to) {
                    if (isStrict) {
                        Utf8.check(bytes, from, to);
                    }
                    builder.appendInternal(new String(bytes, from, to - from, StandardCharsets.UTF_8)
                            .getBytes(StandardCharsets.UTF_8)); // with the replacement character, as in Flink
                } else {
                    builder.append(bytes, from, to);
                }
            }
            rowEnd.endRow(into, Batch.INSERT);
        };
    }

    /** A line is a text. */
    @Override
    public FoundTable find(TableOptions given, List<FileSample> files) {
        return new FoundTable(
                List.of(new FoundTable.Column("line", VarCharType.STRING_TYPE)), Map.of(), List.of(), List.of());
    }

    @Override
    public FileFormat files(TableOptions options, DecoderRequest request) {
        checkForFiles(options, request.type());
        return FileFormat.lines(isText(request.type()) ? CharacterSets.of(options) : null, decoders(request, true));
    }

    @Override
    public Supplier<Encoder> fileEncoders(TableOptions options, EncoderRequest request) {
        checkForFiles(options, request.type());
        CharacterSets.written(options);
        return encoders(options, request);
    }

    @Override
    public Supplier<Encoder> encoders(TableOptions options, EncoderRequest request) {
        if (!isPlain(options, request.type())) {
            return ofFlink().encoders(options, request);
        }
        int column = request.columns().get(0);
        return () -> (batch, row, into) -> {
            BytesColumn values = (BytesColumn) batch.column(column);
            into.put(values.bytes(), values.start(row), values.end(row));
        };
    }

    /** Whether the bytes of an event are those of its column. */
    private static boolean isPlain(TableOptions options, RowType type) {
        options.get(ENDIANNESS);
        boolean isUtf8 = CharacterSets.of(options).equals(StandardCharsets.UTF_8);
        if (type.getFieldCount() != 1) {
            throw options.wrong("format 'raw' has one column, not " + type.getFieldCount(), "Declare a single one.");
        }
        return isText(type) ? isUtf8 : type.getTypeAt(0).is(LogicalTypeFamily.BINARY_STRING);
    }

    private static boolean isText(RowType type) {
        return type.getTypeAt(0).is(LogicalTypeFamily.CHARACTER_STRING);
    }

    private static void checkForFiles(TableOptions options, RowType type) {
        if (!isPlain(options, type) && !isText(type)) {
            throw new NotNativeException(
                    "type " + type.getTypeAt(0) + " in files of format 'raw'",
                    "Declare the column as text, or use the format 'csv'.");
        }
    }

    private static Format ofFlink() {
        return new HostedFormats(RawFormat.class.getClassLoader()).find("raw").orElseThrow();
    }
}
