package io.millrace.engine.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.epoch.EpochRecord;
import io.millrace.engine.epoch.SplitName;
import io.millrace.state.StateOutput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a pipeline finds after crashes and power failures. The simulation has found these situations first. */
class SavedStateTest {
    private static final List<String> NODES = List.of("Source orders", "Sink totals");
    private static final int SINK = 1;

    private final SimulatedDisk disk = new SimulatedDisk(new Chance(1), SimulatedDisk.Fault.NONE, () -> 0);

    private StateFolder open() throws IOException {
        return disk.open("shop", 0, 1);
    }

    /** Each epoch takes ten events of a split that the first one has found. */
    private static EpochRecord epoch(long epoch) {
        SplitName split = new SplitName(0, "orders-0");
        return new EpochRecord(
                epoch,
                epoch,
                epoch == 1 ? List.of(new EpochRecord.Opened(split, 0)) : List.of(),
                List.of(new EpochRecord.Range(split, 10 * (epoch - 1), 10 * epoch)),
                List.of(),
                List.of(),
                List.of());
    }

    /** A snapshot, after which {@code first} is the next epoch. */
    private static void save(StateKeeper keeper, long first) throws InterruptedException {
        Map<String, Long> positions = first == 1 ? Map.of() : Map.of("orders-0", 10 * (first - 1));
        StateKeeper.Snapshot snapshot = keeper.begin(first, Map.of(0, new Frontier(positions, Map.of(), "")));
        snapshot.add(StateOutput.of(out -> out.writeLong(first)));
        snapshot.finish(first - 1);
        snapshot.await();
    }

    private static SavedState find(StateFolder folder, long remembered, long end) {
        SavedState found =
                SavedState.find(folder, NODES, Map.of(SINK, remembered), (source, at) -> Map.of("orders-0", end));
        assertThat(found).isNotNull();
        return found;
    }

    private static List<Long> numbers(SavedState state) {
        return state.epochs().stream().map(EpochRecord::epoch).toList();
    }

    @Test
    void recordsOfAKilledProcessAreSafeOnceTheNextOneGoesOn() throws Exception {
        StateKeeper killed = new StateKeeper(open(), NODES, 1, 1, 0, Map.of(), false);
        save(killed, 1);
        for (long epoch = 1; epoch <= 5; epoch++) {
            assertThat(killed.record(epoch(epoch))).isTrue();
        }
        open();
        disk.loseWhatIsNotSafe();
        assertThat(numbers(find(open(), 0, 50))).containsExactly(1L, 2L, 3L, 4L, 5L);
    }

    @Test
    void aFolderWithoutItsSnapshotsIsNoNewOne() throws Exception {
        StateKeeper keeper = new StateKeeper(open(), NODES, 1, 1, 0, Map.of(), false);
        save(keeper, 1);
        keeper.record(epoch(1));
        disk.delete("snapshot-1");
        StateFolder left = open();
        assertThatThrownBy(() -> find(left, 0, 10)).hasMessageContaining("its snapshots are missing");
    }

    /** Epochs of lost events are not run again when others have come in their place, whatever happens in between. */
    @Test
    void whatIsLostStaysLost() throws Exception {
        StateKeeper keeper = new StateKeeper(open(), NODES, 1, 1, 0, Map.of(), false);
        save(keeper, 1);
        for (long epoch = 1; epoch <= 5; epoch++) {
            keeper.record(epoch(epoch));
        }
        SavedState found = find(open(), 5, 35);
        assertThat(numbers(found)).containsExactly(1L, 2L, 3L);
        assertThat(found.hasLost()).isTrue();
        assertThat(found.nextEpoch()).isGreaterThan(6);

        SavedState later = find(open(), 5, 1_000);
        assertThat(numbers(later)).containsExactly(1L, 2L, 3L);
        assertThat(later.hasLost()).isFalse();
        assertThat(later.nextEpoch()).isEqualTo(found.nextEpoch());
    }

    /** Their numbers come again, and then their state would be taken for that of the new ones. */
    @Test
    void aSnapshotOfLostEpochsDoesNotCountLater() throws Exception {
        StateKeeper keeper = new StateKeeper(open(), NODES, 1, 1, 0, Map.of(), false);
        save(keeper, 1);
        keeper.record(epoch(1));
        keeper.record(epoch(2));
        save(keeper, 3);
        assertThat(find(open(), 0, 20).firstEpoch()).isEqualTo(3);
        SavedState found = find(open(), 0, 15);
        assertThat(found.firstEpoch()).isEqualTo(1);
        assertThat(find(open(), 0, 1_000).firstEpoch()).isEqualTo(1);
    }

    @Test
    void aSourceThatFailsOnceCostsNoSnapshot() throws Exception {
        StateKeeper keeper = new StateKeeper(open(), NODES, 1, 1, 0, Map.of(), false);
        save(keeper, 1);
        keeper.record(epoch(1));
        keeper.record(epoch(2));
        save(keeper, 3);
        AtomicBoolean hasFailed = new AtomicBoolean();
        SavedState.Inputs failingOnce = (source, at) -> {
            if (!hasFailed.getAndSet(true)) {
                throw new MillraceException(ErrorCode.UNAVAILABLE, "the broker does not answer");
            }
            return Map.of("orders-0", 20L);
        };
        assertThatThrownBy(() -> SavedState.find(open(), NODES, Map.of(), failingOnce))
                .hasMessageContaining("the broker does not answer");
        assertThat(find(open(), 0, 20).firstEpoch()).isEqualTo(3);
    }

    /** A destination that does not remember would get again what it had long ago. */
    @Test
    void whatHasArrivedIsKnownAfterTwoCrashes() throws Exception {
        StateKeeper keeper = new StateKeeper(open(), NODES, 1, 1, 0, Map.of(), false);
        save(keeper, 1);
        keeper.record(epoch(1));
        keeper.record(epoch(2));
        StateKeeper second = new StateKeeper(open(), NODES, 1, 3, 0, Map.of(), false);
        second.arrived(2, List.of(), true);
        StateKeeper third = new StateKeeper(open(), NODES, 1, 3, 2, Map.of(), false);
        third.record(epoch(3));
        SavedState found = find(open(), 0, 1_000);
        assertThat(numbers(found)).containsExactly(1L, 2L, 3L);
        assertThat(found.arrived()).isEqualTo(2);
    }

    /** Else it would be taken when a power failure has taken results that came before it, and they would be missing. */
    @Test
    void aSnapshotKnowsWhatHadArrivedBeforeTheRestart() throws Exception {
        StateKeeper keeper = new StateKeeper(open(), NODES, 1, 1, 0, Map.of(), false);
        save(keeper, 1);
        keeper.record(epoch(1));
        keeper.record(epoch(2));
        keeper.arrived(2, List.of(SINK), true);
        StateKeeper next = new StateKeeper(open(), NODES, 1, 3, 2, Map.of(SINK, 2L), false);
        save(next, 3);
        SavedState found = find(open(), 1, 1_000);
        assertThat(found.firstEpoch()).isEqualTo(1);
        assertThat(numbers(found)).containsExactly(1L, 2L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whatDidNotFitOnTheDiskHoldsNothingUp(boolean isFirst) throws Exception {
        StateKeeper keeper = new StateKeeper(open(), NODES, 1, 1, 0, Map.of(), false);
        save(keeper, 1);
        if (!isFirst) {
            keeper.record(epoch(1));
        }
        disk.fill(true);
        long next = isFirst ? 1 : 2;
        assertThat(keeper.record(epoch(next))).isFalse();
        assertThat(keeper.waitingFor()).contains("No space left");
        save(keeper, next);
        assertThat(keeper.snapshotFailure()).contains("No space left");
        assertThat(keeper.queuedBytes()).isZero();
        disk.fill(false);
        assertThat(keeper.record(epoch(next))).isTrue();
        assertThat(numbers(find(open(), 0, 1_000))).contains(next);
    }

    @Test
    void aPipelineThatHasStoppedWritesNothingMore() throws Exception {
        StateKeeper keeper = new StateKeeper(open(), NODES, 1, 1, 0, Map.of(), false);
        keeper.close();
        assertThat(keeper.record(epoch(1))).isFalse();
        assertThat(disk.names()).doesNotContain("epochs-1");
    }

    @ParameterizedTest
    @CsvSource({"3, false", "4, true"})
    void aSinkWithResultsOfLostEventsIsMarked(long delivered, boolean isMarked) throws Exception {
        StateKeeper keeper = new StateKeeper(open(), NODES, 1, 1, 0, Map.of(), false);
        save(keeper, 1);
        for (long epoch = 1; epoch <= 5; epoch++) {
            keeper.record(epoch(epoch));
        }

        assertThat(find(open(), delivered, 35).lastEpoch()).isEqualTo(3);
        assertThat(open().files().names().contains("lost-input")).isEqualTo(isMarked);
    }

    @Test
    void aReplayStartsAtTheOldestSnapshotUnlessTheStateIsIdle(@TempDir Path path) throws Exception {
        try (StateKeeper keeper = new StateKeeper(StateFolder.open(path, "p"), NODES, 1, 1, 0, Map.of(), false)) {
            keeper.record(epoch(1));
            save(keeper, 2);
            keeper.record(epoch(2));
            save(keeper, 3);
            assertThat(StoredProgress.replayPositions(path, 0).values()).containsExactly(10L);
            assertThat(StoredProgress.replayPositions(path, Long.MAX_VALUE)).isEmpty();

            keeper.record(epoch(3));
            assertThat(StoredProgress.replayPositions(path, Long.MAX_VALUE).values())
                    .containsExactly(10L);
        }
    }
}
