package io.millrace.serve.table;

import io.millrace.base.RowPolicy;
import io.millrace.serve.store.ValueType;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A condition on rows in disjunctive normal form.
 *
 * @param alternatives a row passes if all filters of one of them hold
 * @param permitted it also has to pass these; null if no policies apply
 */
public record RowCondition(
        List<List<RowFilter>> alternatives, @Nullable PermittedRows permitted) {
    public static final RowCondition ALL = of(List.of());

    public RowCondition(List<List<RowFilter>> alternatives) {
        this(alternatives, null);
    }

    public static RowCondition of(PermittedRows permitted) {
        return new RowCondition(ALL.alternatives, permitted);
    }

    public static RowCondition of(List<RowFilter> filters) {
        return new RowCondition(List.of(List.copyOf(filters)));
    }

    public boolean isAll() {
        return alternatives.contains(List.<RowFilter>of()) && (permitted == null || permitted.isAll());
    }

    public RowCondition and(List<RowFilter> filters) {
        return new RowCondition(
                alternatives.stream()
                        .map(own ->
                                Stream.concat(own.stream(), filters.stream()).toList())
                        .toList(),
                permitted);
    }

    /** See {@link PermittedRows#refreshed}. */
    public RowCondition refreshed() {
        return permitted == null ? this : new RowCondition(alternatives, permitted.refreshed());
    }

    /** Those that it enforces. */
    public List<RowPolicy> policies() {
        return permitted == null ? List.of() : permitted.policies();
    }

    private List<String> columns() {
        return alternatives.stream()
                .flatMap(List::stream)
                .map(filter -> filter.column().name())
                .distinct()
                .toList();
    }

    /** Whether the key of a row suffices to test it. */
    public boolean isDecidedByKey(TableDescriptor table) {
        return table.visibleKey().containsAll(columns())
                && (permitted == null
                        || (!permitted.canChange()
                                && permitted.columns().stream()
                                        .allMatch(position -> table.visibleKey()
                                                .contains(table.storedColumns()
                                                        .get(position)
                                                        .name()))));
    }

    /** Tests the JSON of rows. Anything but a JSON object fails, unless the condition {@link #isAll}. */
    public Predicate<byte[]> matcher(ColumnTypes types) {
        if (isAll()) {
            return row -> true;
        }
        Predicate<byte[]> filters = alternatives.contains(List.<RowFilter>of()) ? row -> true : filterMatcher(types);
        return permitted == null ? filters : policyMatcher(permitted).and(filters);
    }

    private static Predicate<byte[]> policyMatcher(PermittedRows permitted) {
        List<Integer> positions = List.copyOf(permitted.columns());
        List<TableColumn> read =
                positions.stream().map(permitted.table().storedColumns()::get).toList();
        List<ValueType> types = read.stream().map(TableColumn::storage).toList();
        RowFields fields = new RowFields(read.stream().map(TableColumn::name).toList());
        return row -> {
            try {
                @Nullable String[] texts = fields.texts(row);
                return permitted.test(position -> {
                    int field = positions.indexOf(position);
                    String text = texts[field];
                    return text == null ? null : types.get(field).parse(text);
                });
            } catch (IOException e) {
                return false;
            }
        };
    }

    private Predicate<byte[]> filterMatcher(ColumnTypes types) {
        List<String> columns = columns();
        RowFields fields = new RowFields(columns);
        List<List<FieldTest>> tests = alternatives.stream()
                .map(filters -> filters.stream()
                        .map(filter -> {
                            ValueType type = filter.column().storage();
                            return new FieldTest(
                                    columns.indexOf(filter.column().name()), type, filter.test(type, types));
                        })
                        .toList())
                .toList();
        return row -> {
            try {
                @Nullable String[] texts = fields.texts(row);
                return tests.stream().anyMatch(all -> all.stream().allMatch(test -> test.accepts(texts[test.field()])));
            } catch (IOException e) {
                return false;
            }
        };
    }

    private record FieldTest(int field, ValueType type, RowFilter.CellTest test) {
        boolean accepts(@Nullable String text) {
            return test.accepts(text == null ? null : type.parse(text));
        }
    }
}
