package io.millrace.serve.table;

import io.millrace.base.RowPolicy;
import io.millrace.serve.store.Restriction;
import io.millrace.serve.store.RowLayout;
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

    private List<TableColumn> columns() {
        return alternatives.stream()
                .flatMap(List::stream)
                .map(RowFilter::column)
                .distinct()
                .toList();
    }

    /** Whether the key of a row suffices to test it. */
    public boolean isDecidedByKey(TableDescriptor table) {
        return columns().stream().map(TableColumn::name).allMatch(table.visibleKey()::contains)
                && (permitted == null
                        || (!permitted.canChange()
                                && permitted.columns().stream()
                                        .allMatch(position -> table.visibleKey()
                                                .contains(table.storedColumns()
                                                        .get(position)
                                                        .name()))));
    }

    /** The same condition on a table's stored rows. */
    Restriction restriction(RowLayout layout, ColumnTypes types) {
        if (isAll()) {
            return Restriction.ALL;
        }
        Restriction filtered = Restriction.anyOf(alternatives.stream()
                .map(filters -> RowFilter.allOf(filters, layout, types))
                .toList());
        PermittedRows policies = permitted;
        return policies == null
                ? filtered
                : policies.candidates()
                        .and(Restriction.of(row -> policies.test(row::cell)))
                        .and(filtered);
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
        return onJson(read, cells -> permitted.test(position -> cells[positions.indexOf(position)]));
    }

    private Predicate<byte[]> filterMatcher(ColumnTypes types) {
        List<TableColumn> read = columns();
        List<List<FieldTest>> tests = alternatives.stream()
                .map(filters -> filters.stream()
                        .map(filter -> new FieldTest(read.indexOf(filter.column()), filter.test(types)))
                        .toList())
                .toList();
        return onJson(
                read,
                cells -> tests.stream()
                        .anyMatch(all -> all.stream().allMatch(each -> each.test.accepts(cells[each.field]))));
    }

    private static Predicate<byte[]> onJson(List<TableColumn> read, Predicate<@Nullable Object[]> test) {
        JsonCells cells = new JsonCells(read);
        return row -> {
            try {
                return test.test(cells.of(row));
            } catch (IOException e) {
                return false;
            }
        };
    }

    private record FieldTest(int field, RowFilter.CellTest test) {}
}
