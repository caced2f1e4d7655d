package io.millrace.spill;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes what is left of some runs into one, in the background, while the store still takes entries out of them. */
final class Merge {
    private static final Logger LOG = LoggerFactory.getLogger(Merge.class);

    private static final int MIN_INPUTS = 4;
    private static final int MAX_INPUTS = 128;

    /** A merge holds a little over two bytes for each entry. */
    private static final int MAX_ENTRIES = 1 << 23;

    private static final long MAX_BYTES = 512L << 20;

    /** A run is rewritten when only this fraction of it is left. */
    private static final int SPARSE_DIVISOR = 3;

    private static final int DROPPED = 0x80;

    private final SpillFolder folder;
    private final RunStore.Sizes sizes;
    private final List<Run> inputs;
    private final List<BitSet> takenBefore;
    private final int entryCount;
    private final long nowMillis;
    private final AtomicBoolean isStarted = new AtomicBoolean();
    private final CompletableFuture<@Nullable Run> result = new CompletableFuture<>();
    private volatile boolean isCancelled;

    /** For each entry in the order in which it was read: its input, plus {@link #DROPPED} if it is not in the result. */
    private byte[] origins = {};

    Merge(SpillFolder folder, RunStore.Sizes sizes, List<Run> inputs, long nowMillis) {
        this.folder = folder;
        this.sizes = sizes;
        this.inputs = inputs;
        this.takenBefore = inputs.stream().map(Run::taken).toList();
        this.entryCount = inputs.stream().mapToInt(Run::liveCount).sum();
        this.nowMillis = nowMillis;
        inputs.forEach(run -> run.file().retain());
    }

    /** The smallest runs in ascending order, as many as one merge takes. */
    private static List<Run> smallest(List<Run> runs, long nowMillis) {
        List<Run> bySize = new ArrayList<>(runs);
        bySize.sort(Comparator.comparingLong(run -> run.liveBytes(nowMillis)));
        int count = 0;
        long bytes = 0;
        long entries = 0;
        for (; count < Math.min(MAX_INPUTS, bySize.size()); count++) {
            bytes += bySize.get(count).liveBytes(nowMillis);
            entries += bySize.get(count).liveCount();
            if (entries > MAX_ENTRIES || bytes > MAX_BYTES) {
                break;
            }
        }
        return bySize.subList(0, count);
    }

    /** The runs that are worth merging: several of which none is larger than the others together, or those that are mostly gone. */
    static List<Run> choose(List<Run> runs, long nowMillis, long minSparseBytes) {
        List<Run> bySize = smallest(runs, nowMillis);
        int balanced = 0;
        long bytes = 0;
        for (int i = 0; i < bySize.size(); i++) {
            long size = bySize.get(i).liveBytes(nowMillis);
            balanced = i + 1 >= MIN_INPUTS && 2 * size <= bytes ? i + 1 : balanced;
            bytes += size;
        }
        if (balanced > 0) {
            return List.copyOf(bySize.subList(0, balanced));
        }
        return runs.stream()
                .sorted(Comparator.comparingLong(run -> run.liveBytes(nowMillis)))
                .filter(run -> run.file().size() >= minSparseBytes
                        && run.liveBytes(nowMillis) < run.file().size() / SPARSE_DIVISOR)
                .limit(1)
                .toList();
    }

    List<Run> inputs() {
        return inputs;
    }

    boolean isDone() {
        return result.isDone();
    }

    void start() {
        if (inputs.stream().mapToLong(run -> run.file().size()).sum() < sizes.bufferBytes() / 2) {
            run(); // quicker than a hand-over
        } else {
            folder.mergers().execute(this::run);
        }
    }

    /** Does the work, unless another thread has begun. */
    void run() {
        if (!isStarted.compareAndSet(false, true)) {
            return;
        }
        try {
            result.complete(writeAndReleaseInputs());
        } catch (IOException e) {
            LOG.debug("Runs are merged later.", e);
            result.complete(null);
        } catch (RuntimeException | Error e) {
            result.completeExceptionally(e);
        }
    }

    /** The inputs are released before the result is known, so that their files are gone when a store has been closed. */
    private @Nullable Run writeAndReleaseInputs() throws IOException {
        try {
            return isCancelled ? null : write();
        } finally {
            inputs.forEach(run -> run.file().release());
        }
    }

    private @Nullable Run write() throws IOException {
        SpillFile file = folder.create();
        Run written = null;
        try {
            RunWriter writer = new RunWriter(file, sizes, entryCount);
            written = copyEntries(writer) ? writer.finish() : null;
            return written;
        } finally {
            if (written == null) {
                file.release();
            }
        }
    }

    /** Returns false if it was cancelled. */
    private boolean copyEntries(RunWriter writer) throws IOException {
        origins = new byte[entryCount];
        RunCursor[] cursors = new RunCursor[inputs.size()];
        Arrays.setAll(cursors, input -> inputs.get(input).readAll(takenBefore.get(input)));
        CursorHeap heap = new CursorHeap(cursors);
        for (int read = 0; !heap.isEmpty() && !isCancelled; read++) {
            int input = heap.first();
            boolean isKept = cursors[input].expiresAtMillis() > nowMillis && cursors[input].copyTo(writer);
            origins[read] = (byte) (input | (isKept ? 0 : DROPPED));
            heap.advance();
        }
        return heap.isEmpty();
    }

    /** Waits for the new run, and takes out of it what was taken out of the inputs meanwhile; null if it could not be written. */
    @Nullable
    Run finish() {
        run();
        Run merged;
        try {
            merged = result.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
        if (merged == null) {
            return null;
        }
        int[] ordinals = new int[inputs.size()];
        int ordinal = 0;
        for (byte origin : origins) {
            int input = origin & (DROPPED - 1);
            int before = takenBefore.get(input).nextClearBit(ordinals[input]);
            ordinals[input] = before + 1;
            if ((origin & DROPPED) == 0) {
                if (inputs.get(input).isTaken(before)) {
                    merged.take(ordinal);
                }
                ordinal++;
            }
        }
        return merged;
    }

    /** Returns when the background thread has let go of all files. */
    void cancel() {
        isCancelled = true;
        run();
        Run merged = result.exceptionally(failure -> null).join();
        if (merged != null) {
            merged.release();
        }
    }
}
