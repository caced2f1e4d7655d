package io.millrace.connect.format;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.types.logical.LogicalType;

/**
 * What a file that nobody has described was found to be.
 *
 * @param columns in their order in the file
 * @param options of the format, with its name before them ({@code csv.field-delimiter}), where they differ from the defaults
 * @param doubts what could be read in several ways and was left as text, or was decided by looks: sentences for people
 * @param findings how it is written, in a few words each: {@code with a header}
 */
public record FoundTable(
        List<Column> columns, Map<String, String> options, List<String> doubts, List<String> findings) {
    public FoundTable {
        columns = List.copyOf(columns);
        options = Collections.unmodifiableMap(new LinkedHashMap<>(options));
        doubts = List.copyOf(doubts);
        findings = List.copyOf(findings);
    }

    /** A column, by the name that the file has for it. */
    public record Column(String name, LogicalType type) {}
}
