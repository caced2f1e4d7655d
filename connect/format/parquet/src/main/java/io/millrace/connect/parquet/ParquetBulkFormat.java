package io.millrace.connect.parquet;

import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.BatchRow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.stream.IntStream;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.file.src.FileSourceSplit;
import org.apache.flink.connector.file.src.reader.BulkFormat;
import org.apache.flink.connector.file.src.util.CheckpointedPosition;
import org.apache.flink.connector.file.src.util.IteratorResultIterator;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** Local Parquet files under Flink, each read as a whole. */
record ParquetBulkFormat(RowType type, boolean isUtc, TypeInformation<RowData> information)
        implements BulkFormat<RowData, FileSourceSplit> {
    private static final int BATCH_ROWS = 1_000;

    @Override
    public Reader<RowData> createReader(Configuration configuration, FileSourceSplit split) throws IOException {
        return new Rows(open(split), 0);
    }

    @Override
    public Reader<RowData> restoreReader(Configuration configuration, FileSourceSplit split) throws IOException {
        long from = split.getReaderPosition()
                .map(CheckpointedPosition::getRecordsAfterOffset)
                .orElse(0L);
        return new Rows(open(split), from);
    }

    private ParquetRows open(FileSourceSplit split) throws IOException {
        return new ParquetRows(
                Path.of(split.path().toUri().getPath()), DecoderRequest.all(type), ParquetValue.zone(isUtc));
    }

    @Override
    public boolean isSplittable() {
        return false;
    }

    @Override
    public TypeInformation<RowData> getProducedType() {
        return information;
    }

    private final class Rows implements Reader<RowData> {
        private final ParquetRows file;
        private final BatchBuilder builder = new BatchBuilder(type);
        private long count;

        Rows(ParquetRows file, long from) throws IOException {
            this.file = file;
            while (count < from && file.hasNext()) {
                append();
                builder.truncate(0);
            }
        }

        private void append() throws IOException {
            try {
                file.append(builder);
                builder.endRow(Batch.INSERT);
                count++;
            } catch (DecodeException e) {
                throw new IOException("row " + (count + 1) + ": " + e.getMessage(), e);
            }
        }

        @Override
        public @Nullable RecordIterator<RowData> readBatch() throws IOException {
            long from = count;
            while (builder.size() < BATCH_ROWS && file.hasNext()) {
                append();
            }
            if (builder.isEmpty()) {
                return null;
            }
            Batch batch = builder.build();
            Iterator<RowData> rows = IntStream.range(0, batch.size())
                    .<RowData>mapToObj(row -> new BatchRow(batch).at(row))
                    .iterator();
            return new IteratorResultIterator<>(rows, CheckpointedPosition.NO_OFFSET, from);
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
