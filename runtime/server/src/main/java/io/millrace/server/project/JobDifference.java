package io.millrace.server.project;

import io.millrace.app.pipeline.Addresses;
import io.millrace.data.MillraceException;
import io.millrace.plan.postgres.EnumLabels;
import io.millrace.planner.catalog.Pipeline;
import io.millrace.planner.catalog.ProjectFiles;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.serve.pipeline.PipelineStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How a pipeline of the project differs from the job of the native engine that has its file.
 *
 * @param reason a sentence
 * @param makesRowsWrong whether the job misreads its input until it is deployed again
 */
public record JobDifference(String reason, boolean makesRowsWrong) {
    public static final String HINT = "'millrace deploy' applies the change.";

    /** @param isFollowed whether the server deploys the job by itself */
    public static String hint(boolean isFollowed) {
        return isFollowed ? "The change is being deployed." : HINT;
    }

    /** By pipeline. It plans those that are deployed. */
    public static Map<String, JobDifference> of(ProjectPlans plans, Addresses addresses) {
        Map<String, RemotePipelines.Hosted> hosted = plans.hosted();
        Map<String, JobDifference> found = new LinkedHashMap<>();
        for (Pipeline pipeline :
                hosted.isEmpty() ? List.<Pipeline>of() : plans.catalog().pipelines()) {
            String file = ProjectFiles.pipelineName(pipeline.file().path());
            RemotePipelines.Hosted deployed = hosted.get(pipeline.name());
            if (deployed != null) {
                compare(plans, addresses, pipeline.name(), deployed)
                        .ifPresent(each -> found.put(pipeline.name(), each));
            } else if (!pipeline.statements().isEmpty()
                    && plans.isRemote(pipeline)
                    && hosted.values().stream().anyMatch(each -> each.files().contains(file))) {
                found.put(
                        pipeline.name(),
                        new JobDifference("It is new in a deployed file, and does not run yet.", false));
            }
        }
        hosted.keySet().stream()
                .filter(name -> plans.catalog().pipeline(name).isEmpty())
                .forEach(name -> found.put(
                        name, new JobDifference("It is no longer in the files, but its job still runs it.", false)));
        return found;
    }

    private static Optional<JobDifference> compare(
            ProjectPlans plans, Addresses addresses, String name, RemotePipelines.Hosted deployed) {
        PlannedScript old = deployed.script();
        PlannedScript wanted;
        try {
            wanted = plans.plan(name);
        } catch (MillraceException e) {
            return Optional.of(new JobDifference(
                    "Its job runs earlier SQL, and the present SQL has an error: " + e.getMessage(), false));
        }
        if (wanted != null
                && addresses
                        .meaning(wanted.sql())
                        .equals(addresses.meaning(deployed.addresses().meaning(old.sql())))
                && old.changedFunctions(wanted).isEmpty()) {
            return Optional.empty();
        }
        List<PlannedTable> sources = wanted == null ? List.of() : wanted.sources();
        List<String> retyped = old.sources().stream()
                .filter(table -> plans.runtime().traits().copiesDatabase(table))
                .flatMap(table -> sources.stream()
                        .filter(now -> now.identifier().equals(table.identifier()))
                        .flatMap(now -> retypedColumns(table, now)))
                .toList();
        if (!retyped.isEmpty()) {
            return Optional.of(new JobDifference(
                    "Its job reads " + String.join(", ", retyped) + " with a type that has since changed.", true));
        } else if (wanted != null && haveLabelsChanged(old, wanted)) {
            return Optional.of(new JobDifference("Its job uses an enum whose labels have since changed.", true));
        }
        return Optional.of(new JobDifference("Its SQL has changed, and its job runs the earlier version.", false));
    }

    /** A plan has the labels of the enums that it orders or casts to, and refuses a row with any other label. */
    private static boolean haveLabelsChanged(PlannedScript old, PlannedScript wanted) {
        Set<String> before = enumsOf(old);
        Set<String> now = enumsOf(wanted);
        return !before.containsAll(now) && !now.containsAll(before);
    }

    private static Set<String> enumsOf(PlannedScript script) {
        return script.compiled().literals().stream()
                .filter(EnumLabels::isCodeOrArray)
                .collect(Collectors.toSet());
    }

    private static Stream<String> retypedColumns(PlannedTable before, PlannedTable now) {
        return before.columns().stream()
                .filter(column -> now.columns().stream()
                        .anyMatch(other -> other.name().equals(column.name())
                                && !other.type().equals(column.type())))
                .map(column -> before.name() + "." + column.name());
    }

    /** @param sinceMillis when the difference was found */
    public PipelineStatus addTo(PipelineStatus status, boolean isFollowed, long sinceMillis) {
        PipelineStatus noted =
                status.withNote((status.note() == null ? "" : status.note() + " ") + reason + " " + hint(isFollowed));
        return makesRowsWrong && status.sourceProblem() == null
                ? noted.withSourceProblem(new PipelineStatus.Problem(reason, hint(isFollowed), sinceMillis, null))
                : noted;
    }
}
