package io.millrace.flinksql.calcite;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Lists.range;
import static io.millrace.optimizer.logical.Lists.zip;
import static io.millrace.optimizer.logical.Scalars.TRUE;
import static io.millrace.optimizer.logical.Scalars.anyNullable;
import static io.millrace.optimizer.logical.Scalars.bigint;
import static io.millrace.optimizer.logical.Scalars.builtIn;
import static io.millrace.optimizer.logical.Scalars.cast;
import static io.millrace.optimizer.logical.Scalars.children;
import static io.millrace.optimizer.logical.Scalars.ifElse;
import static io.millrace.optimizer.logical.Scalars.nullOf;
import static java.util.Objects.requireNonNull;

import io.millrace.optimizer.build.Grouping;
import io.millrace.optimizer.build.Relation;
import io.millrace.optimizer.logical.Aggregation;
import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.InsertNode;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.MatchNode;
import io.millrace.optimizer.logical.Place;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.optimizer.logical.PlanningException;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.SetOperationNode;
import io.millrace.optimizer.logical.SortKey;
import io.millrace.optimizer.logical.SortNode;
import io.millrace.optimizer.logical.TimeWindowNode;
import io.millrace.optimizer.logical.ValuesNode;
import io.millrace.optimizer.physical.TimeAttributes;
import io.millrace.plan.expression.Expression;
import io.millrace.planner.logical.Importer;
import io.millrace.planner.logical.PlanBuilder;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelCollation;
import org.apache.calcite.rel.RelFieldCollation;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.core.Collect;
import org.apache.calcite.rel.core.Correlate;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.Match;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.Sample;
import org.apache.calcite.rel.core.SetOp;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rel.core.TableFunctionScan;
import org.apache.calcite.rel.core.TableScan;
import org.apache.calcite.rel.core.Uncollect;
import org.apache.calcite.rel.core.Values;
import org.apache.calcite.rel.logical.LogicalAggregate;
import org.apache.calcite.rel.logical.LogicalSnapshot;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexFieldAccess;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.util.ImmutableBitSet;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.expressions.ResolvedExpression;
import org.apache.flink.table.operations.ModifyOperation;
import org.apache.flink.table.operations.QueryOperation;
import org.apache.flink.table.planner.delegation.PlannerBase;
import org.apache.flink.table.planner.hint.StateTtlHint;
import org.apache.flink.table.planner.plan.nodes.calcite.LogicalSink;
import org.apache.flink.table.planner.plan.nodes.calcite.LogicalWatermarkAssigner;
import org.apache.flink.table.planner.plan.optimize.CommonSubGraphBasedOptimizer;
import org.apache.flink.table.planner.plan.optimize.RelNodeBlock;
import org.apache.flink.table.planner.plan.utils.MatchUtil;
import org.apache.flink.table.planner.utils.JavaScalaConversionUtil;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarCharType;
import org.jspecify.annotations.Nullable;
import scala.collection.Seq;

/** Converts the trees that Flink's validator makes of inserts into a logical plan. No rule of Flink's optimizer runs. */
final class TreeImport implements Importer {
    final PlanBuilder plan;
    final PlanningContext context;
    final PlannerBase planner;
    final ScalarImport scalars;
    final TableImport tables;
    final TimeWindowImport timeWindows;
    final FunctionImport functions;

    private final Map<Scope, List<Column>> rowsOfScopes = new HashMap<>();

    private final Function<Object, Optional<Place>> places;

    /** @param places see {@link PlacingConverter#place} */
    TreeImport(PlannerBase planner, PlanBuilder plan, Function<Object, Optional<Place>> places) {
        this.places = places;
        this.plan = plan;
        this.context = plan.context();
        this.planner = planner;
        this.scalars = new ScalarImport(
                context,
                planner.catalogManager().getDataTypeFactory(),
                planner.plannerContext().getCluster().getRexBuilder());
        this.tables = new TableImport(this);
        this.timeWindows = new TimeWindowImport(this);
        this.functions = new FunctionImport(this);
    }

    @Override
    public LogicalNode insert(ModifyOperation insert, Predicate<ObjectIdentifier> isMaintained) {
        RelNode root =
                withResolvedHints(List.of(planner.translateToRel(insert))).get(0);
        if (!(root instanceof LogicalSink sink)) {
            throw unsupported(root);
        }
        Relation rows = visit(sink.getInput(), null);
        return new InsertNode(
                rows.node(),
                rows.columns(),
                tables.target(
                        sink, isMaintained.test(sink.contextResolvedTable().getIdentifier())));
    }

    @Override
    public Relation query(QueryOperation query) {
        return visit(
                withResolvedHints(List.of(
                                planner.createRelBuilder().queryOperation(query).build()))
                        .get(0),
                null);
    }

    @Override
    public Expression expression(ResolvedExpression expression) {
        return tables.expression(expression);
    }

    /** Flink checks hints, and finds the tables that they name, only on the way into an optimizer. */
    private static List<RelNode> withResolvedHints(List<RelNode> roots) {
        List<RelNode> resolved = new ArrayList<>();
        new CommonSubGraphBasedOptimizer() {
            @Override
            public Seq<RelNodeBlock> doOptimize(Seq<RelNode> trees) {
                resolved.addAll(JavaScalaConversionUtil.toJava(trees));
                return JavaScalaConversionUtil.toScala(List.<RelNodeBlock>of());
            }
        }.optimize(JavaScalaConversionUtil.toScala(roots));
        return resolved;
    }

    static RuntimeException unsupported(RelNode node) {
        if (node instanceof Sample) {
            return new PlanningException(
                    PlanningException.Clause.SAMPLE,
                    "TABLESAMPLE is not supported",
                    "Filter on a hash of the key, such as MOD(HASH_CODE(CAST(id AS STRING)), 10) = 0.");
        } else if (node instanceof Collect) {
            return collectedQuery();
        }
        return new PlanningException(
                PlanningException.Clause.QUERY,
                "The operation " + node.getRelTypeName() + " is not supported",
                "Write the query with joins, aggregates and set operations.");
    }

    static PlanningException collectedQuery() {
        return new PlanningException(
                PlanningException.Clause.COLLECTION,
                "A collection cannot be built from a query in this way",
                "Write (SELECT ARRAY_AGG(x ORDER BY x) FROM …).");
    }

    Scope scope(@Nullable Scope outer, RelNode node, boolean declaresVariables, List<Column> row) {
        Scope scope = new Scope(outer, node, declaresVariables);
        rowsOfScopes.put(scope, row);
        return scope;
    }

    Column outerColumn(RexFieldAccess access, @Nullable Scope innermost) {
        return requireNonNull(rowsOfScopes.get(Scope.resolve(access, innermost)))
                .get(access.getField().getIndex());
    }

    /** @param outer the innermost node whose subquery this is part of */
    Relation visit(RelNode node, @Nullable Scope outer) {
        return at(node, () -> convert(node, outer));
    }

    /** Converts a node or a window at its place, if that is known. */
    <T> T at(Object part, Supplier<T> step) {
        Optional<Place> place = places.apply(part);
        return place.isPresent() ? context.at(place.get(), step) : step.get();
    }

    private Relation convert(RelNode node, @Nullable Scope outer) {
        if (node instanceof TableScan || node instanceof LogicalWatermarkAssigner) {
            return tables.read(node);
        } else if (node instanceof BoundLeaf leaf) {
            return leaf.query.rows(plan);
        } else if (node instanceof Values values) {
            List<Column> columns = scalars.columns(node.getRowType().getFieldList());
            return new Relation(new ValuesNode(
                    columns,
                    map(
                            values.getTuples(),
                            row -> zip(row, columns, (value, column) -> ScalarImport.literal(value, column.type())))));
        } else if (node instanceof Project project) {
            return project(project, visit(project.getInput(), outer), outer, outer != null);
        } else if (node instanceof Filter filter) {
            return new JoinImport(this, outer).temporalFunction(filter).orElseGet(() -> filter(filter, outer));
        } else if (node instanceof Join join) {
            return new JoinImport(this, outer).join(join);
        } else if (node instanceof Correlate lateral) {
            return new JoinImport(this, outer).lateral(lateral);
        } else if (node instanceof LogicalAggregate aggregate) {
            return aggregate(aggregate, outer);
        } else if (node instanceof SetOp set) {
            return setOperation(set, outer);
        } else if (node instanceof Sort sort) {
            return sort(sort, visit(sort.getInput(), outer));
        } else if (node instanceof Uncollect unnest) {
            return functions.unnest(unnest, visit(unnest.getInput(), outer));
        } else if (node instanceof TableFunctionScan call) {
            return functions.call(call, outer);
        } else if (node instanceof Match match) {
            return match(match, visit(match.getInput(), outer));
        } else if (node instanceof LogicalSnapshot snapshot) {
            if (snapshot.getPeriod() instanceof RexLiteral) {
                return visit(snapshot.getInput(), outer);
            } // the catalog has chosen the version
            throw JoinImport.noTimeOfLeftRow();
        }
        throw unsupported(node);
    }

    private Relation filter(Filter node, @Nullable Scope outer) {
        Relation input = visit(node.getInput(), outer);
        RowExpressions expressions = new RowExpressions(this, node, input, outer, true);
        expressions.filter(node.getCondition());
        return input.with(expressions.rows());
    }

    Relation project(Project node, Relation given, @Nullable Scope outer, boolean declaresVariables) {
        boolean hasFrom = !(given.node() instanceof ValuesNode values
                && values.rows().size() == 1
                && RelOptUtil.InputFinder.bits(node.getProjects(), null).isEmpty()
                && node.getProjects().stream().noneMatch(Expressions::hasSubquery));
        Relation input = hasFrom ? given : given.with(ValuesNode.ONE_ROW);
        RowExpressions expressions = new RowExpressions(this, node, input, outer, declaresVariables);
        List<UnaryOperator<LogicalNode>> windows = new ArrayList<>();
        List<Expression> values = map(node.getProjects(), value -> {
            if (!(value instanceof RexCall call && call.getOperator().isGroup())) {
                return expressions.convert(value);
            }
            Expression time = expressions.convert(call.getOperands().get(0));
            TimeWindowNode.Bounds bounds = timeWindows.groupBounds(time.type());
            windows.add(rows -> timeWindows.groupWindow(call, rows, time, bounds));
            return bounds.start().reference();
        });
        LogicalNode rows = expressions.rows();
        for (UnaryOperator<LogicalNode> each : windows) {
            rows = each.apply(rows);
        }
        return select(rows, values, node.getRowType().getFieldNames());
    }

    /** A value that is a column of the rows keeps its id. */
    Relation select(LogicalNode rows, List<Expression> values, List<String> names) {
        Relation selected = Relation.selecting(context, rows, values, names);
        return selected.with(
                ((ProjectNode) selected.node()).over(rows, Column.ids(timeWindows.withBounds(selected.columns()))));
    }

    private Relation aggregate(Aggregate node, @Nullable Scope outer) {
        Relation input = node.getInput() instanceof Project arguments
                ? project(arguments, visit(arguments.getInput(), outer), outer, false)
                : visit(node.getInput(), outer);
        List<Column> keys = input.at(node.getGroupSet().asList());
        Function<ImmutableBitSet, List<Column>> ofSet = set -> {
            List<Column> columns = input.at(set.asList());
            return node.getInput() instanceof Project project
                            && project.getProjects().stream()
                                    .anyMatch(value -> value instanceof RexCall call
                                            && call.getOperator().isGroup())
                    ? timeWindows.withBounds(columns)
                    : columns;
        };
        Grouping grouping = new Grouping(context, ofSet.apply(node.getGroupSet()), map(node.getGroupSets(), ofSet));
        ProjectNode arguments = input.node() instanceof ProjectNode project
                ? project
                : new ProjectNode(
                        input.node(), Assignment.identities(input.node().columns()));
        List<Assignment> computed = new ArrayList<>(arguments.assignments());
        List<Expression> values =
                new ArrayList<>(map(keys, key -> grouping.output(key).reference()));
        List<String> names = node.getRowType().getFieldNames();
        for (AggregateCall call : node.getAggCallList()) {
            LogicalType type = scalars.type(call.getType());
            values.add(
                    switch (call.getAggregation().getKind()) {
                        case GROUPING -> cast(grouping.missingKeys(input.at(call.getArgList())), type);
                        case GROUP_ID -> cast(bigint(0), type);
                        default ->
                            grouping.add(
                                    guarded(aggregation(call, names.get(values.size()), input), arguments, computed));
                    });
        }
        Set<Integer> read = grouping.readIds();
        return select(
                grouping.build(
                        new ProjectNode(
                                arguments.input(),
                                matching(
                                        computed,
                                        each -> read.contains(each.column().id()))),
                        StateTtlHint.getStateTtlFromHintOnSingleRel(node.getHints())),
                values,
                names);
    }

    private Aggregation aggregation(AggregateCall call, String name, Relation input) {
        List<Expression> arguments = new ArrayList<>(map(input.at(call.getArgList()), Column::reference));
        SqlKind kind = call.getAggregation().getKind();
        if (kind == SqlKind.COUNT && arguments.size() > 1) {
            throw new PlanningException(
                    PlanningException.Clause.COUNT,
                    "COUNT takes one argument",
                    "To count combinations, write COUNT(DISTINCT ROW(a, b)).");
        } else if (kind == SqlKind.JSON_ARRAYAGG || kind == SqlKind.JSON_OBJECTAGG) {
            arguments.add(builtIn("JSON_STRING", VarCharType.STRING_TYPE, arguments.remove(arguments.size() - 1)));
        }
        boolean getsNulls = anyNullable(arguments)
                && List.of(SqlKind.SUM, SqlKind.AVG, SqlKind.MIN, SqlKind.MAX).contains(kind);
        LogicalType type = scalars.type(call.getType());
        Expression filter =
                call.hasFilter() ? input.columns().get(call.filterArg).reference() : TRUE;
        return new Aggregation(
                context.column(name, getsNulls ? type.copy(true) : type),
                scalars.function(call.getAggregation()),
                arguments,
                filter,
                call.isDistinct(),
                call.ignoreNulls());
    }

    /** An argument is evaluated only for the rows that pass {@code FILTER}. Calcite computes it for all, in the projection before the aggregate. */
    private Aggregation guarded(Aggregation call, ProjectNode before, List<Assignment> computed) {
        return call.withArguments(map(call.arguments(), argument -> {
            Expression value = before.inline(argument);
            return call.filter().equals(TRUE) || children(value).isEmpty()
                    ? argument
                    : context.columnFor(
                                    ifElse(before.inline(call.filter()), value, nullOf(value.type())),
                                    List.of(),
                                    computed)
                            .reference();
        }));
    }

    private Relation setOperation(SetOp node, @Nullable Scope outer) {
        List<Column> declared = scalars.columns(node.getRowType().getFieldList());
        List<Relation> inputs = map(node.getInputs(), each -> {
            Relation input = visit(each, outer);
            return select(
                    input.node(),
                    zip(input.columns(), declared, (column, wanted) -> cast(column.reference(), wanted.type())),
                    node.getRowType().getFieldNames());
        });
        List<Column> columns = map(
                range(declared.size()),
                i -> inputs.stream()
                                .anyMatch(input -> input.columns().get(i).type().isNullable())
                        ? declared.get(i).nullable()
                        : declared.get(i));
        return new Relation(new SetOperationNode(
                SetOperationNode.Kind.valueOf(node.kind.name()),
                node.all,
                map(inputs, Relation::node),
                map(inputs, Relation::columns),
                columns));
    }

    private Relation sort(Sort node, Relation input) {
        List<SortKey> order = order(input, node.getCollation());
        long offset = node.offset == null ? 0 : count(node.offset);
        if (node.fetch != null || offset > 0) {
            return input.limited(context, order, offset, node.fetch == null ? null : count(node.fetch));
        }
        return order.isEmpty() ? input : input.with(new SortNode(input.node(), order));
    }

    private static List<SortKey> order(Relation rows, RelCollation collation) {
        return map(
                collation.getFieldCollations(),
                field -> sortKey(rows.columns().get(field.getFieldIndex()), field.direction, field.nullDirection));
    }

    /** In Flink's dialect, NULL is the smallest value. */
    static SortKey sortKey(
            Column column, RelFieldCollation.Direction direction, RelFieldCollation.NullDirection nulls) {
        return new SortKey(
                column,
                !direction.isDescending(),
                nulls == RelFieldCollation.NullDirection.UNSPECIFIED
                        ? direction.isDescending()
                        : nulls == RelFieldCollation.NullDirection.LAST);
    }

    /** Two of them can be added. */
    static long count(RexNode rows) {
        return requireNonNull(((RexLiteral) rows).getValueAs(BigDecimal.class))
                .min(BigDecimal.valueOf(Long.MAX_VALUE / 2))
                .longValue();
    }

    private Relation match(Match node, Relation input) {
        if (node.isStrictStart() || node.isStrictEnd()) {
            throw new PlanningException(
                    PlanningException.Clause.MATCH, "A pattern cannot be anchored with ^ or $", "Remove the anchor.");
        } else if (node.isAllRows()) {
            throw new PlanningException(
                    PlanningException.Clause.ALL_ROWS,
                    "ALL ROWS PER MATCH is not supported",
                    "Use ONE ROW PER MATCH, with ARRAY_AGG among the measures.");
        }
        Map<String, List<String>> subsets = new LinkedHashMap<>();
        node.getSubsets().forEach((name, variables) -> subsets.put(name, List.copyOf(variables)));
        RexNode interval = node.getInterval();
        MatchNode.Clauses clauses = new MatchNode.Clauses(
                scalars.positional(node.getPattern()),
                positional(node.getPatternDefinitions()),
                positional(node.getMeasures()),
                scalars.positional(node.getAfter()),
                subsets,
                node.isAllRows(),
                interval == null ? null : scalars.positional(interval));
        // A variable can be without rows, whatever the type of the column that a measure reads.
        RowType resultType = new RowType(map(node.getRowType().getFieldList(), field -> {
            RexNode measure = node.getMeasures().get(field.getName());
            return new RowType.RowField(
                    field.getName(),
                    measure != null && MatchUtil.isFinalOnMatchTimeIndicator(measure)
                            ? scalars.declaredType(field.getType())
                            : scalars.type(field.getType())
                                    .copy(measure != null || field.getType().isNullable()));
        }));
        return new Relation(new MatchNode(
                input.node(),
                input.columns(),
                input.at(node.getPartitionKeys().asList()),
                order(input, node.getOrderKeys()),
                clauses,
                map(
                        resultType.getFields(),
                        field -> context.column(field.getName(), TimeAttributes.regular(field.getType()))),
                resultType));
    }

    private Map<String, Expression> positional(Map<String, RexNode> named) {
        Map<String, Expression> converted = new LinkedHashMap<>();
        named.forEach((name, value) -> converted.put(name, scalars.positional(value)));
        return converted;
    }
}
