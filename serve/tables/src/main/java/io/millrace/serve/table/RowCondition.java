package io.millrace.serve.table;

import io.millrace.base.RowPolicy;
import io.millrace.serve.store.ValueType;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A condition on rows in disjunctive normal form.
 *
 * @param alternatives a row passes if all filters of one of them hold
 */
public record RowCondition(List<List<RowFilter>> alternatives) {
    public static final RowCondition ALL = of(List.of());

    public static RowCondition of(List<RowFilter> filters) {
        return new RowCondition(List.of(List.copyOf(filters)));
    }

    public boolean isAll() {
        return alternatives.contains(List.<RowFilter>of());
    }

    public RowCondition and(RowCondition other) {
        return isAll()
                ? other
                : other.isAll() ? this : new RowCondition(RowPolicy.and(alternatives, other.alternatives));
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
        return isAll() || table.visibleKey().containsAll(columns());
    }

    /** Tests the JSON of rows. Anything but a JSON object fails, unless the condition {@link #isAll}. */
    public Predicate<byte[]> matcher(ColumnTypes types) {
        if (isAll()) {
            return row -> true;
        }
        List<String> columns = columns();
        RowFields fields = new RowFields(columns);
        List<List<FieldTest>> tests = alternatives.stream()
                .map(filters -> filters.stream()
                        .map(filter -> {
                            ValueType type = ValueType.of(filter.column().type());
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
