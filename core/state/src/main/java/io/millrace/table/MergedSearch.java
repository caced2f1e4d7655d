package io.millrace.table;

import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.Limits;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.apache.flink.table.types.logical.RowType;

/** Merges the searches in the partitions of a table, so that their matches come in the order of the probes. */
final class MergedSearch implements AutoCloseable {
    private final RowType type;
    private final BitSet wanted;
    private final Consumer<Matches> receiver;
    private final List<TableSearch> searches = new ArrayList<>();

    // By match that was not handed over yet.
    private final int[] probes = new int[Limits.BATCH_ROWS];
    private final int[] partitions = new int[Limits.BATCH_ROWS];
    private final int[] rows = new int[Limits.BATCH_ROWS];
    private int count;

    MergedSearch(RowType type, BitSet wanted, Consumer<Matches> receiver) {
        this.type = type;
        this.wanted = wanted;
        this.receiver = receiver;
    }

    /** It closes the search. */
    void add(TableSearch search) {
        searches.add(search);
    }

    void run(int probeCount) {
        for (int probe = 0; probe < probeCount; probe++) {
            for (int partition = 0; partition < searches.size(); partition++) {
                RowNumbers found = new RowNumbers(1);
                searches.get(partition).addRows(probe, found);
                for (int i = 0; i < found.count(); i++) {
                    probes[count] = probe;
                    partitions[count] = partition;
                    rows[count++] = found.get(i);
                    if (count == rows.length) {
                        handOver();
                    }
                }
            }
        }
        if (count > 0) {
            handOver();
        }
    }

    private void handOver() {
        BatchBuilder all = new BatchBuilder(type);
        int[] matched = new int[count];
        for (int partition = 0; partition < searches.size(); partition++) {
            RowNumbers own = new RowNumbers(count);
            for (int i = 0; i < count; i++) {
                if (partitions[i] == partition) {
                    matched[i] = all.size() + own.count();
                    own.add(rows[i]);
                }
            }
            Batch found = searches.get(partition).gather(own, wanted);
            all.appendAll(found, RowNumbers.range(0, own.count()).array(), 0, own.count());
        }
        count = 0;
        receiver.accept(new Matches(all.build(), Arrays.copyOf(probes, matched.length), matched, matched.length));
    }

    @Override
    public void close() {
        searches.forEach(TableSearch::close);
    }
}
