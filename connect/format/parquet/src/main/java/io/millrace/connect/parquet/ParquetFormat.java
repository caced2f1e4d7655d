package io.millrace.connect.parquet;

import io.millrace.connect.TableOptions;
import io.millrace.connect.format.Decoder;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.format.Encoder;
import io.millrace.connect.format.EncoderRequest;
import io.millrace.connect.format.FileFinisher;
import io.millrace.connect.format.FileFormat;
import io.millrace.connect.format.FileSample;
import io.millrace.connect.format.Format;
import io.millrace.connect.format.FoundTable;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.parquet.hadoop.ParquetFileReader;
import org.apache.parquet.hadoop.metadata.CompressionCodecName;

/** {@code 'format' = 'parquet'}, for files. */
public final class ParquetFormat implements Format {
    static final ConfigOption<Boolean> UTC =
            ConfigOptions.key("utc-timezone").booleanType().defaultValue(false);

    static final ConfigOption<String> COMPRESSION =
            ConfigOptions.key("compression").stringType().defaultValue("SNAPPY");

    @Override
    public String identifier() {
        return "parquet";
    }

    @Override
    public Supplier<Decoder> decoders(TableOptions options, DecoderRequest request) {
        throw notOfEvents(options);
    }

    @Override
    public Supplier<Encoder> encoders(TableOptions options, EncoderRequest request) {
        throw notOfEvents(options);
    }

    private static MillraceException notOfEvents(TableOptions options) {
        return options.wrong(
                "format 'parquet' is a file format, and cannot encode single events",
                "Use it with the connector 'filesystem'.");
    }

    @Override
    public FileFormat files(TableOptions options, DecoderRequest request) {
        ZoneId zone = ParquetValue.zone(options.get(UTC));
        codec(options);
        return FileFormat.rows(file -> new ParquetRows(file, request, zone));
    }

    @Override
    public Supplier<Encoder> fileEncoders(TableOptions options, EncoderRequest request) {
        options.get(UTC);
        return RowLog.encoders(options.table(), request);
    }

    @Override
    public FileFinisher fileFinisher(TableOptions options, EncoderRequest request) {
        ParquetField.schema(request.type()); // refuses types that have no form in Parquet
        return new RowLog(options.table(), request.type(), codec(options));
    }

    private static CompressionCodecName codec(TableOptions options) {
        String name = options.get(COMPRESSION).toUpperCase(Locale.ROOT);
        return switch (name) {
            case "SNAPPY", "ZSTD", "GZIP", "LZ4_RAW", "UNCOMPRESSED" -> CompressionCodecName.valueOf(name);
            default ->
                throw options.wrong(
                        "compression of format 'parquet' is '" + name + "'",
                        "It can be SNAPPY, ZSTD, GZIP, LZ4_RAW or UNCOMPRESSED.");
        };
    }

    /** The columns of all files that were looked into: of some, the newest may have more. */
    @Override
    public FoundTable find(TableOptions given, List<FileSample> files) {
        Map<String, LogicalType> columns = new LinkedHashMap<>();
        long rows = 0;
        for (FileSample sample : files) {
            try (ParquetFileReader file = ParquetRows.open(sample.file())) {
                file.getFileMetaData()
                        .getSchema()
                        .getFields()
                        .forEach(column -> columns.putIfAbsent(column.getName(), ParquetTypes.sql(column)));
                rows += file.getRecordCount();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return new FoundTable(
                columns.entrySet().stream()
                        .map(column -> new FoundTable.Column(column.getKey(), column.getValue()))
                        .toList(),
                Map.of(),
                List.of(),
                files.size() == 1
                        ? List.of(String.format(Locale.ROOT, "%,d row%s", rows, rows == 1 ? "" : "s"))
                        : List.of());
    }
}
