package io.millrace.connect.commits;

import static io.millrace.connect.commits.ExportSchedule.AT_TICK;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ExportScheduleTest {
    private final ExportSchedule<String, Integer> schedule = new ExportSchedule<>();

    private static long millis(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }

    @Test
    void theFirstCommitAfterAPauseIsDueAtOnceAndLaterOnesShareATick() {
        schedule.add("a", 1, AT_TICK, millis(1_000));
        assertThat(schedule.take(millis(1_000), false).commits()).isEqualTo(Map.of("a", List.of(1)));
        schedule.ticked(millis(1_001), millis(1));
        assertThat(schedule.isEmpty()).isTrue();

        schedule.add("a", 2, AT_TICK, millis(1_010));
        schedule.add("b", 3, AT_TICK, millis(1_020));
        schedule.add("a", 4, AT_TICK, millis(1_030));
        assertThat(schedule.nextNanos()).isEqualTo(millis(1_201));
        assertThat(schedule.take(millis(1_200), false).commits()).isEmpty();
        assertThat(schedule.take(millis(1_201), false).commits())
                .isEqualTo(Map.of("a", List.of(2, 4), "b", List.of(3)));
    }

    @Test
    void ticksThatKeepCostingMuchBecomeRarer() {
        schedule.add("a", 1, AT_TICK, millis(100_000));
        schedule.ticked(0, millis(500));
        assertThat(schedule.nextNanos()).as("after one slow tick").isEqualTo(ExportSchedule.MIN_TICK_NANOS);
        schedule.ticked(0, millis(40));
        assertThat(schedule.nextNanos()).isEqualTo(millis(800));
        schedule.ticked(0, millis(900));
        schedule.ticked(0, millis(900));
        assertThat(schedule.nextNanos()).isEqualTo(ExportSchedule.MAX_TICK_NANOS);
    }

    @Test
    void aWriterWithAnIntervalIsExportedAloneAndItsMarkersFollowWithinASecond() {
        schedule.ticked(0, 0);
        schedule.add("lazy", 1, millis(5_000), 0);
        schedule.add("prompt", 2, 0, millis(10));
        ExportSchedule.Due<String, Integer> first = schedule.take(millis(10), false);
        assertThat(first.commits()).isEqualTo(Map.of("prompt", List.of(2)));
        assertThat(first.syncs()).isFalse();

        assertThat(schedule.nextNanos()).isEqualTo(millis(1_000));
        ExportSchedule.Due<String, Integer> second = schedule.take(millis(1_000), false);
        assertThat(second.commits()).isEmpty();
        assertThat(second.syncs()).isTrue();

        assertThat(schedule.nextNanos()).isEqualTo(millis(5_000));
        assertThat(schedule.take(millis(5_000), false).commits()).isEqualTo(Map.of("lazy", List.of(1)));
        assertThat(schedule.nextNanos()).as("for its marker").isEqualTo(millis(6_000));
    }

    @Test
    void commitsThatNobodyReadsWaitTogetherUnlessOneIsAskedFor() {
        schedule.add("a", 1, ExportSchedule.ON_DEMAND, 0);
        schedule.add("b", 2, ExportSchedule.ON_DEMAND, millis(3_000));
        schedule.add("c", 3, ExportSchedule.ON_DEMAND, millis(4_000));
        assertThat(schedule.take(millis(5_000), false).commits()).isEmpty();

        schedule.expedite("b");
        assertThat(schedule.take(millis(6_000), false).commits()).isEqualTo(Map.of("b", List.of(2)));
        assertThat(schedule.take(millis(9_000), false).commits()).isEmpty();
        assertThat(schedule.nextNanos()).isEqualTo(ExportSchedule.MAX_UNREAD_NANOS);
        assertThat(schedule.take(ExportSchedule.MAX_UNREAD_NANOS, false).commits())
                .isEqualTo(Map.of("a", List.of(1), "c", List.of(3)));
        assertThat(schedule.isEmpty()).isTrue();
    }
}
