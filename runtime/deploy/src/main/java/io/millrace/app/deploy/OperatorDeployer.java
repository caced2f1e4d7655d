package io.millrace.app.deploy;

import io.millrace.app.deploy.KubernetesFiles.Places;
import io.millrace.app.job.JobSpec;
import io.millrace.app.job.JobStart;
import io.millrace.app.job.KafkaJobLog;
import io.millrace.base.AtomicFile;
import io.millrace.base.Json;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.job.JobStatus;
import io.millrace.flink.job.JobJar;
import io.millrace.planner.result.PlannedScript;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/**
 * Moves pipelines into an {@link OperatorJob}, and back. The user applies what it writes, at any time or never.
 *
 * <p>The operator gives a {@code FlinkDeployment} its last state whatever its jar is, but only the jar that wrote a checkpoint may read it. So
 * each move has a {@code FlinkDeployment} and a jar with names of their own, and an edit takes a move back and another one out.
 */
public final class OperatorDeployer {
    private static final URI ADDRESS = URI.create(OperatorJob.PLACE);
    private static final JobPlace PLACE = new JobPlace(ADDRESS, List.of(), 1);
    static final List<String> HOSTS = List.of(OperatorJob.PLACE);

    private final JobFiles files;
    private final StateMoves moves;
    private final Deployments folder;
    private final Consumer<String> notices;
    private final Predicate<String> consent;

    OperatorDeployer(JobFiles files, StateMoves moves, Consumer<String> notices, Predicate<String> consent) {
        this.files = files;
        this.moves = moves;
        this.folder = files.folder();
        this.notices = notices;
        this.consent = consent;
    }

    /**
     * Takes the pipelines from {@code millrace up}, unless a job has them already, and writes that job's jar.
     *
     * @param output the folder for the jar
     * @param manifests takes the {@code FlinkDeployment}, as YAML
     */
    public void deploy(Wishes given, Places givenPlaces, Path output, KubernetesFiles.Output manifests)
            throws Exception {
        Wishes wishes = files.withEarlier(given);
        Places places = withEarlier(givenPlaces);
        Map<String, PlannedScript> scripts = files.plan();
        check(wishes, places, output, scripts);
        Deployment job;
        if (files.haveNeverRun(scripts)) {
            job = claiming(scripts, wishes, places);
        } else if (wishes.isAnew() || files.started().isEmpty()) {
            job = moveOut(scripts, wishes, places);
        } else {
            Deployment before = unchanged(scripts);
            requireRoom(before, wishes.parallelism());
            job = before.with(wishes.parallelism(), wishes.savepoints())
                    .with(new Deployment.Operator(
                            places.image(),
                            places.jarUri(),
                            returnCount(before),
                            Objects.requireNonNull(before.operator()).isTuned()));
            folder.save(job);
        }
        Path jar = output.resolve(job.jar());
        AtomicFile.writeOwnerOnly(jar, out -> Files.copy(folder.jar(job.jar()), out));
        manifests.write(KubernetesFiles.manifest(job));
        notices.accept("Wrote " + jar + ". Put it into "
                + (places.jarUri() == null ? "/opt/flink/usrlib/ of the image" : places.jarUri()) + ", and apply "
                + OperatorJob.resource(job) + ".");
        files.noteNeedOfServer(job);
    }

    /** The job would ignore workers beyond its shards. Only a move splits them. */
    private static void requireRoom(Deployment job, @Nullable Integer parallelism) {
        int most = job.start().maxParallelism();
        if (parallelism != null && parallelism > most) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "The state of " + OperatorJob.resource(job) + " is divided for at most " + most + " workers",
                    "Take it back with --to here, and deploy again with this --parallelism.",
                    null);
        }
    }

    private static int returnCount(Deployment job) {
        return Objects.requireNonNull(job.operator()).returnCount();
    }

    private Places withEarlier(Places given) {
        Deployment.Operator before =
                files.jobs().isEmpty() ? null : files.jobs().get(0).operator();
        return before == null
                ? given
                : new Places(
                        given.image() == null ? before.image() : given.image(),
                        given.jarUri() == null ? before.jarFolder() : given.jarUri());
    }

    private void check(Wishes wishes, Places places, Path output, Map<String, PlannedScript> scripts) {
        files.check(ADDRESS, HOSTS, scripts, wishes.parallelism());
        var unused = KubernetesFiles.stateFolder(wishes.savepoints());
        String jarUri = places.jarUri();
        if (jarUri != null && !jarUri.endsWith("/")) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "--jar-uri " + jarUri + " is not a folder",
                    "Each jar has a name of its own. Give its folder with a slash at the end, such as s3://bucket/jars/.",
                    null);
        } else if (!Files.isDirectory(output) || !Files.isWritable(output)) {
            throw new MillraceException(
                    ErrorCode.IO,
                    output + " is not a folder that can be written",
                    "Create it, or give another --output.",
                    null);
        }
        for (String file : files.files()) {
            // The only trace of a job that an earlier release has written, which would be a second writer.
            if (Files.exists(output.resolve(file + ".jar"))) {
                throw new MillraceException(
                        ErrorCode.IN_USE,
                        output.resolve(file + ".jar") + " shows that " + file
                                + ".sql is deployed to Kubernetes as Flink SQL",
                        "Delete its FlinkDeployment and that jar first. The new job computes its tables again.",
                        null);
            }
        }
    }

    /** The job that has the files already. */
    private Deployment unchanged(Map<String, PlannedScript> scripts) throws IOException {
        Deployment job = files.started().get(0);
        if (job.isStopped()) {
            throw new MillraceException(
                    ErrorCode.IN_USE,
                    job.name() + " is moving back from Kubernetes",
                    "Finish that with --to here, and deploy again.",
                    null);
        } else if (files.jobs().size() > 1 || files.isEdited(scripts) || !files.areAllIn(job, scripts)) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    OperatorJob.resource(job)
                            + " has other SQL or other files, and cannot change them while it has their state",
                    "Take it back with --to here, so that 'millrace up' applies the edit, and deploy again. Or add --begin-anew.",
                    null);
        }
        if (!files.hasPresentCode(job, List.of())) {
            notices.accept(
                    job.name()
                            + " keeps the release of Millrace that has deployed it. To change that, take it back with --to here, and deploy again.");
        }
        if (returnCount(job) > 0) {
            notices.accept(job.name()
                    + " was asked for its state. Finish that move with --to here, or cancel it with:\n  "
                    + OperatorJob.patch(job, "{\"flinkConfiguration\":{\"" + JobStart.EXPORT_OPTION + "\":null}}"));
        }
        return job;
    }

    /**
     * A job for a folder without a server or state, as in a build pipeline, which may have no access to the broker. Its name follows from what it
     * computes and from its code, so that every such run writes the same {@code FlinkDeployment}.
     */
    private Deployment claiming(Map<String, PlannedScript> scripts, Wishes wishes, Places places) throws IOException {
        Deployment written = files.record(scripts, PLACE, wishes);
        if (files.lacksServer(written)) {
            folder.removeJars(written.name(), "");
            throw new MillraceException(
                    ErrorCode.USAGE,
                    written.name()
                            + " reads a view outside the job, an editable table or a feed, which only 'millrace up' provides",
                    "Deploy the files of such views with it, or run this command in the project while 'millrace up' runs.",
                    null);
        }
        JobSpec spec = folder.spec(written);
        List<Object> identity = List.of(
                spec.name(),
                spec.broker(),
                spec.timeZone(),
                spec.pipelines().stream()
                        .map(each -> Arrays.asList(
                                each.name(), each.script().sql(), each.script().code(), each.writers()))
                        .toList(),
                JobStart.shardsFor(spec.maxParallelism(wishes.parallelism())),
                JobJar.checksums(folder.jar(written.jar())));
        String run = UUID.nameUUIDFromBytes(Json.mapper().writeValueAsBytes(identity))
                .toString();
        String jar = Deployments.jarName(written.name(), run);
        AtomicFile.writeOwnerOnly(folder.jar(jar), out -> Files.copy(folder.jar(written.jar()), out));
        folder.removeJars(written.name(), jar);
        JobStart start = JobStart.claiming(
                run,
                spec.allNames(),
                spec.maxParallelism(wishes.parallelism()),
                new JobStart.Claim(spec.writtenTopics().stream().sorted().toList(), wishes.isAnew()));
        Deployment named = written.withJar(jar)
                .with(new Progress(run, null).replacingAll())
                .with(written.engine().with(start))
                .with(new Deployment.Operator(places.image(), places.jarUri(), 0, true));
        Deployment started = named.started(KubernetesFiles.objectName(named));
        folder.save(started);
        notices.accept(started.name() + " has no state here. If " + OperatorJob.resource(started)
                + " exists, it continues. Otherwise it starts from the beginning of its input, "
                + (wishes.isAnew()
                        ? "and empties its tables."
                        : "unless its tables have rows or another version has run."));
        return started;
    }

    private Deployment moveOut(Map<String, PlannedScript> scripts, Wishes wishes, Places places) throws Exception {
        createLog(wishes.bootstrapServers());
        boolean isAnew = wishes.isAnew() || files.confirmsRebuild(scripts, List.of(), false);
        if (isAnew) {
            files.requireNoOtherJobReads(scripts);
        }
        for (Deployment old : files.jobs()) {
            if (old.awaitsFirstJob()) {
                files.remove(old);
            } else {
                takeBack(old, true);
            }
        }
        Deployment written = files.record(isAnew ? scripts : files.awaitLocalState(null, () -> true), PLACE, wishes)
                .with(new Deployment.Operator(places.image(), places.jarUri(), 0, true));
        Deployment next = isAnew ? folder.fromScratch(written) : written;
        folder.save(next);
        Deployment started;
        try {
            started = files.takeOver(next, isAnew, Map.of()).started(KubernetesFiles.objectName(next));
        } catch (Exception e) {
            files.remove(next); // no manifest names it yet
            throw e;
        }
        folder.save(started);
        notices.accept(started.name() + " no longer runs here. "
                + (isAnew
                        ? "Its tables fill from the beginning of its input when its job starts."
                        : "Its state waits at the broker for its job, and its tables keep their rows.")
                + " To undo this, use --to here.");
        return started;
    }

    private void createLog(String broker) throws InterruptedException {
        try {
            files.createLog();
        } catch (KafkaException e) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "The broker " + broker + " cannot be used from this machine: " + e.getMessage(),
                    "The job gets its state and keeps its status there. Run the command where the broker can be reached.",
                    e);
        }
    }

    /** Ends a job for which a manifest may have been written. A stopped record says that only the cleanup is left. */
    void takeBack(Deployment job, boolean isAnew) throws IOException, InterruptedException {
        try (KafkaJobLog log = folder.openLog(job)) {
            if (isAnew) {
                requireDeleted(job, log);
                files.discardState(job);
            } else if (!job.isStopped()) {
                fetchState(job, log.readStatus());
            }
            folder.save(job.stopped(null));
            log.delete();
            log.fence();
        }
        folder.remove(job.name());
        notices.accept(job.name() + " has ended on Kubernetes, and is back in 'millrace up'"
                + (isAnew ? " without its state" : "") + ". Its FlinkDeployment cannot start again; remove it with:\n  "
                + "kubectl delete --ignore-not-found " + OperatorJob.resource(job));
    }

    private void fetchState(Deployment job, @Nullable JobStatus status) throws IOException, InterruptedException {
        if (OperatorJob.hasEnded(status)) {
            files.forgetFinished(job);
            return;
        } else if (status == null) {
            confirmDeleted(
                    job,
                    job.name() + " has reported no checkpoint, so it continues from the state that it has left here.");
            try (KafkaJobLog log = folder.openLog(job)) {
                if (log.readStatus() == null) { // it may have started while the user was asked
                    return;
                }
            }
        }
        try (OperatorReturn state = new OperatorReturn(folder, moves, job, notices)) {
            state.fetch();
        }
    }

    private void confirmDeleted(Deployment job, String effect) {
        String text = effect + " Rows can be lost or repeated if " + OperatorJob.resource(job)
                + " exists, which Millrace cannot see.";
        if (!consent.test(text)) {
            throw new MillraceException(
                    ErrorCode.DATA,
                    text,
                    "Run 'kubectl delete --ignore-not-found " + OperatorJob.resource(job) + "', and then add --yes.",
                    null);
        }
    }

    private void requireDeleted(Deployment job, KafkaJobLog log) throws InterruptedException {
        if (job.isStopped() || OperatorJob.hasEnded(log.readStatus())) {
            return;
        }
        confirmDeleted(job, "The state of " + job.name() + " is discarded.");
        Duration silence = folder.spec(job).silence();
        JobStatus before = log.followStatus();
        MoveProgress progress = new MoveProgress(JobSite.REAL, notices);
        while (before != null && !progress.hasTaken(silence)) {
            progress.waitFor("any sign that " + OperatorJob.resource(job) + " still runs");
            if (!before.equals(log.followStatus())) {
                throw new MillraceException(
                        ErrorCode.IN_USE,
                        OperatorJob.resource(job) + " still runs",
                        "Run 'kubectl delete " + OperatorJob.resource(job) + "' first.",
                        null);
            }
        }
    }
}
