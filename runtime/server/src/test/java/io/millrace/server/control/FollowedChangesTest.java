package io.millrace.server.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FollowedChangesTest {
    private static final List<String> JOB = List.of("views");
    private static final String SCHEMA = "schema";

    private final FollowedChanges changes = new FollowedChanges();
    private final Map<String, String> texts = new HashMap<>(Map.of(SCHEMA, "1", "views", "1", "other", "1"));
    private String running = "1 1";
    private boolean isRecorded;

    private boolean follows() {
        String wanted = texts.get(SCHEMA) + " " + texts.get("views");
        return changes.update(
                        Map.copyOf(texts),
                        Map.of(JOB, new FollowedChanges.Job(!running.equals(wanted), running, wanted)),
                        SCHEMA::equals,
                        job -> isRecorded)
                .contains(JOB);
    }

    private boolean followsAfter(String... changedFiles) {
        List.of(changedFiles).forEach(path -> texts.merge(path, "+", String::concat));
        return follows();
    }

    @Test
    void migrationsAreFollowedUntilTheJobHasThem() {
        assertThat(follows()).isFalse();
        assertThat(followsAfter(SCHEMA)).isTrue();
        assertThat(followsAfter("other")).isTrue();
        assertThat(followsAfter(SCHEMA)).isTrue();
        running = "1+ 1";
        assertThat(follows()).isTrue();
        running = "1++ 1";
        assertThat(follows()).isFalse();
    }

    @Test
    void anEditHoldsBackEarlierAndLaterMigrations() {
        assertThat(follows()).isFalse();
        assertThat(followsAfter(SCHEMA)).isTrue();
        assertThat(followsAfter("views")).isFalse();
        assertThat(followsAfter(SCHEMA)).isFalse();
    }

    @Test
    void anEditThatComesWithAMigrationWaits() {
        assertThat(follows()).isFalse();
        assertThat(followsAfter(SCHEMA, "views")).isFalse();
    }

    @Test
    void aNewLeaderFollowsOnlyWhatWasRecorded() {
        assertThat(followsAfter(SCHEMA)).isFalse();

        FollowedChangesTest restarted = new FollowedChangesTest();
        restarted.isRecorded = true;
        assertThat(restarted.followsAfter(SCHEMA)).isTrue();
    }
}
