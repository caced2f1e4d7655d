package io.millrace.connect.kafka;

import io.millrace.connect.commits.TableLayout;
import io.millrace.data.Batch;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.StagedOutput;
import io.millrace.spill.SpillingList;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.apache.flink.core.memory.DataInputDeserializer;
import org.apache.flink.core.memory.DataOutputSerializer;

/** What one writer has for a served table in one epoch, as columns. Beyond a share of the heap they wait in a temporary file. */
final class StagedRows implements StagedOutput, Iterable<Batch>, AutoCloseable {
    /** An epoch has a writer for each of the sixteen shards. */
    private static final long MAX_MEMORY_BYTES =
            Math.max(1 << 20, Runtime.getRuntime().maxMemory() / 512);

    private final SpillingList<Batch> batches;
    private final List<DeadLetter> refused = new ArrayList<>();
    private long accepted;
    private long rows;

    private record Codec(TableLayout layout) implements SpillingList.Codec<Batch> {
        @Override
        public byte[] encode(List<Batch> items) {
            DataOutputSerializer out = new DataOutputSerializer(1 << 16);
            try {
                for (Batch batch : items) {
                    layout.writeRows(batch, out);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return out.getCopyOfBuffer();
        }

        @Override
        public List<Batch> decode(byte[] bytes) {
            List<Batch> items = new ArrayList<>();
            try {
                for (DataInputDeserializer in = new DataInputDeserializer(bytes); in.available() > 0; ) {
                    items.add(layout.readRows(in));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return items;
        }
    }

    StagedRows(TableLayout layout) {
        this.batches = new SpillingList<>(new Codec(layout), MAX_MEMORY_BYTES);
    }

    void add(Batch batch) {
        rows += batch.size();
        accepted += batch.size();
        batches.add(batch, batch.sizeBytes());
    }

    /** @param isInRows whether the row also stays, as the deletion of its key */
    void refuse(DeadLetter letter, boolean isInRows) {
        refused.add(letter);
        rows += isInRows ? 0 : 1;
    }

    List<DeadLetter> refused() {
        return refused;
    }

    /** The number of rows in its batches. */
    long accepted() {
        return accepted;
    }

    boolean fitsInMemory() {
        return batches.fitsInMemory();
    }

    @Override
    public long rows() {
        return rows;
    }

    @Override
    public long bytes() {
        return batches.bytes();
    }

    @Override
    public Iterator<Batch> iterator() {
        return batches.iterator();
    }

    @Override
    public void close() {
        batches.close();
    }
}
