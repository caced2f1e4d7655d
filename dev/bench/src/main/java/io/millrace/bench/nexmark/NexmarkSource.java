package io.millrace.bench.nexmark;

import io.millrace.bench.event.EventBlock;
import io.millrace.bench.event.EventColumns;
import io.millrace.bench.event.EventField;
import io.millrace.bench.event.EventKind;
import io.millrace.bench.event.EventStream;
import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.Limits;
import io.millrace.data.NullColumns;
import io.millrace.data.RowColumn;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.SplitOutput;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/** Events as columns. A position is the number of an event, whatever split it is in. */
final class NexmarkSource implements Source {
    private final String table;
    private final EventScan scan;
    private final List<Function<EventBlock, Column>> columns;

    NexmarkSource(String table, EventScan scan, SourceRequest request) {
        this.table = table;
        this.scan = scan;
        this.columns = IntStream.range(0, request.paths().size())
                .mapToObj(index -> column(request, index))
                .toList();
        if (request.limit() != Long.MAX_VALUE || !request.metadataKeys().isEmpty()) {
            throw new IllegalArgumentException("the connector has neither metadata nor a limit to push down");
        }
    }

    /** One reader for all splits, which takes a block of each in turn, so that none falls behind in event time. */
    @Override
    public List<SourceReader> createReaders(Map<String, Long> positions) {
        List<String> names = IntStream.range(0, scan.splits())
                .mapToObj(split -> table + "-" + split)
                .toList();
        return List.of(output -> read(names, positions, output));
    }

    private void read(List<String> names, Map<String, Long> positions, SplitOutput output) throws InterruptedException {
        output.open(names);
        Map<String, EventStream> open = new LinkedHashMap<>();
        for (int split = 0; split < names.size(); split++) {
            String name = names.get(split);
            open.put(name, scan.stream(split, positions.getOrDefault(name, 0L), Limits.BATCH_ROWS));
        }
        while (!open.isEmpty()) {
            for (String name : List.copyOf(open.keySet())) {
                EventStream stream = open.get(name);
                EventBlock block = stream.next(output.endOfBatch(name, stream.position()));
                if (block == null) {
                    output.finish(name);
                    open.remove(name);
                } else {
                    output.emit(SourceBatch.of(name, block.from(), block.to(), batch(block)));
                }
            }
        }
    }

    private Batch batch(EventBlock block) {
        return Batch.of(block.size(), columns(columns, block));
    }

    private static Column[] columns(List<Function<EventBlock, Column>> makers, EventBlock block) {
        Column[] made = new Column[makers.size()];
        for (int i = 0; i < made.length; i++) {
            made[i] = makers.get(i).apply(block);
        }
        return made;
    }

    private static Function<EventBlock, Column> column(SourceRequest request, int index) {
        LogicalType type = request.producedType().getTypeAt(index);
        if (!request.needed().get(index)) {
            return nulls(type);
        }
        List<String> path = request.paths().get(index);
        EventField leaf = EventField.at(path);
        return leaf == null
                ? rows(
                        EventField.kindAt(path),
                        type.getChildren(),
                        request.neededFields().get(index))
                : block -> EventColumns.of(leaf, block);
    }

    private static Function<EventBlock, Column> nulls(LogicalType type) {
        return block -> NullColumns.of(type, block.size());
    }

    /**
     * A whole row of a kind, as one column: only where a plan wants all of it.
     *
     * @param wanted fields that anybody reads; null for all
     */
    private static Function<EventBlock, Column> rows(EventKind kind, List<LogicalType> types, @Nullable BitSet wanted) {
        List<Function<EventBlock, Column>> fields = new ArrayList<>();
        for (EventField field : EventField.of(kind)) {
            int index = fields.size();
            fields.add(
                    wanted == null || wanted.get(index)
                            ? block -> EventColumns.of(field, block)
                            : nulls(types.get(index)));
        }
        return block -> new RowColumn(columns(fields, block), types, block.nullsBut(kind), block.size());
    }

    @Override
    public void close() {}
}
