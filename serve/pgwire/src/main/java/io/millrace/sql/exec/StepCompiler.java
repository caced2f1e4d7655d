package io.millrace.sql.exec;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Lists.zip;
import static io.millrace.optimizer.logical.Scalars.conjuncts;

import io.millrace.optimizer.logical.AggregateNode;
import io.millrace.optimizer.logical.Aggregation;
import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.Equality;
import io.millrace.optimizer.logical.FilterNode;
import io.millrace.optimizer.logical.JoinNode;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.optimizer.logical.ScanNode;
import io.millrace.optimizer.logical.SetOperationNode;
import io.millrace.optimizer.logical.SharedNode;
import io.millrace.optimizer.logical.SortKey;
import io.millrace.optimizer.logical.TableFunctionNode;
import io.millrace.optimizer.logical.TopNNode;
import io.millrace.optimizer.logical.ValuesNode;
import io.millrace.optimizer.logical.WindowNode;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.spec.JoinType;
import io.millrace.planner.postgres.WriteQuery;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.plan.ReadCatalog;
import io.millrace.sql.plan.Representation;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.ArrayType;
import org.jspecify.annotations.Nullable;

/** Compiles a tree of a logical plan. Each reader of a shared result computes it for itself, with registers of its own. */
final class StepCompiler {
    /** A side of a join is compiled once for each role, so deep joins take exponential time. */
    private static final int MAX_STEPS = 2_000;

    private final Shared shared;
    private final TermCompiler terms;
    private final Map<Integer, Integer> registers = new HashMap<>();
    private final IdentityHashMap<LogicalNode, Integer> accessRegisters = new IdentityHashMap<>();
    private final IdentityHashMap<LogicalNode, StepCompiler> definitions = new IdentityHashMap<>();

    /** Gives the rows of some nodes in another way. */
    @FunctionalInterface
    interface Substitute {
        /** Null if the node is to be compiled. */
        @Nullable
        Step of(LogicalNode node, Supplier<int[]> registers, Demand demand);
    }

    /** What all trees of a plan have in common. */
    static final class Shared {
        final TermCompiler terms = new TermCompiler();

        /** By the register for its {@code TableAccess}. */
        final Map<Integer, TableDescriptor> scanned = new LinkedHashMap<>();

        final ReadTables tables;
        /** The name that each of those scans has in the plan. */
        final Map<Integer, String> scanNames = new HashMap<>();

        Substitute substitute = (node, registers, demand) -> null;
        boolean repeatsInputs;
        boolean isVolatile;
        boolean changesSession;
        private int steps;

        Shared(ReadTables tables) {
            this.tables = tables;
        }
    }

    StepCompiler(Shared shared) {
        this.shared = shared;
        this.terms = shared.terms;
    }

    private int register(int id) {
        return registers.computeIfAbsent(id, first -> terms.newRegister());
    }

    int[] registers(List<Column> columns) {
        return columns.stream().mapToInt(column -> register(column.id())).toArray();
    }

    /** With registers in place of ids. */
    private Expression resolve(Expression value) {
        return value instanceof InputReference column
                ? new InputReference(register(column.index()), column.type())
                : Scalars.mapChildren(value, this::resolve);
    }

    /** @throws NotDirectException if only DuckDB can run it */
    Step compile(LogicalNode node, Demand demand) {
        if (++shared.steps > MAX_STEPS
                || node.operands().stream().anyMatch(column -> StoredValues.isOpaque(column.type()))) {
            throw new NotDirectException("a large plan or a nested key");
        }
        for (Expression value : node.expressions()) {
            shared.isVolatile |= TermCompiler.isVolatile(value);
            shared.changesSession |= TermCompiler.changesSession(value);
        }
        Step given = shared.substitute.of(node, () -> registers(node.columns()), demand);
        if (given != null) {
            return given;
        } else if (node instanceof ScanNode scan) {
            return ReadCatalog.nameOf(scan).equals(WriteQuery.GIVEN) ? given(scan) : scan(scan, demand);
        } else if (node instanceof FilterNode filter) {
            Expression condition = resolve(filter.condition());
            return filtered(compile(filter.input(), demand.and(condition)), condition);
        } else if (node instanceof ProjectNode project) {
            List<Assignment> computed = matching(project.assignments(), each -> !each.isIdentity());
            return assigned(
                    map(computed, Assignment::column), map(computed, Assignment::value), this, project.input(), demand);
        } else if (node instanceof SharedNode reader) {
            shared.repeatsInputs = true;
            return assigned(
                    reader.columns(),
                    map(reader.sources(), Column::reference),
                    definitions.computeIfAbsent(reader, first -> new StepCompiler(shared)),
                    reader.definition().root(),
                    demand);
        } else if (node instanceof JoinNode join && join.type() != JoinType.FULL) {
            return join(join, demand);
        } else if (node instanceof TopNNode top) {
            return top(top, demand);
        } else if (node instanceof WindowNode window
                && window.calls().size() == 1
                && window.calls().get(0).calls("ROW_NUMBER")) {
            return top(
                    new TopNNode(
                            window.input(),
                            window.partition(),
                            window.order(),
                            1,
                            Long.MAX_VALUE,
                            window.calls().get(0).result()),
                    demand);
        } else if (node instanceof AggregateNode groups) {
            return aggregate(groups, demand);
        } else if (node instanceof SetOperationNode union) {
            return union(union, demand);
        } else if (node instanceof ValuesNode values) {
            return values(values);
        } else if (node instanceof TableFunctionNode call
                && call.target().name().startsWith("UNNEST_ROWS")) {
            return unnest(call, demand);
        }
        throw new NotDirectException("a node");
    }

    private Step scan(ScanNode scan, Demand demand) {
        ReadTables.Served table =
                shared.tables.of(scan).orElseThrow(() -> new NotDirectException("a source or a view"));
        int access = accessRegisters.computeIfAbsent(scan, first -> terms.newRegister());
        shared.scanned.put(access, table.descriptor());
        shared.scanNames.put(access, ReadCatalog.nameOf(scan));
        return ScanStep.of(
                new ScanColumns(scan, table.descriptor(), table.indexes(), this::register),
                table.size(),
                demand,
                terms,
                access);
    }

    private Step given(ScanNode scan) {
        int[] columns = registers(scan.columns());
        return leaf("Given Rows", (frame, consumer) -> {
            for (@Nullable Object[] row : frame.environment.given().rows()) {
                for (int i = 0; i < columns.length; i++) {
                    Object value = Representation.ofClient(row[scan.positions().get(i)]);
                    frame.registers[columns[i]] = value;
                    frame.allow(0, Frame.sizeOf(value));
                }
                frame.allow(1, 0);
                if (!consumer.getAsBoolean()) {
                    return false;
                }
            }
            return true;
        });
    }

    private Step filtered(Step input, Expression condition) {
        Term test = terms.condition(condition);
        return input.with((frame, consumer) -> input.run(frame, () -> !test.holds(frame) || consumer.getAsBoolean()));
    }

    /** @param owner of the input and of the values */
    private Step assigned(
            List<Column> columns, List<Expression> values, StepCompiler owner, LogicalNode node, Demand demand) {
        int[] targets = registers(columns);
        List<Expression> resolved = map(values, owner::resolve);
        Map<Integer, Expression> byRegister = new HashMap<>();
        for (int i = 0; i < targets.length; i++) {
            byRegister.put(targets[i], resolved.get(i));
        }
        Step input = owner.compile(node, demand.inlining(byRegister));
        List<Term> computed = map(resolved, terms::compile);
        return targets.length == 0
                ? input
                : input.with((frame, consumer) -> input.run(frame, () -> {
                    frame.load(targets, TermCompiler.evaluate(computed, frame));
                    return consumer.getAsBoolean();
                }));
    }

    /** An inner join starts with the side that reads fewer rows. */
    private Step join(JoinNode join, Demand demand) {
        shared.repeatsInputs = true;
        Expression condition = resolve(join.condition());
        boolean isInner = join.type() == JoinType.INNER;
        boolean isSwapped = join.type() == JoinType.RIGHT;
        Demand ofOuter = isInner || join.type() == JoinType.SEMI ? demand.and(condition) : demand;
        Step outer = compile(isSwapped ? join.right() : join.left(), ofOuter);
        if (isInner && outer.reach() != ScanCondition.Reach.ONE_ROW) {
            Step other = compile(join.right(), ofOuter);
            isSwapped = other.reach().isLessThan(outer.reach())
                    || (other.reach() == outer.reach() && other.size() < outer.size());
            outer = isSwapped ? other : outer;
        } else if (join.type() == JoinType.SEMI && ScanCondition.Reach.INDEXED_VALUE.isLessThan(outer.reach())) {
            Step fromKeys = asInnerJoin(join).map(inner -> join(inner, demand)).orElse(outer);
            if (fromKeys.reach().isLessThan(outer.reach())) {
                return fromKeys;
            }
        }
        LogicalNode innerNode = isSwapped ? join.left() : join.right();
        Step inner = compile(
                innerNode,
                demand.within(registers((isSwapped ? join.right() : join.left()).columns()), isInner)
                        .and(condition));
        return new JoinStep(
                        join.type() == JoinType.RIGHT ? JoinType.LEFT : join.type(),
                        outer,
                        inner,
                        registers(innerNode.columns()),
                        terms.condition(condition))
                .asStep();
    }

    /** A semi join on equalities is an inner join with the distinct keys, which can then come first. */
    private static Optional<JoinNode> asInnerJoin(JoinNode semi) {
        List<Integer> keys =
                map(Equality.joinKeys(semi.left().ids(), semi.right().ids(), semi.condition()), Equality::rightId);
        return keys.isEmpty() || keys.size() < conjuncts(semi.condition()).size()
                ? Optional.empty()
                : Optional.of(new JoinNode(
                        JoinType.INNER,
                        semi.left(),
                        new AggregateNode(
                                semi.right(),
                                matching(semi.right().columns(), column -> keys.contains(column.id())),
                                List.of()),
                        semi.condition()));
    }

    private Step top(TopNNode node, Demand demand) {
        int[] partition = registers(node.partition());
        Demand ofGroups = demand.ofGroups(partition);
        List<Expression> fixing = IntStream.of(partition)
                .mapToObj(ofGroups::fixing)
                .flatMap(Optional::stream)
                .toList();
        boolean isSingle = fixing.size() == partition.length;
        boolean isLimited = node.last() < Long.MAX_VALUE;
        Demand.Top top = new Demand.Top(
                map(node.order(), key -> OrderTerm.of(key).rewrite(this::resolve)), node.last(), terms.newRegister());
        Step rows = compile(node.input(), ofGroups.wanting(isSingle && isLimited ? top : null));
        Step input = fixing.isEmpty() ? rows : filtered(rows, Scalars.and(fixing));
        Column number = node.number();
        Step sorted = input.then(
                !isLimited ? "Sort" : node.order().isEmpty() ? "Limit" : "Top-N",
                List.of(),
                new SortStep(
                        input,
                        registers(node.input().columns()),
                        isSingle ? new int[0] : partition,
                        top,
                        node.first(),
                        number == null ? terms.newRegister() : register(number.id())));
        // No value of an outer row could narrow it, so it is best computed once.
        return partition.length == 0 && isLimited ? sorted.reaching(ScanCondition.Reach.ONE_ROW) : sorted;
    }

    private Step aggregate(AggregateNode groups, Demand demand) {
        int[] keys = registers(groups.keys());
        Demand ofGroups = demand.ofGroups(keys);
        boolean needsOneRow = groups.calls().isEmpty()
                && IntStream.of(keys).allMatch(key -> ofGroups.fixing(key).isPresent());
        Step input = compile(
                needsOneRow ? new TopNNode(groups.input(), groups.keys(), List.of(), 1, 1, null) : extremesOnly(groups),
                ofGroups);
        List<AggregateStep.Aggregate> calls = map(
                groups.calls(),
                call -> AggregateStep.Aggregate.of(
                        call.rewrite(this::resolve), register(call.result().id()), terms));
        Step step = input.then("Aggregate", List.of(), new AggregateStep(input, keys, calls));
        return keys.length == 0 ? step.reaching(ScanCondition.Reach.ONE_ROW) : step;
    }

    /** A lone minimum or maximum of a column needs only the first row of each group in its order. */
    private static LogicalNode extremesOnly(AggregateNode groups) {
        Aggregation call = groups.calls().size() == 1 ? groups.calls().get(0) : null;
        if (call == null
                || !call.calls("MIN", "MAX")
                || !call.filter().equals(Scalars.TRUE)
                || !(call.arguments().get(0) instanceof InputReference column)) {
            return groups.input();
        }
        return new TopNNode(
                groups.input(),
                groups.keys(),
                List.of(new SortKey(new Column(column.index(), "", column.type()), call.calls("MIN"), true)),
                1,
                1,
                null);
    }

    private Step union(SetOperationNode union, Demand demand) {
        List<Step> inputs = zip(
                union.inputs(),
                union.arguments(),
                (input, columns) ->
                        assigned(union.columns(), map(columns, Column::reference), this, input, demand.wanting(null)));
        return inputs.get(0)
                .then(
                        "Append",
                        inputs.subList(1, inputs.size()),
                        (frame, consumer) -> inputs.stream().allMatch(input -> input.run(frame, consumer)))
                .reaching(Collections.max(map(inputs, Step::reach)));
    }

    static Step leaf(String name, Step.Producer producer) {
        return new Step(producer, (frame, withCounts) -> name, List.of(), ScanCondition.Reach.ONE_ROW, 0);
    }

    private Step values(ValuesNode values) {
        int[] columns = registers(values.columns());
        List<List<Term>> rows = map(values.rows(), row -> map(row, terms::compile));
        return leaf("Values", (frame, consumer) -> {
            frame.spendRows(rows.size());
            return rows.stream().allMatch(row -> {
                frame.load(columns, TermCompiler.evaluate(row, frame));
                return consumer.getAsBoolean();
            });
        });
    }

    private Step unnest(TableFunctionNode call, Demand demand) {
        Expression argument = resolve(call.arguments().get(0));
        if (!(argument.type() instanceof ArrayType) || StoredValues.isOpaque(argument.type())) {
            throw new NotDirectException("nested elements");
        }
        Term array = terms.compile(argument);
        int[] results = registers(call.results());
        Step elements = leaf("Unnest", (frame, consumer) -> {
            List<?> all = array.of(frame) instanceof List<?> found ? found : List.of();
            frame.spendRows(all.size());
            return IntStream.range(0, all.size()).allMatch(i -> {
                frame.load(results, new Object[] {all.get(i), i + 1});
                return consumer.getAsBoolean();
            });
        });
        return new JoinStep(
                        call.type(),
                        compile(call.input(), demand),
                        elements,
                        results,
                        terms.condition(resolve(call.condition())))
                .asStep();
    }
}
