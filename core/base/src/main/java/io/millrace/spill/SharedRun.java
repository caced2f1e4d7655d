package io.millrace.spill;

import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A run of {@link SharedRows}, and what each reader holds of it. An entry is taken out for all readers at once. */
final class SharedRun {
    private Run run;
    /** By the slot of the reader. */
    private final Map<Integer, View> views = new TreeMap<>();
    /** Whether the file numbers readers and columns as this process does, which is not known for the file of a snapshot. */
    private boolean hasCurrentLayout;

    private @Nullable Decoder decoder;

    /**
     * @param reader its slot and columns now
     * @param inFile null if the values are its plain rows
     * @param absent the entries that it does not hold, apart from taken ones; never changed
     */
    private record View(RowProjection reader, @Nullable RowProjection inFile, BitSet absent) {}

    private SharedRun(Run run, boolean hasCurrentLayout) {
        this.run = run;
        this.hasCurrentLayout = hasCurrentLayout;
    }

    /** Takes over the run of a reader's snapshot. */
    static SharedRun restored(RowProjection reader, Run own) {
        SharedRun shared = new SharedRun(own.view(null, new BitSet()), false);
        shared.addReader(reader, own);
        return shared;
    }

    Run run() {
        return run;
    }

    boolean hasReader(RowProjection reader) {
        return views.containsKey(reader.slot());
    }

    boolean isHeld(RowProjection reader, int ordinal) {
        View view = views.get(reader.slot());
        return view != null && !view.absent.get(ordinal);
    }

    /** Adds a reader whose snapshot has the same file. It may hold entries that the others have taken since. */
    void addReader(RowProjection reader, Run own) {
        views.replaceAll((slot, view) -> new View(view.reader, view.inFile, goneFor(view)));
        views.put(reader.slot(), new View(reader, own.projection(), own.taken()));
        hasCurrentLayout = false;
        takeUnheld(new BitSet());
    }

    void removeReader(RowProjection reader) {
        if (views.remove(reader.slot()) != null) {
            takeUnheld(run.taken());
        }
    }

    private void takeUnheld(BitSet taken) {
        BitSet unheld = new BitSet();
        unheld.set(0, run.entryCount());
        views.values().forEach(view -> unheld.and(view.absent));
        unheld.or(taken);
        run.dropCache();
        run = run.view(null, unheld);
        decoder = null;
    }

    private BitSet goneFor(View view) {
        BitSet gone = run.taken();
        gone.or(view.absent);
        return gone;
    }

    /** What a reader holds, as a run of its own that does not follow later changes. The file is not retained for it. */
    Run viewOf(RowProjection reader) {
        View view = Objects.requireNonNull(views.get(reader.slot()));
        return run.view(view.inFile, goneFor(view));
    }

    long memoryBytes() {
        long bytes = run.memoryBytes();
        for (View view : views.values()) {
            bytes += view.absent.size() / Byte.SIZE;
        }
        return bytes;
    }

    /** The one that is used under the lock of the rows. */
    Decoder decoder() {
        Decoder known = decoder == null ? newDecoder() : decoder;
        decoder = known;
        return known;
    }

    Decoder newDecoder() {
        return new Decoder(List.copyOf(views.values()), hasCurrentLayout);
    }

    /** Reads entries for the readers that the run had when this was made. Used by one thread. */
    static final class Decoder {
        private final List<View> views;
        private final boolean hasCurrentLayout;
        private final List<UnaryOperator<byte[]>> rows = new ArrayList<>();

        private Decoder(List<View> views, boolean hasCurrentLayout) {
            this.views = views;
            this.hasCurrentLayout = hasCurrentLayout;
            for (View view : views) {
                RowProjection inFile = view.inFile;
                rows.add(inFile == null || hasCurrentLayout ? UnaryOperator.identity() : inFile.newDecoder());
            }
        }

        /** Adds the versions at a cursor to others of the same key. */
        byte[] addTo(byte[] versions, RunCursor cursor, RowVersions codec) {
            byte[] value = cursor.value();
            byte[] all = versions;
            long readers = 0;
            for (int i = 0; i < views.size(); i++) {
                RowProjection reader = views.get(i).reader;
                if (hasCurrentLayout) {
                    readers |= reader.bit();
                } else if (!views.get(i).absent.get(cursor.ordinal())) {
                    all = codec.addRow(
                            all, reader.bit(), reader.columns(), rows.get(i).apply(value));
                }
            }
            return hasCurrentLayout ? codec.addAll(all, value, readers) : all;
        }
    }

    /** Writes the entries of a new run, and notes who holds them. */
    static final class Builder {
        private final List<View> views;
        private int count;

        Builder(List<RowProjection> readers) {
            views = readers.stream()
                    .map(reader -> new View(reader, reader, new BitSet(0)))
                    .toList();
        }

        void add(byte[] key, byte[] versions, RunWriter writer) throws IOException {
            long holders = RowVersions.holders(versions);
            for (View view : views) {
                if ((holders & view.reader.bit()) == 0) {
                    view.absent.set(count);
                }
            }
            count++;
            writer.add(key, key.length, versions, 0, versions.length, ColdStore.NEVER);
        }

        SharedRun build(Run written) {
            SharedRun shared = new SharedRun(written, true);
            for (View view : views) {
                if (view.absent.cardinality() < count) {
                    shared.views.put(view.reader.slot(), view);
                }
            }
            return shared;
        }
    }
}
