package io.millrace.optimizer.physical;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.optimizer.logical.AggregateNode;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.ExpandNode;
import io.millrace.optimizer.logical.Keys;
import io.millrace.plan.Expand;
import io.millrace.plan.GlobalGroupAggregate;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.LocalGroupAggregate;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.ExpressionText;
import io.millrace.plan.spec.AggregateCall;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.table.api.config.ExecutionConfigOptions;

/** Aggregates without a time window. */
final class Aggregates {
    private final Lowering lowering;

    Aggregates(Lowering lowering) {
        this.lowering = lowering;
    }

    RowStream expand(ExpandNode node, Goal goal) {
        RowStream input = lowering.lower(node.input(), goal);
        List<Expression> passed = map(input.columns(), Column::reference);
        List<List<Expression>> copies = map(
                node.copies(),
                copy -> map(
                        concat(passed, map(copy, value -> TimeAttributes.ordinary(value, input))),
                        value -> TimeAttributes.bind(value, input.columns())));
        return lowering.drafts
                .create("stream-exec-expand", concat(input.columns(), node.added()))
                .reading(input)
                .describe(
                        "projects",
                        map(
                                copies,
                                copy -> map(copy, value -> ExpressionText.of(value, Drafts.names(input.columns())))))
                .build(
                        input.traits()
                                .retracting(Keys.NONE)
                                .withWindows(input.traits().windows()),
                        header -> new Expand(header, copies));
    }

    RowStream group(AggregateNode node, Goal goal) {
        AggregateInput input =
                AggregateInput.of(lowering, lowering.lower(node.input(), goal), node.keys(), node.calls(), List.of());
        boolean changes = !input.rows().traits().isInsertOnly();
        List<Boolean> retracts = map(input.calls(), call -> changes && !keepsExtreme(call, input));
        List<Column> columns = concat(input.keys(), input.results());
        StreamTraits traits = new StreamTraits(
                true,
                changes,
                Encoding.UPSERTS,
                Keys.single(input.keys()),
                Map.of(),
                changes ? Map.of() : trends(node));
        ReadableConfig settings = lowering.context.settings();
        if (!settings.get(ExecutionConfigOptions.TABLE_EXEC_MINIBATCH_ENABLED) || !input.allowsTwoPhases(settings)) {
            return input.describe(lowering.drafts.create("stream-exec-group-aggregate", columns))
                    .readingByKey(input.rows(), input.keys())
                    .state("groupAggregateState", node.ttlMillis())
                    .build(
                            traits,
                            (header, updateBefore) -> new GroupAggregate(
                                    header, input.grouping(), input.calls(), retracts, updateBefore, changes));
        }
        RowStream partial = input.describe(lowering.drafts.create(
                        "stream-exec-local-group-aggregate", input.partialColumns(lowering.context, false)))
                .reading(input.rows())
                .build(
                        StreamTraits.INSERTS,
                        header -> new LocalGroupAggregate(header, input.grouping(), input.calls(), retracts, false));
        return input.describe(lowering.drafts.create("stream-exec-global-group-aggregate", columns))
                .readingByKey(partial, input.keys())
                .state("globalGroupAggregateState", node.ttlMillis())
                .build(
                        traits,
                        (header, updateBefore) -> new GlobalGroupAggregate(
                                header,
                                input.grouping(),
                                input.calls(),
                                retracts,
                                input.rows().operator().prototype.outputType(),
                                updateBefore,
                                false,
                                null));
    }

    /** A maximum of values that only rise, and stay in their group, need not keep the smaller ones. */
    private static boolean keepsExtreme(AggregateCall call, AggregateInput input) {
        Map<Integer, StreamTraits.Trend> trends = input.rows().traits().trends();
        return call.isBuiltIn("MIN", "MAX")
                && !call.hasFilter()
                && !call.distinct()
                && input.keys().stream().allMatch(key -> trends.get(key.id()) == StreamTraits.Trend.CONSTANT)
                && trends.get(input.rows()
                                .columns()
                                .get(call.arguments().get(0))
                                .id())
                        == (call.isBuiltIn("MAX") ? StreamTraits.Trend.RISING : StreamTraits.Trend.FALLING);
    }

    /** For append-only input. A group whose state expires starts again, and one whose sum overflows disappears. */
    private Map<Integer, StreamTraits.Trend> trends(AggregateNode node) {
        Map<Integer, StreamTraits.Trend> trends = new HashMap<>();
        if (node.ttlMillis() == null
                && lowering.context
                        .settings()
                        .get(ExecutionConfigOptions.IDLE_STATE_RETENTION)
                        .isZero()
                && node.calls().stream().allMatch(call -> call.calls("COUNT", "MIN", "MAX"))) {
            node.keys().forEach(key -> trends.put(key.id(), StreamTraits.Trend.CONSTANT));
            node.calls()
                    .forEach(call -> trends.put(
                            call.result().id(),
                            call.calls("MIN") ? StreamTraits.Trend.FALLING : StreamTraits.Trend.RISING));
        }
        return trends;
    }
}
