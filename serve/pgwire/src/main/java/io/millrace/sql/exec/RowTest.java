package io.millrace.sql.exec;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Scalars.children;
import static io.millrace.optimizer.logical.Scalars.operand;
import static io.millrace.optimizer.logical.Scalars.operator;
import static java.util.Objects.requireNonNull;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.optimizer.Optimizer;
import io.millrace.optimizer.PlanPrinter;
import io.millrace.optimizer.logical.Equality;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.LogicalPlan;
import io.millrace.optimizer.logical.PlanningException;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.optimizer.logical.ScanNode;
import io.millrace.optimizer.logical.SharedNode;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.planner.postgres.BoundRead;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.serve.store.Index;
import io.millrace.serve.store.Restriction;
import io.millrace.serve.store.ValueType;
import io.millrace.serve.table.PermittedRows;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.plan.QuerySyntax;
import io.millrace.sql.plan.ReadCatalog;
import io.millrace.sql.table.SessionCaller;
import io.millrace.sql.table.TableAccess;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A query that filters the table {@link #TESTED}, run for one row of it at a time. The parts of its plan that do not read that row are computed once for
 * each reader. A row for which it fails does not pass, since the error could quote a hidden value. Thread-safe.
 */
public final class RowTest {
    public static final String TESTED = "$tested";

    private static final long MAX_ROWS = 10_000_000;

    private final StepCompiler.Shared shared;
    private final TableDescriptor table;
    private final IdentityHashMap<LogicalNode, Subquery> byNode = new IdentityHashMap<>();
    private final List<Subquery> subqueries = new ArrayList<>();
    private final Set<Integer> columns = new TreeSet<>();
    private final Set<String> sessionFunctions = new TreeSet<>();
    private final int rowRegister;
    private final Step root;
    private final RowCandidates candidates;
    private final String text;
    private boolean isInSubquery;

    /** @param register holds its {@link SubqueryRows} */
    private record Subquery(Step step, int[] columns, int register) {}

    /**
     * @param indexes those of a table
     * @throws SqlFailure if the query is wrong, or cannot run row by row
     */
    public RowTest(QuerySyntax syntax, ReadCatalog catalog, Function<TableDescriptor, List<Index>> indexes) {
        try {
            LogicalNode plan = Optimizer.forRead(
                    BoundRead.of(syntax.query(), catalog, List.of(), true).rows(), catalog.context());
            Map<String, ReadTables.Served> read = new HashMap<>();
            catalog.read().forEach((name, each) -> read.put(name, new ReadTables.Served(each, indexes.apply(each), 0)));
            ReadTables.Served tested = requireNonNull(read.get(TESTED));
            this.table = tested.descriptor();
            this.shared = new StepCompiler.Shared(new ReadTables(read));
            this.rowRegister = shared.terms.newRegister();
            shared.substitute = this::substitute;
            this.root = new StepCompiler(shared).compile(plan, Demand.ALL);
            this.candidates = new RowCandidates(
                    plan,
                    tested,
                    catalog.context().column("$last", Scalars.TRUE.type()).id(),
                    byNode::containsKey);
            this.text = PlanPrinter.print(new LogicalPlan(List.of(plan)));
        } catch (Refusal e) {
            throw syntax.failure(e);
        } catch (PlanningException e) {
            throw new SqlFailure(SqlState.NOT_SUPPORTED, String.valueOf(e.getMessage()), e.hint());
        } catch (NotDirectException e) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    "A part of it cannot be evaluated row by row, such as a recursion, a full join or a window function",
                    "Compute that part in a materialized view.");
        }
        if (shared.isVolatile) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED, "It calls a volatile function", "Only now() and the reader may vary.");
        }
    }

    static boolean readsRow(LogicalNode node) {
        return node instanceof ScanNode scan
                ? ReadCatalog.nameOf(scan).equals(TESTED)
                : node instanceof SharedNode reader
                        ? readsRow(reader.definition().root())
                        : node.inputs().stream().anyMatch(RowTest::readsRow);
    }

    private @Nullable Step substitute(LogicalNode node, Supplier<int[]> registers, Demand demand) {
        node.expressions().forEach(this::noteSessionFunctions);
        if (isInSubquery) {
            return null;
        } else if (readsRow(node)) {
            return node instanceof ScanNode scan ? testedRow(scan, registers.get()) : null;
        }
        return lookup(byNode.computeIfAbsent(node, this::subquery), registers.get(), demand);
    }

    private void noteSessionFunctions(Expression value) {
        if (Set.of(BoundRead.SESSION_VALUE, BoundRead.SESSION_CALL).contains(operator(value))) {
            sessionFunctions.add(String.valueOf(TermCompiler.constant(operand(value, 0))));
        }
        children(value).forEach(this::noteSessionFunctions);
    }

    private Subquery subquery(LogicalNode node) {
        isInSubquery = true;
        StepCompiler compiler = new StepCompiler(shared);
        Subquery added = new Subquery(
                compiler.compile(node, Demand.ALL), compiler.registers(node.columns()), shared.terms.newRegister());
        isInSubquery = false;
        subqueries.add(added);
        return added;
    }

    private Step testedRow(ScanNode scan, int[] registers) {
        columns.addAll(scan.positions());
        List<ValueType> types = map(
                scan.positions(),
                position -> table.storedColumns().get(position).storage());
        return StepCompiler.leaf("Row", (frame, consumer) -> {
            PermittedRows.Cells row = (PermittedRows.Cells) requireNonNull(frame.registers[rowRegister]);
            for (int i = 0; i < registers.length; i++) {
                Object cell = row.at(scan.positions().get(i));
                frame.registers[registers[i]] = cell == null
                        ? null
                        : StoredValues.value(
                                cell, types.get(i), scan.columns().get(i).type());
            }
            return consumer.getAsBoolean();
        });
    }

    private Step lookup(Subquery subquery, int[] registers, Demand demand) {
        List<Integer> own = IntStream.of(registers).boxed().toList();
        List<Equality> keys = matching(
                Equality.between(Set.copyOf(own), demand.outer(), Scalars.and(demand.conditions())),
                key -> ScanColumns.withoutCasts(key.left()) instanceof InputReference);
        List<Integer> positions =
                map(keys, key -> own.indexOf(((InputReference) ScanColumns.withoutCasts(key.left())).index()));
        List<Term> values = map(keys, key -> shared.terms.compile(key.right()));
        return StepCompiler.leaf(
                        "Subquery",
                        (frame, consumer) ->
                                rowsOf(subquery, frame).find(positions, TermCompiler.evaluate(values, frame)).stream()
                                        .allMatch(row -> {
                                            frame.load(registers, row);
                                            return consumer.getAsBoolean();
                                        }))
                .reaching(ScanCondition.Reach.INDEXED_VALUE);
    }

    private static SubqueryRows rowsOf(Subquery subquery, Frame frame) {
        return (SubqueryRows) requireNonNull(frame.registers[subquery.register]);
    }

    /** The positions of the columns that it reads of the tested row. */
    public Set<Integer> columns() {
        return columns;
    }

    public Set<String> sessionFunctions() {
        return sessionFunctions;
    }

    /** The other tables that it reads, by their names in the catalog. */
    public Map<String, TableDescriptor> tables() {
        Map<String, TableDescriptor> all = new TreeMap<>();
        shared.scanned.forEach((register, each) -> all.put(requireNonNull(shared.scanNames.get(register)), each));
        return all;
    }

    /**
     * Computes its subqueries. Empty if one of them fails.
     *
     * @param tables opens each of {@link #tables()}
     * @throws MillraceException if they need too many rows
     */
    public Optional<Run> start(SessionCaller session, BiFunction<String, TableDescriptor, TableAccess> tables) {
        Frame frame = new Frame(shared.terms.registers(), ReadEnvironment.of(session));
        frame.allow(MAX_ROWS, 0);
        shared.scanned.forEach((register, each) ->
                frame.registers[register] = tables.apply(requireNonNull(shared.scanNames.get(register)), each));
        boolean hasAll = succeeds(() -> subqueries.stream().allMatch(subquery -> {
            List<@Nullable Object[]> rows = new ArrayList<>();
            frame.registers[subquery.register] = new SubqueryRows(rows);
            return subquery.step.run(frame, () -> rows.add(frame.save(subquery.columns)));
        }));
        shared.scanned
                .keySet()
                .forEach(register -> frame.registers[register] = null); // a stream must not keep old versions of tables
        return hasAll ? Optional.of(new Run(frame)) : Optional.empty();
    }

    private boolean succeeds(BooleanSupplier run) {
        try {
            return run.getAsBoolean();
        } catch (SqlFailure
                | ArithmeticException
                | IllegalArgumentException
                | IndexOutOfBoundsException
                | DateTimeException e) {
            return false;
        } catch (NotDirectException e) {
            throw new MillraceException(
                    ErrorCode.EXHAUSTED,
                    "A policy of table " + table.name() + " needs too many rows, or too large a value.",
                    "Index the columns that its subqueries compare, or compute them in a materialized view.",
                    null);
        }
    }

    /** The test for one reader. Thread-safe. */
    public final class Run {
        private final Frame frame;

        private Run(Frame frame) {
            this.frame = frame;
        }

        public synchronized boolean test(PermittedRows.Cells row) {
            frame.renew();
            frame.allow(MAX_ROWS, 0);
            frame.registers[rowRegister] = row;
            boolean passes = succeeds(() -> !root.run(frame, () -> false));
            frame.registers[rowRegister] = null;
            return passes;
        }

        /** At least the rows that pass. */
        public Restriction candidates() {
            return candidates.of(frame.environment, node -> rowsOf(requireNonNull(byNode.get(node)), frame));
        }

        /** Equal for two runs with the same session values only if they let the same rows pass. */
        public Object identity() {
            return List.of(text, map(subqueries, subquery -> rowsOf(subquery, frame)));
        }
    }
}
