package io.millrace.connect.kafka;

import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.SplitOutput;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Partitions that were read before a restart and are not there any more. Epochs that are run again find nothing in them; then
 * they have ended, as when they go while they are read.
 */
final class GoneSplits implements SourceReader {
    private static final Logger LOG = LoggerFactory.getLogger(GoneSplits.class);

    private final Map<String, Long> positions;
    private final String table;

    /** @param positions where reading was, by split */
    GoneSplits(Map<String, Long> positions, String table) {
        this.positions = new TreeMap<>(positions);
        this.table = table;
    }

    @Override
    public void run(SplitOutput output) throws InterruptedException {
        output.open(positions.keySet());
        for (Map.Entry<String, Long> split : positions.entrySet()) {
            String name = split.getKey();
            LOG.warn("{} was read before and no longer exists (table={}).", name, table);
            repeat(name, split.getValue(), output);
            output.finish(name);
        }
    }

    /** Gives epochs that are run again nothing from a partition that is gone. */
    static void repeat(String split, long position, SplitOutput output) throws InterruptedException {
        long from = position;
        for (long to = output.endOfBatch(split, from); to != Long.MAX_VALUE; to = output.endOfBatch(split, from)) {
            output.emit(new SourceBatch(split, from, to, null, List.of(), Long.MIN_VALUE, Long.MIN_VALUE));
            from = to;
        }
    }
}
