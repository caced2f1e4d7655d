package io.millrace.engine.journal;

import io.millrace.engine.recovery.StateFiles;
import io.millrace.engine.recovery.StateFolder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Sorts entries by key and keeps the newest of each, in bounded memory: what does not fit goes to temporary files, which are merged. All
 * input is added, oldest first, before the first entry is read.
 */
final class NewestEntries implements Entries {
    private final StateFiles files;
    private final String prefix;
    private final JournalLayout layout;
    private final long maxHeapBytes;

    private final List<Entries> runs = new ArrayList<>();
    private final List<String> temporary = new ArrayList<>();
    private final Map<ByteBuffer, JournalEntry> buffered = new HashMap<>();
    private long bufferedBytes;
    private @Nullable PriorityQueue<Head> heads;

    /** The next entry of a run. */
    private record Head(JournalEntry entry, int run) {}

    /** @param prefix of the names of temporary files */
    NewestEntries(StateFiles files, String prefix, JournalLayout layout, long maxHeapBytes) {
        this.files = files;
        this.prefix = prefix;
        this.layout = layout;
        this.maxHeapBytes = maxHeapBytes;
    }

    /** Adds entries that are sorted already, before all others; they are closed with this. */
    void addSorted(Entries sorted) {
        runs.add(sorted);
    }

    void add(JournalEntry entry) throws IOException {
        JournalEntry before = buffered.put(ByteBuffer.wrap(entry.key()), entry);
        bufferedBytes += entry.heapBytes() - (before == null ? 0 : before.heapBytes());
        if (bufferedBytes > maxHeapBytes) {
            String name = prefix + temporary.size() + StateFolder.NEW;
            temporary.add(name);
            try (JournalFile.Writer run =
                    new JournalFile.Writer(files, name, new JournalFile.Header(layout, true, false))) {
                run.writeSorted(takeBuffered());
            }
            runs.add(new JournalFile.Reader(files, name, true));
        }
    }

    private Entries takeBuffered() {
        List<JournalEntry> sorted = new ArrayList<>(buffered.values());
        sorted.sort(JournalEntry::compareKeys);
        buffered.clear();
        bufferedBytes = 0;
        return Entries.of(sorted);
    }

    /** Deleted keys are left out. */
    @Override
    public @Nullable JournalEntry next() throws IOException {
        PriorityQueue<Head> queue = heads == null ? startMerge() : heads;
        while (!queue.isEmpty()) {
            JournalEntry newest = queue.element().entry();
            while (!queue.isEmpty() && queue.element().entry().compareKeys(newest) == 0) {
                advance(queue.remove().run(), queue);
            }
            if (newest.kind() != JournalEntry.Kind.DELETED) {
                return newest;
            }
        }
        return null;
    }

    private PriorityQueue<Head> startMerge() throws IOException {
        runs.add(takeBuffered());
        PriorityQueue<Head> queue = new PriorityQueue<>(
                Comparator.comparing(Head::entry, JournalEntry::compareKeys).thenComparingInt(head -> -head.run()));
        for (int run = 0; run < runs.size(); run++) {
            advance(run, queue);
        }
        heads = queue;
        return queue;
    }

    private void advance(int run, PriorityQueue<Head> queue) throws IOException {
        JournalEntry next = runs.get(run).next();
        if (next != null) {
            queue.add(new Head(next, run));
        }
    }

    @Override
    public void close() throws IOException {
        for (Entries run : runs) {
            run.close();
        }
        for (String name : temporary) {
            files.delete(name);
        }
    }
}
