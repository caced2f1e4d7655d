package io.millrace.app.deploy;

import io.millrace.app.backup.UnconfirmedRestore;
import io.millrace.base.AtomicFile;
import io.millrace.base.FolderLock;
import io.millrace.base.Json;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.Steps;
import io.millrace.server.project.FolderClaim;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The right to change a project's deployments, which the leader or one command has at a time. It records which jobs are to run, before it stops any. Whoever
 * ends the operation, the command or after a kill the server, undoes a handover that has not reached its job, and starts those jobs again.
 */
public final class JobOperation implements AutoCloseable {
    private static final int VERSION = 1;

    private final Path marks;

    /** Null in a read-only folder, for which only manifests can be written. */
    private final @Nullable FolderLock lock;

    private final Deployments folder;
    private final Map<String, String> runs = new TreeMap<>();
    private Consumer<String> notices;
    private boolean isFinished;
    private boolean isClosed;

    /**
     * The file {@code .millrace/deploy.json}.
     *
     * @param runs by {@link Progress#run}, the jobs that are to run afterwards, with the ids that they had at first, or none if
     *     the operation cancels them
     */
    record Intent(int version, Map<String, String> runs) {}

    /** What the operation that is under way, or was interrupted, intends for one job. */
    enum Goal {
        /** There is no operation. */
        NONE,
        RUN,
        STOP
    }

    private JobOperation(Deployments folder, Path marks, @Nullable FolderLock lock, Consumer<String> notices) {
        this.marks = marks;
        this.lock = lock;
        this.folder = folder;
        this.notices = notices;
    }

    /** Waits until no other operation is under way, and continues the intent of one that was interrupted. */
    public static JobOperation begin(Path project, Consumer<String> notices) throws InterruptedException {
        return begin(new Deployments(project), notices);
    }

    static JobOperation begin(Deployments folder, Consumer<String> notices) throws InterruptedException {
        MoveProgress progress = new MoveProgress(folder.site(), notices);
        while (true) {
            JobOperation operation = tryBegin(folder, notices);
            if (operation != null) {
                return operation;
            }
            progress.waitFor("another command that changes this project's jobs");
        }
    }

    /** Null if another operation is under way. */
    static @Nullable JobOperation tryBegin(Deployments folder, Consumer<String> notices) {
        Path project = folder.project();
        try {
            UnconfirmedRestore.requireConfirmed(project);
            Path given = FolderClaim.marks(project);
            if (!Files.isWritable(Files.isDirectory(given) ? given : project)) {
                return new JobOperation(folder, given, null, notices);
            }
            Path marks = Files.createDirectories(given).toRealPath();
            FolderLock lock = FolderLock.tryAcquire(marks.resolve("deploy.lock"));
            if (lock == null) {
                return null;
            }
            JobOperation operation = new JobOperation(folder, marks, lock, notices);
            try {
                operation.open();
                return operation;
            } catch (IOException | RuntimeException e) {
                release(lock);
                throw e;
            }
        } catch (IOException e) {
            throw failure(FolderClaim.marks(project), e);
        }
    }

    /** Whether an operation is under way, or was interrupted. */
    static boolean isRecorded(Path project) {
        return Files.exists(intentFile(FolderClaim.marks(project)));
    }

    static Goal goalFor(Path project, Deployment job) {
        if (!isRecorded(project)) {
            return Goal.NONE;
        }
        try {
            Intent intent = readIntent(FolderClaim.marks(project));
            return intent.runs().containsKey(job.progress().run()) ? Goal.RUN : Goal.STOP;
        } catch (IOException e) {
            return Goal.NONE; // it has just ended
        }
    }

    private static Intent readIntent(Path marks) throws IOException {
        return Json.lenientReader().readValue(intentFile(marks).toFile(), Intent.class);
    }

    private static Path intentFile(Path marks) {
        return marks.resolve("deploy.json");
    }

    private void open() throws IOException {
        if (Files.exists(intentFile(marks))) {
            Intent recorded = readIntent(marks);
            if (recorded.version() > VERSION) {
                throw new MillraceException(
                        ErrorCode.UNAVAILABLE,
                        intentFile(marks) + " records a change of a job that a later release has begun",
                        "Finish it with that release.",
                        null);
            }
            runs.putAll(recorded.runs());
        }
        for (Deployment job : folder.readable()) {
            if (!job.isStopped()) {
                runs.putIfAbsent(job.progress().run(), job.jobId());
            }
        }
        write();
        undoHandOvers();
    }

    /** Call it before the record of a job is saved that is to run. */
    void keepRunning(Deployment job) {
        runs.putIfAbsent(job.progress().run(), job.jobId());
        write();
    }

    /** Call it before a job is canceled that is to run again, unless the user has stopped it. */
    void expectCancel(Deployment job) {
        runs.replace(job.progress().run(), "");
        write();
    }

    /** The user wants a job to stay stopped. */
    void keepStopped(Deployment job) {
        runs.remove(job.progress().run());
        write();
    }

    private void write() {
        try {
            AtomicFile.write(intentFile(marks), Json.mapper().writeValueAsBytes(new Intent(VERSION, runs)));
        } catch (IOException e) {
            throw failure(marks, e);
        }
        Steps.done("intent recorded");
    }

    /** No job has been submitted for these, so the state that they were to take over is still right. */
    private void undoHandOvers() {
        for (Deployment job : folder.readable()) {
            if (job.awaitsFirstJob() && job.isOnSessionCluster()) {
                folder.withdraw(job);
                notices.accept("The move of " + job.name() + " to its cluster did not finish, and is undone.");
            }
        }
    }

    private void restartJobs() {
        for (Deployment each : folder.readable()) {
            String earlierJobId = runs.get(each.progress().run());
            // A job of Flink SQL keeps its run while its tables are emptied, so it must not resume unasked.
            if (earlierJobId != null && each.isOnSessionCluster()) {
                ClusterPipeline job = new ClusterPipeline(folder, each);
                try {
                    if (job.isInterrupted(earlierJobId)) {
                        var unused = job.cluster().describe(); // it stays stopped if this fails
                        job.start();
                        notices.accept(each.name() + " runs on its cluster again.");
                    }
                } catch (MillraceException e) {
                    if (job.now().isStopped()) {
                        throw new MillraceException(
                                e.code(),
                                each.name() + " was stopped for a change, and cannot be started again: "
                                        + e.getMessage(),
                                "A running 'millrace up' retries. See 'millrace status'.",
                                e);
                    }
                    // Its status says what is wrong.
                }
            } else if (each.isOnSessionCluster()) {
                new ClusterPipeline(folder, each).tryToEndExport();
            }
        }
    }

    /** Where its notices go from now on. */
    void reportTo(Consumer<String> others) {
        notices = others;
    }

    /** Ends it, but keeps the lock. The intent stays if a job cannot be started, so that the next operation tries again. */
    void finish() {
        if (lock == null || isFinished) {
            return;
        }
        isFinished = true;
        try {
            undoHandOvers();
            restartJobs();
            Files.deleteIfExists(intentFile(marks));
        } catch (IOException e) {
            throw failure(marks, e);
        }
    }

    @Override
    public void close() {
        if (lock == null || isClosed) {
            return;
        }
        isClosed = true;
        try {
            finish();
        } finally {
            release(lock);
        }
    }

    private static void release(FolderLock lock) {
        try {
            lock.close();
        } catch (IOException e) {
            // The lock ends with the process.
        }
    }

    private static MillraceException failure(Path marks, IOException cause) {
        return new MillraceException(
                ErrorCode.IO,
                "The change of a job cannot be recorded in " + marks + ": " + cause,
                "Run the command as a user who can write there.",
                cause);
    }
}
