package io.millrace.connect.commits;

import io.millrace.connect.format.Encoder;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.BytesColumn;
import io.millrace.data.BytesColumnBuilder;
import io.millrace.data.IntColumn;
import io.millrace.data.IntColumnBuilder;
import io.millrace.data.Limits;
import io.millrace.kafka.InternalTopics;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarBinaryType;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Records as batches of {@link TableLayout#RECORDS}. That is for rows that no columns of the table can express, such as the deletion of a key
 * that an earlier version had. Of a record, the key, the value, the partition and the {@linkplain InternalTopics#VERSION_HEADER version header}
 * are kept.
 */
public final class EncodedRows implements Iterable<Batch> {
    static final int KEY = 0;
    static final int VALUE = 1;
    private static final int PARTITION = 2;
    private static final int VERSION = 3;
    private static final LogicalType BYTES = new VarBinaryType(VarBinaryType.MAX_LENGTH);

    /** All its columns are hidden ones, so it is not the type of any table. */
    static final RowType TYPE = RowType.of(
            new LogicalType[] {BYTES, BYTES, new IntType(), BYTES},
            new String[] {"$key", "$value", "$partition", "$version"});

    private final Iterable<ProducerRecord<byte[], byte[]>> records;

    /** @param records each with a key */
    public EncodedRows(Iterable<ProducerRecord<byte[], byte[]>> records) {
        this.records = records;
    }

    @Override
    public Iterator<Batch> iterator() {
        Iterator<ProducerRecord<byte[], byte[]>> rest = records.iterator();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return rest.hasNext();
            }

            @Override
            public Batch next() {
                if (!rest.hasNext()) {
                    throw new NoSuchElementException();
                }
                BatchBuilder batch = new BatchBuilder(TYPE);
                long bytes = 0;
                for (int rows = 0; rest.hasNext() && rows < Limits.BATCH_ROWS && bytes < Limits.BATCH_BYTES; rows++) {
                    bytes += append(rest.next(), batch);
                }
                return batch.build();
            }
        };
    }

    /** Returns the number of its bytes. */
    private static int append(ProducerRecord<byte[], byte[]> record, BatchBuilder batch) {
        Header version = record.headers().lastHeader(InternalTopics.VERSION_HEADER);
        int bytes = append(record.key(), KEY, batch)
                + append(record.value(), VALUE, batch)
                + append(version == null ? null : version.value(), VERSION, batch);
        if (record.partition() == null) {
            batch.column(PARTITION).appendNull();
        } else {
            ((IntColumnBuilder) batch.column(PARTITION)).append(record.partition());
        }
        batch.endRow(record.value() == null ? Batch.DELETE : Batch.UPDATE_AFTER);
        return bytes;
    }

    private static int append(byte @Nullable [] bytes, int column, BatchBuilder batch) {
        if (bytes == null) {
            batch.column(column).appendNull();
            return 0;
        }
        ((BytesColumnBuilder) batch.column(column)).append(bytes, 0, bytes.length);
        return bytes.length;
    }

    static Encoder bytesOf(int column) {
        return (batch, row, into) -> {
            BytesColumn bytes = (BytesColumn) batch.column(column);
            into.put(bytes.bytes(), bytes.start(row), bytes.end(row));
        };
    }

    /** Replaces the partitions of the rows that name their own. */
    static void applyPartitions(Batch rows, int[] partitions, int partitionCount) {
        IntColumn named = (IntColumn) rows.column(PARTITION);
        for (int row = 0; row < partitions.length; row++) {
            if (!named.isNull(row) && named.get(row) < partitionCount) {
                partitions[row] = named.get(row);
            }
        }
    }

    /** The value of a row's version header; null if it has none. */
    static byte @Nullable [] version(Batch rows, int row) {
        BytesColumn versions = (BytesColumn) rows.column(VERSION);
        return versions.isNull(row) ? null : versions.copy(row);
    }
}
