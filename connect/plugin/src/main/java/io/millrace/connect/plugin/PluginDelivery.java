package io.millrace.connect.plugin;

import io.millrace.base.Json;
import io.millrace.base.Threads;
import io.millrace.connect.ErrorTable;
import io.millrace.connect.Fault;
import io.millrace.connect.Patience;
import io.millrace.connect.RefusedRows;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/**
 * Gives records to a sink plugin on a thread of its own, which is what plugins rely on, and asks it from time to time how far they are
 * safe. Whoever hands records over waits while too many are on their way to the plugin.
 */
final class PluginDelivery implements AutoCloseable {
    /** As Connect's consumer does it. */
    private static final int TOGETHER = 500;

    private static final int MOST_WAITING = 10_000;
    private static final long QUIET_MILLIS = 100;
    private static final long FLUSH_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long CLOSE_MILLIS = 10_000;

    /** More records that are not safe yet are not kept for a second attempt. */
    private static final int MOST_KEPT = 100_000;

    /** By what {@code SinkTask.put} throws. Records that a plugin reports to the {@code ErrantRecordReporter} are dead letters too. */
    private static final ErrorTable ERRORS = ErrorTable.builder()
            .row(DataException.class)
            .retry(RetriableException.class)
            .user(Exception.class)
            .hint("Check the 'config.*' options of the table, and the system that the plugin writes to.")
            .otherwise(Fault.USER);

    /** Makes the plugin, on the thread that uses it. */
    interface Start {
        PluginTarget with(org.apache.kafka.connect.sink.ErrantRecordReporter reporter);
    }

    /** Records that were handed over together, up to an offset. */
    private record Handed(long end, CompletableFuture<Void> safe) {}

    private final String table;
    private final Patience patience;
    private final Thread thread;
    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private final RefusedRows refused = new RefusedRows();

    /** Guards what follows. */
    private final Object lock = new Object();

    private final Deque<SinkRecord> waiting = new ArrayDeque<>();
    private final Deque<Handed> unsafe = new ArrayDeque<>();
    private boolean isClosing;
    private @Nullable Throwable failure;

    // Run state of the thread.
    private final Start start;
    private @Nullable PluginTarget target;

    /** The last records that the plugin has taken and not yet called safe. */
    private final Deque<SinkRecord> kept = new ArrayDeque<>();

    /** Behind the last record that had to be dropped from {@link #kept}, and behind the last that is safe. */
    private long droppedEnd = -1;

    private long safeEnd = -1;

    PluginDelivery(String plugin, String table, Start start) {
        this.table = table;
        this.start = start;
        this.patience = new Patience("plugin " + plugin, table, null, "");
        this.thread = Threads.daemon("plugin " + table, this::run);
        thread.start();
    }

    /** Completes when the plugin runs. */
    Future<Void> started() {
        return started;
    }

    /** @return completes when all of them are safe, as the plugin says */
    CompletableFuture<Void> offer(List<SinkRecord> records) throws InterruptedException {
        synchronized (lock) {
            while (failure == null && !waiting.isEmpty() && waiting.size() + records.size() > MOST_WAITING) {
                lock.wait();
            }
            if (failure != null) {
                return CompletableFuture.failedFuture(failure);
            }
            waiting.addAll(records);
            Handed handed = new Handed(records.get(records.size() - 1).kafkaOffset() + 1, new CompletableFuture<>());
            unsafe.add(handed);
            lock.notifyAll();
            return handed.safe;
        }
    }

    private void run() {
        try {
            try {
                deliver();
            } finally {
                stopTarget();
            }
        } catch (InterruptedException e) {
            fail(new IllegalStateException("the pipeline stops"));
        } catch (MillraceException | Error e) {
            fail(e);
        } catch (Exception e) {
            String reason = Objects.requireNonNullElse(e.getMessage(), e.toString());
            fail(ERRORS.find(Exception.class)
                    .failure("the plugin has failed: " + reason, e)
                    .with("table", table));
        }
    }

    private void deliver() throws Exception {
        target = start.with(this::refuse);
        started.complete(null);
        long end = -1;
        long flushedNanos = System.nanoTime();
        for (List<SinkRecord> records = next(); records != null; records = next()) {
            try {
                put(records);
            } catch (RuntimeException e) {
                restartAfter(e);
                putOneByOne(records);
            }
            if (!records.isEmpty()) {
                end = records.get(records.size() - 1).kafkaOffset() + 1;
            }
            if (end >= 0 && System.nanoTime() - flushedNanos > FLUSH_NANOS) {
                flush(end);
                flushedNanos = System.nanoTime();
            }
        }
    }

    private PluginTarget target() {
        if (target == null) {
            target = start.with(this::refuse);
        }
        return target;
    }

    private void stopTarget() {
        PluginTarget running = target;
        target = null;
        if (running != null) {
            running.close();
        }
    }

    /**
     * Continues after the failure of a record, and throws any other. A task that has thrown may have lost what it had buffered, so a
     * new one gets all that is not safe again.
     */
    private void restartAfter(RuntimeException cause) throws Exception {
        if (ERRORS.find(cause).fault() != Fault.ROW || droppedEnd > safeEnd) {
            throw cause;
        }
        stopTarget();
        List<SinkRecord> again = List.copyOf(kept);
        kept.clear();
        for (int i = 0; i < again.size(); i += TOGETHER) {
            put(again.subList(i, Math.min(again.size(), i + TOGETHER)));
        }
        if (!again.isEmpty()) {
            flush(again.get(again.size() - 1).kafkaOffset() + 1);
        }
    }

    private void putOneByOne(List<SinkRecord> records) throws Exception {
        for (SinkRecord record : records) {
            try {
                put(List.of(record));
            } catch (RuntimeException e) {
                restartAfter(e);
                Future<Void> unused = refuse(record, e);
            }
        }
    }

    private @Nullable List<SinkRecord> next() throws InterruptedException {
        synchronized (lock) {
            long quietEnds = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(QUIET_MILLIS);
            while (waiting.isEmpty() && !isClosing && System.nanoTime() < quietEnds) {
                lock.wait(QUIET_MILLIS);
            }
            if (isClosing) {
                return null;
            }
            List<SinkRecord> records = new ArrayList<>();
            while (records.size() < TOGETHER && !waiting.isEmpty()) {
                records.add(waiting.remove());
            }
            lock.notifyAll();
            return records;
        }
    }

    private void put(List<SinkRecord> records) throws Exception {
        while (true) {
            try {
                target().put(records);
                break;
            } catch (RuntimeException e) {
                if (ERRORS.find(e).fault() != Fault.RETRY) {
                    throw e;
                }
                patience.noAnswer(e);
            }
        }
        patience.answered();
        kept.addAll(records);
        while (kept.size() > MOST_KEPT) {
            droppedEnd = kept.remove().kafkaOffset() + 1;
        }
    }

    private void flush(long end) throws Exception {
        safeEnd = Math.max(safeEnd, target().flush(end));
        while (!kept.isEmpty() && kept.element().kafkaOffset() < safeEnd) {
            kept.remove();
        }
        settle(safeEnd);
    }

    private void settle(long end) {
        List<Handed> safe = new ArrayList<>();
        synchronized (lock) {
            while (!unsafe.isEmpty() && unsafe.element().end <= end) {
                safe.add(unsafe.remove());
            }
        }
        safe.forEach(handed -> handed.safe.complete(null));
    }

    private void fail(Throwable cause) {
        List<Handed> lost;
        synchronized (lock) {
            failure = cause;
            lost = List.copyOf(unsafe);
            unsafe.clear();
            lock.notifyAll();
        }
        started.completeExceptionally(cause);
        lost.forEach(handed -> handed.safe.completeExceptionally(cause));
    }

    private Future<Void> refuse(SinkRecord record, Throwable reason) {
        ConnectJson form = new ConnectJson();
        byte[] key = record.key() == null ? null : Json.bytes(form.of(record.keySchema(), record.key()));
        byte[] value = Json.bytes(form.of(record.valueSchema(), record.value()));
        refused.add(DeadLetter.refused(key, value, table, String.valueOf(reason.getMessage())));
        return CompletableFuture.completedFuture(null);
    }

    List<DeadLetter> takeRefused() {
        return refused.take();
    }

    @Nullable
    String waitingFor() {
        return patience.waitingFor();
    }

    /** What is not safe yet comes again after the next start. */
    @Override
    public void close() {
        synchronized (lock) {
            isClosing = true;
            lock.notifyAll();
        }
        try {
            thread.join(CLOSE_MILLIS);
            thread.interrupt();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
