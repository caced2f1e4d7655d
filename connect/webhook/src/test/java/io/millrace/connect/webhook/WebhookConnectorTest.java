package io.millrace.connect.webhook;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.millrace.data.BatchBuilder;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.TableDefinition;
import io.millrace.testkit.Await;
import io.millrace.testkit.ClosedPort;
import io.millrace.testkit.RecordedSplits;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class WebhookConnectorTest {
    private static final RowType TYPE = RowType.of(new LogicalType[] {new IntType()}, new String[] {"id"});

    private final List<String> requests = Collections.synchronizedList(new ArrayList<>());
    private final List<String> authorizations = Collections.synchronizedList(new ArrayList<>());
    private final List<Long> moments = Collections.synchronizedList(new ArrayList<>());
    private final List<DeadLetter> letters = new ArrayList<>();

    /** What to answer next; 200 when there is nothing more. */
    private final Queue<Integer> answers = new ArrayDeque<>();

    /** A row that the server cannot cope with; null if it copes with all. */
    private volatile @Nullable String refusedBody;

    private volatile @Nullable String retryAfter;

    private final CountDownLatch gate = new CountDownLatch(1);
    private HttpServer server;

    @BeforeEach
    void start() throws Exception {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            requests.add(exchange.getRequestMethod() + " "
                    + exchange.getRequestHeaders().getFirst("X-Team") + " "
                    + exchange.getRequestHeaders().getFirst("Content-Type") + " " + body);
            if (exchange.getRequestHeaders().containsKey("Authorization")) {
                authorizations.add(exchange.getRequestHeaders().getFirst("Authorization"));
            }
            if (exchange.getRequestURI().getPath().equals("/slow")) {
                try {
                    gate.await();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
            moments.add(System.nanoTime());
            Integer answer = refusedBody != null && body.equals(refusedBody) ? Integer.valueOf(500) : answers.poll();
            if (retryAfter != null && answer != null) {
                exchange.getResponseHeaders().add("Retry-After", retryAfter);
            }
            exchange.sendResponseHeaders(answer == null ? 200 : answer, -1);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        gate.countDown();
        server.stop(0);
    }

    private Map<String, String> options(String path) {
        Map<String, String> options = new HashMap<>();
        options.put("connector", "webhook");
        options.put("url", "http://127.0.0.1:" + server.getAddress().getPort() + path);
        options.put("retry.backoff", "1 ms");
        options.put("headers.X-Team", "risk");
        options.put("sink.skip-deletes", "true");
        return options;
    }

    @Test
    void sendsRowsThatAppear() throws Exception {
        deliver(options("/"), 1, 3);
        assertThat(requests)
                .containsExactly(
                        "POST risk application/json {\"id\":1}",
                        "POST risk application/json {\"id\":2}",
                        "POST risk application/json {\"id\":3}");
        assertThat(letters).isEmpty();
    }

    @Test
    void aQueryThatTakesRowsBackIsRefusedUnlessTheTableAcceptsThat() {
        Map<String, String> options = options("/");
        options.remove("sink.skip-deletes");
        TableDefinition keyed = new TableDefinition("t", "t", TYPE, List.of("id"), List.of(), options);
        Set<RowKind> updates = Set.of(RowKind.INSERT, RowKind.UPDATE_AFTER);
        WebhookConnector connector = new WebhookConnector();

        assertThatThrownBy(() -> sink(options)).hasMessageContaining("sends no deletions");
        assertThatThrownBy(() -> connector.createSink(
                        new SinkRequest(RecordedSplits.table(TYPE, options), TYPE, List.of(), updates)))
                .hasMessageContaining("without a key");
        connector.createSink(new SinkRequest(keyed, TYPE, List.of(), updates)).close();
    }

    @Test
    void withRetryAttemptsNoRefusalStopsThePipeline() throws Exception {
        Map<String, String> options = options("/");
        options.put("retry.attempts", "2");
        answers.add(404);
        deliver(options, 1, 2);
        assertThat(requests).hasSize(2);
        assertThat(letters).hasSize(1);
        assertThat(letters.get(0).reason()).isEqualTo("the server answered 404: Check 'url'.");
        assertThat(new String(letters.get(0).bytes(), StandardCharsets.UTF_8)).isEqualTo("{\"id\":1}");
    }

    @Test
    void givesUpAfterTheRetriesThatTheTableGives() throws Exception {
        Map<String, String> options = options("/");
        options.put("retry.attempts", "2");
        answers.addAll(List.of(500, 500, 500));
        deliver(options, 1, 2);
        assertThat(requests).hasSize(4);
        assertThat(letters)
                .extracting(DeadLetter::reason)
                .containsExactly("the server answered 500: given up after 3 attempts");
    }

    @ParameterizedTest
    @ValueSource(ints = {429, 500, 503})
    void aServerThatIsAwayForLongAndRecoversSlowlyLosesNoRow(int status) throws Exception {
        answers.addAll(Collections.nCopies(40, status));
        answers.addAll(List.of(200, status, status, 200, status));
        Map<String, String> options = options("/");
        options.put("retry.max-backoff", "2 ms");
        deliver(options, 1, 3);
        assertThat(requests).hasSize(46);
        assertThat(letters).isEmpty();
    }

    @Test
    void aRowThatTheServerFailsAtDoesNotStopTheOthers() throws Exception {
        refusedBody = "{\"id\":2}";
        deliver(options("/"), 1, 4);
        assertThat(letters)
                .extracting(DeadLetter::reason)
                .singleElement()
                .asString()
                .startsWith("the server answered 500");
        assertThat(requests)
                .contains(
                        "POST risk application/json {\"id\":1}",
                        "POST risk application/json {\"id\":3}",
                        "POST risk application/json {\"id\":4}");
    }

    @Test
    void anOutageKeepsTheOrderOfAKey() throws Exception {
        answers.addAll(Collections.nCopies(7, 502));
        RowType type = TestRows.rowType("id INT, step INT");
        TableDefinition table = new TableDefinition("t", "t", type, List.of("id"), List.of(), options("/"));
        try (Sink sink = new WebhookConnector()
                        .createSink(new SinkRequest(table, type, List.of(), Set.of(RowKind.INSERT)));
                SinkWriter writer = sink.createWriter()) {
            sink.open();
            writer.write(TestRows.batch(type, TestRow.row(1, 1), TestRow.row(1, 2), TestRow.row(1, 3)));
            sink.commit(1, List.of(writer.stage())).get();
        }
        assertThat(requests.subList(7, requests.size())).hasSize(3).isSorted();
    }

    @Test
    void waitsAsLongAsTheServerAsks() throws Exception {
        retryAfter = "1";
        answers.add(429);
        deliver(options("/"), 1, 1);
        assertThat(moments.get(1) - moments.get(0)).isGreaterThanOrEqualTo(TimeUnit.MILLISECONDS.toNanos(950));
    }

    @Test
    void anEpochIsDeliveredWhenItsRowsAre() throws Exception {
        try (Sink sink = sink(options("/slow"))) {
            sink.open();
            CompletableFuture<Void> delivered = write(sink, 1, 3);
            assertThat(delivered).isNotDone();
            gate.countDown();
            delivered.get();
            assertThat(requests).hasSize(3);
        }
    }

    @Test
    void aFullQueueHoldsThePipelineUpAndLosesNothing() throws Exception {
        Map<String, String> options = options("/slow");
        options.put("queue.rows", "5");
        try (Sink sink = sink(options)) {
            sink.open();
            CompletableFuture<Void> first = write(sink, 1, 4);
            CountDownLatch taken = new CountDownLatch(1);
            FutureTask<Void> second = new FutureTask<>(() -> {
                CompletableFuture<Void> delivered = write(sink, 5, 8);
                taken.countDown();
                return delivered.get();
            });
            Thread writer = new Thread(second);
            writer.start();
            Set<Thread.State> waiting = Set.of(Thread.State.WAITING, Thread.State.TIMED_WAITING);
            Await.until("the writer waits", () -> waiting.contains(writer.getState()) || second.isDone());
            assertThat(taken.getCount()).as("it waits for room in the queue").isOne();
            gate.countDown();
            first.get();
            second.get();
        }
        assertThat(requests).hasSize(8);
    }

    @Test
    void nobodyIsToldTheAddress() throws Exception {
        Map<String, String> options = options("/");
        options.put("retry.attempts", "1");
        try (ClosedPort nobody = new ClosedPort()) {
            options.put("url", "http://user:PASSWORD@" + nobody.address() + "/services/TOKEN?key=KEY");
            deliver(options, 1, 1);
        }
        assertThat(letters).hasSize(1);
        assertThat(letters.get(0).toString()).doesNotContain("TOKEN", "KEY", "PASSWORD", "127.0.0.1");
        options.put("url", "https//user:PASSWORD@127.0.0.1/TOKEN");
        assertThatThrownBy(() -> sink(options)).hasMessageNotContainingAny("TOKEN", "PASSWORD");
        options.put("url", "http://127.0.0.1/TO KEN");
        assertThatThrownBy(() -> sink(options)).hasMessageNotContainingAny("TO KEN");
        options.putAll(options("/"));
        options.put("headers.X-Secret", "SEC\nRET");
        assertThatThrownBy(() -> sink(options)).hasMessageNotContainingAny("SEC", "RET");
    }

    @Test
    void aUserInTheAddressIsSentAsAHeader() throws Exception {
        Map<String, String> options = options("/");
        options.compute("url", (name, url) -> url.replace("http://", "http://user:p%40ss@"));
        deliver(options, 1, 1);
        assertThat(authorizations).containsExactly("Basic dXNlcjpwQHNz");
    }

    @Test
    void refusesBadOptions() {
        Map<String, String> method = options("/");
        method.put("method", "GET");
        assertThatThrownBy(() -> sink(method))
                .isInstanceOf(MillraceException.class)
                .hasMessageContaining("method is 'GET'");
        Map<String, String> url = options("/");
        url.put("url", "127.0.0.1");
        assertThatThrownBy(() -> sink(url))
                .isInstanceOf(MillraceException.class)
                .hasMessageContaining("'url' is not a valid HTTP or HTTPS URL");
    }

    private Sink sink(Map<String, String> options) {
        return new WebhookConnector()
                .createSink(new SinkRequest(
                        RecordedSplits.table(TYPE, options), TYPE, List.of(), Set.of(RowKind.values())));
    }

    private void deliver(Map<String, String> options, int from, int to) throws Exception {
        try (Sink sink = sink(options)) {
            sink.open();
            write(sink, from, to).get();
            letters.addAll(sink.takeRefused());
        }
    }

    private static CompletableFuture<Void> write(Sink sink, int from, int to) throws Exception {
        BatchBuilder builder = new BatchBuilder(TYPE);
        builder.append(GenericRowData.ofKind(RowKind.DELETE, 99));
        for (int id = from; id <= to; id++) {
            builder.append(GenericRowData.ofKind(RowKind.UPDATE_AFTER, id));
        }
        try (SinkWriter writer = sink.createWriter()) {
            writer.write(builder.build());
            return sink.commit(1, List.of(Objects.requireNonNull(writer.stage())));
        }
    }
}
