package io.millrace.engine.job;

import static java.util.Objects.requireNonNull;

import io.millrace.data.Batch;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedBatches;
import io.millrace.dataflow.StagedOutput;
import io.millrace.engine.TestGraphs;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** A keyed destination of counts that only grow, except when their query is replaced. It notes each row that is repeated or out of order. */
final class SimulatedCounts {
    private final boolean remembersEpochs;
    private final Map<String, Long> counts = new TreeMap<>();
    private final Map<Lineage, Long> epochsByWriter = new HashMap<>();
    private final List<String> violations = new ArrayList<>();
    private int commitsUntilFailure = -1;

    /** The failure that the test has asked for. */
    static final class Outage extends IOException {
        private static final long serialVersionUID = 1;
    }

    /** @param remembersEpochs whether it has transactions; if not, it may get a row again */
    SimulatedCounts(boolean remembersEpochs) {
        this.remembersEpochs = remembersEpochs;
    }

    synchronized Map<String, Long> counts() {
        return new TreeMap<>(counts);
    }

    synchronized Set<String> writers() {
        return epochsByWriter.keySet().stream().map(Lineage::pipeline).collect(Collectors.toSet());
    }

    synchronized List<String> violations() {
        return List.copyOf(violations);
    }

    /** @param commits how many succeed before one fails; negative if none is to */
    synchronized void failAfter(int commits) {
        commitsUntilFailure = commits;
    }

    /** A deleted row has the count 0. */
    static Map<String, Long> lastCounts(List<Batch> batches) {
        Map<String, Long> last = new TreeMap<>();
        for (Batch batch : batches) {
            for (TestRow row : TestRows.rows(TestGraphs.COUNTS, batch)) {
                last.put(
                        (String) requireNonNull(row.value(0)),
                        row.isAddition() ? (Long) requireNonNull(row.value(1)) : 0);
            }
        }
        return last;
    }

    private synchronized void write(Lineage writer, long epoch, List<Batch> batches) throws Outage {
        if (commitsUntilFailure-- == 0) {
            throw new Outage();
        }
        epochsByWriter.put(writer, epoch);
        lastCounts(batches).forEach((word, count) -> {
            Long before = count == 0 ? counts.remove(word) : counts.put(word, count);
            if (before != null
                    && !writer.pipeline().endsWith("@switch")
                    && (count < before || (count.equals(before) && remembersEpochs))) {
                violations.add(writer + " has replaced " + before + " of " + word + " by " + count);
            }
        });
    }

    private synchronized OptionalLong lastEpoch(Lineage writer) {
        return remembersEpochs ? OptionalLong.of(epochsByWriter.getOrDefault(writer, 0L)) : OptionalLong.empty();
    }

    Sink newSink() {
        return new Sink() {
            private Lineage name = new Lineage("", "");

            @Override
            public void open() {}

            @Override
            public OptionalLong resume(Lineage lineage) {
                name = lineage;
                return lastEpoch(name);
            }

            @Override
            public SinkWriter createWriter() {
                return StagedBatches.writer();
            }

            @Override
            public CompletableFuture<Void> commit(long epoch, List<StagedOutput> staged) throws Outage {
                write(name, epoch, StagedBatches.of(staged));
                return DELIVERED;
            }

            @Override
            public void close() {}
        };
    }
}
