package io.millrace.plan.changelog;

import io.millrace.plan.ChangelogNormalize;
import io.millrace.plan.Exchange;
import io.millrace.plan.GlobalGroupAggregate;
import io.millrace.plan.GlobalWindowAggregate;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.GroupWindowAggregate;
import io.millrace.plan.IncrementalGroupAggregate;
import io.millrace.plan.LocalGroupAggregate;
import io.millrace.plan.LocalWindowAggregate;
import io.millrace.plan.OverAggregate;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.RowOrdinals;
import io.millrace.plan.Sink;
import io.millrace.plan.WindowAggregate;
import io.millrace.plan.WindowTableFunction;
import io.millrace.plan.spec.Distribution;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;

/**
 * Finds where arrays, maps and rows are keys. Equal values of these types may be objects of different classes with different hash codes,
 * so the engine brings them into one form first.
 */
public final class StructuredKeys {
    /**
     * Whether that is also done for joins, top-N, {@code COUNT(DISTINCT …)} and the like. The planner sets it. Earlier plans lack it, because their stored state has
     * the other hashes.
     */
    public static final ConfigOption<Boolean> EVERYWHERE =
            ConfigOptions.key("millrace.internal.structured-keys").booleanType().defaultValue(false);

    /** Groups also by the columns that depend on a grouped primary key. No script can set it: it is for the comparison with a stored plan that does so. */
    public static final ConfigOption<Boolean> DEPENDENT =
            ConfigOptions.key("millrace.internal.dependent-keys").booleanType().defaultValue(false);

    private static final Set<Class<? extends PlanNode>> AGGREGATES = Set.of(
            GroupAggregate.class,
            GlobalGroupAggregate.class,
            IncrementalGroupAggregate.class,
            GroupWindowAggregate.class,
            WindowAggregate.class,
            GlobalWindowAggregate.class,
            WindowTableFunction.class,
            OverAggregate.class);

    /** These hash such keys themselves, or get them from one decoder. */
    private static final Set<Class<? extends PlanNode>> EXEMPT =
            Set.of(RowOrdinals.class, ChangelogNormalize.class, Sink.class);

    private StructuredKeys() {}

    public static boolean isStructured(LogicalType type) {
        return type.is(LogicalTypeFamily.CONSTRUCTED) || type.is(LogicalTypeRoot.STRUCTURED_TYPE);
    }

    /** Whether {@link #EVERYWHERE} makes a difference. */
    public static boolean matterIn(Plan plan) {
        return plan.nodes().stream().anyMatch(node -> !of(plan, node, true).equals(of(plan, node, false)));
    }

    /** The columns of a node's input to convert before it gets them. */
    public static List<Integer> of(Plan plan, PlanNode node, boolean isEverywhere) {
        List<Integer> keys = List.of();
        if (node instanceof Exchange exchange && exchange.distribution() instanceof Distribution.Hash hash) {
            keys = hash.keys();
        } else if (node instanceof LocalGroupAggregate local) {
            keys = local.grouping();
        } else if (node instanceof LocalWindowAggregate local) {
            keys = local.grouping();
        }
        Stream<Integer> distinct = Aggregations.callsOf(node).stream()
                .filter(call -> isEverywhere && call.distinct())
                .flatMap(call -> call.arguments().stream());
        List<Integer> structured = Stream.concat(keys.stream(), distinct)
                .filter(column -> {
                    List<LogicalType> types = plan.node(node.inputs().get(0).sourceId())
                            .outputType()
                            .getChildren();
                    return column < types.size() && isStructured(types.get(column));
                })
                .distinct()
                .toList();
        if (structured.isEmpty() || !(node instanceof Exchange)) {
            return structured;
        }
        boolean isNeeded = plan.readers(node).stream()
                .map(edge -> plan.node(edge.target()).getClass())
                .anyMatch(reader -> isEverywhere ? !EXEMPT.contains(reader) : AGGREGATES.contains(reader));
        return isNeeded ? structured : List.of();
    }
}
