package io.millrace.engine.job;

import io.millrace.engine.recovery.PartChanges;
import io.millrace.spill.ScratchFile;
import io.millrace.spill.SpillFolder;
import io.millrace.state.StateOutput;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The named blobs of one lane in a {@link BlobStore}, under the keys {@code NAME|base|N} and {@code NAME|changes|N}. A part of a snapshot is
 * stored as a base and its {@linkplain PartChanges changes} since then, so that an incremental checkpoint uploads little of it.
 */
final class Blobs implements AutoCloseable {
    private static final String BASE = "|base|";
    private static final String CHANGES = "|changes|";
    private static final int MIN_BYTES_TO_COMPARE = 1 << 12;
    private static final int MIN_CHUNKS_TO_COPY = 8;

    /** Each checkpoint has all changes since the base. That is replaced when they add up to this fraction of the part. */
    private static final int CHANGES_DIVISOR = 2;

    private final BlobStore store;
    private final int lane;

    /** By name, the number of chunks. */
    private final NavigableMap<String, Integer> bases = new TreeMap<>();

    private final Map<String, Integer> changes = new HashMap<>();

    /** By name, the bytes of all changes that were stored since the base. */
    private final Map<String, Long> changedBytes = new HashMap<>();

    /** By name, large bases on local disk. Each checkpoint reads them, which takes several times as long from RocksDB. */
    private final Map<String, Copy> copies = new HashMap<>();

    private final SpillFolder folder = new SpillFolder();

    private record Copy(ScratchFile file, List<ScratchFile.Block> chunks) {}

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

    private InputStream open(String name, String layer) {
        return joined(chunks(name, layer));
    }

    private Stream<byte[]> chunks(String name, String layer) {
        return IntStream.range(0, counts(layer).getOrDefault(name, 0)).mapToObj(index -> {
            try {
                return store.get(lane, name + layer + index);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private InputStream openBaseToCompare(String name) {
        if (bases.getOrDefault(name, 0) < MIN_CHUNKS_TO_COPY) {
            return open(name, BASE);
        }
        Copy copy = copies.computeIfAbsent(name, first -> new Copy(new ScratchFile(folder), new ArrayList<>()));
        if (copy.chunks().isEmpty()) {
            chunks(name, BASE).forEach(bytes -> copy.chunks().add(copy.file().write(bytes, bytes.length)));
        }
        return joined(copy.chunks().stream().map(ScratchFile.Block::read));
    }

    @SuppressWarnings("JdkObsolete") // SequenceInputStream takes an Enumeration
    private static InputStream joined(Stream<byte[]> bytes) {
        Iterator<InputStream> chunks =
                bytes.<InputStream>map(ByteArrayInputStream::new).iterator();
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
        StateOutput changed = has(name) && part.size() >= MIN_BYTES_TO_COMPARE
                ? PartChanges.between(openBaseToCompare(name), part)
                : null;
        boolean keepsBase =
                changed != null && changedBytes.merge(name, changed.size(), Long::sum) <= part.size() / CHANGES_DIVISOR;
        remove(name, CHANGES);
        if (!keepsBase) {
            remove(name);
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
        changedBytes.remove(name);
        Optional.ofNullable(copies.remove(name)).ifPresent(copy -> copy.file().clear());
        remove(name, BASE);
        remove(name, CHANGES);
    }

    private void remove(String name, String layer) throws IOException {
        int count = Objects.requireNonNullElse(counts(layer).remove(name), 0);
        for (int index = 0; index < count; index++) {
            store.remove(lane, name + layer + index);
        }
    }

    /** The store keeps the blobs. */
    @Override
    public void close() {
        copies.values().forEach(copy -> copy.file().clear());
        folder.close();
    }
}
