package io.millrace.engine.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.millrace.data.Batch;
import io.millrace.data.BytesColumn;
import io.millrace.data.Limits;
import io.millrace.data.LongColumn;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SplitOutput;
import io.millrace.engine.align.Cut;
import io.millrace.engine.align.Member;
import io.millrace.engine.align.Timeline;
import io.millrace.engine.epoch.EpochRecord;
import io.millrace.engine.epoch.SplitName;
import io.millrace.spill.MemoryPool;
import io.millrace.testkit.Await;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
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
        assertTimeoutPreemptively(Await.LIMIT, () -> slow.emit(batch("slow", 1)));
        assertThat(feeds.takeAgain(epoch)).hasSize(1);
    }

    /** A transaction that changes one of many tables may use the memory that the others do not need. */
    @Test
    void aStepIsDividedOnlyWhenAllItsSplitsTogetherAreTooLarge() throws Exception {
        List<String> splits = IntStream.range(0, 50).mapToObj(i -> "table" + i).toList();
        SourceFeeds feeds = withStepLimit(20 << 20);
        feeds.addReader(0);
        SplitOutput reader = feeds.output(0);
        reader.open(splits);
        Cut cut = emptyCut();
        splits.forEach(split -> cut.limits().put(new SplitName(0, split), split.equals("table0") ? 100L : 0));
        Batch eightMegabytes = Batch.of(1 << 20, new LongColumn(new long[1 << 20], null, 1 << 20));

        for (int position = 0; position < 3; position++) {
            assertThat(feeds.takeToward(cut, 10, 10, split -> null)).isNull();
            reader.emit(SourceBatch.of("table0", position, position + 1, eightMegabytes));
        }

        SourceFeeds.Toward part = feeds.takeToward(cut, 10, 10, split -> null);
        assertThat(part.isComplete()).isFalse();
        assertThat(part.taken().batches()).isNotEmpty();
    }

    @Test
    void aSplitIsDroppedOnlyWhenAnEpochHasItsEnd() throws Exception {
        SourceFeeds feeds = new SourceFeeds();
        feeds.addReader(0);
        SplitOutput reader = feeds.output(0);
        reader.open(List.of("file", "next"));
        reader.emit(batch("file", 0));
        reader.finish("file");

        assertThat(feeds.take(10).batches()).hasSize(1);
        feeds.dropEnded();
        assertThat(feeds.take(10).finishedSplits()).containsExactly(new SplitName(0, "file"));
        feeds.dropEnded();

        assertThat(feeds.positions(0)).containsOnlyKeys("next");
    }

    @Test
    void pipelinesReadAheadWithinOnePool() throws Exception {
        MemoryPool pool = new MemoryPool(3 << 20);
        SourceFeeds first = new SourceFeeds(pool.lease());
        SourceFeeds second = new SourceFeeds(pool.lease());
        Batch twoMegabytes =
                Batch.of(1, BytesColumn.slices(new byte[2 << 20], new int[] {0}, new int[] {2 << 20}, null, 1));
        for (SourceFeeds feeds : List.of(first, second)) {
            feeds.addReader(0);
            SplitOutput reader = feeds.output(0);
            reader.open(List.of("a"));
            reader.emit(SourceBatch.of("a", 0, 1, twoMegabytes));
        }
        assertThat(first.feed(0).isFull()).isTrue();

        assertThat(second.take(1).batches()).hasSize(1);

        assertThat(first.feed(0).isFull()).isFalse();
    }

    private static SourceFeeds withStepLimit(int bytes) {
        System.setProperty("millrace.max-step-bytes", Integer.toString(bytes));
        try {
            return new SourceFeeds();
        } finally {
            System.clearProperty("millrace.max-step-bytes");
        }
    }

    private static Cut emptyCut() {
        return new Timeline(InstantSource.system())
                .join(new Member.Setup("p", Map.of(), Map.of(), "", (topic, schema) -> true, 10, () -> {}, Map::of))
                .next(List.of(), Set.of(), true);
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
