package io.millrace.connect.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.connect.Reread;
import io.millrace.connect.TableOptions;
import io.millrace.connect.feed.Feed;
import io.millrace.connect.feed.FeedEvent;
import io.millrace.connect.feed.FeedOutput;
import io.millrace.connect.feed.FeedTable;
import io.millrace.connect.kafka.KafkaFixture.Run;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.SourceCoverage;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.TableDefinition;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.apache.flink.table.types.logical.VarCharType;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What is read outside is in the log once, whatever ends in between. */
class FedConnectorTest extends KafkaSourceCase {
    private final Meter meter = new Meter();

    /** A meter that counts; who reads it can go on at any number, and fails now and then. */
    private static final class Meter extends FedConnector {
        final AtomicLong end = new AtomicLong(100);
        final AtomicInteger running = new AtomicInteger();
        final AtomicBoolean isBroken = new AtomicBoolean();
        final AtomicInteger failuresLeft = new AtomicInteger();
        final AtomicLong oldest = new AtomicLong();

        @Override
        public String identifier() {
            return "meter";
        }

        @Override
        protected Set<String> headers() {
            return Set.of("room");
        }

        @Override
        protected FeedTable read(TableOptions options) {
            return new FeedTable(Reading::new, false, Map.of("format", "json"));
        }

        private final class Reading implements Feed {
            @Override
            public void run(@Nullable String position, FeedOutput output) throws Exception {
                running.incrementAndGet();
                if (failuresLeft.getAndDecrement() > 0) {
                    throw new IllegalStateException("the meter is unreachable");
                }
                long next = position == null ? 0 : Long.parseLong(position);
                while (true) {
                    if (isBroken.get()) {
                        throw new MillraceException(ErrorCode.DATA, "the meter is broken", null, null);
                    }
                    if (next < oldest.get()) {
                        output.reportGap("readings before " + oldest + " have expired");
                        next = oldest.get();
                    }
                    List<FeedEvent> events = new ArrayList<>();
                    for (int i = 0; i < 10 && next < end.get(); i++) {
                        byte[] event = ("{\"id\": " + next + ", \"name\": \"n\"}").getBytes(StandardCharsets.UTF_8);
                        events.add(new FeedEvent(null, event, ++next, Map.of("room", "cellar")));
                    }
                    if (events.isEmpty()) {
                        Thread.sleep(5);
                        continue;
                    }
                    output.write(events, Long.toString(next));
                    if (next == 60) {
                        throw new IllegalStateException("the line is cut");
                    }
                }
            }

            @Override
            public Duration maxRetryPause() {
                return Duration.ofMillis(1);
            }

            @Override
            public void close() {
                running.decrementAndGet();
            }
        }
    }

    private static SourceRequest request(String topic) {
        return request(topic, Instant.EPOCH.toString());
    }

    private static SourceRequest request(String topic, String acceptedGap) {
        TableDefinition table = KafkaFixture.table(
                TYPE,
                List.of(),
                "connector",
                "meter",
                "log.topic",
                topic,
                "log.accepted-gap",
                acceptedGap,
                "properties.bootstrap.servers",
                broker.bootstrapServers());
        return KafkaFixture.withMetadata(table, List.of("room"), List.of(VarCharType.STRING_TYPE));
    }

    private Run run(String topic) throws Exception {
        return run(request(topic));
    }

    private Run run(SourceRequest request) throws Exception {
        return new Run(meter.createSource(request), request.producedType(), Map.of());
    }

    @Test
    void everythingIsThereOnceThoughTheLineIsCutAndTheProcessStartsAgain() throws Exception {
        try (Run first = run("meter-a")) {
            first.awaitRows(100);
        }
        assertThat(meter.running).hasValue(0);
        meter.end.set(150);
        try (Run second = run("meter-a")) {
            second.awaitRows(150);
            assertThat(second.rows())
                    .containsExactlyElementsOf(LongStream.range(0, 150)
                            .mapToObj(number -> "+I(" + number + ", n, cellar)")
                            .toList());
        }
    }

    @Test
    void aGapStopsEveryReaderThatHasNotAcceptedIt() throws Exception {
        try (Run first = run("meter-gap")) {
            first.awaitRows(100);
        }
        meter.oldest.set(120);
        meter.end.set(150);

        String time;
        try (Run second = run("meter-gap")) {
            MillraceException failure = (MillraceException) second.awaitFailure();
            assertThat(failure).hasMessageContaining("may lack events: readings before 120 have expired");
            time = String.valueOf(failure.hint()).replaceAll(".*'log.accepted-gap' = '(.*)'.*", "$1");
        }
        try (Run restarted = run("meter-gap")) {
            assertThat(restarted.awaitFailure()).hasMessageContaining("may lack events");
        }
        try (Run accepting = run(request("meter-gap", time)).awaitRows(130);
                Run joining = run("meter-gap")) {
            assertThat(joining.awaitFailure()).hasMessageContaining("may lack events");
            meter.end.set(160);
            accepting.awaitRows(140);
        }
    }

    @Test
    void aTableIsJudgedByItsOwnFeedAlone() throws Exception {
        SourceCoverage coverage;
        try (Run intact = run("millrace.feed.intact");
                Run expired = run("millrace.feed.expired")) {
            expired.awaitRows(100);
            intact.awaitRows(100);
            coverage = new SourceCoverage(intact.source().notes(intact.positions()), intact.positions(), List.of());
        }
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers()))) {
            admin.deleteRecords(Map.of(new TopicPartition("millrace.feed.expired", 0), RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();
        }
        TableDefinition intact = request("millrace.feed.intact").table();
        TableDefinition expired = request("millrace.feed.expired").table();

        assertThat(meter.sourceTopics(intact)).containsExactly("millrace.feed.intact");
        assertThat(meter.reread(intact, coverage, false)).isEqualTo(Reread.COMPLETE);
        assertThat(meter.reread(expired, null, false))
                .isEqualTo(new Reread.Incomplete("topic 'millrace.feed.expired' no longer has its oldest events"));
        assertThat(meter.reread(request("elsewhere").table(), coverage, false)).isInstanceOf(Reread.Incomplete.class);
    }

    /** The default pauses would add up to more than the deadline of the wait. */
    @Test
    void pausesBetweenAttemptsAreNoLongerThanTheFeedAllows() throws Exception {
        meter.failuresLeft.set(20);
        try (Run run = run("meter-d")) {
            run.awaitRows(100);
        }
        assertThat(meter.failuresLeft.get()).isNegative();
    }

    @Test
    void readersOfOneTableShareItsFeed() throws Exception {
        try (Run one = run("meter-b");
                Run other = run("meter-b")) {
            one.awaitRows(100);
            other.awaitRows(100);
            assertThat(meter.running.get()).isLessThanOrEqualTo(1);
        }
        assertThat(meter.running).hasValue(0);
    }

    @Test
    void whatWaitingDoesNotMendEndsThePipeline() throws Exception {
        meter.isBroken.set(true);
        try (Run run = run("meter-c")) {
            assertThat(run.awaitFailure()).hasMessageContaining("the meter is broken");
        }
    }
}
