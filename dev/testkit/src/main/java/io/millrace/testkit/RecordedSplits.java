package io.millrace.testkit;

import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.SplitOutput;
import io.millrace.dataflow.TableDefinition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.table.types.logical.RowType;

/** Takes what the readers of a source hand over, and checks that they keep the contract. */
public class RecordedSplits implements SplitOutput {
    public final List<String> open = new ArrayList<>();
    public final List<String> finished = new ArrayList<>();
    public final List<SourceBatch> batches = new ArrayList<>();
    public final Map<String, Long> positions = new LinkedHashMap<>();
    private final Set<String> asked = new HashSet<>();
    private final long[] ends;

    /** @param ends positions of each split at which batches ended when it was read before */
    public RecordedSplits(long... ends) {
        this.ends = ends;
    }

    /** Reads a source to its end. */
    public static RecordedSplits read(Source source, Map<String, Long> from) throws Exception {
        RecordedSplits recorded = new RecordedSplits();
        recorded.positions.putAll(from);
        recorded.run(source, from);
        return recorded;
    }

    /** Reads a source once more that was read before, up to here, in batches that end at these positions of each split. */
    public static RecordedSplits readAgain(Source source, Map<String, Long> from, long... ends) throws Exception {
        RecordedSplits recorded = new RecordedSplits(ends);
        recorded.positions.putAll(from);
        recorded.run(source, from);
        return recorded;
    }

    private void run(Source source, Map<String, Long> from) throws Exception {
        try (source) {
            for (SourceReader reader : source.createReaders(from)) {
                reader.run(this);
                reader.close();
            }
        }
    }

    @Override
    public synchronized long endOfBatch(String split, long from) {
        long end = endAfter(from);
        if (end < Long.MAX_VALUE && !asked.add(split + "@" + from)) {
            throw new AssertionError("asked again where the batch from " + from + " ends");
        }
        return end;
    }

    private long endAfter(long from) {
        for (long end : ends) {
            if (end > from) {
                return end;
            }
        }
        return Long.MAX_VALUE;
    }

    @Override
    public synchronized void open(Collection<String> splits) {
        open.addAll(splits);
    }

    @Override
    public synchronized void emit(SourceBatch batch) {
        if (!open.contains(batch.split()) || finished.contains(batch.split())) {
            throw new AssertionError("a batch of split " + batch.split() + ", which is not open");
        }
        long expected = positions.getOrDefault(batch.split(), batch.from());
        if (batch.from() != expected) {
            throw new AssertionError("split " + batch.split() + " goes on at " + batch.from() + ", not at " + expected);
        }
        long end = endAfter(batch.from());
        if (end < Long.MAX_VALUE && batch.to() != end) {
            throw new AssertionError("a batch from " + batch.from() + " to " + batch.to() + " and not to " + end);
        }
        positions.put(batch.split(), batch.to());
        batches.add(batch);
    }

    @Override
    public synchronized void finish(String split) {
        finished.add(split);
    }

    /** All rows as text, in the order they came. */
    public synchronized List<String> rows(RowType type) {
        List<String> rows = new ArrayList<>();
        for (SourceBatch batch : batches) {
            if (batch.rows() != null) {
                rows.addAll(RowText.of(batch.rows(), type));
            }
        }
        return rows;
    }

    public synchronized List<DeadLetter> deadLetters() {
        List<DeadLetter> letters = new ArrayList<>();
        batches.forEach(batch -> letters.addAll(batch.deadLetters()));
        return letters;
    }

    /** A table {@code t} of the default catalog. */
    public static TableDefinition table(RowType type, Map<String, String> options) {
        return new TableDefinition(
                "`default_catalog`.`default_database`.`t`", "t", type, List.of(), List.of(), options);
    }

    /** All columns of a table. */
    public static SourceRequest all(RowType type, Map<String, String> options) {
        return new SourceRequest(
                table(type, options), type, List.of(), Collections.nCopies(type.getFieldCount(), true), Long.MAX_VALUE);
    }
}
