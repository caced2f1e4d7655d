package io.millrace.connect.cdc;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.millrace.dataflow.TableDefinition;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * What one topic of a stream holds. It is stored, so that the stream keeps the topic current while none of its pipelines runs.
 *
 * @param pattern Debezium's regular expression for the tables
 * @param databases the same for their databases; empty in PostgreSQL
 * @param name the tables as the user named them, for messages
 * @param columns those that a table declares; others are left out of a row where they would cause trouble or work
 * @param numbers those that are declared as numbers
 * @param printed those that are declared with a type that asks for {@link PrintedValues}; null in what earlier releases stored
 * @param copies whether the rows that exist are read, and not only changes
 * @param follows whether changes are read after the copy
 */
@JsonIgnoreProperties(ignoreUnknown = true)
record Selection(
        String pattern,
        String databases,
        String name,
        List<String> key,
        Set<String> columns,
        Set<String> numbers,
        Set<String> printed,
        boolean copies,
        boolean follows) {
    /** The values of Debezium's {@code snapshot.mode} that read the existing rows. */
    private static final Set<String> COPYING_MODES = Set.of("always", "initial", "initial_only", "when_needed");

    Selection {
        printed = Objects.requireNonNullElse(printed, Set.of());
    }

    /** See {@link KeylessRows}. */
    boolean hasNoKey() {
        return key.contains(KeylessRows.COLUMN);
    }

    /** @param before its columns are kept, since their pipelines may yet start; null to keep none */
    static Selection of(List<TableReader> readers, @Nullable Selection before) {
        return of(
                readers.stream().map(TableReader::table).toList(),
                readers.get(0).config(),
                before);
    }

    /** @param config Debezium's settings for the first table */
    static Selection of(List<TableDefinition> tables, Map<String, String> config, @Nullable Selection before) {
        Set<String> columns = new TreeSet<>();
        Set<String> numbers = new TreeSet<>();
        Set<String> printed = new TreeSet<>();
        for (TableDefinition table : tables) {
            for (RowType.RowField field : table.physicalType().getFields()) {
                columns.add(field.getName());
                if (field.getType().is(LogicalTypeFamily.NUMERIC)) {
                    numbers.add(field.getName());
                } else if (PrintedValues.isAskedBy(field.getType())) {
                    printed.add(field.getName());
                }
            }
        }
        if (before != null) {
            before.numbers.stream().filter(column -> !columns.contains(column)).forEach(numbers::add);
            before.printed.stream().filter(column -> !columns.contains(column)).forEach(printed::add);
            columns.addAll(before.columns);
        }

        String mode = config.getOrDefault("snapshot.mode", "");
        return new Selection(
                config.getOrDefault(TablePattern.SETTING, ""),
                config.getOrDefault(TablePattern.DATABASES, ""),
                config.getOrDefault(DatabaseOptions.TABLE_NAME, ""),
                tables.get(0).primaryKey(),
                columns,
                numbers,
                printed,
                COPYING_MODES.contains(mode),
                !mode.equals("initial_only"));
    }

    /** The settings that make Debezium read exactly these tables. */
    static Map<String, String> include(Collection<Selection> selections) {
        Map<String, String> settings = new HashMap<>();
        settings.put(TablePattern.SETTING, joined(selections, Selection::pattern));
        settings.put(TablePattern.DATABASES, joined(selections, Selection::databases));
        settings.values().removeIf(String::isEmpty);
        return settings;
    }

    private static String joined(Collection<Selection> selections, Function<Selection, String> part) {
        return selections.stream().map(part).distinct().sorted().collect(Collectors.joining(","));
    }
}
