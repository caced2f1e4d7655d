package io.millrace.serve.alert;

import io.millrace.base.Liveness;
import io.millrace.base.Threads;
import io.millrace.kafka.TopicFollower;
import io.millrace.serve.log.EventWriter;
import io.millrace.serve.log.LogUnavailableException;
import io.millrace.serve.log.TopicReaders;
import io.millrace.serve.notify.Channel;
import io.millrace.serve.notify.Receiver;
import io.millrace.serve.objective.ObjectiveStatus;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.table.ServedTables;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The alerts of a serving process. It always shows them; it raises and sends them only after {@link #start}. */
public final class Alerting implements AutoCloseable {
    /** The source of the alerts that objectives raise. */
    public static final String OBJECTIVES = Alert.Source.OBJECTIVES;

    /** Holds rows of all tables of alerts, whoever may read those. */
    public static final String TOPIC = AlertLog.TOPIC;

    private static final Logger LOG = LoggerFactory.getLogger(Alerting.class);
    private static final long ROUND_MILLIS = 200;
    private static final long IDLE_MILLIS = 30_000;
    private static final long LAST_ANSWER_MILLIS = 3000;

    private final Liveness.Watch liveness = new Liveness.Watch("sends alerts");
    private final AlertLog log;
    private final AlertBoard board;
    private final ServedTables tables;
    private final Supplier<List<PipelineStatus>> pipelines;
    private final Function<Receiver, Channel> channels;
    private final Queue<Declaration> declarations = new ConcurrentLinkedQueue<>();
    private final Semaphore wakeUps = new Semaphore(0);

    private volatile List<Notifier> notifiers = List.of();
    private volatile List<ObjectiveStatus> objectives = List.of();
    private volatile @Nullable Thread thread;
    private volatile boolean needsStatuses;
    private volatile boolean isClosed;

    public Alerting(
            TopicFollower follower,
            EventWriter writer,
            TopicReaders readers,
            ServedTables tables,
            Supplier<List<PipelineStatus>> pipelines) {
        this.log = new AlertLog(follower, writer);
        follower.follow(AlertLog.TOPIC, log);
        this.board = new AlertBoard(log);
        this.tables = tables;
        this.pipelines = pipelines;
        this.channels = receiver -> receiver.open(writer, readers);
    }

    /**
     * Raises and sends the alerts of the pipelines that are declared here. Returns at once. Only the process that runs them may.
     *
     * @param pageUrl where messages send their readers
     */
    public synchronized void start(List<Receiver> receivers, String pageUrl) {
        if (thread != null) {
            throw new IllegalStateException("Alerts are being sent already.");
        }
        notifiers = receivers.stream()
                .map(receiver -> new Notifier(receiver, () -> channels.apply(receiver), wakeUps::release))
                .toList();
        thread = Threads.startDaemon("millrace-alerts", liveness.vital(() -> run(pageUrl)));
    }

    /** Takes the place of what was declared for that pipeline. */
    public void declare(Declaration declaration) {
        if (!declaration.rules().isEmpty() || !declaration.objectives().isEmpty()) {
            needsStatuses = true;
        }
        declarations.add(declaration);
        wakeUps.release();
    }

    public AlertBoard board() {
        return board;
    }

    public List<ObjectiveStatus> objectives() {
        return objectives;
    }

    public List<ReceiverStatus> receivers() {
        return notifiers.stream().map(Notifier::status).toList();
    }

    private void run(String pageUrl) {
        try {
            // Asked now: until a moment ago, another process may have sent them.
            CompletableFuture<Void> read = log.current();
            while (!read.isDone() || read.isCompletedExceptionally()) {
                if (!pause(ROUND_MILLIS)) {
                    return;
                }
            }
            Dispatch dispatch = new Dispatch(log, board, tables, notifiers, pageUrl);
            boolean isFailing = false;
            while (pause(isFailing || hasWork() ? ROUND_MILLIS : IDLE_MILLIS)) {
                isFailing = !round(dispatch, isFailing);
            }
            long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LAST_ANSWER_MILLIS);
            for (Notifier notifier : notifiers) {
                notifier.finish(deadlineNanos);
            }
            dispatch.finish();
        } catch (InterruptedException | RuntimeException e) {
            LOG.warn("The last state of the alerts was not stored; a message may be sent again: {}", e.toString());
        }
    }

    /** False for a project without rules and objectives, once the alerts of former ones have ended. */
    private boolean hasWork() {
        return needsStatuses
                || !declarations.isEmpty()
                || !log.alerts.all().isEmpty()
                || !log.outbox.all().isEmpty();
    }

    /** Whether to go on. */
    private boolean pause(long millis) throws InterruptedException {
        if (wakeUps.tryAcquire(millis, TimeUnit.MILLISECONDS)) {
            wakeUps.drainPermits();
        }
        return !isClosed;
    }

    /** Whether it went well; a failure that goes on is told once. */
    private boolean round(Dispatch dispatch, boolean isFailing) {
        try {
            long nowMillis = System.currentTimeMillis();
            for (Declaration next = declarations.poll(); next != null; next = declarations.poll()) {
                dispatch.declare(next, nowMillis);
            }
            Map<String, PipelineStatus> statuses = new HashMap<>();
            if (needsStatuses) {
                pipelines.get().forEach(status -> statuses.put(status.name(), status));
            }
            dispatch.round(statuses, nowMillis);
            objectives = dispatch.objectives();
            return true;
        } catch (RuntimeException e) {
            if (!isFailing) {
                LOG.warn(
                        "Alerts are delayed, and will be retried: {}",
                        e.getMessage(),
                        e instanceof LogUnavailableException ? null : e);
            }
            return false;
        }
    }

    /** Waits a moment for messages that are under way. */
    @Override
    public void close() {
        liveness.close();
        isClosed = true;
        wakeUps.release();
        Thread running = thread;
        if (running != null) {
            try {
                running.join(LAST_ANSWER_MILLIS + 1000);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            running.interrupt();
        }
    }
}
