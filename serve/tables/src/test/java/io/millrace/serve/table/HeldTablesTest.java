package io.millrace.serve.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.spill.MemoryBudget;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A job that is reset has its tables held while their topics are emptied, which reloads them. */
class HeldTablesTest {
    private static final TableDescriptor VOTES = TableDescriptor.keyed(
            "held_votes", List.of(new TableColumn("song", "STRING NOT NULL")), List.of("song"), "served.votes");
    private static final Map<String, String> HELD = Map.of(VOTES.topic(), "retail");

    private final EmptyTopics topics = new EmptyTopics();
    private final ServedTables tables = new ServedTables(topics);

    static final class EmptyTopics implements TableTopics {
        Runnable whileEndsAreAsked = () -> {};

        @Override
        public void follow(ServedTable table) {}

        @Override
        public void unfollow(ServedTable table) {
            table.release();
        }

        @Override
        public CompletableFuture<Void> current(Collection<String> names) {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public Map<Integer, Long> ends(String topic, Duration timeout) {
            whileEndsAreAsked.run();
            return Map.of();
        }
    }

    @Test
    void aTableThatIsReloadedWhileItIsBeingHeldKeepsNoMemory() {
        topics.whileEndsAreAsked = tables.register(VOTES)::reload;

        tables.holdOnly(HELD);

        assertOnlyTheServedTableIsHeld();
    }

    @Test
    void aSecondReloadOfTheSameTableKeepsNoMemory() {
        tables.holdOnly(HELD);
        ServedTable first = tables.register(VOTES);

        first.reload();
        first.reload();

        assertOnlyTheServedTableIsHeld();
    }

    private void assertOnlyTheServedTableIsHeld() {
        assertThat(tables.find(VOTES.name()).orElseThrow().isHeld()).isTrue();
        tables.remove(VOTES.name());
        assertThat(MemoryBudget.ofProcess().usage())
                .noneMatch(usage -> usage.owner().name().equals(VOTES.name()));
    }
}
