package io.millrace.planner;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.plan.Calc;
import io.millrace.plan.Exchange;
import io.millrace.plan.GlobalWindowAggregate;
import io.millrace.plan.GroupWindowAggregate;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Sink;
import io.millrace.plan.WindowAggregate;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.json.CompiledPlanJson;
import io.millrace.plan.json.PlanReader;
import io.millrace.plan.spec.CatalogTable;
import io.millrace.plan.spec.TableColumn;
import io.millrace.plan.spec.WindowProperty;
import io.millrace.plan.spec.WindowSpec;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.flink.table.api.StatementSet;
import org.apache.flink.table.api.config.ExecutionConfigOptions;
import org.apache.flink.table.api.internal.TableEnvironmentInternal;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.utils.LogicalTypeCasts;
import org.jspecify.annotations.Nullable;

/**
 * Tables whose primary key has one end of a window in it. Flink wants both in the key, or {@code ON CONFLICT}, since it does not
 * see that a window's end follows from its start: that every key has one row, which is final.
 */
final class WindowKeys {
    private WindowKeys() {}

    /**
     * The plan of the inserts as JSON; throws what Flink's planner throws.
     *
     * @param settings what the user has set
     */
    static String compile(TableEnvironmentInternal environment, Map<String, String> settings, StatementSet inserts)
            throws Exception {
        try {
            return JoinOrder.plan(environment, settings, inserts::compilePlan);
        } catch (RuntimeException e) {
            if (!isAboutKeys(e)) {
                throw e;
            }
            String json = Settings.with(
                    environment,
                    ExecutionConfigOptions.TABLE_EXEC_SINK_REQUIRE_ON_CONFLICT,
                    false,
                    () -> JoinOrder.plan(environment, settings, inserts::compilePlan));
            if (!areKeysUnique(PlanReader.read(json, WindowKeys.class.getClassLoader()))) {
                throw e;
            }
            return withoutOrder(json);
        }
    }

    private static boolean isAboutKeys(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (String.valueOf(cause.getMessage()).contains("upsert key that differs from the primary key")) {
                return true;
            }
        }
        return false;
    }

    /** Whether each table that Flink would have refused gets one final row for each of its keys. */
    private static boolean areKeysUnique(Plan plan) {
        return plan.nodes().stream()
                .filter(Sink.class::isInstance)
                .map(Sink.class::cast)
                .allMatch(sink -> isAccepted(sink) || isUnique(plan, sink));
    }

    private static boolean isAccepted(Sink sink) {
        Set<Integer> key = keyOf(sink);
        return key.isEmpty()
                || sink.conflictBehavior() != null
                || (sink.inputUpsertKey() != null && key.containsAll(sink.inputUpsertKey()));
    }

    private static Set<Integer> keyOf(Sink sink) {
        CatalogTable.@Nullable Definition table = sink.sink().table().definition();
        if (table == null) {
            return Set.of();
        }
        List<String> columns = table.columns().stream().map(TableColumn::name).toList();
        return new HashSet<>(table.primaryKey().stream().map(columns::indexOf).toList());
    }

    private static boolean isUnique(Plan plan, Sink sink) {
        if (!sink.inputChangelogMode().equals(ChangelogMode.insertOnly())) {
            return false;
        }
        Set<Integer> columns = keyOf(sink);
        PlanNode node = sink;
        while (node.inputs().size() == 1) {
            node = plan.node(node.inputs().get(0).sourceId());
            if (node instanceof Calc calc) {
                columns = before(calc, columns);
            } else if (node instanceof GlobalWindowAggregate global) {
                return isKey(
                        columns,
                        global.grouping(),
                        global.windowing().window(),
                        global.outputType().getFieldCount(),
                        global.properties());
            } else if (node instanceof WindowAggregate whole) {
                return isKey(
                        columns,
                        whole.grouping(),
                        whole.windowing().window(),
                        whole.outputType().getFieldCount(),
                        whole.properties());
            } else if (node instanceof GroupWindowAggregate old) {
                return isKey(
                        columns,
                        old.grouping(),
                        old.windowing().window(),
                        old.outputType().getFieldCount(),
                        old.properties());
            } else if (!(node instanceof Exchange)) {
                return false;
            }
        }
        return false;
    }

    /** Which columns these were before a projection; what is computed tells nothing. */
    private static Set<Integer> before(Calc calc, Set<Integer> columns) {
        Set<Integer> before = new HashSet<>();
        for (int column : columns) {
            if (sameValues(calc.projection().get(column)) instanceof InputReference reference) {
                before.add(reference.index());
            }
        }
        return before;
    }

    /** What is cast to a type that keeps all values apart; or the expression itself. */
    private static Expression sameValues(Expression expression) {
        if (expression instanceof Call call && call.calls("CAST")) {
            LogicalType from = call.operands().get(0).type();
            LogicalType to = call.type();
            boolean isSameKind = from.getTypeRoot() == to.getTypeRoot()
                    || (from.is(LogicalTypeFamily.INTEGER_NUMERIC) && to.is(LogicalTypeFamily.INTEGER_NUMERIC));
            if (isSameKind && LogicalTypeCasts.supportsImplicitCast(from.copy(true), to.copy(true))) {
                return sameValues(call.operands().get(0));
            }
        }
        return expression;
    }

    /** Whether all columns that are grouped by, which come first, are there, and one that tells the window. */
    private static boolean isKey(
            Set<Integer> columns,
            List<Integer> grouping,
            WindowSpec window,
            int width,
            List<WindowProperty> properties) {
        if (!IntStream.range(0, grouping.size()).allMatch(columns::contains)) {
            return false;
        }
        for (int i = 0; i < properties.size(); i++) {
            boolean tells =
                    switch (properties.get(i).kind()) {
                        case WINDOW_START -> !(window instanceof WindowSpec.Cumulative);
                        case WINDOW_END, ROWTIME -> true;
                        case PROCTIME, SLICE_END -> false;
                    };
            if (tells && columns.contains(width - properties.size() + i)) {
                return true;
            }
        }
        return false;
    }

    /** Rows that are final need nobody who keeps them to restore the order of their changes. */
    private static String withoutOrder(String json) {
        CompiledPlanJson plan = CompiledPlanJson.parse(json);
        for (ObjectNode node : plan.nodes()) {
            boolean isFinal = node.path("inputChangelogMode").size() == 1 && !node.has("conflictStrategy");
            if (isFinal && node.path("requireUpsertMaterialize").asBoolean()) {
                node.put("requireUpsertMaterialize", false);
            }
        }
        return plan.toJson();
    }
}
