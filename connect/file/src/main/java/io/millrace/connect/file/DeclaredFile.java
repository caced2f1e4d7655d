package io.millrace.connect.file;

import io.millrace.connect.format.FoundTable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;

/**
 * Files, as {@code CREATE TABLE} declares them.
 *
 * @param name what people would call the table: the name of the file without its endings
 * @param body all that stands behind the name: columns and options
 * @param columns those of the body
 * @param options those of the body
 * @param doubts what was decided by looks, or left open: sentences for people
 * @param findings how the files are written, in a sentence
 */
public record DeclaredFile(
        String name, String body, RowType columns, Map<String, String> options, List<String> doubts, String findings) {

    static DeclaredFile of(String path, String format, FoundTable found, Map<String, String> given) {
        Map<String, String> options = new LinkedHashMap<>();
        options.put("connector", "filesystem");
        options.put("path", path);
        options.put("format", format);
        List<String> findings = new ArrayList<>(found.findings());
        options.putAll(found.options());
        options.putAll(given);
        findings.add(0, "format " + format);
        RowType columns = new RowType(found.columns().stream()
                .map(column -> new RowType.RowField(column.name(), column.type()))
                .toList());
        return new DeclaredFile(
                nameOf(path), body(found, options), columns, options, found.doubts(), String.join(", ", findings));
    }

    private static String nameOf(String path) {
        Path last = Path.of(path).getFileName();
        String name = last == null ? "" : last.toString();
        int end = name.indexOf('.', 1);
        String stem = (end < 0 ? name : name.substring(0, end))
                .replaceAll("[*?\\[\\]{}]+", "")
                .replaceAll("^[-_ ]+|[-_ ]+$", "");
        return stem.isEmpty() ? "files" : stem;
    }

    /** The column definitions, one on each line. */
    static String columns(RowType type) {
        return columns(type.getFields().stream()
                .map(field -> new FoundTable.Column(field.getName(), field.getType()))
                .toList());
    }

    static String columns(List<FoundTable.Column> columns) {
        return columns.stream()
                .map(column -> "  `" + column.name().replace("`", "``") + "` " + sql(column.type()))
                .collect(Collectors.joining(",\n"));
    }

    private static String body(FoundTable found, Map<String, String> options) {
        String columns = columns(found.columns());
        String with = options.entrySet().stream()
                .map(option ->
                        "  '" + option.getKey() + "' = '" + option.getValue().replace("'", "''") + "'")
                .collect(Collectors.joining(",\n"));
        return "(\n" + columns + "\n) WITH (\n" + with + "\n)";
    }

    /** In the words that people use for types. */
    private static String sql(LogicalType type) {
        return type.asSerializableString()
                .replace("VARCHAR(2147483647)", "STRING")
                .replace("VARBINARY(2147483647)", "BYTES")
                .replaceAll("TIMESTAMP\\((\\d)\\) WITH LOCAL TIME ZONE", "TIMESTAMP_LTZ($1)");
    }
}
