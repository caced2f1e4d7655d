package io.millrace.connect.iceberg;

import static io.millrace.connect.iceberg.CatalogServer.refuse;
import static io.millrace.connect.iceberg.TestTables.define;
import static io.millrace.connect.iceberg.TestTables.rows;
import static io.millrace.testkit.TestRow.delete;
import static io.millrace.testkit.TestRow.row;
import static io.millrace.testkit.TestRow.updateAfter;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.connect.testkit.SqlRun;
import io.millrace.dataflow.TableDefinition;
import io.millrace.engine.NativePipeline;
import io.millrace.testkit.Await;
import io.millrace.testkit.ManualExample;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.rest.requests.UpdateTableRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tables of a REST catalog, as Polaris, Nessie and others are: the server is Iceberg's own. */
@Tag("slow")
class RestCatalogTest {
    private static final int ROWS = 4_000;

    private static final String KEYED = "id INT NOT NULL, v STRING";

    private CatalogServer server;

    @TempDir
    private Path folder;

    @BeforeEach
    void start() throws Exception {
        server = new CatalogServer(folder.resolve("house"));
    }

    @AfterEach
    void stop() throws Exception {
        server.close();
    }

    private String table(String name, String options) {
        return "CREATE TABLE " + name + " (n INT) WITH ('connector' = 'iceberg', 'catalog-name' = 'lake',"
                + " 'catalog-type' = 'rest', 'uri' = '" + server.uri()
                + "', 'token' = 'a-token', 'catalog-database' = 'shop'" + options + ");\n";
    }

    /** The server is away for a while, and the pipeline is stopped and started again. */
    @Test
    void everyRowIsThereOnce() throws Exception {
        SqlRun run =
                new SqlRun("CREATE TABLE numbers (n INT) WITH ('connector' = 'datagen', 'fields.n.kind' = 'sequence',"
                        + " 'fields.n.start' = '1', 'fields.n.end' = '" + ROWS + "', 'rows-per-second' = '" + ROWS
                        + "');\n"
                        + table("a", ", 'sink.commit-interval' = '100 ms'") + "INSERT INTO a SELECT n FROM numbers;");
        TableIdentifier written = TableIdentifier.of("shop", "a");
        try (NativePipeline pipeline = run.start(folder.resolve("state"))) {
            Await.until(
                    "some rows are there",
                    () -> server.tables.tableExists(written)
                            && server.tables.loadTable(written).currentSnapshot() != null);
            server.stop();
            Await.until(
                    "the sink misses the server, or has written all rows",
                    () -> run.isSinkWaiting() || pipeline.await(1));
            server.start();
            assertThat(pipeline.state()).isNotEqualTo(NativePipeline.State.FAILED);
        }
        try (NativePipeline pipeline = run.start(folder.resolve("state"))) {
            pipeline.await();
        }
        List<Integer> all = IntStream.rangeClosed(1, ROWS).boxed().toList();
        assertThat(server.logins).containsExactly("Bearer a-token");
        assertThat(numbers("a")).isEqualTo(all);
        SqlRun.toEnd(table("a", "") + table("b", "") + "INSERT INTO b SELECT n FROM a;");
        assertThat(numbers("b")).isEqualTo(all);
    }

    @Test
    void aCommitThatLandsDuringItsRetryIsNotAppliedTwice() throws Exception {
        AtomicReference<UpdateTableRequest> late = new AtomicReference<>();
        server.commits.add((request, response) -> {
            late.set(request);
            refuse(response, 504);
        });
        server.commits.add((request, response) -> {
            server.apply("late", late.get());
            refuse(response, 409);
        });
        SqlRun.toEnd(table("late", "") + "INSERT INTO late VALUES (1), (2);");
        assertThat(server.commits).isEmpty();
        assertThat(numbers("late")).containsExactly(1, 2);
    }

    @Test
    void theExampleOfTheManualRuns() throws Exception {
        ManualExample example =
                ManualExample.read("docs/guides/architectures.md").replace("https://catalog.example.com", server.uri());

        SqlRun.toEnd(ManualExample.PAID_ORDERS + example.inPostgres().text());

        assertThat(server.load(TableIdentifier.of("default", "lake_orders"))
                        .spec()
                        .fields())
                .extracting(field -> field.name())
                .containsExactly("country");

        assertThat(rows(server.load(TableIdentifier.of("default", "lake_orders"))))
                .containsExactly("1|NO|19.90", "2|FI|5.00");
    }

    @Test
    void aRefusedCommitStopsThePipeline() {
        server.commits.add((request, response) -> refuse(response, 403));
        assertThatThrownBy(() -> SqlRun.toEnd(table("guarded", "") + "INSERT INTO guarded VALUES (1);"))
                .hasMessageContaining("the Iceberg catalog refuses the commit");
    }

    /** The commit is answered with 504, and lands at once, during its retry, or never. */
    @ParameterizedTest
    @CsvSource({"at once, true", "at once, false", "late, true", "late, false", "never, true", "never, false"})
    void anUpsertWithAnUnknownOutcomeTakesEffectOnce(String lands, boolean hasState) throws Exception {
        try (TestSink sink = new TestSink(define(server.options(), KEYED, "key", "id"))) {
            (hasState ? sink.resume("p") : sink).commit(row(1, "a"), row(2, "a"), row(3, "a"));
            server.commits.add((first, response) -> {
                if (lands.equals("at once")) {
                    server.apply("t", first);
                } else if (lands.equals("late")) {
                    server.commits.add((second, next) -> {
                        server.apply("t", first);
                        refuse(next, 409);
                    });
                }
                refuse(response, 504);
            });
            sink.commit(updateAfter(1, "b"), delete(2, null));
        }
        assertThat(server.commits).isEmpty();
        assertThat(server.load("t").snapshots()).hasSize(2);
        assertThat(rows(server.load("t"))).containsExactly("1|b", "3|a");
    }

    @Test
    void theCommitOfAProcessThatHasEndedMayLandDuringItsReplay() throws Exception {
        TableDefinition table = define(server.options(), KEYED);
        AtomicReference<UpdateTableRequest> late = new AtomicReference<>();
        server.commits.add((request, response) -> {
            server.commitStatus = 504;
            late.set(request);
            refuse(response, 504);
        });
        try (TestSink ended = new TestSink(table).resume("p")) {
            var unused = ended.writeAndCommit(List.of(row(1, "a")));
            Await.until("the commit was sent", () -> late.get() != null);
        }
        server.commits.add((request, response) -> {
            server.apply("t", late.get());
            refuse(response, 409);
        });
        server.commitStatus = 0;
        try (TestSink sink = new TestSink(table).resume("p")) {
            sink.commit(row(1, "a"));
        }
        assertThat(server.commits).isEmpty();
        assertThat(rows(server.load("t"))).containsExactly("1|a");
    }

    /** Another writer replaces the row, in a new file, while this commit is on its way. */
    @Test
    void deletesAreFoundAgainAfterAConflict() throws Exception {
        TableDefinition table = define(server.options(), KEYED, "key", "id");
        try (TestSink sink = new TestSink(table).resume("one");
                TestSink other = new TestSink(table).resume("other")) {
            sink.commit(row(1, "a"), row(2, "a"), row(3, "a"));
            server.commits.add((request, response) -> {
                try {
                    other.commit(updateAfter(1, "theirs"), updateAfter(2, "theirs"));
                } catch (Exception e) {
                    throw new IOException(e);
                }
                refuse(response, 409);
            });
            sink.commit(updateAfter(1, "ours"));
        }
        assertThat(rows(server.load("t"))).containsExactly("1|ours", "2|theirs", "3|a");
        assertThat(TestTables.files(folder, ".parquet"))
                .as("3 data files and 2 delete files")
                .hasSize(5);
    }

    /** As Iceberg's own reader finds them. */
    private List<Integer> numbers(String table) throws IOException {
        return rows(server.load(table)).stream().map(Integer::valueOf).sorted().toList();
    }
}
