package io.millrace.engine.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.millrace.data.Batch;
import io.millrace.data.Limits;
import io.millrace.data.LongColumn;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SplitOutput;
import io.millrace.engine.epoch.EpochRecord;
import io.millrace.engine.epoch.SplitName;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class SourceFeedsTest {
    /** One reader is far ahead; the loop needs a row of the other, which must not wait until there is room. */
    @Test
    void whatAnEpochNeedsAgainFindsRoom() throws Exception {
        SourceFeeds feeds = new SourceFeeds();
        feeds.addReader(0);
        feeds.addReader(0);
        SplitOutput fast = feeds.output(0);
        SplitOutput slow = feeds.output(0);
        fast.open(List.of("fast"));
        slow.open(List.of("slow"));
        EpochRecord.Range needed = new EpochRecord.Range(new SplitName(0, "slow"), 0, 1);
        EpochRecord epoch = new EpochRecord(1, 0, List.of(), List.of(needed), List.of(), List.of(), List.of());
        assertThat(feeds.takeAgain(epoch)).isNull();

        fast.emit(batch("fast", Limits.SOURCE_QUEUE_ROWS));
        assertTimeoutPreemptively(Duration.ofSeconds(10), () -> slow.emit(batch("slow", 1)));
        assertThat(feeds.takeAgain(epoch)).hasSize(1);
    }

    private static SourceBatch batch(String split, int rows) {
        return SourceBatch.of(split, 0, rows, Batch.of(rows, new LongColumn(new long[rows], null, rows)));
    }

    /** Else an idle pipeline would run one epoch after the other. */
    @Test
    void tellsTheEndOfASourceOnce() {
        SourceFeeds feeds = new SourceFeeds();
        feeds.addSource(0); // it has no readers, so that it has ended
        feeds.addReader(1);

        assertThat(feeds.take(10).finishedSources()).containsExactly(0);

        SourceFeeds.Taken next = feeds.take(10);
        assertThat(next.isEmpty()).isTrue();
        assertThat(next.allFinished()).isFalse();
    }

    /** When both came with one epoch, nobody would learn what time it was at the end of the split. */
    @Test
    void aSplitEndsAfterItsLastRows() throws Exception {
        SourceFeeds feeds = new SourceFeeds();
        feeds.addReader(0);
        SplitOutput reader = feeds.output(0);
        reader.open(List.of("file"));
        reader.emit(batch("file", 1));
        reader.finish("file");

        SourceFeeds.Taken rows = feeds.take(10);
        assertThat(rows.batches()).hasSize(1);
        assertThat(rows.finishedSplits()).isEmpty();
        assertThat(feeds.take(10).finishedSplits()).containsExactly(new SplitName(0, "file"));
    }
}
