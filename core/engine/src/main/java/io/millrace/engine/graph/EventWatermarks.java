package io.millrace.engine.graph;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NotNativeException;
import io.millrace.expression.Compiled;
import io.millrace.expression.CompiledCalc;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.SourceWatermarkOperator;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.WatermarkAssigner;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.spec.Ability;
import java.util.List;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.watermark.WatermarkEmitStrategy;
import org.jspecify.annotations.Nullable;

/**
 * Marks a source whose watermark advances after each event: {@code 'scan.watermark.emit.strategy' = 'on-event'}.
 *
 * @param times computes the watermark and the event time of each row of the source; null if operators before the assigner do that
 */
public record EventWatermarks(@Nullable Compiled<CompiledCalc> times) {
    /** Null if the watermark of the scan advances once in an epoch, or if the plan has none. */
    static @Nullable EventWatermarks of(Plan plan, TableSourceScan scan, ExpressionCompiler compiler) {
        Configuration options =
                Configuration.fromMap(Tables.definition(scan.source().table()).options());
        if (options.get(FactoryUtil.WATERMARK_EMIT_STRATEGY) != WatermarkEmitStrategy.ON_EVENT) {
            return null;
        }
        List<Ability> abilities = scan.source().abilities();
        for (Ability ability : abilities) {
            if (ability instanceof Ability.WatermarkPushDown pushed) {
                return of(scan, pushed.watermark(), pushed.rowtime(), compiler);
            }
        }
        for (PlanNode node : plan.downstream(scan)) {
            if (node instanceof WatermarkAssigner assigner) {
                int index = assigner.rowtimeFieldIndex();
                boolean readsScan = node.inputs().get(0).sourceId() == scan.id();
                Expression time =
                        readsScan ? new InputReference(index, scan.outputType().getTypeAt(index)) : null;
                return of(scan, assigner.watermark(), time, compiler);
            }
        }
        return null;
    }

    private static EventWatermarks of(
            TableSourceScan scan, Expression watermark, @Nullable Expression time, ExpressionCompiler compiler) {
        if (SourceWatermarkOperator.isFor(watermark)) {
            throw new NotNativeException(
                    option(Tables.definition(scan.source().table()).name()) + " with SOURCE_WATERMARK()",
                    "Remove the option, or compute the watermark from a column.");
        }
        // The source of a filtered scan may produce more columns than the scan.
        boolean isFiltered = scan.source().abilities().stream()
                .anyMatch(ability ->
                        ability instanceof Ability.FilterPushDown || ability instanceof Ability.PartitionPushDown);
        return new EventWatermarks(
                time == null || isFiltered
                        ? null
                        : compiler.compileCalc(scan.outputType(), List.of(watermark, time), null));
    }

    /** The tasks of a job exchange their watermarks once in an epoch. */
    public static void refuseInJob(Graph graph) {
        for (GraphNode.SourceNode source : graph.sources()) {
            if (source.eventWatermarks() != null) {
                throw new MillraceException(
                        ErrorCode.OPTION,
                        "A job on a cluster does not support " + option(source.table()),
                        "Remove the option, or keep this pipeline in 'millrace up'.",
                        null);
            }
        }
    }

    private static String option(String table) {
        return "'" + FactoryUtil.WATERMARK_EMIT_STRATEGY.key() + "' = 'on-event' of table " + table;
    }
}
