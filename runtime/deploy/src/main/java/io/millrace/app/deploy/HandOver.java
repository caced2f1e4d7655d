package io.millrace.app.deploy;

import io.millrace.app.flink.KafkaScan;
import io.millrace.app.pipeline.Addresses;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.service.LocalPipelines;
import io.millrace.connect.kafka.TopicPosition;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.recovery.InputProgress;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/**
 * Moves a file between {@code millrace up} and a cluster. The engines cannot read each other's state. So a plan without state continues
 * at the offsets where the other engine has stopped, and any other plan is rebuilt, with the user's consent if that does harm.
 */
public final class HandOver {
    private static final Duration RELEASE_LIMIT = Duration.ofMinutes(2);
    private static final long LOOK_MILLIS = 50;

    private final Path project;
    private final String name;
    private final Deployments folder;
    private final LocalPipelines local;
    private final Predicate<String> consent;

    /**
     * @param name that of the file's pipeline
     * @param variables the values of <code>${NAME}</code> in the SQL
     * @param consent gets a description of the harm, and says whether the user accepts it
     */
    public HandOver(
            Path project,
            String name,
            Map<String, String> variables,
            Addresses addresses,
            PipelineRuntime runtime,
            Predicate<String> consent) {
        this.project = project;
        this.name = name;
        this.folder = new Deployments(project);
        this.local = new LocalPipelines(project, name, variables, addresses, LocalServer.states(project), runtime);
        this.consent = consent;
    }

    LocalPipelines local() {
        return local;
    }

    /** @throws MillraceException if there are harms, and the user does not accept them */
    void confirm(String place, List<String> harms) {
        confirm(name, place, harms, consent);
    }

    /** The same without a handover. */
    static void confirm(String name, String place, List<String> harms, Predicate<String> consent) {
        String text = "If " + name + " runs " + place + ":\n  - " + String.join("\n  - ", harms);
        if (!harms.isEmpty() && !consent.test(text)) {
            throw new MillraceException(
                    ErrorCode.DATA, text, name + " stays where it is. To accept this, add --yes.", null);
        }
    }

    /** Whether a job can take up a script's work at offsets. A table has to be rebuilt for other SQL. */
    boolean canContinueOnCluster(PlannedScript script) {
        return KafkaScan.canContinue(script.planJson())
                && (script.sinks().stream().allMatch(local::isLog) || !local.haveChanged());
    }

    List<String> harmsOfRebuildOnCluster(PlannedScript script) {
        List<String> harms = new ArrayList<>(local.harmsOfRebuild(script));
        for (PlannedTable table : script.sinks()) {
            if (local.isEmptiedByRebuild(table)) {
                harms.add(table.name() + " would be emptied and filled again");
            } else if (table.isServed() && !table.primaryKey().isEmpty() && local.haveChanged()) {
                harms.add(table.name() + " would keep the rows that only the SQL that ran here has produced;"
                        + " --begin-anew empties it");
            }
        }
        return harms;
    }

    /** Records a deployment, and waits until a running {@code millrace up} has stopped the file's pipelines and holds their tables. */
    void release(Deployment deployment) {
        folder.save(deployment);
        long deadline = System.nanoTime() + RELEASE_LIMIT.toNanos();
        while (!folder.has(deployment, Deployments.Mark.RELEASED) && LocalServer.acknowledges(project)) {
            if (System.nanoTime() - deadline > 0) {
                throw new MillraceException(
                        ErrorCode.UNAVAILABLE,
                        "'millrace up' has not stopped " + name + " within " + RELEASE_LIMIT.toMinutes() + " minutes",
                        "Nothing was sent. See 'millrace status' and 'millrace logs'.",
                        null);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(LOOK_MILLIS));
        }
    }

    /** By group, where the released pipelines have stopped; empty if that is not known, or is not one position for each table. */
    Map<String, TopicPosition> localPositions(List<KafkaScan> scans, String place) throws IOException {
        List<InputProgress> stopped = awaitStopped();
        Map<String, TopicPosition> positions = new TreeMap<>();
        for (KafkaScan scan : scans) {
            List<Optional<TopicPosition>> found = stopped.stream()
                    .flatMap(pipeline -> pipeline.scansOf(scan.table()).stream())
                    .map(source -> scan.ask(topics -> topics.inState(source.positions(), source.notes())))
                    .distinct()
                    .toList();
            if (found.size() != 1 || found.get(0).isEmpty()) {
                return Map.of();
            }
            positions.put(scan.group(), found.get(0).orElseThrow());
        }
        long unconfirmed =
                stopped.stream().mapToLong(InputProgress::positionsInSteps).sum();
        if (unconfirmed > 0) {
            confirm(
                    place,
                    List.of("the rows of " + unconfirmed + " events may be written a second time, because " + name
                            + " stopped before its sinks had confirmed them"));
        }
        return positions;
    }

    /** A pipeline can outlive its release by a moment, if its sinks are slow or the server does not acknowledge. */
    private List<InputProgress> awaitStopped() throws IOException {
        long deadline = System.nanoTime() + RELEASE_LIMIT.toNanos();
        while (true) {
            try {
                return local.positions();
            } catch (MillraceException e) {
                if (e.code() != ErrorCode.IN_USE || System.nanoTime() - deadline > 0) {
                    throw e;
                }
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(LOOK_MILLIS));
        }
    }

    /** Whether {@code millrace up} can take up a script's work at offsets. */
    boolean canContinueHere(PlannedScript script) {
        return KafkaScan.canContinue(script.planJson()) && local.canStartAtOffsets(script);
    }

    /** By table, where a stopped job has left the scans of a script; empty if that is not known, or is not one position for each. */
    Map<String, TopicPosition> clusterPositions(PlannedScript script, Deployment stopped) {
        Map<String, TopicPosition> byTable = new TreeMap<>();
        for (KafkaScan scan : KafkaScan.allIn(script.planJson(), name)) {
            TopicPosition position = stopped.progress().positions().get(scan.group());
            if (position == null
                    || !position.equals(byTable.computeIfAbsent(scan.table(), first -> position))
                    || !scan.ask(topics -> topics.contains(position)).orElse(false)) {
                return Map.of();
            }
        }
        return byTable;
    }
}
