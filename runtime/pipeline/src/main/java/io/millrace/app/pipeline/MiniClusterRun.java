package io.millrace.app.pipeline;

import io.millrace.access.ThrowawayKeyStore;
import io.millrace.app.flink.FlinkLetters;
import io.millrace.app.flink.FlinkPlan;
import io.millrace.data.Secrets;
import io.millrace.dataflow.DeadLetters;
import io.millrace.engine.run.SplitBacklog;
import io.millrace.flink.FlinkRun;
import io.millrace.flink.InputCommit;
import io.millrace.flink.JobGauges;
import io.millrace.flink.OperatorRecords;
import io.millrace.kafka.ProcessLead;
import io.millrace.planner.result.PlannedScript;
import io.millrace.serve.pipeline.Freshness;
import io.millrace.serve.pipeline.PipelineStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.flink.api.common.JobStatus;
import org.jspecify.annotations.Nullable;

/** A pipeline on Flink, in this process. */
final class MiniClusterRun implements RunningPipeline {
    private static final String CHECKPOINT_INTERVAL = "1 s";

    private static final long STOP_TIMEOUT_MILLIS = TimeUnit.SECONDS.toMillis(5);

    /** How long a checkpoint may take while some sink still takes rows, as under the backpressure of a catch-up. */
    private static final long SLOW_CHECKPOINT_MILLIS = TimeUnit.MINUTES.toMillis(1);

    private final String name;
    private final String reason;
    private final Set<String> alertTables;
    private final FlinkLetters letters;
    private final FlinkRun run;
    private final long startedMillis = System.currentTimeMillis();
    private final long startedCpuMillis = ProcessCpu.millis();
    private final StallDetector stalls = new StallDetector();
    private final InputAge inputAge = new InputAge();
    private final StallDetector checkpointStalls = new StallDetector();
    private volatile boolean hasCaughtUp;
    private long endedMillis;
    private long endedCpuMillis;

    /**
     * @param reason why it runs on Flink, for the page
     * @param deadLetters takes events that cannot be decoded; closed with this
     */
    MiniClusterRun(
            String name,
            PlannedScript script,
            int parallelism,
            ClassLoader userClasses,
            String reason,
            Set<String> alertTables,
            DeadLetters deadLetters) {
        this.name = name;
        this.reason = reason;
        this.alertTables = alertTables;
        Map<String, String> configuration = new HashMap<>(Secrets.resolve(script.configuration()));
        configuration.put("parallelism.default", String.valueOf(parallelism));
        // Files, and rows of transactions, only appear with a checkpoint.
        configuration.putIfAbsent("execution.checkpointing.interval", CHECKPOINT_INTERVAL);
        this.letters = new FlinkLetters(deadLetters);
        try (ThrowawayKeyStore own = ThrowawayKeyStore.create()) {
            closeRestPort(configuration, own);
            // Flink's producers have no gate. A job that is fenced fails, and only this starts it again.
            ProcessLead.currentGate().confirm(Duration.ofSeconds(10));
            this.run = FlinkRun.start(FlinkPlan.of(script, name, letters, parallelism), configuration, userClasses);
        } catch (RuntimeException e) {
            letters.close();
            throw e;
        }
    }

    /** Flink always opens it, and runs any job that it gets there. Nothing here uses it. */
    private static void closeRestPort(Map<String, String> configuration, ThrowawayKeyStore own) {
        Map.of(
                        "enabled", "true",
                        "authentication-enabled", "true",
                        "keystore", own.file().toString(),
                        "truststore", own.file().toString(),
                        "keystore-password", own.password(),
                        "key-password", own.password(),
                        "truststore-password", own.password())
                .forEach((key, value) -> configuration.put("security.ssl.rest." + key, value));
    }

    @Override
    public boolean await(long timeoutMillis) throws InterruptedException {
        if (!run.await(Duration.ofMillis(timeoutMillis))) {
            return false;
        }
        end();
        run.await();
        return true;
    }

    private synchronized void end() {
        if (endedMillis == 0) {
            endedMillis = System.currentTimeMillis();
            endedCpuMillis = ProcessCpu.millis();
        }
    }

    @Override
    public synchronized RunSummary summary() {
        return new RunSummary(
                "flink",
                run.recordsRead(),
                run.recordsWritten(),
                letters.count(),
                0,
                (endedMillis == 0 ? System.currentTimeMillis() : endedMillis) - startedMillis,
                (endedMillis == 0 ? ProcessCpu.millis() : endedCpuMillis) - startedCpuMillis,
                0,
                null,
                null);
    }

    @Override
    public PipelineStatus status() {
        List<PipelineStatus.Node> nodes = new ArrayList<>();
        long alerts = 0;
        for (OperatorRecords operator : run.operators()) {
            PipelineStatus.Kind kind = operator.isSource()
                    ? PipelineStatus.Kind.SOURCE
                    : operator.isSink() ? PipelineStatus.Kind.SINK : PipelineStatus.Kind.OPERATOR;
            nodes.add(new PipelineStatus.Node(
                    operator.name(),
                    operator.name(),
                    kind,
                    false,
                    operator.recordsIn(),
                    operator.recordsOut(),
                    0,
                    0,
                    0));
            if (operator.isSink() && alertTables.stream().anyMatch(operator.name()::contains)) {
                alerts += operator.recordsIn();
            }
        }
        Map<String, Long> pending = run.gauges().pendingEvents();
        boolean isBehind = pending.values().stream().anyMatch(events -> events > 0);
        if (!isBehind && !pending.isEmpty()) {
            hasCaughtUp = true;
        }
        Freshness freshness = freshness();
        return new PipelineStatus(
                        name,
                        PipelineStatus.Engine.FLINK,
                        state(),
                        !freshness.isStalled() ? "Runs on Flink: " + reason : "Waiting for " + awaited() + ".",
                        System.currentTimeMillis() - startedMillis,
                        nodes,
                        List.of(),
                        pending.entrySet().stream()
                                .map(source -> new PipelineStatus.Split(
                                        source.getKey(), source.getKey(), "all", source.getValue(), null, 0))
                                .toList(),
                        null,
                        null,
                        0,
                        letters.count(),
                        alerts)
                .catchingUp(isBehind && !hasCaughtUp)
                .withProgress(isBehind || freshness.isStalled(), freshness);
    }

    /** Flink reports only the totals of a source. */
    @Override
    public Freshness freshness() {
        long pending = run.gauges().pendingEvents().values().stream()
                .mapToLong(Long::longValue)
                .sum();
        long read = pending == 0
                ? 0
                : run.operators().stream()
                        .filter(OperatorRecords::isSource)
                        .mapToLong(OperatorRecords::recordsOut)
                        .sum();
        long now = System.currentTimeMillis();
        return Freshness.of(
                inputAge.observe(Map.of(name, new SplitBacklog(read, read + pending)), now),
                stalledSinceMillis(),
                Freshness.TOLERANCE_MILLIS,
                now);
    }

    private @Nullable Long stalledSinceMillis() {
        JobGauges gauges = run.gauges();
        long now = System.currentTimeMillis();
        long checkpoints = gauges.completedCheckpoints();
        boolean isBlocked = gauges.isCheckpointing();
        Long since = stalls.observe(
                !gauges.disconnectedSources().isEmpty(), isBlocked, checkpoints + run.recordsWritten(), now);
        Long lastCheckpoint = checkpointStalls.observe(false, isBlocked, checkpoints, now);
        return lastCheckpoint != null && now - lastCheckpoint >= SLOW_CHECKPOINT_MILLIS ? lastCheckpoint : since;
    }

    @Override
    public BooleanSupplier presentInputRead() {
        JobGauges gauges = run.gauges();
        InputCommit commit = new InputCommit(gauges.completedCheckpoints());
        return () -> {
            long checkpoints = gauges.completedCheckpoints();
            Collection<Long> pending = gauges.pendingEvents().values();
            boolean isRead = gauges.disconnectedSources().isEmpty()
                    && (commit.hasNoLag(checkpoints, pending) || commit.hasNoInput(checkpoints, pending));
            return commit.isCommitted(checkpoints, () -> isRead) || run.status() == JobStatus.FINISHED;
        };
    }

    private String awaited() {
        List<String> sources = run.gauges().disconnectedSources();
        return sources.isEmpty() ? "its sinks to acknowledge rows" : "the broker of " + String.join(", ", sources);
    }

    private PipelineStatus.State state() {
        return switch (run.status()) {
            case FINISHED, CANCELED -> PipelineStatus.State.FINISHED;
            case FAILED, FAILING -> PipelineStatus.State.FAILED;
            case CANCELLING -> PipelineStatus.State.STOPPING;
            case INITIALIZING, CREATED -> PipelineStatus.State.STARTING;
            default -> PipelineStatus.State.RUNNING;
        };
    }

    @Override
    public void close() {
        run.cancel();
        try {
            run.await(Duration.ofMillis(STOP_TIMEOUT_MILLIS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        letters.close();
        end();
    }
}
