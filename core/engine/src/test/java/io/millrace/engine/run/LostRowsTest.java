package io.millrace.engine.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.engine.recovery.StateFiles;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.plan.OnLostRows;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LostRowsTest {
    @TempDir
    private Path path;

    @Test
    void aLossIsDueUntilARefillHasEnded() throws IOException {
        try (StateFolder folder = StateFolder.open(path, "test")) {
            Files.writeString(
                    path.resolve("destinations.json"),
                    "{\"format\":1,\"identities\":{\"t\":{\"server\":\"a\"}},\"lost\":[]}");
            LostRows lost = open(folder);
            lost.watchOf("t", () -> true).identify("server", "a");
            lost.watchOf("t", () -> true).identify("new server", "x");
            assertThat(lost.isAnyDue()).isFalse();

            lost.watchOf("t", () -> true).identify("server", "b");
            assertThat(lost.beginRefill()).containsExactly("t");
            assertThat(open(folder).isAnyDue())
                    .as("after a crash during the refill")
                    .isTrue();

            lost.watchOf("t", () -> true).lost("it was rolled back");
            lost.endRefill();
            assertThat(open(folder).isAnyDue())
                    .as("after another loss during the refill")
                    .isTrue();

            assertThat(lost.beginRefill()).containsExactly("t");
            lost.endRefill();
            assertThat(open(folder).isAnyDue()).isFalse();
        }
    }

    @ParameterizedTest
    @EnumSource(OnLostRows.class)
    void aLossThatMayBeIntendedOutlastsAnEditUntilItIsDecided(OnLostRows decision, @TempDir Path earlier)
            throws IOException {
        Files.writeString(earlier.resolve("destinations.json"), """
        {"format":2,"identities":{"old":{"server":"a"}},"lost":[],"undecided":{"old":{"reason":"it is empty","noticedMillis":1}}}""");
        try (StateFolder folder = StateFolder.open(path, "test")) {
            open(folder).inherit("t", "old", StateFiles.of(earlier));
            assertThat(new LostRows(folder, Set.of("t"), decision, () -> {}).isAnyDue())
                    .isEqualTo(decision == OnLostRows.REFILL);

            LostRows later = open(folder);
            assertThat(later.problem() != null).isEqualTo(decision == OnLostRows.REPORT);
            later.watchOf("t", () -> true).identify("server", "b");
            assertThat(later.isAnyDue()).isTrue();
        }
    }

    private static LostRows open(StateFolder folder) throws IOException {
        return new LostRows(folder, Set.of("t"), OnLostRows.REPORT, () -> {});
    }
}
