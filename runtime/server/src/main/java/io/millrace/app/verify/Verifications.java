package io.millrace.app.verify;

import io.millrace.base.ProcessGauges;
import io.millrace.base.Threads;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.Secrets;
import io.millrace.serve.pipeline.VerifyControl;
import io.millrace.verify.RowPace;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Verifies the tables of a running project one after the other, on request and by schedule. Thread-safe. */
public final class Verifications implements VerifyControl, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Verifications.class);
    private static final long LOOK_MILLIS = 1_000;
    private static final long STOP_MILLIS = 5_000;

    private final Supplier<@Nullable List<TableCheck>> checks;
    private final Settings settings;
    private final Consumer<String> notices;
    private final KnownDifferences known;
    private final ProcessGauges.Registration gauges;
    private final Thread schedule = Threads.daemon("verify-schedule", this::runSchedule);

    private volatile @Nullable Task newest;
    private volatile @Nullable Run finished;
    private boolean isClosed;

    /**
     * @param interval null if there is no schedule
     * @param tables those that the schedule verifies; empty for all
     * @param rowsPerSecond how fast databases are read unless a request says so; 0 for no limit
     */
    public record Settings(@Nullable Duration interval, List<String> tables, long rowsPerSecond) {}

    /**
     * @param checks those of the project as it is now; null while it starts
     * @param file where differences are remembered
     */
    public Verifications(
            Supplier<@Nullable List<TableCheck>> checks, Settings settings, Path file, Consumer<String> notices) {
        this.checks = checks;
        this.settings = settings;
        this.notices = notices;
        this.known = new KnownDifferences(file);
        this.gauges = ProcessGauges.register(this::gauges);
    }

    /** Starts the schedule, if there is one. */
    public void startSchedule() {
        if (settings.interval() != null) {
            schedule.start();
        }
    }

    @Override
    public synchronized Run start(Request request) {
        List<TableCheck> all = isClosed ? null : checks.get();
        if (all == null) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE, "The server is starting or stopping", "Try again in a moment.", null);
        } else if (isRunning()) {
            throw new MillraceException(
                    ErrorCode.IN_USE,
                    "A verification is running already",
                    "Wait for it, or end it with 'millrace verify --cancel'.",
                    null);
        }
        Set<String> names = all.stream().map(TableCheck::table).collect(Collectors.toCollection(TreeSet::new));
        if (all.stream().noneMatch(check -> check.kind() == Kind.PIPELINE)) {
            known.retain(names);
        }
        for (String table : request.tables()) {
            if (!names.contains(table)) {
                throw new MillraceException(
                        ErrorCode.NOT_FOUND,
                        "No running pipeline has a CDC table, materialized view or sink '" + table + "'",
                        names.isEmpty() ? null : "There are: " + String.join(", ", names) + ".",
                        null);
            }
        }
        Task task = new Task(
                all.stream()
                        .filter(check ->
                                request.tables().isEmpty() || request.tables().contains(check.table()))
                        .toList(),
                request);
        newest = task;
        task.thread.start();
        return task.status();
    }

    private boolean isRunning() {
        Task task = newest;
        return task != null && task.finishedMillis == null;
    }

    @Override
    public @Nullable Run newest() {
        Task task = newest;
        return task == null ? null : task.status();
    }

    @Override
    public void cancel() {
        Task task = newest;
        if (task != null) {
            task.isCancelled = true;
            stop(task.thread);
        }
    }

    private static void stop(Thread thread) {
        thread.interrupt();
        Threads.join(thread, STOP_MILLIS);
    }

    @Override
    public @Nullable String problem() {
        return known.problem();
    }

    /** One run, on a thread of its own. */
    private final class Task {
        private final String id = UUID.randomUUID().toString();
        private final long startedMillis = System.currentTimeMillis();
        private final Thread thread = Threads.daemon("verify", this::run);
        private final List<TableCheck> tables;
        private final Request request;
        private final List<Result> results = new CopyOnWriteArrayList<>();
        private volatile @Nullable String current;
        private volatile RowPace pace = new RowPace(0);
        private volatile @Nullable Long finishedMillis;
        private volatile boolean isCancelled;

        Task(List<TableCheck> tables, Request request) {
            this.tables = tables;
            this.request = request;
        }

        Run status() {
            return status(finishedMillis);
        }

        private Run status(@Nullable Long endMillis) {
            return new Run(id, startedMillis, endMillis, tables.size(), current, pace.rows(), List.copyOf(results));
        }

        private void run() {
            try {
                for (TableCheck check : tables) {
                    Long rate = request.rowsPerSecond();
                    pace = new RowPace(rate == null ? settings.rowsPerSecond() : rate);
                    current = check.table();
                    results.add(isCancelled ? cancelled(check) : verify(check));
                    remember(check.table());
                }
                notices.accept(summary(results));
            } finally {
                current = null;
                pace = new RowPace(0);
                long nowMillis = System.currentTimeMillis();
                finished = status(nowMillis);
                finishedMillis = nowMillis;
            }
        }

        private Result verify(TableCheck check) {
            try {
                Result result = withInputs(check, check.run(request.repairs(), pace));
                boolean staysDifferent = result.outcome() == Outcome.UNVERIFIABLE
                        && !request.dismisses()
                        && known.differingRows().containsKey(check.table());
                return staysDifferent
                        ? unverifiable(
                                result,
                                result.reason()
                                        + ". It differed earlier, which fails /health until you run: millrace verify --dismiss "
                                        + check.table())
                        : result;
            } catch (Exception e) {
                LOG.debug("Table {} could not be verified.", check.table(), e);
                String reason = e instanceof MillraceException ? e.getMessage() : e.toString();
                return isCancelled ? cancelled(check) : check.result(Outcome.FAILED, Secrets.hideIn(reason), null);
            }
        }

        /** A table that agrees with wrong inputs is not known to be right. */
        private Result withInputs(TableCheck check, Result result) {
            Set<String> wrong = new TreeSet<>(check.inputs());
            wrong.retainAll(known.differingRows().keySet());
            return result.outcome() == Outcome.EQUAL && !wrong.isEmpty()
                    ? unverifiable(result, "it is computed from " + String.join(", ", wrong) + ", whose rows differ")
                    : result;
        }

        private static Result unverifiable(Result result, String reason) {
            return new Result(
                    result.table(),
                    result.kind(),
                    Outcome.UNVERIFIABLE,
                    reason,
                    result.rows(),
                    result.method(),
                    result.lateRows());
        }

        private static Result cancelled(TableCheck check) {
            return check.result(Outcome.FAILED, "the verification was cancelled", null);
        }

        private void remember(String table) {
            List<Result> ofName = results.stream()
                    .filter(result -> result.table().equals(table))
                    .toList();
            if (ofName.size()
                    == tables.stream()
                            .filter(check -> check.table().equals(table))
                            .count()) {
                known.add(table, ofName, request.dismisses());
            }
        }
    }

    /** For the log, which has no rows. */
    private static String summary(List<Result> results) {
        List<String> parts = new ArrayList<>();
        for (Outcome outcome : Outcome.values()) {
            List<String> tables = results.stream()
                    .filter(result -> result.outcome() == outcome)
                    .map(Result::table)
                    .toList();
            if (outcome == Outcome.EQUAL) {
                parts.add(tables.size() + " of " + results.size() + " tables are equal");
            } else if (!tables.isEmpty()) {
                parts.add(outcome.word() + ": " + String.join(", ", tables));
            }
        }
        return "Verification has ended: " + String.join("; ", parts) + ".";
    }

    private void runSchedule() {
        long intervalMillis = Objects.requireNonNull(settings.interval()).toMillis();
        if (known.scheduledMillis() == 0 || known.scheduledMillis() > System.currentTimeMillis()) {
            known.setScheduledMillis(System.currentTimeMillis());
        }
        try {
            while (true) {
                TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
                if (System.currentTimeMillis() - known.scheduledMillis() >= intervalMillis && runScheduled()) {
                    known.setScheduledMillis(System.currentTimeMillis());
                }
            }
        } catch (InterruptedException e) {
            // Closed.
        }
    }

    /** Returns false if it has to wait for the start of the project, or for another run. */
    private boolean runScheduled() throws InterruptedException {
        Task task;
        try {
            synchronized (this) {
                var unused = start(new Request(settings.tables(), false, false, null));
                task = Objects.requireNonNull(newest);
            }
        } catch (MillraceException e) {
            if (e.code() == ErrorCode.UNAVAILABLE || e.code() == ErrorCode.IN_USE) {
                return false;
            }
            notices.accept("error: the scheduled verification cannot run. " + e.getMessage() + ".");
            return true;
        }
        task.thread.join();
        return true;
    }

    private List<ProcessGauges.Gauge> gauges() {
        Run last = finished;
        List<Result> results = last == null ? List.of() : last.results();
        Map<String, Long> differing = known.differingRows();
        List<ProcessGauges.Gauge> all = new ArrayList<>();
        all.add(gauge(
                "millrace.verify.different.tables",
                "Tables that differed when they were last compared",
                differing.size()));
        all.add(gauge(
                "millrace.verify.different.rows",
                "The rows that differed in those tables",
                differing.values().stream().mapToLong(Long::longValue).sum()));
        all.add(gauge(
                "millrace.verify.failed.tables",
                "Tables whose comparison did not finish in the last run",
                count(results, Outcome.FAILED)));
        all.add(gauge(
                "millrace.verify.unverifiable.tables",
                "Tables that had nothing to be compared with in the last run",
                count(results, Outcome.UNVERIFIABLE)));
        Long endMillis = last == null ? null : last.finishedMillis();
        all.add(gauge(
                "millrace.verify.finished.timestamp.seconds",
                "When the last run of this process ended; 0 if none has",
                endMillis == null ? 0 : TimeUnit.MILLISECONDS.toSeconds(endMillis)));
        return all;
    }

    private static long count(List<Result> results, Outcome outcome) {
        return results.stream().filter(result -> result.outcome() == outcome).count();
    }

    private static ProcessGauges.Gauge gauge(String name, String help, long value) {
        return new ProcessGauges.Gauge(name, help, Map.of(), value);
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        gauges.close();
        stop(schedule);
        cancel();
    }
}
