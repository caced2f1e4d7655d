package io.millrace.engine.job;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The tail's side of the deliveries of the {@link WriterTask}s. All of them write the same checkpoint, and none begins the next one before
 * all have finished, so each checkpoint has an end in every topic. Used by the tail's thread.
 */
final class WriteOrders {
    private final int lanes;
    private final Map<List<Integer>, WriteOrder.LastRows> lastRows = new HashMap<>();

    /** By pipeline and sink, those of any writer in the last order that had some. */
    private final Map<List<Integer>, WriteOrder.LastRows> orderedRows = new HashMap<>();

    private long restoredEpoch;
    private long arrived;
    private boolean hasBegun;
    private boolean hasOpened;
    private @Nullable Due inFlight;

    /** The newest complete checkpoint behind that one. */
    private @Nullable Due waiting;

    private WriteOrder.Receipt receipts = WriteOrder.Receipt.NONE;
    private @Nullable String waitingFor;

    /** @param id 0 for the checkpoint that was restored */
    record Due(long id, TailCheckpoint checkpoint, List<WriteOrder.LastRows> rows) {}

    /** Gets each checkpoint that all writers have delivered. */
    @FunctionalInterface
    interface Written {
        void accept(Due checkpoint, WriteOrder.Receipt receipt);
    }

    WriteOrders(int lanes) {
        this.lanes = lanes;
    }

    void note(WriteOrder.LastRows rows) {
        lastRows.put(rows.key(), rows);
    }

    void note(WriteOrder.Receipt receipt) {
        receipts = receipts.and(receipt);
    }

    void noteWaitingFor(String destination) {
        waitingFor = destination;
    }

    /** The writers have sent what they know of this checkpoint. */
    Due describe(long id, TailCheckpoint checkpoint) {
        return new Due(id, checkpoint, List.copyOf(lastRows.values()));
    }

    /** Takes a complete checkpoint, which includes those before it. */
    void add(Due due) {
        waiting = due;
    }

    /** Has the writers open their sinks, unless that has happened. */
    void begin(long restored, long delivered, Consumer<WriteOrder> orders) {
        if (!hasBegun) {
            hasBegun = true;
            restoredEpoch = restored;
            arrived = delivered;
            send(new Due(0, TailCheckpoint.INITIAL, List.of()), orders);
        }
    }

    /** Ends the order in flight if all writers have answered, and sends the next one. */
    void advance(Written written, Consumer<WriteOrder> orders) {
        Due done = inFlight;
        if (done != null && receipts.lanes() == lanes) {
            if (done.checkpoint().epoch() > 0) {
                arrived = done.checkpoint().epoch();
                written.accept(done, receipts);
            }
            inFlight = null;
            waitingFor = null;
            receipts = WriteOrder.Receipt.NONE;
        }
        Due next = waiting;
        if (hasBegun && inFlight == null && next != null) {
            waiting = null;
            send(next, orders);
        }
        hasOpened |= hasBegun && inFlight == null;
    }

    private void send(Due due, Consumer<WriteOrder> orders) {
        inFlight = due;
        List<WriteOrder.LastRows> rows =
                due.rows().stream().filter(each -> each.epoch() > arrived).toList();
        orders.accept(new WriteOrder(
                restoredEpoch, arrived, due.checkpoint().withOnlySinkTimes(), rows, List.copyOf(orderedRows.values())));
        rows.forEach(each -> orderedRows.put(List.of(each.pipeline(), each.sink()), each));
    }

    /** Whether the writers have opened their sinks, and delivered the restored checkpoint. */
    boolean hasOpened() {
        return hasOpened;
    }

    /** Whether a checkpoint waits for the delivery of an earlier one. */
    boolean isBehind() {
        return waiting != null;
    }

    @Nullable
    String waitingFor() {
        return waitingFor;
    }
}
