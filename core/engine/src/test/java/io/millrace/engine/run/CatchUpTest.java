package io.millrace.engine.run;

import static io.millrace.testkit.TestRow.row;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.dataflow.InitialRead;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.SplitOutput;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.plan.OnError;
import io.millrace.testkit.TestRows;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** When a pipeline has read what its source had at the start. An hour passes between any two looks. */
class CatchUpTest {

    private final SourceFeeds feeds = new SourceFeeds();
    private final SplitOutput output = feeds.output(0);
    private InitialRead answer = InitialRead.UNKNOWN;
    private Map<String, Long> lag = Map.of();
    private long position;
    private long nowMillis;

    private CatchUp start(boolean isBounded) throws InterruptedException {
        Source source = new Source() {
            @Override
            public List<SourceReader> createReaders(Map<String, Long> positions) {
                return List.of();
            }

            @Override
            public InitialRead initialRead() {
                return answer;
            }

            @Override
            public Map<String, Long> lag() {
                return lag;
            }

            @Override
            public void close() {}
        };
        feeds.addReader(0);
        output.open(List.of("s"));
        GraphNode node = new GraphNode.SourceNode(0, 1, "Source", "t", source, null, isBounded, null);
        return new CatchUp(new Graph(List.of(node), OnError.DEAD_LETTER, Map.of()), feeds, nowMillis);
    }

    private void emit(long timestampMillis) throws InterruptedException {
        output.emit(new SourceBatch(
                "s",
                position,
                position + 1,
                TestRows.batch(TestRows.rowType("n BIGINT"), List.of(row(position))),
                List.of(),
                timestampMillis,
                timestampMillis));
        position++;
    }

    /** Runs an epoch of one row at most. */
    private boolean step(CatchUp catchUp) {
        nowMillis += TimeUnit.HOURS.toMillis(1);
        catchUp.look(feeds.take(1), 1, nowMillis, true);
        return catchUp.isInSight();
    }

    @Test
    void aBoundedSourceIsBehindUntilItEnds() throws Exception {
        CatchUp catchUp = start(true);
        assertThat(step(catchUp)).isFalse();
        emit(0);
        assertThat(step(catchUp)).isFalse();
        assertThat(step(catchUp)).isFalse();

        output.finish("s");
        feeds.readerDone(0, output);
        assertThat(step(catchUp)).isTrue();
    }

    @Test
    void whatIsQueuedWhenTheSourceIsDoneHasToBeTakenButNotWhatFollows() throws Exception {
        answer = InitialRead.INCOMPLETE;
        CatchUp catchUp = start(false);
        assertThat(step(catchUp)).isFalse();
        emit(0);
        emit(0);
        answer = InitialRead.COMPLETE;
        assertThat(step(catchUp)).isFalse();

        emit(0);
        assertThat(step(catchUp)).isTrue();
    }

    @Test
    void aTimestampInTheFutureProvesNothing() throws Exception {
        lag = Map.of("s", 5L);
        CatchUp catchUp = start(false);
        emit(Long.MAX_VALUE);
        assertThat(step(catchUp)).isFalse();

        lag = Map.of("s", 0L);
        assertThat(step(catchUp)).isTrue();
    }

    @Test
    void onlyAnUnboundedSourceThatCannotTellIsJudgedByTime() throws Exception {
        assertThat(step(start(false))).isTrue();
    }
}
