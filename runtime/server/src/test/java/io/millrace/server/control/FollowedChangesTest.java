package io.millrace.server.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FollowedChangesTest {
    private static final String JOB = "views";
    private static final String SCHEMA = "schema";

    private final FollowedChanges changes = new FollowedChanges();
    private final Map<String, String> texts = new HashMap<>(Map.of(SCHEMA, "1", "views", "1", "other", "1"));
    private String running = "1 1";
    private boolean wasFollowed;
    private boolean isFollowed;

    private boolean follows() {
        String wanted = texts.get(SCHEMA) + " " + texts.get("views");
        var job = new FollowedChanges.Job(!running.equals(wanted), running, wanted, wasFollowed, isFollowed);
        wasFollowed = changes.update(Map.copyOf(texts), Map.of(JOB, job), SCHEMA::equals)
                .contains(JOB);
        return wasFollowed;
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
    void anEditIsFollowedOnceACommandHasRecordedIt() {
        assertThat(followsAfter("views")).isFalse();
        isFollowed = true;
        assertThat(follows()).isTrue();
    }
}
