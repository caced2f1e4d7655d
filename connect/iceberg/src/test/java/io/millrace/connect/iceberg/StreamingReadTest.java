package io.millrace.connect.iceberg;

import static io.millrace.connect.iceberg.TestTables.define;
import static io.millrace.connect.iceberg.TestTables.load;
import static io.millrace.testkit.TestRow.delete;
import static io.millrace.testkit.TestRow.row;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.connect.Reread;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceCoverage;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.SplitOutput;
import io.millrace.dataflow.TableDefinition;
import io.millrace.testkit.TestRows;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.iceberg.Table;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A reader that is restarted while the table is maintained and changed. */
@Tag("slow")
class StreamingReadTest {
    private static final String COLUMNS = "id INT NOT NULL";

    @TempDir
    private Path folder;

    private TestSink sink;

    // What the engine would store.
    private final Map<String, Long> positions = new HashMap<>();
    private String notes = "";

    private final TreeSet<Long> recordedEnds = new TreeSet<>();
    private final List<Long> ends = new ArrayList<>();
    private String problem;

    @BeforeEach
    void open() throws Exception {
        sink = new TestSink(define(folder, COLUMNS, "key", "id", "sink.maintenance", "false"));
    }

    @AfterEach
    void close() {
        sink.close();
    }

    /** Starts a reader, and stops it when it has passed the table's current snapshot. */
    private List<Object> read(String... options) throws Exception {
        TableDefinition table = define(
                folder,
                COLUMNS,
                Stream.concat(Stream.of("streaming", "true"), Stream.of(options))
                        .toArray(String[]::new));
        List<Object> ids = new ArrayList<>();
        long current = load(folder).currentSnapshot().sequenceNumber();
        SplitOutput output = new SplitOutput() {
            @Override
            public void open(Collection<String> splits) {}

            @Override
            public void emit(SourceBatch batch) throws InterruptedException {
                assertThat(batch.from()).isEqualTo(positions.getOrDefault(batch.split(), 0L));
                if (batch.rows() != null) {
                    TestRows.rows(table.physicalType(), batch.rows()).forEach(row -> ids.add(row.value(0)));
                }
                positions.put(batch.split(), batch.to());
                ends.add(batch.to());
                if (SnapshotPosition.of(batch.split()).sequenceAt(batch.to()) > current) {
                    throw new InterruptedException();
                }
            }

            @Override
            public long endOfBatch(String split, long from) {
                Long end = recordedEnds.higher(from);
                return end == null ? Long.MAX_VALUE : end;
            }

            @Override
            public long downtimeMillis() {
                return 1;
            }

            @Override
            public void lost(String split, String reason) {
                throw new AssertionError(reason);
            }

            @Override
            public void finish(String split) {}
        };
        try (Source source = new IcebergConnector()
                .createSource(new SourceRequest(table, table.physicalType(), List.of(), List.of(true), -1))) {
            source.recall(notes);
            try {
                source.createReaders(Map.copyOf(positions)).get(0).run(output);
            } catch (InterruptedException e) {
                notes = source.notes(positions);
                problem = null;
            } catch (MillraceException e) {
                notes = source.notes(positions);
                problem = e.hint();
                if (!String.valueOf(problem).contains("streaming-skip")) {
                    throw e;
                }
            }
        }
        return ids;
    }

    private void expireAllButTheLast() {
        load(folder)
                .expireSnapshots()
                .expireOlderThan(System.currentTimeMillis() + 1)
                .commit();
    }

    private void compact() {
        load(folder).rewriteManifests().clusterBy(file -> 0).commit();
    }

    @Test
    void snapshotsThatWereReadMayExpire() throws Exception {
        sink.commit(row(1), row(2));
        assertThat(read()).containsExactly(1, 2);
        compact();
        expireAllButTheLast();
        sink.commit(row(3));
        assertThat(read()).containsExactly(3);

        compact();
        assertThat(read()).isEmpty();
        Table table = load(folder); // a commit to a branch leaves a gap in the sequence numbers
        table.newAppend().toBranch("side").commit();
        table.manageSnapshots().removeBranch("side").commit();
        sink.commit(row(4));
        expireAllButTheLast();
        assertThat(read()).containsExactly(4);
        assertThat(problem).isNull();

        sink.commit(row(5));
        sink.commit(row(6));
        expireAllButTheLast();
        assertThatThrownBy(this::read)
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("expired before they were read");
    }

    @Test
    void aStreamingReadCannotBeRepeatedOnceItsRowsAreDeleted() throws Exception {
        sink.commit(row(1), row(2));
        String first = Long.toString(load(folder).currentSnapshot().snapshotId());
        assertThat(read()).containsExactly(1, 2);
        sink.commit(row(3));
        compact();
        assertThat(reread("snapshot-id", first)).isEqualTo(Reread.COMPLETE);
        expireAllButTheLast();
        assertThat(reread("streaming", "true")).isEqualTo(Reread.COMPLETE);
        assertThat(reread("snapshot-id", first)).isInstanceOf(Reread.Incomplete.class);

        sink.commit(delete(1));
        assertThat(reread("streaming", "true")).isInstanceOf(Reread.Incomplete.class);
        assertThat(reread()).isEqualTo(Reread.COMPLETE);
    }

    private Reread reread(String... options) {
        return new IcebergConnector()
                .reread(define(folder, COLUMNS, options), new SourceCoverage(notes, positions, List.of()), false);
    }

    /** Earlier releases ended a batch after the last row of a snapshot, and stored no notes. */
    @Test
    void aReplayEndsBatchesWhereTheyEndedBefore() throws Exception {
        sink.commit(row(1), row(2));
        positions.put(SnapshotPosition.split(load(folder).currentSnapshot()), 1L);
        sink.commit(row(3), row(4));
        compact();
        sink.commit(row(5));
        long snapshot = 1L << 36;
        recordedEnds.addAll(List.of(2L, snapshot + 1, 3 * snapshot));
        assertThat(read()).containsExactly(2, 3, 4, 5);
        assertThat(ends).containsExactly(2L, snapshot + 1, 3 * snapshot, 4 * snapshot);
    }

    @Test
    void changesThatAreNotFollowedStopTheReaderUntilTheyAreAccepted() throws Exception {
        sink.commit(row(1), row(2));
        sink.commit(delete(1));
        assertThat(read()).containsExactly(2);
        assertThat(problem).isNull();
        sink.commit(row(2), row(3));
        sink.commit(row(4));
        assertThat(read()).isEmpty();
        assertThat(problem).contains("streaming-skip-overwrite-snapshots");
        assertThat(read("streaming-skip-overwrite-snapshots", "true")).containsExactly(4);
        sink.commit(row(5));
        assertThat(read()).as("its state lacks a snapshot").isEmpty();
        sink.commit(row(6));
        assertThat(read("streaming-skip-overwrite-snapshots", "true")).containsExactly(5, 6);
        assertThat(problem).isNull();

        Table table = load(folder);
        table.manageSnapshots().rollbackTo(table.currentSnapshot().parentId()).commit();
        sink.commit(row(7));
        assertThat(read("streaming-skip-overwrite-snapshots", "true")).isEmpty();
        assertThat(problem).contains("streaming-skip-delete-snapshots");
    }

    @Test
    void storedNotesAreRead() {
        ReadHistory history = new ReadHistory();
        history.recall("1 7 4711 overwrite 815 1700000000000");
        assertThat(history.idOf(7)).isEqualTo(4711);
        assertThatThrownBy(() -> history.requireAccepted("t", Set.of())).hasMessageContaining("snapshot 815");
        assertThat(history.notes(8)).isEqualTo("1 8 - overwrite 815 1700000000000");
    }
}
