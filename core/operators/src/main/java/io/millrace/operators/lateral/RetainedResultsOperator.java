package io.millrace.operators.lateral;

import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.Limits;
import io.millrace.dataflow.Operator;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.Spillable;
import io.millrace.operators.Snapshots;
import io.millrace.operators.WholeRowHashes;
import io.millrace.plan.spec.Columns;
import io.millrace.spill.LengthPrefixed;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.state.KeyTable;
import io.millrace.state.RowCodec;
import io.millrace.state.TimeToLive;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * Runs an external call over changing rows, and retracts exactly the rows that it has emitted; see {@link RetainedResults}. Of input rows with
 * the same key, a retraction takes the oldest. One that finds no row, because the state has expired, repeats the call.
 *
 * <p>The call gets one batch between two advances of time, and answers {@link Operator#inputRow} for each row that it emits.
 */
public final class RetainedResultsOperator implements Spillable {
    private static final int VERSION = 1;

    /** The result of a row that a Python function has failed for: one output row without bytes, which no encoded row is. */
    private static final byte[] REJECTED = rejected();

    private final Operator call;
    private final int[] keyColumns;
    private final WholeRowHashes hashes;
    private final RowCodec codec;

    private final KeyTable keys;
    private final ResultQueues results = new ResultQueues();
    private final TimeToLive ttl;
    private final BatchBuilder pending;
    private @Nullable OperatorContext context;

    private RetainedResultsOperator(
            Operator call, RowType inputType, List<Integer> key, RowType outputType, long ttlMillis) {
        List<LogicalType> keyTypes = key.stream()
                .map(column -> inputType.getTypeAt(column).copy(true))
                .toList();
        this.call = call;
        this.keyColumns = Columns.toArray(key);
        this.hashes = new WholeRowHashes(keyColumns, keyTypes);
        this.codec = new RowCodec(outputType.getChildren());
        this.keys = new KeyTable(keyTypes);
        this.ttl = new TimeToLive(ttlMillis);
        this.pending = new BatchBuilder(inputType);
    }

    private static byte[] rejected() {
        RecordWriter record = new RecordWriter();
        record.writeBytes(new byte[0]);
        return record.finish();
    }

    /** @param calls makes operators without state */
    public static OperatorFactory factory(
            OperatorFactory calls, RowType inputType, List<Integer> key, RowType outputType, long ttlMillis) {
        return OperatorFactory.withState(
                        "the result for each row",
                        () -> new RetainedResultsOperator(calls.create(), inputType, key, outputType, ttlMillis))
                .spilling()
                .acceptingResults(calls.acceptsResults());
    }

    @Override
    public void open(OperatorContext newContext) {
        context = newContext;
        call.open(newContext);
    }

    @Override
    public void process(int input, Batch batch, Output output) {
        for (int row = 0; row < batch.size(); row++) {
            pending.append(batch, row, batch.rowKind(row));
            if (pending.size() == Limits.BATCH_ROWS) {
                flush(output);
            }
        }
    }

    @Override
    public void advanceTime(long watermarkMillis, Output output) {
        flush(output);
    }

    private void flush(Output output) {
        long nowMillis = Objects.requireNonNull(context).clock().processingTimeMillis();
        for (int slot = ttl.nextExpired(nowMillis); slot >= 0; slot = ttl.nextExpired(nowMillis)) {
            results.clear(slot);
            keys.remove(slot);
        }
        if (pending.isEmpty()) {
            return;
        }
        Batch batch = pending.build();
        int[] slots = new int[batch.size()];
        keys.findOrInsert(hashes.attachedTo(batch), keyColumns, slots);
        ttl.written(slots, slots.length, nowMillis);
        byte[][] ofRows = callFor(batch, rowsToCall(batch, slots));
        for (int row = 0; row < slots.length; row++) {
            if (Batch.isAddition(batch.rowKind(row))) {
                results.add(slots[row], ofRows[row]);
            } else if (results.size(slots[row]) > 0) {
                ofRows[row] = results.removeOldest(slots[row]);
                if (call instanceof PythonOperator python && Arrays.equals(ofRows[row], REJECTED)) {
                    python.reject(batch, row, "A Python function failed when this row was added");
                }
            }
        }
        IntStream.of(slots).filter(slot -> results.size(slot) == 0).distinct().forEach(slot -> {
            keys.remove(slot);
            ttl.removed(slot);
        });
        emit(batch, ofRows, output);
    }

    /** The additions, and the retractions that will find no result. */
    private int[] rowsToCall(Batch batch, int[] slots) {
        Map<Integer, Integer> sizes = new HashMap<>();
        IntStream.Builder rows = IntStream.builder();
        for (int row = 0; row < slots.length; row++) {
            int size = sizes.computeIfAbsent(slots[row], results::size);
            boolean isAddition = Batch.isAddition(batch.rowKind(row));
            if (isAddition || size == 0) {
                rows.add(row);
            }
            sizes.put(slots[row], isAddition ? size + 1 : Math.max(0, size - 1));
        }
        return rows.build().toArray();
    }

    /** By row of the batch, its output rows one after the other, each behind its length. */
    private byte[][] callFor(Batch batch, int[] rows) {
        byte[][] ofRows = new byte[batch.size()][];
        if (rows.length == 0) {
            return ofRows;
        }
        RecordWriter[] records = new RecordWriter[rows.length];
        Arrays.setAll(records, row -> new RecordWriter());
        RecordWriter encoded = new RecordWriter();
        Output collector = emitted -> {
            for (int row = 0; row < emitted.size(); row++) {
                codec.write(emitted.columns(), row, encoded.clear());
                records[call.inputRow(row)].writeBytes(encoded.finish());
            }
        };
        call.process(0, batch.gather(rows, rows.length), collector);
        call.advanceTime(Objects.requireNonNull(context).watermark(), collector);
        for (int i = 0; i < rows.length; i++) {
            ofRows[rows[i]] =
                    call instanceof PythonOperator python && python.hasRejected(i) ? REJECTED : records[i].finish();
        }
        return ofRows;
    }

    private void emit(Batch batch, byte[][] ofRows, Output output) {
        List<RecordReader> rows = new ArrayList<>();
        RecordWriter kinds = new RecordWriter();
        for (int row = 0; row < ofRows.length; row++) {
            if (Arrays.equals(ofRows[row], REJECTED)) {
                continue;
            }
            for (RecordReader in = new RecordReader(ofRows[row]); in.position() < ofRows[row].length; ) {
                rows.add(new RecordReader(in.readBytes()));
                kinds.writeByte(batch.rowKind(row));
            }
        }
        if (!rows.isEmpty()) {
            output.emit(
                    new Batch(codec.read(rows.toArray(RecordReader[]::new), rows.size()), kinds.finish(), rows.size()));
        }
    }

    @Override
    public long nextTimerMillis() {
        return ttl.nextTimerMillis();
    }

    /** Bytes: version, the keys, the {@linkplain ResultQueues#write results} of each slot behind their length, the times of writes. */
    @Override
    public void snapshot(DataOutput out) throws IOException {
        out.writeByte(VERSION);
        keys.snapshot(out);
        RecordWriter record = new RecordWriter();
        for (int slot = 0; slot < keys.slotLimit(); slot++) {
            results.write(slot, record.clear());
            LengthPrefixed.write(record.finish(), out);
        }
        ttl.snapshot(out);
    }

    @Override
    public void restore(DataInput in) throws IOException {
        Snapshots.checkVersion(in, VERSION, "retained results");
        keys.restore(in);
        for (int slot = 0; slot < keys.slotLimit(); slot++) {
            results.read(slot, new RecordReader(LengthPrefixed.read(in)));
        }
        ttl.restore(in);
    }

    @Override
    public KeyTable keys() {
        return keys;
    }

    @Override
    public int[] keyColumns(int input) {
        return keyColumns;
    }

    @Override
    public Batch withKeyHashes(Batch batch, int[] columns) {
        return hashes.attachedTo(batch, columns);
    }

    @Override
    public void writeKeys(int[] slots, int count, RecordWriter[] records) {
        for (int i = 0; i < count; i++) {
            results.write(slots[i], records[i]);
        }
        ttl.write(slots, count, records);
    }

    @Override
    public void readKeys(int[] slots, int count, RecordReader[] records) {
        for (int i = 0; i < count; i++) {
            results.read(slots[i], records[i]);
        }
        ttl.read(slots, count, records);
    }

    @Override
    public long expiresAtMillis(int slot) {
        return ttl.expiresAtMillis(slot);
    }

    @Override
    public long stateRows() {
        return keys.size();
    }

    @Override
    public long stateBytes() {
        return keys.sizeBytes() + results.sizeBytes() + ttl.sizeBytes();
    }

    @Override
    public void close() {
        call.close();
    }
}
