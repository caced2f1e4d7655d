package io.millrace.connect.flink;

import io.millrace.connect.flink.ConnectorSourceTable.Reading;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.flink.api.connector.source.Boundedness;
import org.apache.flink.api.connector.source.Source;
import org.apache.flink.api.connector.source.SourceReader;
import org.apache.flink.api.connector.source.SourceReaderContext;
import org.apache.flink.api.connector.source.SplitEnumerator;
import org.apache.flink.api.connector.source.SplitEnumeratorContext;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.apache.flink.table.data.RowData;
import org.jspecify.annotations.Nullable;

/**
 * Reads through a connector. All its splits are one of Flink's, since they are found while reading; one reader has it.
 *
 * @param reading what is to be read
 * @param bounded whether it ends
 */
record ConnectorSource(Reading reading, boolean bounded)
        implements Source<RowData, ReadPositions, List<ReadPositions>> {
    @Override
    public Boundedness getBoundedness() {
        return bounded ? Boundedness.BOUNDED : Boundedness.CONTINUOUS_UNBOUNDED;
    }

    @Override
    public SourceReader<RowData, ReadPositions> createReader(SourceReaderContext context) {
        return new ConnectorSourceReader(reading);
    }

    @Override
    public SplitEnumerator<ReadPositions, List<ReadPositions>> createEnumerator(
            SplitEnumeratorContext<ReadPositions> context) {
        return new OneReader(context, List.of(new ReadPositions(Map.of(), null)));
    }

    @Override
    public SplitEnumerator<ReadPositions, List<ReadPositions>> restoreEnumerator(
            SplitEnumeratorContext<ReadPositions> context, List<ReadPositions> waiting) {
        return new OneReader(context, waiting);
    }

    @Override
    public SimpleVersionedSerializer<ReadPositions> getSplitSerializer() {
        return ReadPositions.SERIALIZER;
    }

    @Override
    public SimpleVersionedSerializer<List<ReadPositions>> getEnumeratorCheckpointSerializer() {
        return ReadPositions.LIST_SERIALIZER;
    }

    /** Hands what waits to the first reader that comes. */
    private static final class OneReader implements SplitEnumerator<ReadPositions, List<ReadPositions>> {
        private final SplitEnumeratorContext<ReadPositions> context;
        private final List<ReadPositions> waiting;

        OneReader(SplitEnumeratorContext<ReadPositions> context, List<ReadPositions> waiting) {
            this.context = context;
            this.waiting = new ArrayList<>(waiting);
        }

        @Override
        public void start() {}

        @Override
        public void handleSplitRequest(int subtaskId, @Nullable String requesterHostname) {}

        @Override
        public void addSplitsBack(List<ReadPositions> splits, int subtaskId) {
            waiting.addAll(splits);
        }

        @Override
        public void addReader(int subtaskId) {
            waiting.forEach(split -> context.assignSplit(split, subtaskId));
            waiting.clear();
            context.signalNoMoreSplits(subtaskId);
        }

        @Override
        public List<ReadPositions> snapshotState(long checkpointId) {
            return List.copyOf(waiting);
        }

        @Override
        public void close() {}
    }
}
