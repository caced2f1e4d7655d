package io.millrace.sql.exec;

import static io.millrace.optimizer.logical.Lists.append;
import static io.millrace.optimizer.logical.Lists.map;
import static java.util.Objects.requireNonNull;

import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.SortKey;
import io.millrace.optimizer.logical.TopNNode;
import io.millrace.optimizer.logical.ValuesNode;
import io.millrace.plan.type.NamedType;
import io.millrace.planner.postgres.BoundRead;
import io.millrace.serve.store.UnreadableRowsException;
import io.millrace.sql.plan.DuckDbLibrary;
import io.millrace.sql.plan.KernelCalls;
import io.millrace.sql.plan.Representation;
import io.millrace.sql.table.Rows;
import io.millrace.sql.table.SqlTable;
import io.millrace.sql.table.TableAccess;
import io.millrace.sql.type.ResultColumn;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.VarCharType;
import org.jspecify.annotations.Nullable;

/** A plan that runs without DuckDB, row by row, as long as it touches few rows. All of its result is computed before any is sent, so it can give up. Thread-safe. */
public final class DirectPlan {
    private final StepCompiler.Shared shared;
    private final Step root;
    private final int[] result;
    private final List<LogicalType> types;

    private DirectPlan(BoundRead query, LogicalNode rows, StepCompiler.Shared shared) {
        this.shared = shared;
        StepCompiler compiler = new StepCompiler(shared);
        this.root = compiler.compile(
                isSorted(rows, query.order())
                        ? rows
                        : new TopNNode(rows, List.of(), query.order(), 1, Long.MAX_VALUE, null),
                Demand.ALL);
        this.result = compiler.registers(query.columns());
        this.types = map(
                query.columns(),
                column -> StoredValues.isOpaque(column.type())
                        ? VarCharType.STRING_TYPE
                        : NamedType.erased(column.type()));
    }

    /** Null if only DuckDB can run it. */
    static @Nullable DirectPlan of(BoundRead query, LogicalNode rows, ReadTables tables) {
        try {
            DirectPlan plan = new DirectPlan(query, rows, new StepCompiler.Shared(tables));
            // An input that runs twice must give the same rows, and a run that DuckDB repeats must have had no effect.
            return (plan.shared.isVolatile && plan.shared.repeatsInputs)
                            || (plan.shared.changesSession && !isOneRow(rows) && DuckDbLibrary.IS_INSTALLED)
                    ? null
                    : plan;
        } catch (NotDirectException e) {
            return null;
        }
    }

    /** Runs a query without tables. Since DuckDB is no alternative, it also computes a series. */
    static List<@Nullable Object[]> constants(BoundRead query, LogicalNode rows, ReadEnvironment environment) {
        StepCompiler.Shared shared = new StepCompiler.Shared(ReadTables.of(Map.of(), table -> Optional.empty()));
        shared.terms.allowSeries();
        DirectPlan plan = new DirectPlan(query, rows, shared);
        List<@Nullable Object[]> result = new ArrayList<>();
        if (!plan.execute(plan.start(environment), result)) {
            throw new NotDirectException("its size");
        }
        return result;
    }

    private static boolean isOneRow(LogicalNode rows) {
        return rows instanceof ProjectNode project ? isOneRow(project.input()) : rows.equals(ValuesNode.ONE_ROW);
    }

    private static boolean isSorted(LogicalNode rows, List<SortKey> order) {
        return order.isEmpty()
                || (rows instanceof ProjectNode project
                        ? isSorted(project.input(), order)
                        : rows instanceof TopNNode top
                                && top.partition().isEmpty()
                                && top.order().equals(order));
    }

    /** Checks the rights to all tables, also to those that no row leads to. */
    private Frame start(ReadEnvironment environment) {
        Frame frame = new Frame(shared.terms.registers(), environment);
        shared.scanned.forEach((register, table) ->
                frame.registers[register] = environment.tables().apply(table));
        return frame;
    }

    /** Whether it has stayed within its limits. */
    private boolean execute(Frame frame, List<@Nullable Object[]> rows) {
        try {
            return root.run(frame, () -> rows.add(frame.save(result)));
        } catch (NotDirectException e) {
            return false;
        } catch (UnreadableRowsException e) {
            throw SqlTable.unreadable(e);
        } catch (ArithmeticException | IllegalArgumentException | DateTimeException e) {
            throw KernelCalls.failureOf(e, -1);
        }
    }

    /** Null if it needs too many rows. */
    public @Nullable Rows run(ReadEnvironment environment, List<ResultColumn> columns) {
        Frame frame = start(environment);
        List<@Nullable Object[]> rows = new ArrayList<>();
        if (!execute(frame, rows)) {
            return null;
        }
        for (@Nullable Object[] row : rows) {
            for (int i = 0; i < row.length; i++) {
                // A column that is described with a scale keeps its zeros.
                row[i] = columns.get(i).type().scale() > 0 ? row[i] : Representation.forClient(row[i], types.get(i));
            }
        }
        long examined = 0;
        for (int register : shared.scanned.keySet()) {
            examined += ((TableAccess) requireNonNull(frame.registers[register])).examined();
        }
        return new Result(columns, rows.iterator(), examined);
    }

    /** The lines of {@code EXPLAIN}; null if it needs too many rows. Paths are chosen while it runs, so it runs without {@code ANALYZE} too, unless that has effects. */
    public @Nullable List<String> explain(ReadEnvironment environment, boolean analyzes) {
        Frame frame = start(environment);
        long begun = System.nanoTime();
        if ((analyzes || !shared.changesSession) && !execute(frame, new ArrayList<>())) {
            return null;
        }
        double millis = (System.nanoTime() - begun) / 1e6;
        List<String> lines = new ArrayList<>();
        root.explain(frame, analyzes, 0, lines);
        return analyzes ? append(lines, String.format(Locale.ROOT, "Execution Time: %.3f ms", millis)) : lines;
    }

    private record Result(List<ResultColumn> columns, Iterator<@Nullable Object[]> rows, long examined)
            implements Rows {
        @Override
        @SuppressWarnings("NullAway") // it cannot see in a class file that the elements are nullable
        public @Nullable Object @Nullable [] next() {
            return rows.hasNext() ? rows.next() : null;
        }
    }
}
