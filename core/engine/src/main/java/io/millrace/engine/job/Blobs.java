package io.millrace.engine.job;

import io.millrace.spill.ScratchFile.Block;
import io.millrace.spill.SpillFile;
import java.io.ByteArrayInputStream;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.ObjLongConsumer;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/** The named blobs of one lane in a {@link BlobStore}. A blob is a list of blocks, or a whole file that an operator has spilled. */
public final class Blobs {
    private final BlobStore store;
    private final NavigableMap<String, List<Block>> blocks = new TreeMap<>();
    private final NavigableMap<String, SpillFile> files = new TreeMap<>();

    Blobs(BlobStore store) {
        this.store = store;
    }

    boolean has(String name) {
        return blocks.containsKey(name) || files.containsKey(name);
    }

    public List<String> names(String prefix) {
        return Stream.of(blocks.navigableKeySet(), files.navigableKeySet())
                .flatMap(names -> names.subSet(prefix, prefix + Character.MAX_VALUE).stream())
                .toList();
    }

    /** Those of {@linkplain BlobNames#OUTPUT output} can be read, by any thread, until it is removed; others until the next checkpoint. */
    List<Block> blocks(String name) {
        List<Block> found = blocks.get(name);
        if (found == null) {
            throw new IllegalStateException("the checkpoint lacks " + name);
        }
        return List.copyOf(found);
    }

    long size(String name) {
        return blocks.getOrDefault(name, List.of()).stream()
                .mapToLong(Block::length)
                .sum();
    }

    @SuppressWarnings("JdkObsolete") // SequenceInputStream takes an Enumeration
    InputStream open(String name) {
        Iterator<Block> left = blocks(name).iterator();
        return new SequenceInputStream(new Enumeration<>() {
            @Override
            public boolean hasMoreElements() {
                return left.hasNext();
            }

            @Override
            public InputStream nextElement() {
                return new ByteArrayInputStream(left.next().read());
            }
        });
    }

    /** For both kinds of blobs. */
    public void copyTo(String name, OutputStream out) throws IOException {
        SpillFile file = files.get(name);
        if (file != null) {
            file.copyTo(out);
            return;
        }
        for (Block block : blocks(name)) {
            out.write(block.read());
        }
    }

    /** Adds {@code bytes[0..length)} to a blob, which it creates if necessary. */
    Block append(String name, byte[] bytes, int length) {
        Block block = store.write(name, bytes, length);
        blocks.computeIfAbsent(name, first -> new ArrayList<>()).add(block);
        return block;
    }

    public void put(String name, byte[] bytes) {
        remove(name);
        append(name, bytes, bytes.length);
    }

    /** Like {@link #append}, for bytes that only another task reads once a checkpoint has them. */
    public void archive(String name, byte[] bytes, int length) {
        List<Block> blob = blocks.computeIfAbsent(name, first -> new ArrayList<>());
        blob.add(store.archive(blob, bytes, length));
    }

    /** Shares a file without copying it. The blob has the file's name behind a prefix. */
    void putFile(String prefix, SpillFile file) {
        blocks.remove(prefix + file.name());
        files.put(prefix + file.name(), store.keep(file));
    }

    /** Such a file. One that was imported in blocks becomes a file now. */
    SpillFile file(String prefix, String name) {
        SpillFile file = store.fetch(name, missing -> open(prefix + name));
        putFile(prefix, file);
        return file;
    }

    void remove(String name) {
        blocks.remove(name);
        files.remove(name);
    }

    /** Tells the file and the size of each block, and of each blob that is a file. */
    void forEachUse(ObjLongConsumer<SpillFile> use) {
        blocks.values().forEach(blob -> blob.forEach(block -> use.accept(block.file(), block.length())));
        files.values().forEach(file -> use.accept(file, file.size()));
    }

    /** Writes the blocks of some files again. Output stays where it is, because it may be being delivered. */
    void moveOutOf(Set<String> fileNames) {
        blocks.forEach((name, blob) -> {
            if (!name.startsWith(BlobNames.OUTPUT)) {
                blob.replaceAll(block -> fileNames.contains(block.file().name())
                        ? store.write(name, block.read(), block.length())
                        : block);
            }
        });
    }

    /** Writes where its blobs are. Only the same jar reads that. */
    void writeIndex(DataOutput out, ToIntFunction<SpillFile> numbers) throws IOException {
        out.writeInt(blocks.size());
        for (Map.Entry<String, List<Block>> blob : blocks.entrySet()) {
            out.writeUTF(blob.getKey());
            out.writeInt(blob.getValue().size());
            for (Block block : blob.getValue()) {
                out.writeInt(numbers.applyAsInt(block.file()));
                out.writeLong(block.position());
                out.writeInt(block.length());
                out.writeInt(block.checksum());
            }
        }
        out.writeInt(files.size());
        for (Map.Entry<String, SpillFile> blob : files.entrySet()) {
            out.writeUTF(blob.getKey());
            out.writeInt(numbers.applyAsInt(blob.getValue()));
        }
    }

    void readIndex(DataInput in, IntFunction<SpillFile> byNumber) throws IOException {
        for (int blobs = in.readInt(); blobs > 0; blobs--) {
            List<Block> blob = new ArrayList<>();
            blocks.put(in.readUTF(), blob);
            for (int left = in.readInt(); left > 0; left--) {
                blob.add(new Block(byNumber.apply(in.readInt()), in.readLong(), in.readInt(), in.readInt()));
            }
        }
        for (int blobs = in.readInt(); blobs > 0; blobs--) {
            files.put(in.readUTF(), byNumber.apply(in.readInt()));
        }
    }
}
