package io.millrace.upgrade.operators;

import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.dataflow.OperatorContext;
import io.millrace.expression.EvaluationContext;
import io.millrace.operators.OperatorEvaluation;
import io.millrace.operators.lateral.FoundRows;
import io.millrace.operators.lateral.LookupStage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds what the rows of one input of a delta join meet on the other side, by one lookup or by several in turn. A table that
 * is looked up by what was found in another gives each row once, though several rows lead to it: Flink's
 * CascadedLookupHandler.
 */
final class DeltaLookups implements AutoCloseable {
    private final DeltaJoinPlan plan;
    private final LookupStage[] stages;
    private final @Nullable DeltaTree[] sources;
    private final @Nullable DeltaTree result;
    private EvaluationContext evaluation = EvaluationContext.of(0, EvaluationContext.NO_WATERMARK);

    DeltaLookups(DeltaJoinPlan plan) {
        this.plan = plan;
        int steps = plan.steps().size();
        this.stages = new LookupStage[steps];
        this.sources = new DeltaTree[steps];
        for (int i = 0; i < steps; i++) {
            DeltaJoinPlan.Step step = plan.steps().get(i);
            stages[i] = new LookupStage(step.lookup());
            sources[i] = step.source() == null ? null : step.source().get();
        }
        this.result = plan.result() == null ? null : plan.result().get();
    }

    void open(OperatorContext context) {
        evaluation = new OperatorEvaluation(context);
        for (LookupStage stage : stages) {
            stage.open(context);
        }
    }

    /**
     * Finds the rows for some rows of each batch; the condition of the join is not checked.
     *
     * @param wanted by batch and row, whether to look up
     */
    List<FoundRows> find(List<Batch> batches, List<boolean[]> wanted) {
        if (result == null) {
            return stages[0].find(batches, wanted);
        }
        List<Map<Integer, FoundRows>> tables = new ArrayList<>();
        batches.forEach(batch -> tables.add(new HashMap<>()));
        for (int i = 0; i < stages.length; i++) {
            DeltaTree source = sources[i];
            List<FoundRows> found = source == null ? stages[i].find(batches, wanted) : findThrough(source, i, tables);
            DeltaJoinPlan.Step step = plan.steps().get(i);
            for (int batch = 0; batch < tables.size(); batch++) {
                tables.get(batch)
                        .put(
                                step.table(),
                                found.get(batch).distinct(step.lookup().foundType()));
            }
        }
        List<FoundRows> results = new ArrayList<>();
        for (Map<Integer, FoundRows> ofBatch : tables) {
            results.add(result.rows(ofBatch, evaluation));
        }
        return results;
    }

    /** Looks up by rows that were found before. */
    private List<FoundRows> findThrough(DeltaTree source, int step, List<Map<Integer, FoundRows>> tables) {
        List<FoundRows> from = new ArrayList<>();
        List<Batch> asking = new ArrayList<>();
        List<boolean[]> wanted = new ArrayList<>();
        for (Map<Integer, FoundRows> ofBatch : tables) {
            FoundRows rows = source.rows(ofBatch, evaluation);
            from.add(rows);
            if (rows.size() > 0) {
                boolean[] all = new boolean[rows.size()];
                Arrays.fill(all, true);
                asking.add(rows.rows());
                wanted.add(all);
            }
        }
        Iterator<FoundRows> found = stages[step].find(asking, wanted).iterator();
        List<FoundRows> results = new ArrayList<>();
        for (FoundRows rows : from) {
            results.add(rows.size() > 0 ? found.next().through(rows) : none(step));
        }
        return results;
    }

    private FoundRows none(int step) {
        return new FoundRows(new BatchBuilder(plan.steps().get(step).lookup().foundType()).build(), new int[0]);
    }

    @Override
    public void close() {
        for (LookupStage stage : stages) {
            stage.close();
        }
        for (DeltaTree source : sources) {
            if (source != null) {
                source.close();
            }
        }
        if (result != null) {
            result.close();
        }
    }
}
