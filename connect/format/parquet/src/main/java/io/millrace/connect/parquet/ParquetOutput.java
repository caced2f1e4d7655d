package io.millrace.connect.parquet;

import java.io.IOException;
import java.util.List;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.RowType;
import org.apache.parquet.column.ColumnWriteStore;
import org.apache.parquet.hadoop.metadata.CompressionCodecName;
import org.apache.parquet.io.ColumnIOFactory;
import org.apache.parquet.io.MessageColumnIO;
import org.apache.parquet.io.OutputFile;
import org.apache.parquet.io.api.RecordConsumer;
import org.apache.parquet.schema.MessageType;

/** Writes rows to a Parquet file. */
final class ParquetOutput {
    private final List<ParquetField> fields;
    private final Records records;
    private final RowGroups groups;

    ParquetOutput(OutputFile to, RowType type, CompressionCodecName codec) throws IOException {
        MessageType schema = ParquetField.schema(type);
        this.fields = ParquetField.of(type);
        this.records = new Records(schema);
        this.groups = new RowGroups(to, schema, codec, records);
    }

    /** Rows field by field. */
    private static final class Records implements RowGroups.Columns {
        private final MessageColumnIO columns;
        private RecordConsumer consumer;

        @SuppressWarnings("NullAway.Init") // a row group begins before the first row
        Records(MessageType schema) {
            this.columns = new ColumnIOFactory().getColumnIO(schema);
        }

        @Override
        public void begin(ColumnWriteStore group) {
            consumer = columns.getRecordWriter(group);
        }

        @Override
        public void end() {
            consumer.flush();
        }
    }

    void write(RowData row) throws IOException {
        RecordConsumer consumer = records.consumer;
        consumer.startMessage();
        for (int i = 0; i < fields.size(); i++) {
            fields.get(i).write(row, i, consumer);
        }
        consumer.endMessage();
        groups.endRow();
    }

    /** Writes what is left, and the contents behind it. */
    void finish() throws IOException {
        groups.finish();
    }
}
