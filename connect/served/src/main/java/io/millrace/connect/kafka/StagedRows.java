package io.millrace.connect.kafka;

import io.millrace.connect.commits.TableLayout;
import io.millrace.data.Batch;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.StagedOutput;
import io.millrace.spill.SpillFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.flink.core.memory.DataInputDeserializer;
import org.apache.flink.core.memory.DataOutputSerializer;
import org.jspecify.annotations.Nullable;

/** What one writer has for a served table in one epoch, as columns. Beyond a share of the heap they wait in a temporary file. */
final class StagedRows implements StagedOutput, Iterable<Batch>, AutoCloseable {
    /** An epoch has a writer for each of the sixteen shards. */
    private static final long MAX_MEMORY_BYTES =
            Math.max(1 << 20, Runtime.getRuntime().maxMemory() / 512);

    private final TableLayout layout;
    private final List<Batch> batches = new ArrayList<>();
    private final List<DeadLetter> refused = new ArrayList<>();

    /** The batches that follow those in memory. */
    private final List<Spilled> spilled = new ArrayList<>();

    /** It has no name any more, so it also goes if the epoch is dropped or the process is killed. */
    private @Nullable FileChannel file;

    private long rows;
    private long bytes;

    private record Spilled(long position, int length) {}

    StagedRows(TableLayout layout) {
        this.layout = layout;
    }

    void add(Batch batch) {
        rows += batch.size();
        bytes += batch.sizeBytes();
        if (bytes <= MAX_MEMORY_BYTES) {
            batches.add(batch);
            return;
        }
        try {
            spill(batch);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write to " + SpillFolder.temporaryDirectory(), e);
        }
    }

    private void spill(Batch batch) throws IOException {
        if (file == null) {
            Path path = Files.createTempFile(
                    Files.createDirectories(SpillFolder.temporaryDirectory()), "millrace-epoch-", null);
            file = FileChannel.open(
                    path, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
        }
        DataOutputSerializer out = new DataOutputSerializer((int) Math.min(batch.sizeBytes(), 1 << 20) + 64);
        layout.writeRows(batch, out);
        spilled.add(new Spilled(file.position(), out.length()));
        for (ByteBuffer left = out.wrapAsByteBuffer(); left.hasRemaining(); ) {
            file.write(left);
        }
    }

    /** @param isInRows whether the row also stays, as the deletion of its key */
    void refuse(DeadLetter letter, boolean isInRows) {
        refused.add(letter);
        rows += isInRows ? 0 : 1;
    }

    List<DeadLetter> refused() {
        return refused;
    }

    boolean fitsInMemory() {
        return spilled.isEmpty();
    }

    @Override
    public long rows() {
        return rows;
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public Iterator<Batch> iterator() {
        return fitsInMemory()
                ? batches.iterator()
                : IntStream.range(0, batches.size() + spilled.size())
                        .mapToObj(i -> i < batches.size() ? batches.get(i) : read(spilled.get(i - batches.size())))
                        .iterator();
    }

    private Batch read(Spilled place) {
        ByteBuffer in = ByteBuffer.allocate(place.length());
        try {
            while (file != null && in.hasRemaining() && file.read(in, place.position() + in.position()) >= 0) {}
            return layout.readRows(new DataInputDeserializer(in.array(), 0, in.position()));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read from " + SpillFolder.temporaryDirectory(), e);
        }
    }

    @Override
    public void close() {
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
