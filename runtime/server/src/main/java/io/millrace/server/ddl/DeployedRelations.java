package io.millrace.server.ddl;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.catalog.Pipeline;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFiles;
import io.millrace.server.catalog.Step;
import io.millrace.server.control.Revisions;
import io.millrace.server.project.ProjectPlans;
import io.millrace.server.project.RemotePipelines;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Has the pipelines on clusters whose tables a draft drops, renames or rewrites run in this process for its commit. */
final class DeployedRelations {
    private final ProjectPlans plans;
    private final RemotePipelines elsewhere;
    private final Revisions revisions;

    DeployedRelations(ProjectPlans plans, RemotePipelines elsewhere, Revisions revisions) {
        this.plans = plans;
        this.elsewhere = elsewhere;
        this.revisions = revisions;
    }

    /**
     * @param after the project with the draft's files
     * @return to be run when the commit has ended
     */
    Runnable recall(Draft draft, ProjectCatalog after, Runnable checkCanceled) {
        Set<String> affected = affected(draft);
        if (affected.isEmpty()) {
            return () -> {};
        }
        Runnable release;
        try {
            release = elsewhere.recall(affected, successors(draft, after));
        } catch (MillraceException e) {
            throw new SqlFailure(
                    e.code() == ErrorCode.USAGE ? SqlState.NOT_SUPPORTED : SqlState.IO_ERROR,
                    "nothing was committed: " + e.getMessage(),
                    e.hint());
        }
        try {
            var unused = revisions.await(
                    () -> Optional.ofNullable(revisions.image())
                            .filter(image ->
                                    Collections.disjoint(image.deployments().keySet(), affected)),
                    checkCanceled);
            return release;
        } catch (RuntimeException e) {
            release.run();
            throw e;
        }
    }

    private Set<String> affected(Draft draft) {
        Set<String> affected = new TreeSet<>();
        for (Pipeline pipeline : plans.catalog().pipelines()) {
            String path = pipeline.file().path();
            if (draft.droppedFiles.contains(path) && plans.hosted().containsKey(pipeline.name())) {
                affected.add(pipeline.name());
            }
        }
        plans.hosted().forEach((pipeline, deployed) -> {
            if (deployed.script().tables().stream()
                    .anyMatch(table -> table.isServed()
                            && (table.isSource() || table.isSink())
                            && losesTopic(draft, table.name()))) {
                affected.add(pipeline);
            }
        });
        return affected;
    }

    /** By pipeline, those that write its tables under their new names, with their files. */
    private Map<String, Map<String, String>> successors(Draft draft, ProjectCatalog after) {
        Map<String, Map<String, String>> successors = new HashMap<>();
        for (Step step : draft.steps) {
            if (step instanceof Step.Rename rename) {
                Map<String, String> writers = after.writersOf(rename.to()).stream()
                        .flatMap(writer -> after.pipeline(writer).stream())
                        .collect(Collectors.toMap(
                                Pipeline::name,
                                writer ->
                                        ProjectFiles.pipelineName(writer.file().path())));
                plans.catalog().writersOf(rename.from()).forEach(writer -> successors.put(writer, writers));
            }
        }
        return successors;
    }

    private static boolean losesTopic(Draft draft, String table) {
        DraftTable altered = draft.tables.get(table);
        DraftTable.Base base = altered == null ? null : altered.base();
        return draft.dropped.containsKey(table)
                || (base != null && base.isReplaced())
                || draft.steps.stream()
                        .anyMatch(step -> step instanceof Step.Rename rename
                                && rename.from().equals(table));
    }
}
