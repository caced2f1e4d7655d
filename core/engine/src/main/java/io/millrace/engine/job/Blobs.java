package io.millrace.engine.job;

import io.millrace.engine.recovery.PartChanges;
import io.millrace.state.StateOutput;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The named blobs of one lane in a {@link BlobStore}, under the keys {@code NAME|base|N} and {@code NAME|changes|N}. A part of a snapshot is
 * stored as a base and its {@linkplain PartChanges changes} since then, so that an incremental checkpoint uploads little of it.
 */
final class Blobs {
    private static final String BASE = "|base|";
    private static final String CHANGES = "|changes|";
    private static final int MIN_BYTES_TO_COMPARE = 1 << 12;

    /** The base is replaced when the changes exceed this fraction of the part. */
    private static final int CHANGES_DIVISOR = 4;

    private final BlobStore store;
    private final int lane;

    /** By name, the number of chunks. */
    private final NavigableMap<String, Integer> bases = new TreeMap<>();

    private final Map<String, Integer> changes = new HashMap<>();

    Blobs(BlobStore store, int lane) throws IOException {
        this.store = store;
        this.lane = lane;
        for (String key : store.keys(lane)) {
            String prefix = key.substring(0, key.lastIndexOf('|') + 1);
            String layer = prefix.endsWith(BASE) ? BASE : CHANGES;
            counts(layer).merge(prefix.substring(0, prefix.length() - layer.length()), 1, Integer::sum);
        }
    }

    private Map<String, Integer> counts(String layer) {
        return layer.equals(BASE) ? bases : changes;
    }

    boolean has(String name) {
        return bases.containsKey(name);
    }

    List<String> names(String prefix) {
        return bases.tailMap(prefix).keySet().stream()
                .takeWhile(name -> name.startsWith(prefix))
                .toList();
    }

    InputStream open(String name) {
        if (!has(name)) {
            throw new IllegalStateException("lane " + lane + " of the checkpoint lacks " + name);
        }
        return changes.containsKey(name)
                ? PartChanges.applied(open(name, BASE), open(name, CHANGES))
                : open(name, BASE);
    }

    @SuppressWarnings("JdkObsolete") // SequenceInputStream takes an Enumeration
    private InputStream open(String name, String layer) {
        Iterator<InputStream> chunks = IntStream.range(0, counts(layer).getOrDefault(name, 0))
                .<InputStream>mapToObj(index -> {
                    try {
                        return new ByteArrayInputStream(store.get(lane, name + layer + index));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                })
                .iterator();
        return new SequenceInputStream(new Enumeration<>() {
            @Override
            public boolean hasMoreElements() {
                return chunks.hasNext();
            }

            @Override
            public InputStream nextElement() {
                return chunks.next();
            }
        });
    }

    /** Replaces a blob with what is written until the stream is closed. */
    OutputStream create(String name) throws IOException {
        remove(name);
        return create(name, BASE);
    }

    private OutputStream create(String name, String layer) {
        return StateChunk.divide((bytes, index) -> putChunk(name, layer, index, bytes));
    }

    /** Appends to a blob that is being imported. */
    void add(StateChunk chunk) {
        putChunk(chunk.blob(), BASE, chunk.index(), chunk.bytes());
    }

    private void putChunk(String name, String layer, int index, byte[] bytes) {
        try {
            store.put(lane, name + layer + index, bytes);
            counts(layer).put(name, index + 1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void put(String name, byte[] bytes) throws IOException {
        try (OutputStream out = create(name)) {
            out.write(bytes);
        }
    }

    void put(String name, StateOutput part) throws IOException {
        StateOutput changed =
                has(name) && part.size() >= MIN_BYTES_TO_COMPARE ? PartChanges.between(open(name, BASE), part) : null;
        boolean keepsBase = changed != null && changed.size() <= part.size() / CHANGES_DIVISOR;
        remove(name, CHANGES);
        if (!keepsBase) {
            remove(name, BASE);
        }
        try (OutputStream out = create(name, keepsBase ? CHANGES : BASE)) {
            for (StateOutput.Chunk chunk : (changed != null && keepsBase ? changed : part).chunks()) {
                out.write(chunk.bytes(), 0, chunk.length());
            }
        }
        if (changed != null) {
            changed.release();
        }
    }

    void remove(String name) throws IOException {
        remove(name, BASE);
        remove(name, CHANGES);
    }

    private void remove(String name, String layer) throws IOException {
        int count = Objects.requireNonNullElse(counts(layer).remove(name), 0);
        for (int index = 0; index < count; index++) {
            store.remove(lane, name + layer + index);
        }
    }
}
