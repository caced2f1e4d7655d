package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.Millrace;
import io.millrace.connect.Connector;
import io.millrace.connect.TableOptions;
import io.millrace.connect.feed.Feed;
import io.millrace.connect.feed.FeedEvent;
import io.millrace.connect.feed.FeedOutput;
import io.millrace.connect.feed.FeedTable;
import io.millrace.connect.flink.ConnectorTableFactory;
import io.millrace.connect.kafka.FedConnector;
import io.millrace.data.Batch;
import io.millrace.data.LongColumn;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.TableDefinition;
import io.millrace.testkit.MemorySink;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connectors that no other module knows by name get the same treatment as the built-in ones. */
@Tag("slow")
class NewConnectorTest {
    private static final List<MemorySink> SINKS = new CopyOnWriteArrayList<>();

    @TempDir
    private Path folder;

    @Test
    void aBoundedSourceCanBeQueriedAndSorted() throws Exception {
        try (Millrace millrace = Millrace.start(FlinkDialect.VARIABLES)) {
            millrace.execute("CREATE TABLE ledger (n BIGINT) WITH ('connector' = 'ledger')");
            assertThat(millrace.query("SELECT n FROM ledger ORDER BY n"))
                    .isEqualTo(List.of(Map.of("n", 1L), Map.of("n", 2L), Map.of("n", 3L)));
        }
    }

    @Test
    void aLookupTableDoesNotMakeAQueryUnbounded() throws Exception {
        try (Millrace millrace = Millrace.start(FlinkDialect.VARIABLES)) {
            millrace.execute("""
                    CREATE TABLE ledger (n BIGINT, id AS CAST(n AS INT), seen AS PROCTIME()) WITH ('connector' = 'ledger');
                    CREATE TABLE capitals (name STRING, id INT) WITH ('connector' = 'capitals');
                    """);
            assertThat(millrace.query("SELECT name FROM ledger l JOIN capitals FOR SYSTEM_TIME AS OF l.seen c"
                            + " ON c.id = l.id ORDER BY name"))
                    .isEqualTo(List.of(Map.of("name", "Helsinki"), Map.of("name", "Oslo")));
        }
    }

    @Test
    void aSinkThatSaysNothingAboutItselfGetsEachRowOnce() throws Exception {
        String script = CommandRun.file(folder, "load.sql", """
                CREATE TABLE numbers (n BIGINT) WITH ('connector' = 'datagen', 'number-of-rows' = '3');
                CREATE TABLE ledger (n BIGINT) WITH ('connector' = 'ledger');
                INSERT INTO ledger SELECT n FROM numbers;
                """);
        for (int start = 0; start < 2; start++) {
            CommandRun run = CommandRun.of(
                    "run", script, "--state", folder.resolve("state").toString());
            assertThat(run.exitCode()).as(run.err()).isZero();
        }
        assertThat(SINKS.stream().flatMap(sink -> sink.rows().stream())).hasSize(3);
    }

    @Test
    void aFeedGetsTheBrokerThatItNeeds() throws Exception {
        try (Millrace millrace = Millrace.start(FlinkDialect.VARIABLES)) {
            millrace.execute("CREATE TABLE gauge (n BIGINT) WITH ('connector' = 'gauge')");
            assertThat(millrace.query("SELECT n FROM gauge LIMIT 1")).isEqualTo(List.of(Map.of("n", 7L)));
        }
    }

    /** Reads the numbers 3, 1 and 2, and appends to {@link #SINKS}. */
    public static final class Ledger implements Connector {
        @Override
        public String identifier() {
            return "ledger";
        }

        @Override
        public boolean isBounded(TableDefinition table) {
            return true;
        }

        @Override
        public Source createSource(SourceRequest request) {
            new TableOptions(request.table()).checkAllRead();
            return new Source() {
                @Override
                public List<SourceReader> createReaders(Map<String, Long> positions) {
                    return List.of(output -> {
                        output.open(List.of("ledger"));
                        Batch rows = Batch.of(3, new LongColumn(new long[] {3, 1, 2}, null, 3));
                        output.emit(SourceBatch.of("ledger", 0, 3, rows));
                        output.finish("ledger");
                    });
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public Sink createSink(SinkRequest request) {
            new TableOptions(request.table()).checkAllRead();
            MemorySink sink = new MemorySink(request.consumedType());
            SINKS.add(sink);
            return sink;
        }
    }

    public static final class LedgerFactory extends ConnectorTableFactory {
        public LedgerFactory() {
            super(Ledger.class, Ledger::new);
        }
    }

    /** Feeds one event into the log. */
    public static final class Gauge extends FedConnector {
        @Override
        public String identifier() {
            return "gauge";
        }

        @Override
        protected FeedTable read(TableOptions options) {
            return new FeedTable(OneEvent::new, false, Map.of("format", "json"));
        }

        private static final class OneEvent implements Feed {
            @Override
            public void run(@Nullable String position, FeedOutput output) throws InterruptedException {
                byte[] event = "{\"n\": 7}".getBytes(StandardCharsets.UTF_8);
                output.write(List.of(new FeedEvent(null, event, 1, Map.of())), null);
                new CountDownLatch(1).await();
            }

            @Override
            public void close() {}
        }
    }

    public static final class GaugeFactory extends ConnectorTableFactory {
        public GaugeFactory() {
            super(Gauge.class, Gauge::new);
        }
    }
}
