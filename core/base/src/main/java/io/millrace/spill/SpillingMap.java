package io.millrace.spill;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A map of bytes for the duration of one task. It moves to temporary files when a write finds it over its share of the memory budget. It
 * owns the arrays that it is given. Used by one thread at a time.
 */
@SuppressWarnings("ByteBufferBackingArray") // each buffer wraps a whole array
public final class SpillingMap implements AutoCloseable {
    private static final int ENTRY_BYTES = 160;
    private static final int REPORT_BYTES = 1 << 16;
    private static final int BATCH_ENTRIES = 1 << 16;
    private static final int SCAN_ENTRIES = 1 << 8;

    private final MemoryBudget.Account account;
    private final SpillFolder folder = new SpillFolder();
    private ColdStore cold = ColdStore.in(folder);

    /** These replace what {@link #cold} has for the same keys. */
    private Map<ByteBuffer, byte[]> hot = new LinkedHashMap<>();

    private long hotBytes;
    private long reportedBytes;

    public SpillingMap(MemoryBudget budget, MemoryBudget.Owner owner) {
        this.account = budget.open(owner, () -> {});
    }

    public void put(byte[] key, byte[] value) {
        byte[] before = hot.put(ByteBuffer.wrap(key), value);
        hotBytes += value.length + (before == null ? ENTRY_BYTES + key.length : -before.length);
        if (hotBytes - reportedBytes >= REPORT_BYTES) {
            report();
            if (hotBytes + cold.memoryBytes() > account.allowedBytes()) {
                cold.limitMemory(account.allowedBytes() / 2);
                flush();
            }
        }
    }

    public byte @Nullable [] get(byte[] key) {
        byte[] value = hot.get(ByteBuffer.wrap(key));
        return value != null || cold.size() == 0 ? value : cold.get(new byte[][] {cold(key)})[0];
    }

    public boolean isEmpty() {
        return hot.isEmpty() && cold.size() == 0;
    }

    /** In the order of insertion if nothing was spilled, otherwise in that of the keys. The action must not change this map. */
    public void forEach(BiConsumer<byte[], byte[]> action) {
        if (cold.size() == 0) {
            hot.forEach((key, value) -> action.accept(key.array(), value));
            return;
        }
        flush();
        byte[] end = {1};
        cold.forEachChunk(new byte[0], end, SCAN_ENTRIES, entries -> {
            for (ColdStore.Entry entry : entries) {
                action.accept(Arrays.copyOfRange(entry.key(), 1, entry.key().length), entry.value());
            }
        });
    }

    /** An action on an entry that may block. */
    public interface BlockingAction {
        void accept(byte[] key, byte[] value) throws InterruptedException;
    }

    /** Like {@link #forEach}. */
    public void forEachInterruptibly(BlockingAction action) throws InterruptedException {
        try {
            forEach((key, value) -> {
                try {
                    action.accept(key, value);
                } catch (InterruptedException e) {
                    throw new CompletionException(e);
                }
            });
        } catch (CompletionException e) {
            if (e.getCause() instanceof InterruptedException interrupted) {
                throw interrupted;
            }
            throw e;
        }
    }

    /** Behind a zero byte, so that a scan has an end. */
    private static byte[] cold(byte[] key) {
        return ByteBuffer.allocate(1 + key.length).put((byte) 0).put(key).array();
    }

    private void flush() {
        List<ColdStore.Entry> batch = new ArrayList<>();
        hot.forEach((key, value) -> {
            batch.add(new ColdStore.Entry(cold(key.array()), value));
            if (batch.size() == BATCH_ENTRIES) {
                replace(batch);
            }
        });
        replace(batch);
        hot = new LinkedHashMap<>();
        hotBytes = 0;
        report();
    }

    private void replace(List<ColdStore.Entry> batch) {
        cold.take(batch.stream().map(ColdStore.Entry::key).toArray(byte[][]::new));
        cold.put(batch);
        batch.clear();
    }

    private void report() {
        account.report(hotBytes + cold.memoryBytes(), 0, cold.diskBytes());
        reportedBytes = hotBytes;
    }

    public void clear() {
        cold.close();
        cold = ColdStore.in(folder);
        hot = new LinkedHashMap<>();
        hotBytes = 0;
        report();
    }

    @Override
    public void close() {
        folder.close();
        clear();
        account.close();
    }
}
