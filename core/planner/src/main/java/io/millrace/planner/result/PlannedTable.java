package io.millrace.planner.result;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.millrace.planner.text.Definitions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A table or view that a script declares or uses.
 *
 * @param identifier {@code catalog.database.name}, without quotes
 * @param name the last part of the identifier
 * @param isView whether it is a view; a view has no options
 * @param columns in declared order
 * @param primaryKey the names of its columns, empty without one
 * @param options the WITH clause
 * @param isSource whether the plan reads it
 * @param isSink whether the plan writes it
 * @param eventTime the column that the plan fills with the event time of its query; null if there is none
 */
public record PlannedTable(
        String identifier,
        String name,
        boolean isView,
        List<Column> columns,
        List<String> primaryKey,
        Map<String, String> options,
        boolean isSource,
        boolean isSink,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String eventTime) {

    /** A table without an event time. */
    public PlannedTable(
            String identifier,
            String name,
            boolean isView,
            List<Column> columns,
            List<String> primaryKey,
            Map<String, String> options,
            boolean isSource,
            boolean isSink) {
        this(identifier, name, isView, columns, primaryKey, options, isSource, isSink, null);
    }

    /**
     * One column.
     *
     * @param name as declared
     * @param type Flink's type string, such as {@code DECIMAL(10, 2) NOT NULL}
     * @param kind where its values come from
     * @param expression the SQL of a computed column, or the key of a metadata column where it is not the name
     */
    public record Column(
            String name, String type, Kind kind, @Nullable String expression) {}

    /** Where the values of a column come from. */
    public enum Kind {
        PHYSICAL,
        COMPUTED,
        METADATA
    }

    public PlannedTable withoutEventTime() {
        return new PlannedTable(identifier, name, isView, columns, primaryKey, options, isSource, isSink);
    }

    public PlannedTable withOption(String key, String value) {
        Map<String, String> all = new LinkedHashMap<>(options);
        all.put(key, value);
        return new PlannedTable(identifier, name, isView, columns, primaryKey, all, isSource, isSink, eventTime);
    }

    /** The value of {@code 'connector'}, or an empty string for a view. */
    public String connector() {
        return options.getOrDefault("connector", "");
    }

    /** Whether it is a served table: one that Millrace itself keeps and serves, such as the result of CREATE TABLE AS. */
    @JsonIgnore
    public boolean isServed() {
        return connector().equals(Definitions.SERVED);
    }

    /** Whether the planner has declared it, for a file that a statement names in place of a table. */
    @JsonIgnore
    public boolean isNamedFile() {
        return options.containsKey("path") && !identifier.startsWith(Definitions.DEFAULT_PATH);
    }

    /** Whether its rows are alerts. */
    public boolean raisesAlerts() {
        return Boolean.parseBoolean(options.get("alert"));
    }
}
