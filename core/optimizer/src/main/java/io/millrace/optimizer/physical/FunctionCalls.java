package io.millrace.optimizer.physical;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.range;
import static io.millrace.optimizer.logical.Lists.zip;
import static io.millrace.optimizer.logical.Scalars.TRUE;
import static io.millrace.optimizer.logical.Scalars.substitute;

import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.JoinNode;
import io.millrace.optimizer.logical.Keys;
import io.millrace.optimizer.logical.PlanningException;
import io.millrace.optimizer.logical.ProcessFunctionNode;
import io.millrace.optimizer.logical.ScanNode;
import io.millrace.optimizer.logical.TableFunctionNode;
import io.millrace.optimizer.logical.ValuesNode;
import io.millrace.plan.AsyncCorrelate;
import io.millrace.plan.Correlate;
import io.millrace.plan.ModelPredict;
import io.millrace.plan.ProcessTableFunction;
import io.millrace.plan.VectorSearch;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.CorrelationVariable;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FieldAccess;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.spec.Ability;
import io.millrace.plan.spec.JoinType;
import io.millrace.plan.spec.LookupKey;
import io.millrace.plan.spec.SourceTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.types.inference.StaticArgumentTrait;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/** Table functions, models, vector searches and process table functions. */
final class FunctionCalls {
    private static final PlanningException.Clause CLAUSE = PlanningException.Clause.TABLE_FUNCTION;

    private final Lowering lowering;

    FunctionCalls(Lowering lowering) {
        this.lowering = lowering;
    }

    RowStream lateral(TableFunctionNode node, Goal goal) {
        boolean isLocal = node.target() instanceof TableFunctionNode.Routine routine
                && !lowering.context.effects().isAsync(routine.function());
        boolean isInner = node.type() == JoinType.INNER;
        if (!isLocal && !isInner && !node.condition().equals(TRUE)) {
            throw new PlanningException(
                    CLAUSE,
                    "A LEFT JOIN with " + node.target().name() + " takes no condition",
                    "Write ON TRUE, and filter afterwards.");
        }
        RowStream rows = node.target() instanceof TableFunctionNode.Routine routine
                ? routine(node, routine, lowering.lower(node.input(), isLocal ? goal : Goal.PLAIN), isLocal)
                : remote(node);
        return lowering.filter(
                lowering.calcs.select(rows, node.columns(), node.columns()), isInner ? node.condition() : TRUE, goal);
    }

    private Drafts.Builder create(String type, TableFunctionNode node, RowStream input) {
        return lowering.drafts
                .create(type, JoinNode.joined(node.type(), input.columns(), node.results()))
                .reading(input)
                .describe("invocation", node.target().name())
                .describe("joinType", node.type());
    }

    private RowStream routine(
            TableFunctionNode node, TableFunctionNode.Routine routine, RowStream given, boolean isLocal) {
        CallExtraction calls = new CallExtraction(lowering.context);
        List<Expression> arguments = map(
                node.arguments(),
                routine.function() instanceof FunctionIdentifier.Python ? calls::argument : calls::extract);
        RowStream input = lowering.calcs.withAsync(given, calls);
        Call call = (Call)
                TimeAttributes.bind(new Call(routine.function(), arguments, routine.resultType()), input.columns());
        Expression condition = node.type() == JoinType.INNER ? null : overResults(node, input);
        return create(isLocal ? "stream-exec-correlate" : "stream-exec-async-correlate", node, input)
                .reusable(!lowering.context.effects().isVolatile(call))
                .build(
                        input.traits().retracting(Keys.NONE),
                        header -> isLocal
                                ? new Correlate(header, node.type(), call, condition)
                                : new AsyncCorrelate(header, node.type(), call));
    }

    /** The operator's condition reads the function's columns by position, and those of the input through a variable. */
    private static @Nullable Expression overResults(TableFunctionNode node, RowStream input) {
        Expression condition = Calcs.condition(node.condition(), concat(node.results(), input.columns()));
        RowType row = (RowType) Drafts.rowType(input.columns()).copy(false);
        Map<Integer, Expression> fields = new HashMap<>();
        for (int i = 0; i < row.getFieldCount(); i++) {
            fields.put(
                    node.results().size() + i,
                    new FieldAccess(
                            new CorrelationVariable("$cor0", row),
                            i,
                            row.getFields().get(i).getName(),
                            row.getTypeAt(i)));
        }
        return condition == null ? null : substitute(condition, fields);
    }

    private RowStream remote(TableFunctionNode node) {
        RowStream given = lowering.lower(node.input(), Goal.APPEND_ONLY)
                .requireInsertOnly(CLAUSE, node.target().name());
        List<Assignment> computed = new ArrayList<>();
        List<Expression> values = map(
                node.arguments(),
                value -> value instanceof Literal
                        ? value
                        : lowering.context
                                .columnFor(value, given.columns(), computed)
                                .reference());
        RowStream input = lowering.calcs.extend(given, computed);
        List<LookupKey> arguments = map(
                values,
                value -> value instanceof Literal literal
                        ? new LookupKey.Constant(literal.type(), literal)
                        : new LookupKey.Field(input.position(((InputReference) value).index())));
        if (node.target() instanceof TableFunctionNode.Model model) {
            return create("stream-exec-ml-predict-table-function", node, input)
                    .describe("model", model.model().displayName())
                    .build(
                            StreamTraits.INSERTS.withKeys(input.traits().upsertKeys()),
                            header ->
                                    new ModelPredict(header, model.model(), arguments, model.options(), model.async()));
        }
        TableFunctionNode.Search search = (TableFunctionNode.Search) node.target();
        ScanNode.Source source = search.source();
        SourceTable table = new SourceTable(
                source.table(),
                source.metadataKeys().isEmpty()
                        ? List.of()
                        : List.of(new Ability.ReadingMetadata(source.metadataKeys(), source.rowType())));
        return create("stream-exec-vector-search-table-function", node, input)
                .describe("table", source.table().displayName())
                .build(
                        StreamTraits.INSERTS,
                        header -> new VectorSearch(
                                header,
                                node.type(),
                                table,
                                source.rowType(),
                                Map.of(search.position(), arguments.get(0)),
                                arguments.get(1),
                                Drafts.rowType(node.results()),
                                search.options(),
                                search.async()));
    }

    RowStream process(ProcessFunctionNode node) {
        ProcessFunctionNode.Invocation invocation = node.invocation();
        String name = invocation.call().function().displayName();
        List<Column> columns = zip(node.columns(), node.resultType().getChildren(), Column::withType);
        Drafts.Builder operator = lowering.drafts
                .create("stream-exec-process-table-function", columns)
                .describe("invocation", name);
        List<ChangelogMode> modes = map(range(node.inputs().size()), i -> addTable(node, i, operator));
        if (modes.isEmpty()) {
            operator.reading(lowering.lower(ValuesNode.ONE_ROW, Goal.PLAIN));
        }
        List<ChangelogMode> inputModes = modes.isEmpty() ? List.of(ChangelogMode.insertOnly()) : modes;
        ChangelogMode output = invocation.changes().apply(inputModes, lowering.preferredChanges(node));
        boolean upserts = !output.containsOnly(RowKind.INSERT) && !output.contains(RowKind.UPDATE_BEFORE);
        List<List<Column>> keys = upserts ? map(invocation.upsertKeys(), key -> map(key, columns::get)) : List.of();
        StreamTraits traits = StreamTraits.declared(output, new Keys(map(keys, Column::ids)));
        RowStream rows = operator.emitting(output)
                .build(
                        traits,
                        header -> new ProcessTableFunction(
                                header, invocation.uid(), invocation.call(), inputModes, output));
        if (keys.isEmpty()) {
            return rows;
        }
        RowStream current = new Scans(lowering).normalize(rows, keys.get(0), TRUE, true);
        return current.with(current.traits().withKeys(traits.upsertKeys()));
    }

    /** Returns the changes that the function gets of the table. */
    private ChangelogMode addTable(ProcessFunctionNode node, int index, Drafts.Builder operator) {
        ProcessFunctionNode.Parameter parameter = node.invocation().parameters().get(index);
        Set<StaticArgumentTrait> traits = parameter.traits();
        String name = node.invocation().call().function().displayName();
        boolean takesUpdates = traits.contains(StaticArgumentTrait.SUPPORT_UPDATES);
        List<Column> columns = node.arguments().get(index);
        RowStream given = lowering.calcs.select(
                lowering.lower(node.inputs().get(index), takesUpdates ? Goal.PLAIN : Goal.APPEND_ONLY),
                columns,
                columns);
        RowStream input = takesUpdates ? given : given.requireInsertOnly(CLAUSE, name);
        parameter.timeColumns().forEach(position -> input.requireTime(columns.get(position), CLAUSE, name));
        List<Column> partition = map(parameter.table().partitionKeys(), columns::get);
        boolean takesUpserts = !partition.isEmpty()
                && input.traits().upsertKeys().sets().contains(Column.ids(partition))
                && !traits.contains(StaticArgumentTrait.REQUIRE_UPDATE_BEFORE);
        Encoding least =
                traits.contains(StaticArgumentTrait.REQUIRE_FULL_DELETE) ? Encoding.UPSERTS : Encoding.KEYED_DELETES;
        Encoding encoding = takesUpserts ? least.atLeast(input.traits().cheapest()) : Encoding.RETRACTIONS;
        operator.edge(new Draft.Edge(
                input.operator(),
                traits.contains(StaticArgumentTrait.SET_SEMANTIC_TABLE) ? Drafts.exchange(input, partition) : null,
                encoding,
                false));
        return input.traits().mode(encoding);
    }
}
