package io.millrace.engine;

import io.millrace.dataflow.EventFingerprints;
import io.millrace.dataflow.InitialRead;
import io.millrace.dataflow.LastEvent;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.SplitOutput;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One split of words with fingerprints, from which a test removes events as a broker would. Each position is a batch. */
final class ChangingLog {

    private static final String SPLIT = "words-0";

    boolean hasAllCurrentRows;

    /** What a reader reports when it starts. */
    List<String> unreadLosses = List.of();

    private final List<@Nullable String> words = new ArrayList<>();
    private long committed;
    private boolean isFinished;
    private boolean fails;

    synchronized void append(String word) {
        words.add(word);
        notifyAll();
    }

    synchronized void set(int position, @Nullable String word) {
        words.set(position, word);
    }

    /** As compaction and retention do. */
    void remove(int position) {
        set(position, null);
    }

    synchronized void truncate(int end) {
        words.subList(end, words.size()).clear();
    }

    synchronized void finish() {
        isFinished = true;
    }

    /** The present reader fails, so that its pipeline ends without a snapshot. */
    synchronized void fail() {
        fails = true;
        notifyAll();
    }

    synchronized boolean isCommitted() {
        return committed == words.size();
    }

    /** Waits for the position; null at the end. */
    private synchronized @Nullable SourceBatch read(int position) throws InterruptedException, IOException {
        while (position == words.size() && !isFinished && !fails) {
            wait();
        }
        if (fails) {
            fails = false;
            throw new IOException("crash");
        } else if (position == words.size()) {
            return null;
        }
        String word = words.get(position);
        return new SourceBatch(
                SPLIT,
                position,
                position + 1L,
                word == null ? null : TestRows.batch(TestGraphs.WORDS, List.of(TestRow.row(word, 0L))),
                List.of(),
                Long.MIN_VALUE,
                Long.MIN_VALUE,
                null,
                word == null
                        ? EventFingerprints.EMPTY
                        : new EventFingerprints(new long[] {position}, new long[] {word.hashCode()}, 1));
    }

    Source source() {
        return new LogSource();
    }

    private final class LogSource implements Source {
        private final long initialEnd = words.size();
        private volatile long handedOver = -1;

        @Override
        public InitialRead initialRead() {
            return handedOver >= initialEnd ? InitialRead.COMPLETE : InitialRead.INCOMPLETE;
        }

        @Override
        public List<SourceReader> createReaders(Map<String, Long> positions) {
            return List.of(output -> readFrom(positions.getOrDefault(SPLIT, 0L), output));
        }

        private void readFrom(long start, SplitOutput output) throws InterruptedException, IOException {
            output.open(Map.of(SPLIT, start));
            for (String reason : unreadLosses) {
                output.lost(SPLIT, reason);
            }
            handedOver = start;
            for (SourceBatch batch = read((int) start); batch != null; batch = read((int) batch.to())) {
                output.emit(batch);
                handedOver = batch.to();
            }
            output.finish(SPLIT);
        }

        @Override
        public Map<String, Long> ends(Collection<String> splits) {
            return Map.of(SPLIT, (long) words.size());
        }

        @Override
        public Set<String> replaced(Map<String, LastEvent> lastEvents) {
            LastEvent last = lastEvents.get(SPLIT);
            String word = words.get((int) last.position());
            return word == null || word.hashCode() == last.fingerprint() ? Set.of() : Set.of(SPLIT);
        }

        @Override
        public boolean hasAllCurrentRows() {
            return hasAllCurrentRows;
        }

        @Override
        public void commit(Map<String, Long> positions) {
            synchronized (ChangingLog.this) {
                committed = positions.get(SPLIT);
            }
        }

        @Override
        public void close() {}
    }
}
