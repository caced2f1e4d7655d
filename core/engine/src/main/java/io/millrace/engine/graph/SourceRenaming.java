package io.millrace.engine.graph;

import java.util.Map;

/**
 * A table that has the same rows under other names.
 *
 * @param from its earlier {@linkplain io.millrace.dataflow.Source#location location}
 * @param to its location now, which may be the same
 * @param columns the new names of the columns that have one, by their earlier names
 */
public record SourceRenaming(String from, String to, Map<String, String> columns) {
    public SourceRenaming {
        columns = Map.copyOf(columns);
    }
}
