package io.millrace.engine.run;

import io.millrace.data.Batch;
import io.millrace.data.LongColumn;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.SplitOutput;
import io.millrace.engine.recovery.Chance;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A log of events outside the process, in splits. An event has a key, a number that no other has, and a time. */
final class SimulatedLog {
    private final Chance chance;
    private final List<List<Event>> splits = new ArrayList<>();

    /** By split, how many events a power failure leaves for certain. */
    private final List<Integer> safe = new ArrayList<>();

    private final boolean saysLag;
    private boolean isFinished;
    private long firstPosition;

    record Event(long key, long id, long timeMillis) {}

    SimulatedLog(Chance chance) {
        this.chance = chance;
        this.saysLag = chance.oneIn(2);
    }

    void addSplit() {
        splits.add(new ArrayList<>());
        safe.add(0);
    }

    int splitCount() {
        return splits.size();
    }

    void append(int split, Event event) {
        splits.get(split).add(event);
    }

    /** New readers start at this position of every split. */
    void expireBefore(long position) {
        firstPosition = position;
    }

    /** No event will follow. */
    void finish() {
        isFinished = true;
    }

    boolean isFinished() {
        return isFinished;
    }

    /** Whether readers can say how much they have not read yet. */
    boolean saysLag() {
        return saysLag;
    }

    List<Event> events() {
        return splits.stream().flatMap(List::stream).toList();
    }

    /** No power failure takes what is there by now. */
    void sync() {
        for (int split = 0; split < splits.size(); split++) {
            safe.set(split, splits.get(split).size());
        }
    }

    void loseWhatIsNotSafe() {
        for (int split = 0; split < splits.size(); split++) {
            List<Event> events = splits.get(split);
            int lost = chance.below(events.size() - safe.get(split) + 1);
            events.subList(events.size() - lost, events.size()).clear();
        }
        sync();
    }

    /** @param syncs whether the engine can have events synced, as in the embedded broker */
    Source source(int readers, boolean syncs) {
        return new LogSource(readers, syncs);
    }

    private static String name(int split) {
        return "split-" + split;
    }

    private static int number(String split) {
        return Integer.parseInt(split.substring(split.indexOf('-') + 1));
    }

    private final class LogSource implements Source {
        private final int readerCount;
        private final boolean syncs;
        private final List<Reader> readers = new ArrayList<>();

        LogSource(int readerCount, boolean syncs) {
            this.readerCount = readerCount;
            this.syncs = syncs;
        }

        @Override
        public void sync(String name, long position) {
            for (int split = 0; syncs && split < splits.size(); split++) {
                if (name(split).equals(name)) {
                    safe.set(split, Math.max(safe.get(split), (int) position));
                }
            }
        }

        @Override
        public List<SourceReader> createReaders(Map<String, Long> positions) {
            for (int i = 0; i < readerCount; i++) {
                readers.add(new Reader(i, readerCount, positions));
            }
            return List.copyOf(readers);
        }

        @Override
        public Map<String, Long> lag() {
            Map<String, Long> lag = new TreeMap<>();
            if (saysLag) {
                for (Reader reader : readers) {
                    reader.positions.forEach((split, position) ->
                            lag.put(name(split), (long) splits.get(split).size() - position));
                }
            }
            return lag;
        }

        @Override
        public Map<String, Long> ends(Collection<String> names) {
            Map<String, Long> ends = new TreeMap<>();
            names.forEach(name -> ends.put(name, (long) splits.get(number(name)).size()));
            return ends;
        }

        @Override
        public void close() {}
    }

    /** Reads every {@code readers}-th split, those too that come later. */
    final class Reader implements SourceReader {
        private final int first;
        private final int readers;
        private final Map<String, Long> start;
        private final TreeMap<Integer, Integer> positions = new TreeMap<>();
        private int known = -1;

        Reader(int first, int readers, Map<String, Long> start) {
            this.first = first;
            this.readers = readers;
            this.start = start;
        }

        /** Reads a little; whether something may follow. */
        boolean turn(SplitOutput output) throws InterruptedException {
            if (known < splits.size()) {
                Map<String, Long> found = new TreeMap<>();
                for (int split = 0; split < splits.size(); split++) {
                    if (split >= known && split % readers == first) {
                        long position = start.getOrDefault(name(split), firstPosition);
                        found.put(name(split), position);
                        positions.put(split, (int) position);
                    }
                }
                known = splits.size();
                output.open(found);
            } else if (!positions.isEmpty()) {
                List<Integer> open = List.copyOf(positions.keySet());
                read(open.get(chance.below(open.size())), output);
            }
            return !isFinished || !positions.isEmpty() || known < splits.size();
        }

        private void read(int split, SplitOutput output) throws InterruptedException {
            List<Event> events = splits.get(split);
            int from = positions.getOrDefault(split, 0);
            if (from == events.size() && isFinished) {
                positions.remove(split);
                output.finish(name(split));
                return;
            }
            long end = output.endOfBatch(name(split), from);
            int to = (int) (end == Long.MAX_VALUE ? from + Math.min(events.size() - from, 1 + chance.below(8)) : end);
            if (to > from && to <= events.size()) {
                output.emit(SourceBatch.of(name(split), from, to, batch(events.subList(from, to))));
                positions.put(split, to);
            }
        }

        @Override
        public void run(SplitOutput output) {
            throw new UnsupportedOperationException("it is read in turns");
        }
    }

    private static Batch batch(List<Event> events) {
        int size = events.size();
        long[] keys = new long[size];
        long[] ids = new long[size];
        long[] times = new long[size];
        for (int i = 0; i < size; i++) {
            keys[i] = events.get(i).key();
            ids[i] = events.get(i).id();
            times[i] = events.get(i).timeMillis();
        }
        return Batch.of(
                size,
                new LongColumn(keys, null, size),
                new LongColumn(ids, null, size),
                new LongColumn(times, null, size));
    }
}
