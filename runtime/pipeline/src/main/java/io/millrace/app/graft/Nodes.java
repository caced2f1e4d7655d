package io.millrace.app.graft;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Lists.range;
import static java.util.Objects.requireNonNull;

import io.millrace.optimizer.logical.Scalars;
import io.millrace.plan.Calc;
import io.millrace.plan.ChangelogNormalize;
import io.millrace.plan.DropUpdateBefore;
import io.millrace.plan.Exchange;
import io.millrace.plan.Expand;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.Join;
import io.millrace.plan.MiniBatchAssigner;
import io.millrace.plan.NodeHeader;
import io.millrace.plan.OverAggregate;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Rank;
import io.millrace.plan.Sink;
import io.millrace.plan.SinkMarker;
import io.millrace.plan.Union;
import io.millrace.plan.Values;
import io.millrace.plan.changelog.KeyedChangelogs;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.ExpressionText;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.spec.CatalogTable;
import io.millrace.plan.spec.Distribution;
import io.millrace.plan.spec.Input;
import io.millrace.plan.spec.TableColumn;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** Copies and creates the nodes of plans. */
final class Nodes {
    /** The corrections of old plans create these under the header of the node that they replace. */
    private static final Map<Class<? extends PlanNode>, String> TYPES = Map.of(
            Calc.class,
            "calc",
            ChangelogNormalize.class,
            "changelog-normalize",
            Exchange.class,
            "exchange",
            Expand.class,
            "expand",
            GroupAggregate.class,
            "group-aggregate",
            Join.class,
            "join",
            OverAggregate.class,
            "over-aggregate",
            Union.class,
            "union",
            Values.class,
            "values");

    private Nodes() {}

    /** A node with each of its components of one type changed. */
    static <T> PlanNode with(PlanNode node, Class<T> type, UnaryOperator<T> change) {
        RecordComponent[] components = node.getClass().getRecordComponents();
        Class<?>[] types = new Class<?>[components.length];
        Object[] values = new Object[components.length];
        try {
            for (int i = 0; i < values.length; i++) {
                Object value = components[i].getAccessor().invoke(node);
                types[i] = components[i].getType();
                values[i] = type.isInstance(value) ? change.apply(type.cast(value)) : value;
            }
            return node.getClass().getConstructor(types).newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("The nodes of a plan are public records: " + node.getClass(), e);
        }
    }

    /** @param inputs the new id for that of each input */
    static PlanNode moved(PlanNode node, int id, IntUnaryOperator inputs) {
        return with(
                node,
                NodeHeader.class,
                header -> header.as(
                        id,
                        header.outputType(),
                        map(
                                header.inputs(),
                                input -> new Input(inputs.applyAsInt(input.sourceId()), input.distribution()))));
    }

    static PlanNode input(Plan plan, PlanNode node) {
        return plan.node(node.inputs().get(0).sourceId());
    }

    static List<Expression> columns(PlanNode node) {
        return map(
                range(node.outputType().getFieldCount()),
                column -> new InputReference(column, node.outputType().getTypeAt(column)));
    }

    static Expression inlined(Expression value, List<Expression> columns) {
        return value instanceof InputReference reference
                ? columns.get(reference.index())
                : Scalars.mapChildren(value, child -> inlined(child, columns));
    }

    static boolean passesRowsOn(PlanNode node) {
        return node instanceof Exchange
                || node instanceof DropUpdateBefore
                || (node instanceof Union && node.inputs().size() == 1);
    }

    static Calc calc(int id, RowType type, PlanNode input, List<Expression> values, @Nullable Expression condition) {
        List<String> names = input.outputType().getFieldNames();
        String description = "Calc(select=" + map(values, value -> ExpressionText.of(value, names))
                + (condition == null ? "" : ", where=[" + ExpressionText.of(condition, names) + "]") + ")";
        return new Calc(header(id, "calc", type, description, input), values, condition);
    }

    static NodeHeader header(int id, String kind, RowType type, String description, PlanNode input) {
        return new NodeHeader(
                id,
                "stream-exec-" + kind,
                1,
                type,
                description,
                List.of(new Input(input.id(), new Distribution.Unknown())),
                Map.of(),
                List.of());
    }

    static CatalogTable.Definition definition(CatalogTable table) {
        return requireNonNull(table.definition());
    }

    static List<TableColumn> physicalColumns(CatalogTable table) {
        return matching(definition(table).columns(), TableColumn.Physical.class::isInstance);
    }

    /**
     * Makes a final plan of nodes as they run: numbered, each after its inputs, and without those that no sink reads or that the engine adds itself.
     */
    static Plan finalPlan(Plan given, int firstId) {
        Map<Integer, Integer> ids = new HashMap<>();
        IntUnaryOperator newId = id -> requireNonNull(ids.get(id));
        List<PlanNode> nodes = new ArrayList<>();
        for (PlanNode node : readBySinks(given).nodes()) {
            if (node instanceof MiniBatchAssigner || KeyedChangelogs.isAdded(node)) {
                ids.put(node.id(), newId.applyAsInt(input(given, node).id()));
            } else {
                PlanNode linked = moved(node, firstId + nodes.size(), newId);
                nodes.add(with(linked, NodeHeader.class, header -> finalHeader(linked)));
                ids.put(node.id(), linked.id());
            }
        }
        return new Plan(given.flinkVersion(), nodes);
    }

    /** The sinks and what they read, each node after its inputs. The given nodes may be in any order. */
    static Plan readBySinks(Plan given) {
        Map<Integer, PlanNode> found = new LinkedHashMap<>();
        given.nodes().stream().filter(Sink.class::isInstance).forEach(sink -> visit(given, sink, found));
        return new Plan(given.flinkVersion(), List.copyOf(found.values()));
    }

    private static void visit(Plan given, PlanNode node, Map<Integer, PlanNode> found) {
        if (!found.containsKey(node.id())) {
            node.inputs().forEach(input -> visit(given, given.node(input.sourceId()), found));
            found.put(node.id(), node);
        }
    }

    private static NodeHeader finalHeader(PlanNode node) {
        String type = node instanceof Rank rank
                ? rank.kind().name().toLowerCase(Locale.ROOT).replace('_', '-')
                : TYPES.get(node.getClass());
        Map<String, String> configuration = new TreeMap<>(node.configuration());
        if (node instanceof Sink) {
            configuration.put(SinkMarker.FINAL_PLAN.key(), "true");
        }
        return new NodeHeader(
                node.id(),
                type == null ? node.header().type() : "stream-exec-" + type,
                type == null ? node.header().version() : 1,
                node.outputType(),
                node.description(),
                node.inputs(),
                configuration,
                node.state());
    }
}
