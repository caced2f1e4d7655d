package io.millrace.engine.run;

import io.millrace.data.Batch;
import io.millrace.data.LongColumn;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import io.millrace.engine.recovery.Chance;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A destination outside the process. Rows become visible and are acknowledged at any time after they were sent. One that remembers
 * its last epoch makes the rows of an epoch visible at once, and epochs in their order; another one does neither.
 */
final class SimulatedTopic {
    private final Chance chance;
    private final boolean remembers;
    private final boolean isSynced;
    private final boolean acknowledgesEarly;
    private final List<Delivery> deliveries = new ArrayList<>();

    /** How many of them a power failure leaves for certain. */
    private int safe;

    /** What the process has not even sent yet, since it gathers rows. */
    private final List<Sent> gathered = new ArrayList<>();

    /** What the process has sent and was not told about. */
    private final List<Sent> onTheirWay = new ArrayList<>();

    private boolean failsNext;

    /**
     * Rows that are visible.
     *
     * @param rows three numbers each
     * @param isWhole whether these are all rows of the epoch
     */
    @SuppressWarnings("ArrayRecordComponent") // each is only equal to itself
    record Delivery(Lineage lineage, long epoch, long[] rows, boolean isWhole) {}

    private static final class Sent {
        final Delivery delivery;
        final CompletableFuture<Void> acknowledged = new CompletableFuture<>();
        boolean isVisible;

        Sent(Delivery delivery) {
            this.delivery = delivery;
        }
    }

    /**
     * @param isSynced whether no power failure takes what was acknowledged
     * @param acknowledgesEarly a fault: rows are acknowledged before they are there
     */
    SimulatedTopic(Chance chance, boolean remembers, boolean isSynced, boolean acknowledgesEarly) {
        this.isSynced = isSynced;
        this.chance = chance;
        this.remembers = remembers;
        this.acknowledgesEarly = acknowledgesEarly;
    }

    boolean remembers() {
        return remembers;
    }

    List<Delivery> deliveries() {
        return deliveries;
    }

    /** The rows that are visible, in the order in which they came. */
    long[] rows() {
        return deliveries.stream()
                .flatMapToLong(delivery -> Arrays.stream(delivery.rows()))
                .toArray();
    }

    /** The next rows are refused, and the pipeline has to be started again. */
    void failNext() {
        failsNext = true;
    }

    /** Something that was sent becomes visible, or is acknowledged. */
    void turn() {
        if (!gathered.isEmpty() && chance.oneIn(10)) {
            sendGathered();
            return;
        }
        for (Sent sent : List.copyOf(onTheirWay)) {
            if (!sent.isVisible && (remembers || chance.oneIn(2))) {
                if (acknowledgesEarly) {
                    sent.acknowledged.complete(null);
                }
                if (acknowledgesEarly && !chance.oneIn(3)) {
                    return;
                }
                sent.isVisible = true;
                deliveries.add(sent.delivery);
                return;
            } else if (sent.isVisible && chance.oneIn(2)) {
                onTheirWay.remove(sent);
                acknowledge(sent);
                return;
            }
        }
    }

    private void sendGathered() {
        onTheirWay.addAll(gathered);
        gathered.clear();
    }

    private void acknowledge(Sent sent) {
        if (isSynced) {
            safe = Math.max(safe, deliveries.indexOf(sent.delivery) + 1);
        }
        sent.acknowledged.complete(null);
    }

    /** The process has ended. What it had sent arrives or does not. */
    void forgetProcess() {
        for (Sent sent : onTheirWay) {
            if (!sent.isVisible) {
                if (remembers && chance.oneIn(2)) {
                    break; // and nothing that was sent later
                } else if (remembers) {
                    deliveries.add(sent.delivery);
                } else if (chance.oneIn(2)) {
                    long[] rows = sent.delivery.rows();
                    int some = 3 * chance.below(rows.length / 3 + 1);
                    deliveries.add(new Delivery(
                            sent.delivery.lineage(),
                            sent.delivery.epoch(),
                            Arrays.copyOf(rows, some),
                            some == rows.length));
                }
            }
        }
        gathered.clear();
        onTheirWay.clear();
        failsNext = false;
    }

    /** No power failure takes what is there by now. */
    void sync() {
        safe = deliveries.size();
    }

    void loseWhatIsNotSafe() {
        if (remembers) { // others have acknowledged only what is safe
            int lost = chance.below(deliveries.size() - safe + 1);
            deliveries.subList(deliveries.size() - lost, deliveries.size()).clear();
        }
        sync();
    }

    /** @param onCaughtUp told when all has arrived that was in the logs when the process began */
    Sink sink(Consumer<SimulatedTopic> onCaughtUp) {
        return new TopicSink(onCaughtUp);
    }

    private record Staged(List<Batch> batches, long rows) implements StagedOutput {}

    private final class TopicSink implements Sink {
        private final boolean isWaitedFor = chance.oneIn(3);
        private final boolean gathers = remembers && !isWaitedFor && chance.oneIn(3);
        private final Consumer<SimulatedTopic> onCaughtUp;
        private Lineage lineage = new Lineage("none", "none");

        TopicSink(Consumer<SimulatedTopic> onCaughtUp) {
            this.onCaughtUp = onCaughtUp;
        }

        @Override
        public void open() {}

        @Override
        public OptionalLong resume(Lineage newLineage) {
            lineage = newLineage;
            if (!remembers) {
                return OptionalLong.empty();
            }
            return OptionalLong.of(deliveries.stream()
                    .filter(delivery -> delivery.lineage().equals(newLineage))
                    .mapToLong(Delivery::epoch)
                    .max()
                    .orElse(0));
        }

        @Override
        public void caughtUp() {
            onCaughtUp.accept(SimulatedTopic.this);
        }

        @Override
        public SinkWriter createWriter() {
            return new Writer();
        }

        @Override
        public CompletableFuture<Void> commit(long epoch, List<StagedOutput> staged) throws IOException {
            Sent sent = new Sent(new Delivery(lineage, epoch, rows(staged), true));
            if (chance.endsNow()) {
                (gathers ? gathered : onTheirWay).add(sent);
                throw chance.crash();
            } else if (failsNext) {
                failsNext = false;
                throw new IOException("the destination refuses rows");
            }
            if (gathers) {
                gathered.add(sent);
                return sent.acknowledged;
            }
            onTheirWay.add(sent);
            if (isWaitedFor && onTheirWay.size() == 1 && !acknowledgesEarly) {
                onTheirWay.clear();
                deliveries.add(sent.delivery);
                chance.moment();
                acknowledge(sent);
                return DELIVERED;
            }
            return sent.acknowledged;
        }

        @Override
        public boolean gathers() {
            return gathers;
        }

        @Override
        public void deliverGathered() {
            sendGathered();
        }

        @Override
        public void close() {}
    }

    private static long[] rows(List<StagedOutput> staged) {
        long[] rows = new long
                [(int) (3 * staged.stream().mapToLong(StagedOutput::rows).sum())];
        int at = 0;
        for (StagedOutput output : staged) {
            for (Batch batch : ((Staged) output).batches()) {
                for (int row = 0; row < batch.size(); row++) {
                    for (int column = 0; column < 3; column++) {
                        rows[at++] = ((LongColumn) batch.column(column)).get(row);
                    }
                }
            }
        }
        return rows;
    }

    private static final class Writer implements SinkWriter {
        private List<Batch> batches = new ArrayList<>();
        private long rows;

        @Override
        public void write(Batch batch) {
            batches.add(batch);
            rows += batch.size();
        }

        @Override
        public @Nullable StagedOutput stage() {
            if (batches.isEmpty()) {
                return null;
            }
            Staged staged = new Staged(batches, rows);
            batches = new ArrayList<>();
            rows = 0;
            return staged;
        }
    }
}
