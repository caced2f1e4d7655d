package io.millrace.server.plan;

import io.millrace.app.pipeline.ShadowRun;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.change.StateMapping;
import io.millrace.planner.result.PlannedTable;
import io.millrace.serve.pipeline.ChangePlan;
import io.millrace.server.change.VersionChange;
import io.millrace.server.project.ProjectGraph;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Compares the rows of the tables that an edit changes, by a {@link ShadowRun}. */
final class RowComparison {
    private static final Duration LIMIT = Duration.ofMinutes(30);

    private final VersionChange.Context context;
    private final @Nullable Consumer<String> snapshots;

    /** @param snapshots has a running pipeline, by name, take a snapshot; null if the project does not run */
    RowComparison(VersionChange.Context context, @Nullable Consumer<String> snapshots) {
        this.context = context;
        this.snapshots = snapshots;
    }

    /**
     * @param readByName see {@link ProjectGraph#alignment}
     * @throws MillraceException why that is not possible
     */
    List<ChangePlan.Difference> compare(
            String pipeline, VersionChange change, ProjectGraph graph, Set<String> readByName) {
        StateMapping mapping = change.mapping();
        StateMapping same = mapping == null
                ? null
                : context.runtime()
                        .mapStateIn(context.transitions().folderOf(pipeline, change.old()), change.old(), change.old());
        if (mapping == null || same == null) {
            throw refusal("the old version has no state that the new one can take");
        }
        for (PlannedTable source : change.wanted().sources()) {
            if (context.runtime().traits().isFed(source)
                    && (snapshots == null || change.old().sources().stream().noneMatch(source::equals))) {
                throw refusal("reading " + source.name() + " would start a feed");
            }
        }
        List<String> tables = change.wanted().sinks().stream()
                .map(PlannedTable::name)
                .filter(table -> !change.isLog(table)
                        && !mapping.isUnchanged(table)
                        && !mapping.from().graph().sinksOf(table).isEmpty())
                .toList();
        if (tables.isEmpty()) {
            return List.of();
        } else if (snapshots != null) {
            snapshots.accept(pipeline);
        }
        try (ShadowRun run = new ShadowRun(context.runtime(), context.project().states(), pipeline, tables, LIMIT)) {
            ShadowRun.Side old =
                    new ShadowRun.Side(change.old(), same, graph.alignment(pipeline, change.old(), readByName));
            Set<String> reread = run.rereadBy(old);
            for (PlannedTable source : change.old().sources()) {
                String loss = reread.contains(source.name()) ? context.history().loss(source) : null;
                if (loss != null) {
                    throw refusal("its present rows would have to be computed again, but " + loss);
                }
            }
            return run.compare(
                    old,
                    new ShadowRun.Side(
                            change.wanted(), mapping, graph.alignment(pipeline, change.wanted(), readByName)));
        } catch (IOException e) {
            throw new MillraceException(ErrorCode.IO, "the shadow run cannot use its folder: " + e, null, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw refusal("the shadow run was interrupted");
        }
    }

    private static MillraceException refusal(String reason) {
        return new MillraceException(ErrorCode.USAGE, reason);
    }
}
