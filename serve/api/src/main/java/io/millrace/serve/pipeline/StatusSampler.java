package io.millrace.serve.pipeline;

import io.millrace.base.DiskSpace;
import io.millrace.base.Futures;
import io.millrace.base.Liveness;
import io.millrace.base.Threads;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the application for its pipelines once a second and turns totals into rates. Everything that shows pipelines
 * reads the newest sample, so a thousand readers cost the engine no more than one. While nobody reads, it asks less often.
 */
public final class StatusSampler implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(StatusSampler.class);

    private static final long UNREAD_AFTER_NANOS = TimeUnit.SECONDS.toNanos(15);
    private static final long UNREAD_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(14_500);

    /** How long the first reader after a pause waits for a new sample. */
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private final Liveness.Watch liveness = new Liveness.Watch("samples the status of pipelines");
    private final Supplier<List<PipelineStatus>> pipelines;
    private final BooleanSupplier hasLoadedPipelines;
    private final ServedTables tables;
    private final ScheduledExecutorService timer;
    private final Map<String, PipelineHistory> histories = new ConcurrentHashMap<>();
    private volatile Sample newest = new Sample(0, 0, false, List.of(), Map.of());
    private volatile long sampledNanos = System.nanoTime();

    /** When the first attempt after the last success began; null if there was none. */
    private volatile @Nullable Long attemptNanos;

    private volatile long readNanos = System.nanoTime();
    private volatile Future<?> wakeUp = CompletableFuture.completedFuture(null);
    private volatile CpuMeter cpuMeter = CpuMeter.NONE;
    private volatile @Nullable CpuBreakdown processCpu;
    private volatile Supplier<@Nullable DiskSpace> diskSpace = () -> null;
    private volatile DiskForecast.@Nullable Report disk;
    private final DiskForecast forecast = new DiskForecast();

    // Guarded by this.
    private final Map<String, CpuUse> cpu = new HashMap<>();
    private final Map<String, Long> changesBefore = new HashMap<>();
    private final Recoveries recoveries;
    private Map<CpuMeter.Part, Long> processNanos = Map.of();
    private Totals last = Totals.NONE;
    private Totals beforeLast = Totals.NONE;
    private boolean failing;

    /** The statuses of one periodic sample, by pipeline. Rates are differences to these. */
    private record Totals(Map<String, PipelineStatus> statuses, long nanos) {
        static final Totals NONE = new Totals(Map.of(), 0);

        double secondsUntil(long nowNanos) {
            return nanos == 0 ? 0 : (nowNanos - nanos) / 1e9;
        }
    }

    /**
     * What was true at one moment.
     *
     * @param number counts samples from 1; 0 before the first
     * @param isComplete false if it was taken before the pipelines were loaded, and so may lack some
     * @param changesPerSecond by table
     */
    public record Sample(
            long number,
            long atMillis,
            boolean isComplete,
            List<PipelineView> pipelines,
            Map<String, Double> changesPerSecond) {}

    /** @param hasLoadedPipelines see {@link PipelineControl#hasLoadedPipelines} */
    public StatusSampler(
            Supplier<List<PipelineStatus>> pipelines, BooleanSupplier hasLoadedPipelines, ServedTables tables) {
        this.pipelines = pipelines;
        this.hasLoadedPipelines = hasLoadedPipelines;
        this.tables = tables;
        this.recoveries = new Recoveries(tables::current);
        this.timer = Executors.newSingleThreadScheduledExecutor(Threads.daemonFactory("millrace-serve-sampler"));
    }

    public void start() {
        var unused = timer.scheduleAtFixedRate(liveness.vital(this::sampleIfDue), 0, 1, TimeUnit.SECONDS);
    }

    public void measureCpu(CpuMeter meter) {
        cpuMeter = meter;
    }

    /** @param space gives null if the process keeps nothing on disk */
    public void measureDisk(Supplier<@Nullable DiskSpace> space) {
        diskSpace = space;
    }

    /** Null if the process keeps nothing on disk, or the file system does not tell its size. */
    public DiskForecast.@Nullable Report disk() {
        return disk;
    }

    /** The newest sample. One from before the pipelines were loaded is replaced first, if they are loaded now. */
    public Sample newest() {
        noteReader();
        if (!newest.isComplete() && hasLoadedPipelines.getAsBoolean()) {
            refresh();
        }
        return newest;
    }

    private void noteReader() {
        long nowNanos = System.nanoTime();
        if (nowNanos - readNanos >= UNREAD_AFTER_NANOS) {
            try {
                wakeUp = timer.submit(() -> sample());
            } catch (RejectedExecutionException e) {
                // It is closed, and the last sample stays.
            }
        }
        readNanos = nowNanos;
        Futures.tryGetQuietly(wakeUp, PATIENCE);
    }

    /** Null if it is not known. */
    public @Nullable CpuBreakdown processCpu() {
        noteReader();
        return processCpu;
    }

    /** For how long samples have been failing or hanging. */
    public Duration age() {
        Long since = attemptNanos;
        return since == null ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - since);
    }

    public Optional<PipelineView> pipeline(String name) {
        return newest().pipelines().stream()
                .filter(view -> view.summary().name().equals(name))
                .findFirst();
    }

    /** A pipeline's last two minutes, empty for an unknown one. */
    public List<PipelineHistory.Point> history(String name) {
        PipelineHistory history = histories.get(name);
        return history == null ? List.of() : history.points();
    }

    @Override
    public void close() {
        liveness.close();
        timer.shutdownNow();
    }

    /**
     * Takes an extra sample, so that the next read shows the effect of a command. It adds nothing to the history. Its rates are
     * measured from the periodic sample before the last, since the last may be only an instant old.
     */
    public void refresh() {
        withStatuses((statuses, isComplete) -> {
            List<PipelineView> views = views(recoveries.observe(statuses), beforeLast, System.nanoTime());
            newest = new Sample(
                    newest.number() + 1, System.currentTimeMillis(), isComplete, views, newest.changesPerSecond());
        });
    }

    private void sampleIfDue() {
        long nowNanos = System.nanoTime();
        if (nowNanos - readNanos < UNREAD_AFTER_NANOS || nowNanos - sampledNanos >= UNREAD_INTERVAL_NANOS) {
            sample();
        }
    }

    private void sample() {
        DiskSpace space = diskSpace.get();
        disk = space == null || space.totalBytes() == 0 ? null : forecast.observe(space, System.nanoTime());
        withStatuses(
                (statuses, isComplete) -> sample(statuses, isComplete, System.nanoTime(), System.currentTimeMillis()));
    }

    /** A supplier that fails must not end the sampling: the last sample stays, and the failure is told once. */
    private synchronized void withStatuses(BiConsumer<List<PipelineStatus>, Boolean> action) {
        attemptNanos = Objects.requireNonNullElseGet(attemptNanos, System::nanoTime);
        try {
            boolean isComplete = hasLoadedPipelines.getAsBoolean(); // first, since loading may end during the next call
            action.accept(pipelines.get(), isComplete);
            sampledNanos = System.nanoTime();
            attemptNanos = null;
            failing = false;
        } catch (RuntimeException e) {
            if (!failing) {
                LOG.warn("Cannot read the status of the pipelines; the page shows the last known.", e);
            }
            failing = true;
        }
    }

    private void sample(List<PipelineStatus> statuses, boolean isComplete, long nowNanos, long nowMillis) {
        double seconds = last.secondsUntil(nowNanos);
        sampleCpu(statuses, seconds);
        Map<CpuMeter.Part, Long> parts = cpuMeter.processNanos();
        processCpu = CpuBreakdown.between(processNanos, parts, seconds);
        processNanos = parts;
        List<PipelineStatus> shown = recoveries.observe(statuses);
        List<PipelineView> views = views(shown, last, nowNanos);
        for (PipelineView view : views) {
            if (last.statuses().containsKey(view.summary().name())) {
                histories
                        .computeIfAbsent(view.summary().name(), name -> new PipelineHistory())
                        .add(nowMillis, seconds, view.summary());
            }
        }
        Map<String, PipelineStatus> now = new HashMap<>();
        shown.forEach(status -> now.put(status.name(), status));
        histories.keySet().retainAll(now.keySet());
        beforeLast = last;
        last = new Totals(now, nowNanos);
        newest = new Sample(newest.number() + 1, nowMillis, isComplete, views, changesPerSecond(seconds));
    }

    private List<PipelineView> views(List<PipelineStatus> statuses, Totals earlier, long nowNanos) {
        TableCoverage coverage = new TableCoverage(statuses);
        List<PipelineView> views = new ArrayList<>();
        for (PipelineStatus status : statuses) {
            CpuUse use = cpu.get(status.name());
            views.add(PipelineView.of(
                    status,
                    earlier.statuses().get(status.name()),
                    earlier.secondsUntil(nowNanos),
                    use == null ? null : use.rounded(),
                    coverage));
        }
        return List.copyOf(views);
    }

    private void sampleCpu(List<PipelineStatus> statuses, double seconds) {
        Set<String> names = statuses.stream()
                .filter(status -> status.engine() == PipelineStatus.Engine.NATIVE)
                .map(PipelineStatus::name)
                .collect(Collectors.toSet());
        cpu.keySet().retainAll(names);
        cpuMeter.nanosSinceLastCall(names)
                .forEach((name, nanos) -> cpu.put(name, CpuUse.after(cpu.get(name), nanos, seconds)));
    }

    private Map<String, Double> changesPerSecond(double seconds) {
        Map<String, Double> rates = new HashMap<>();
        for (ServedTable table : tables.all()) {
            String name = table.descriptor().name();
            long changes = table.sequence();
            Long earlier = changesBefore.put(name, changes);
            double rate = earlier == null || changes < earlier || seconds <= 0 ? 0 : (changes - earlier) / seconds;
            rates.put(name, Math.round(rate * 10) / 10.0);
        }
        return rates;
    }
}
