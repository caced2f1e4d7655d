package io.millrace.connect.file;

import io.millrace.base.Json;
import io.millrace.connect.TableOptions;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.Decoder;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.format.Formats;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.Column;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.TableDefinition;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.types.logical.RowType;

/**
 * The columns that folders such as {@code region=east} give. Those of {@code PARTITIONED BY} come only from there; any other gets its
 * folder's value where a row has none.
 *
 * @param nullName stands for NULL in the name of a folder
 */
record FolderColumns(SourceRequest request, Path root, String nullName) {
    private static final String NULL_OF_HIVE = "__HIVE_DEFAULT_PARTITION__";

    /** The columns that are read from within files. */
    RowType storedType() {
        RowType declared = request.table().physicalType();
        return new RowType(
                declared.isNullable(),
                declared.getFields().stream()
                        .filter(field -> !request.table().partitionKeys().contains(field.getName()))
                        .toList());
    }

    /** The positions of the other columns in a batch. */
    int[] partitionColumns() {
        return IntStream.range(0, request.physicalColumnCount())
                .filter(column -> request.table().partitionKeys().contains(name(column)))
                .toArray();
    }

    /** Whether a file has a folder for each column of {@code PARTITIONED BY}. As in Flink, no other file is part of the table. */
    boolean isInPartition(Path file) {
        List<String> keys = request.table().partitionKeys();
        return keys.isEmpty() || texts(file).keySet().containsAll(keys);
    }

    /** One row with a file's values of the {@link #partitionColumns}, and NULL in all other columns. */
    Batch row(Path file) {
        BatchBuilder row = new BatchBuilder(request.producedType());
        IntStream.range(0, request.needed().size())
                .forEach(column -> row.column(column).appendNull());
        row.endRow(Batch.INSERT);
        return filler(file, IntStream.of(partitionColumns())).apply(row.build());
    }

    /** Puts the values of a file's folders where its rows have NULL. For one thread. */
    UnaryOperator<Batch> filler(Path file) {
        return filler(file, IntStream.range(0, request.physicalColumnCount()));
    }

    private UnaryOperator<Batch> filler(Path file, IntStream candidates) {
        Map<String, String> texts = texts(file);
        texts.values().removeAll(List.of(nullName, NULL_OF_HIVE));
        int[] named = candidates
                .filter(column -> request.needed().get(column) && texts.containsKey(name(column)))
                .toArray();
        // A folder's name need not fit a column whose values are all in the file.
        Map<Integer, Column> values = new HashMap<>();
        return rows -> {
            Column[] columns = rows.columns().clone();
            for (int column : named) {
                if (IntStream.range(0, rows.size()).anyMatch(columns[column]::isNull)) {
                    Column value = values.computeIfAbsent(
                            column, first -> value(column, texts.getOrDefault(name(column), ""), file));
                    columns[column] = coalesce(columns[column], value, type(column));
                }
            }
            return rows.withColumns(columns);
        };
    }

    private static Column coalesce(Column read, Column value, RowType type) {
        ColumnBuilder filled = new BatchBuilder(type).column(0);
        for (int row = 0; row < read.size(); row++) {
            filled.append(read.isNull(row) ? value : read, read.isNull(row) ? 0 : row);
        }
        return filled.build();
    }

    /** The JSON format reads a value of any type from a string. */
    private Column value(int column, String text, Path file) {
        RowType type = type(column);
        BatchBuilder builder = new BatchBuilder(type);
        byte[] json = Json.mapper()
                .createObjectNode()
                .put(name(column), text)
                .toString()
                .getBytes(StandardCharsets.UTF_8);
        TableDefinition plain = new TableDefinition(
                request.table().identifier(), request.table().name(), type, List.of(), List.of(), Map.of());
        try {
            Formats.findOr(new TableOptions(plain), FactoryUtil.FORMAT, "json")
                    .decoders(DecoderRequest.all(type))
                    .get()
                    .decode(json, 0, json.length, builder, Decoder.RowEnd.PLAIN);
        } catch (DecodeException e) {
            throw new MillraceException(
                            ErrorCode.DATA,
                            "the name of a folder does not fit its column: " + e.getMessage(),
                            "Declare the column as text (STRING in Flink's dialect), or rename the folder.",
                            e)
                    .with("path", file);
        }
        return builder.build().column(0);
    }

    /** By column, for the folders below the table's path. */
    Map<String, String> texts(Path file) {
        Map<String, String> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        Path below = root.relativize(file);
        for (int i = 0; i < below.getNameCount() - 1; i++) {
            String[] parts = below.getName(i).toString().split("=", 2);
            if (parts.length == 2) {
                values.put(unescaped(parts[0]), unescaped(parts[1]));
            }
        }
        return values;
    }

    /** Hive escapes some ASCII characters, and Arrow also the bytes of others. Neither writes a plus for a space. */
    private static String unescaped(String text) {
        return URLDecoder.decode(
                text.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    private RowType type(int column) {
        return new RowType(List.of(request.producedType().getFields().get(column)));
    }

    private String name(int column) {
        return request.producedType().getFieldNames().get(column);
    }
}
