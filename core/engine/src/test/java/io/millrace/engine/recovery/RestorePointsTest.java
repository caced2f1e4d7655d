package io.millrace.engine.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestorePointsTest {
    private static final long MINUTE = Duration.ofMinutes(1).toMillis();

    @TempDir
    private Path folder;

    private Path state() throws IOException {
        try (StateFolder state = StateFolder.open(folder.resolve("state"), "p");
                SnapshotWriter snapshot = new SnapshotWriter(state, 1, null)) {
            snapshot.finish();
            state.files().rename(StateFolder.newSnapshot(1), StateFolder.snapshot(1));
            return state.path();
        }
    }

    @Test
    void pointsThinOutWithAgeAndTheLastOfAVersionStays() throws IOException {
        Path state = state();
        RestorePoints points = new RestorePoints(folder.resolve("points"));
        for (long minute = 1; minute <= 150; minute++) {
            points.add(state, minute <= 77 ? "old" : "new", minute * MINUTE, Duration.ofHours(2), new RestoreBudget());
        }

        List<Long> minutes =
                points.list().stream().map(point -> point.millis() / MINUTE).toList();
        assertThat(minutes).hasSizeBetween(20, 24).contains(77L, 149L, 150L);
        assertThat(minutes.get(0)).isLessThanOrEqualTo(30);
        assertThat(minutes.get(1)).isGreaterThan(30);
        for (int i = 1; i < minutes.size(); i++) {
            assertThat(minutes.get(i) - minutes.get(i - 1)).isLessThanOrEqualTo(1 + (150 - minutes.get(i - 1)) / 2);
        }
        assertThat(StateFolder.hasSnapshot(points.list().get(0).folder())).isTrue();

        points.add(state, "new", 151 * MINUTE, Duration.ZERO, new RestoreBudget());
        assertThat(points.list()).isEmpty();
    }

    @Test
    void theLargeFilesOfAFirstLoadAreNotKeptForTheWholeRetention() throws IOException {
        Path state = state();
        RestorePoints points = new RestorePoints(folder.resolve("points"));
        RestoreBudget budget = new RestoreBudget();
        for (long minute : List.of(1L, 2L, 10L)) {
            points.add(state, "v", minute * MINUTE, Duration.ofDays(1), budget);
            try (RandomAccessFile sparse = new RandomAccessFile(
                    points.list().get(0).folder().resolve("large").toFile(), "rw")) {
                sparse.setLength(130 << 20);
            }
        }

        assertThat(points.list()).extracting(point -> point.millis() / MINUTE).containsExactly(2L, 10L);
    }

    @Test
    void allPipelinesShareOneBudget() throws IOException {
        RestoreBudget budget = new RestoreBudget();
        Path small = Files.createDirectory(folder.resolve("small"));
        Path large = Files.createDirectory(folder.resolve("large"));
        long gigabyte = 1L << 30;

        assertThat(budget.allowedBytes(large, 0, 100 * gigabyte)).isEqualTo(gigabyte / 16);
        assertThat(budget.allowedBytes(large, gigabyte / 8, 100 * gigabyte)).isEqualTo(5 * gigabyte / 8);

        assertThat(budget.allowedBytes(large, 4 * gigabyte, 100 * gigabyte)).isEqualTo(8 * gigabyte);
        assertThat(budget.allowedBytes(small, 0, 100 * gigabyte)).isEqualTo(gigabyte);
        assertThat(budget.allowedBytes(large, 4 * gigabyte, 100 * gigabyte)).isEqualTo(7 * gigabyte);
        assertThat(budget.allowedBytes(large, 4 * gigabyte, 0)).isEqualTo(4 * gigabyte);
    }

    @Test
    void aTransitionOfTheFirstFormatOpens() throws IOException {
        Files.writeString(folder.resolve("transition.json"), """
                {"format":1,"forkedAt":4,"heldThrough":{"hook":30},"skips":[{"split":"orders-0","from":7,"to":9}],
                 "fill":{"epochs":[5,6],"empty":["Sink t"],"emitting":["GroupAggregate"],"idle":["GroupAggregate"],"seeded":[]}}""");

        Transition transition = Transition.read(StateFiles.of(folder));

        assertThat(List.of(transition.heldThrough("hook"), transition.heldThrough("t")))
                .containsExactly(30L, 4L);
        assertThat(transition.skips()).containsExactly(new Transition.Skip("orders-0", 7, 9));
        assertThat(Objects.requireNonNull(transition.fill()).lastEpoch()).isEqualTo(6);
        assertThat(transition.fill().chunksPerShard()).isZero();
    }
}
