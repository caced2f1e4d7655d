package io.millrace.optimizer.physical;

import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.PlanningException;
import io.millrace.optimizer.logical.SortKey;
import io.millrace.plan.spec.SortField;
import io.millrace.plan.spec.WindowProperty;
import io.millrace.plan.spec.WindowingStrategy;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.flink.table.types.logical.TimestampKind;

/**
 * The output of an operator.
 *
 * @param columns the logical column at each position. Here, unlike in the logical plan, its type says whether it is a time attribute
 */
record RowStream(Draft operator, List<Column> columns, StreamTraits traits) {
    int position(Column column) {
        return position(column.id());
    }

    int position(int id) {
        return position(columns, id);
    }

    static int position(List<Column> columns, int id) {
        for (int i = 0; i < columns.size(); i++) {
            if (columns.get(i).id() == id) {
                return i;
            }
        }
        throw new IllegalStateException("The column #" + id + " is not among " + columns);
    }

    List<Integer> positions(List<Column> some) {
        return map(some, this::position);
    }

    /** In ascending order. */
    List<Integer> keyPositions(Set<Integer> key) {
        return key.stream().map(this::position).sorted().toList();
    }

    Column column(int id) {
        return columns.get(position(id));
    }

    Set<Integer> ids() {
        return Column.ids(columns);
    }

    TimestampKind timeKind(Column column) {
        return TimeAttributes.kind(column(column.id()).type());
    }

    boolean isTime(Column column) {
        return timeKind(column) != TimestampKind.REGULAR;
    }

    List<SortField> order(List<SortKey> keys) {
        return map(keys, key -> new SortField(position(key.column()), key.isAscending(), key.nullIsLast()));
    }

    RowStream with(StreamTraits other) {
        return new RowStream(operator, columns, other);
    }

    /** The time windows whose start and end are both among some columns. */
    Optional<WindowingStrategy.WindowAttached> windowIn(List<Column> keys) {
        for (Column start : keys) {
            StreamTraits.WindowColumn bound = traits.windows().get(start.id());
            for (Column end : keys) {
                if (bound != null
                        && bound.kind() == WindowProperty.Kind.WINDOW_START
                        && bound.as(WindowProperty.Kind.WINDOW_END)
                                .equals(traits.windows().get(end.id()))) {
                    return Optional.of(new WindowingStrategy.WindowAttached(
                            bound.window(), bound.timeType(), bound.isRowtime(), position(start), position(end)));
                }
            }
        }
        return Optional.empty();
    }

    /** @param reader names the clause in an error */
    RowStream requireInsertOnly(PlanningException.Clause clause, String reader) {
        if (!traits.isInsertOnly()) {
            throw new PlanningException(
                    clause,
                    reader + " cannot read rows that change",
                    "It takes only tables whose rows are never updated or deleted, such as topics of events. "
                            + (clause == PlanningException.Clause.MATCH
                                    ? "Over changing rows, compare neighbors with LAG and LEAD."
                                    : "Apply it before the join or aggregate."));
        }
        return this;
    }

    /** @param reader names the clause in an error */
    void requireTime(Column column, PlanningException.Clause clause, String reader) {
        if (!isTime(column)) {
            throw new PlanningException(
                    clause,
                    column.name(),
                    "Column '" + column.name() + "' has no watermark here, and " + reader + " needs one",
                    "Declare it among the columns of the table, as in WATERMARK FOR ts AS ts - INTERVAL '5' SECOND, if rows come up to 5 seconds late. Expressions, joins and GROUP BY in between do not pass it on.");
        }
    }
}
