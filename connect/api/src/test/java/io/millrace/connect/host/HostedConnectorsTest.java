package io.millrace.connect.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.data.BatchBuilder;
import io.millrace.data.LongColumn;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.SplitOutput;
import io.millrace.dataflow.TableDefinition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarCharType;
import org.apache.flink.types.RowKind;
import org.junit.jupiter.api.Test;

/** A connector that only Flink knows reads and writes within the engine, and goes on after a restart. */
class HostedConnectorsTest {
    private static final RowType TYPE =
            RowType.of(new LogicalType[] {new BigIntType(), VarCharType.STRING_TYPE}, new String[] {"id", "name"});

    private final HostedConnectors connectors = new HostedConnectors(getClass().getClassLoader());

    private static TableDefinition table(String... options) {
        Map<String, String> with = new HashMap<>(Map.of("connector", "tally"));
        for (int i = 0; i < options.length; i += 2) {
            with.put(options[i], options[i + 1]);
        }
        return new TableDefinition("`c`.`d`.`t`", "t", TYPE, List.of(), List.of(), with);
    }

    private Source source(long rows) {
        RowType ids = RowType.of(new LogicalType[] {new BigIntType()}, new String[] {"id"});
        return connectors.createSource(
                new SourceRequest(table("rows", Long.toString(rows)), ids, List.of(), List.of(true), Long.MAX_VALUE));
    }

    /** Takes what comes until it has enough. */
    private static final class Taker implements SplitOutput {
        final List<Long> ids = new ArrayList<>();
        final Map<String, Long> positions = new HashMap<>();
        final Set<String> open = new TreeSet<>();
        private final long enough;

        Taker(long enough) {
            this.enough = enough;
        }

        @Override
        public void open(Collection<String> splits) {
            open.addAll(splits);
        }

        @Override
        public void emit(SourceBatch batch) throws InterruptedException {
            assertThat(open).contains(batch.split());
            assertThat(batch.to() - batch.from()).isEqualTo(batch.rowCount());
            LongColumn column = (LongColumn) batch.rows().column(0);
            for (int row = 0; row < batch.rowCount(); row++) {
                ids.add(column.get(row));
            }
            positions.put(batch.split(), batch.to());
            if (ids.size() >= enough) {
                throw new InterruptedException("enough");
            }
        }

        @Override
        public void finish(String split) {
            open.remove(split);
        }
    }

    private static Taker read(Source source, Map<String, Long> positions, long enough) throws Exception {
        Taker taker = new Taker(enough);
        try {
            source.createReaders(positions).get(0).run(taker);
            assertThat(taker.open).isEmpty();
        } catch (InterruptedException e) {
            assertThat(e).hasMessage("enough");
        }
        return taker;
    }

    @Test
    void everyRowComesOnceThoughReadingBeginsAgain() throws Exception {
        long all = 20_000;
        List<Long> ids = new ArrayList<>();
        Map<String, Long> positions = Map.of();
        String notes = "";
        for (int start = 0; start < 4; start++) {
            try (Source source = source(all)) {
                source.recall(notes);
                Taker taker = read(source, positions, start == 3 ? all : 3_000);
                ids.addAll(taker.ids);
                Map<String, Long> reached = new HashMap<>(positions);
                reached.putAll(taker.positions);
                positions = reached;
                notes = source.notes(positions);
            }
        }
        assertThat(ids)
                .containsExactlyInAnyOrderElementsOf(
                        LongStream.range(0, all).boxed().toList());
    }

    @Test
    void anEpochIsCommittedWhole() throws Exception {
        TallyTableFactory.COMMITTED.clear();
        try (Sink sink = connectors.createSink(
                new SinkRequest(table(), TYPE, List.of(), Set.of(RowKind.INSERT, RowKind.DELETE)))) {
            sink.open();
            SinkWriter writer = sink.createWriter();
            BatchBuilder rows = new BatchBuilder(TYPE);
            rows.append(GenericRowData.of(1L, StringData.fromString("slow")));
            rows.append(GenericRowData.ofKind(RowKind.DELETE, 2L, StringData.fromString("b")));
            writer.write(rows.build());
            assertThat(TallyTableFactory.COMMITTED).isEmpty();
            sink.commit(1, List.of(writer.stage())).get();
            assertThat(TallyTableFactory.COMMITTED).containsExactlyInAnyOrder("+I1 slow", "-D2 b");
        }
    }

    /** As one for Flink 1 does, whose classes are gone. */
    @Test
    void aConnectorForAnotherFlinkIsNamed() {
        assertThatThrownBy(() -> connectors.createSink(
                        new SinkRequest(table("old", "true"), TYPE, List.of(), Set.of(RowKind.INSERT))))
                .isInstanceOf(MillraceException.class)
                .hasMessageContaining("built for a Flink version other than")
                .hasMessageContaining("org/apache/flink/Gone")
                .hasMessageContaining("tally");
    }

    @Test
    void aWrongOptionIsNamed() {
        assertThatThrownBy(() -> connectors.createSource(
                        new SourceRequest(table("row", "1"), TYPE, List.of(), List.of(true, true), Long.MAX_VALUE)))
                .isInstanceOf(MillraceException.class)
                .hasMessageContaining("row");
    }
}
