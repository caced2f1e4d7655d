package io.millrace.spill;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A {@link Merge} of shared runs, which joins the entries that they have for one key. */
final class SharedMerge implements Merge.Copier {
    private final List<SharedRun> inputs;
    private final List<SharedRun.Decoder> decoders;
    private final SharedRun.Builder output;
    private final RowVersions codec;
    private final Merge merge;
    private final long tableRows;

    // The entry that is not written yet, unless it has no versions.
    private byte[] key = {};
    private byte[] versions = RowVersions.NONE;

    SharedMerge(
            SpillFolder folder,
            RunStore.Sizes sizes,
            List<SharedRun> inputs,
            List<RowProjection> readers,
            RowVersions codec,
            long tableRows) {
        this.tableRows = tableRows;
        this.inputs = inputs;
        this.decoders = inputs.stream().map(SharedRun::newDecoder).toList();
        this.output = new SharedRun.Builder(readers);
        this.codec = codec.copy();
        this.merge =
                new Merge(folder, sizes, inputs.stream().map(SharedRun::run).toList(), Long.MIN_VALUE, this);
    }

    Merge task() {
        return merge;
    }

    List<SharedRun> inputs() {
        return inputs;
    }

    @Override
    public boolean copy(int input, RunCursor cursor, RunWriter writer) throws IOException {
        boolean isNewKey = versions.length == 0 || cursor.compareTo(key) != 0;
        if (isNewKey) {
            flush(writer);
            key = cursor.key();
        }
        versions = decoders.get(input).addTo(versions, cursor, codec);
        return isNewKey;
    }

    @Override
    public long expectedKeys(int entries) {
        return Math.min(entries, tableRows + tableRows / 4);
    }

    @Override
    public void flush(RunWriter writer) throws IOException {
        if (versions.length > 0) {
            output.add(key, versions, writer);
            versions = RowVersions.NONE;
        }
    }

    /** See {@link Merge#finish}. It relies on a key being taken out of all inputs or none. */
    @Nullable
    SharedRun finish() {
        Run merged = merge.finish();
        return merged == null ? null : output.build(merged);
    }
}
