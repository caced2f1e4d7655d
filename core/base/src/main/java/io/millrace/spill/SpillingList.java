package io.millrace.spill;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * A list that is appended to and then read in order, as often as needed. Beyond a limit its items wait in a temporary file. The file has no
 * name, so it also goes if the list is dropped or the process is killed. Used by one thread at a time.
 */
public final class SpillingList<T> implements Iterable<T>, AutoCloseable {
    private static final int BLOCK_BYTES = 1 << 18;

    private final Codec<T> codec;
    private final long maxMemoryBytes;

    // The items, in this order.
    private final List<T> head = new ArrayList<>();
    private final List<ScratchFile.Block> blocks = new ArrayList<>();
    private final List<T> tail = new ArrayList<>();

    private @Nullable ScratchFile file;
    private long size;
    private long bytes;
    private long tailBytes;

    /** Converts the items of one block. */
    public interface Codec<T> {
        byte[] encode(List<T> items);

        List<T> decode(byte[] bytes);
    }

    public SpillingList(Codec<T> codec, long maxMemoryBytes) {
        this.codec = codec;
        this.maxMemoryBytes = maxMemoryBytes;
    }

    /**
     * @param itemBytes what the item takes on the heap
     * @throws io.millrace.data.MillraceException if the disk is full
     */
    public void add(T item, long itemBytes) {
        size++;
        bytes += itemBytes;
        if (fitsInMemory()) {
            head.add(item);
            return;
        }
        tail.add(item);
        tailBytes += itemBytes;
        if (tailBytes >= BLOCK_BYTES) {
            byte[] block = codec.encode(tail);
            blocks.add(file().write(block, block.length));
            tail.clear();
            tailBytes = 0;
        }
    }

    private ScratchFile file() {
        if (file == null) {
            SpillFolder folder = new SpillFolder();
            folder.cancelWaiting(); // nothing could end the wait
            file = new ScratchFile(folder);
        }
        return file;
    }

    public long size() {
        return size;
    }

    /** What all items would take on the heap. */
    public long bytes() {
        return bytes;
    }

    public boolean fitsInMemory() {
        return bytes <= maxMemoryBytes;
    }

    @Override
    public Iterator<T> iterator() {
        return fitsInMemory() ? head.iterator() : new Items();
    }

    private final class Items implements Iterator<T> {
        private Iterator<T> current = head.iterator();
        private int nextBlock;

        @Override
        public boolean hasNext() {
            for (; !current.hasNext() && nextBlock <= blocks.size(); nextBlock++) {
                current = (nextBlock < blocks.size()
                                ? codec.decode(blocks.get(nextBlock).read())
                                : tail)
                        .iterator();
            }
            return current.hasNext();
        }

        @Override
        public T next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            return current.next();
        }
    }

    /** Deletes the file. Its items cannot be read afterwards. */
    @Override
    public void close() {
        if (file != null) {
            file.clear();
        }
    }
}
