package io.millrace.spill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.spill.MemoryBudget.Account;
import io.millrace.spill.MemoryBudget.Kind;
import io.millrace.spill.MemoryBudget.Owner;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
    private final MemoryBudget budget = new MemoryBudget(3_200);
    private final List<String> pressed = new ArrayList<>();

    private Account open(String name) {
        return budget.open(new Owner(Kind.PIPELINE, name, "join"), () -> pressed.add(name));
    }

    @Test
    void onlyTheLargestOwnersGiveWay() {
        Account large = open("large");
        Account small = open("small");
        large.report(3_000, 0, 0);
        assertThat(large.allowedBytes()).isEqualTo(Long.MAX_VALUE);

        small.report(700, 0, 0);
        assertThat(pressed).containsExactly("large");
        assertThat(large.allowedBytes()).isEqualTo(2_500);

        small.report(2_000, 0, 0);
        assertThat(List.of(large.allowedBytes(), small.allowedBytes())).containsOnly(1_600L);

        large.close();
        assertThat(small.allowedBytes()).isEqualTo(Long.MAX_VALUE);
        assertThat(budget.usage()).hasSize(1);
    }

    @Test
    void whatCannotMoveLeavesOthersAMinimum() {
        Account pinned = open("pinned");
        Account other = open("other");
        other.report(1_000, 0, 0);
        pinned.report(2_800, 2_800, 0);
        assertThat(other.allowedBytes()).isEqualTo(400);
        pinned.report(5_000, 5_000, 0);
        assertThat(other.allowedBytes()).isEqualTo(100);
        assertThat(pinned.allowedBytes()).isGreaterThan(5_000);
    }

    @Test
    void stateAtRestGivesWayToALoad() {
        Account resting = open("resting");
        Account loading = open("loading");
        resting.report(3_000, 0, 0);
        loading.report(2_500, 0, 0);

        loading.setLoading(true);
        assertThat(resting.allowedBytes()).isEqualTo(700);
        resting.report(700, 0, 0);
        assertThat(loading.allowedBytes()).isGreaterThan(2_500);

        resting.report(3_000, 0, 0);
        loading.setLoading(false);
        assertThat(loading.allowedBytes()).isEqualTo(1_600);
    }

    @Test
    void aLoadOnlyGetsWhatOthersHaveFreed() {
        Account late = open("late");
        Account loading = open("loading");
        late.report(3_000, 0, 0);
        loading.setLoading(true);

        loading.report(1_000, 0, 0);
        assertThat(late.allowedBytes()).isEqualTo(2_200);
        assertThat(loading.allowedBytes()).isEqualTo(600);

        late.report(2_200, 0, 0);
        assertThat(loading.allowedBytes()).isGreaterThan(1_000);
    }

    @Test
    void theMinimumsOfManyOwnersFitTheBudget() {
        List<Account> owners = Stream.generate(() -> open("view")).limit(100).toList();
        owners.forEach(owner -> owner.report(1_000, 0, 0));

        assertThat(owners.stream().mapToLong(Account::allowedBytes).sum()).isEqualTo(3_200);
    }

    @Test
    void stateMakesRoomForBytesInFlight() {
        MemoryBudget shared = new MemoryBudget(3_200, () -> 500);
        Account state = shared.open(new Owner(Kind.PIPELINE, "view", "join"), () -> {});
        try (MemoryPool.Lease rows = shared.waitingRows().lease()) {
            rows.add(200);
            state.report(3_000, 0, 0);

            assertThat(state.allowedBytes()).isEqualTo(2_500);
        }
    }

    @Test
    void theSettingIsASizeThatFitsTheHeap() {
        assertThat(MemoryBudget.parse("16 MB")).isEqualTo(16 << 20);
        assertThat(MemoryBudget.parse("4096")).isEqualTo(4_096);
        for (String wrong : List.of("0", "much", "-1m", "999999g")) {
            assertThatThrownBy(() -> MemoryBudget.parse(wrong)).hasMessageContaining(MemoryBudget.PROPERTY);
        }
    }
}
