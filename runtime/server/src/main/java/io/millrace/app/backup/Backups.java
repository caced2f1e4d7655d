package io.millrace.app.backup;

import io.millrace.app.pipeline.ResumedText;
import io.millrace.backbone.BrokerFiles;
import io.millrace.base.AtomicFile;
import io.millrace.base.Backoff;
import io.millrace.base.Liveness;
import io.millrace.base.ProcessGauges;
import io.millrace.base.Threads;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.serve.pipeline.BackupControl;
import io.millrace.server.project.FolderClaim;
import io.millrace.server.project.Notices;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Takes the backups of a running project: on request, and by schedule. One runs at a time. */
public final class Backups implements BackupControl, AutoCloseable {
    private static final String REQUEST = "backup-request-";
    private static final Backoff RETRIES = Backoff.exponential(Duration.ofSeconds(10), Duration.ofMinutes(10));

    private final Liveness.Watch liveness = new Liveness.Watch("takes scheduled backups");
    private final ProjectLayout project;
    private final JobStates jobs;
    private final Settings settings;
    private final Notices notices;
    private final Thread schedule = Threads.daemon("backups", liveness.vital(this::runSchedule));
    private final ProcessGauges.Registration gauges = ProcessGauges.register(this::gauges);
    private final ReentrantLock running = new ReentrantLock();
    private volatile @Nullable String newest;
    private volatile @Nullable String problem;
    private volatile boolean isClosed;

    /**
     * @param repository where backups go unless a request names another place
     * @param interval null if there is no schedule
     * @param keep how many backups are kept in the repository; 0 keeps all
     * @param skipsJobs whether backups may lack the state of jobs on clusters
     */
    public record Settings(
            @Nullable BackupRepository repository, @Nullable Duration interval, int keep, boolean skipsJobs) {
        JobStates orSkip(JobStates jobs) {
            return skipsJobs ? JobStates.SKIP : jobs;
        }

        /** Other places belong to whoever named them, and nothing expires there. */
        int keepIn(BackupRepository target) {
            return isConfigured(target) ? keep : 0;
        }

        boolean isConfigured(BackupRepository target) {
            return repository != null && repository.location().equals(target.location());
        }

        BackupRepository requireRepository() {
            if (repository == null) {
                throw new MillraceException(
                        ErrorCode.USAGE,
                        "No location for backups is set",
                        "Name one, as in 'millrace backup /mnt/backups/shop', or set 'backup-to' in millrace.yaml.",
                        null);
            }
            return repository;
        }
    }

    public Backups(ProjectLayout project, JobStates jobs, Settings settings, Notices notices) {
        this.jobs = settings.orSkip(jobs);
        this.project = project;
        this.settings = settings;
        this.notices = notices;
        Pins.removeAbandoned(project.home());
    }

    /**
     * Takes a backup of a project that does not run, and keeps it from starting meanwhile.
     *
     * @param target null for the repository of the settings
     */
    public static Result takeStopped(
            ProjectLayout project, JobStates jobs, Settings settings, @Nullable BackupRepository target)
            throws IOException {
        BackupRepository repository = target == null ? settings.requireRepository() : target;
        Path data = project.data();
        if (!Files.isDirectory(data == null ? project.states() : BrokerFiles.kafkaFolder(data))) {
            throw new MillraceException(
                    ErrorCode.NOT_FOUND,
                    "There is no log and no state in " + project.home(),
                    "Name the project with --folder. If it runs with --data, give that option here too.",
                    null);
        }
        FolderClaim claim = FolderClaim.take(project.folder()).orElse(null);
        try (claim) {
            Closeable lock = data == null ? null : BrokerFiles.lock(data);
            try (lock) {
                return repository.add(project, settings.orSkip(jobs), settings.keepIn(repository), true);
            }
        }
    }

    /**
     * Writes a request for a backup to another place than the configured one. A backup has all data and secrets, so its location is not
     * taken from the network: only someone who can write to the project's own folder can choose it.
     *
     * @return the file, which the caller deletes; its name is what {@link #backUp} takes
     */
    public static Path writeRequest(Path folder, BackupRepository target) {
        Path file = FolderClaim.marks(folder).resolve(REQUEST + UUID.randomUUID());
        try {
            AtomicFile.write(file, target.location());
            return file;
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.IO,
                    "Choosing the location of a backup requires write access to " + file.getParent(),
                    "Run the command as the user of the server, or leave the location out to use 'backup-to'.",
                    e);
        }
    }

    /** Starts the schedule, if there is one. */
    public void start() {
        if (settings.repository() != null) {
            schedule.start();
        }
    }

    @Override
    public Result backUp(@Nullable String request) {
        return take(request == null ? settings.requireRepository() : requested(request), true);
    }

    private BackupRepository requested(String request) {
        try {
            if (request.matches(REQUEST + "[0-9a-f-]{36}")) {
                return new BackupRepository(Files.readString(project.marks().resolve(request)));
            }
        } catch (IOException e) {
            // Reported below.
        }
        throw new MillraceException(
                ErrorCode.NOT_FOUND,
                "The server cannot read this request for a backup",
                "Run 'millrace backup LOCATION' on the server's machine, as its user.",
                null);
    }

    private Result take(BackupRepository repository, boolean isRequested) {
        running.lock();
        try {
            Result result = repository.add(project, jobs, settings.keepIn(repository), isRequested);
            if (settings.isConfigured(repository)) {
                newest = result.id();
                problem = null;
            }
            notices.say(null, describe(result));
            return result;
        } finally {
            running.unlock();
        }
    }

    /** One sentence or two, for the log and the command line. */
    public static String describe(Result result) {
        return String.format(
                Locale.ROOT,
                "Backup %s is in %s: %,d files, %s, of which %s were new.%s%s",
                result.id(),
                result.location(),
                result.files(),
                ResumedText.size(result.bytes()),
                ResumedText.size(result.writtenBytes()),
                result.pauseMillis() == 0 ? "" : " Writes were paused for " + result.pauseMillis() + " ms.",
                result.expired() == 0 ? "" : " Older backups deleted: " + result.expired() + ".");
    }

    private void runSchedule() {
        BackupRepository repository = settings.requireRepository();
        long failures = 0;
        try {
            while (!isClosed) {
                try {
                    if (newest == null) {
                        newest = repository.ids().stream()
                                .reduce((older, newer) -> newer)
                                .orElse(null);
                    }
                    Duration interval = settings.interval();
                    if (interval == null) {
                        return;
                    }
                    long dueInMillis = newestMillis() + interval.toMillis() - System.currentTimeMillis();
                    Thread.sleep(Math.max(0, Math.min(dueInMillis, interval.toMillis())));
                    var unused = take(repository, false);
                    failures = 0;
                } catch (RuntimeException e) {
                    if (isClosed || settings.interval() == null) {
                        return;
                    }
                    report(e);
                    Thread.sleep(Math.min(
                            RETRIES.delay(++failures).toMillis(),
                            settings.interval().toMillis()));
                }
            }
        } catch (InterruptedException e) {
            // Closed.
        }
    }

    private void report(RuntimeException failure) {
        String text = failure instanceof MillraceException known
                ? known.getMessage() + "." + (known.hint() == null ? "" : " " + known.hint())
                : failure.toString();
        if (!text.equals(problem)) {
            notices.say(null, "error: the scheduled backup failed, and is retried. " + text);
        }
        problem = text;
    }

    private long newestMillis() {
        String id = newest;
        return id == null ? 0 : BackupRepository.timeOf(id).toEpochMilli();
    }

    @Override
    public Status status() {
        Duration interval = settings.interval();
        return new Status(
                settings.repository() == null ? null : settings.repository().location(),
                interval == null ? null : interval.toMillis(),
                newest,
                problem);
    }

    private List<ProcessGauges.Gauge> gauges() {
        if (settings.repository() == null) {
            return List.of();
        }
        return List.of(
                new ProcessGauges.Gauge(
                        "millrace.backup.failing",
                        "1 while the scheduled backup fails",
                        Map.of(),
                        problem == null ? 0 : 1),
                new ProcessGauges.Gauge(
                        "millrace.backup.newest.timestamp.seconds",
                        "When the newest backup was taken; 0 if there is none",
                        Map.of(),
                        TimeUnit.MILLISECONDS.toSeconds(newestMillis())));
    }

    /** A scheduled backup that is under way is abandoned. */
    @Override
    public void close() {
        liveness.close();
        isClosed = true;
        gauges.close();
        schedule.interrupt();
        Threads.join(schedule, 1_000);
    }
}
