package io.millrace.backbone;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class GroupSyncTest {
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Queue<Runnable> duringSync = new ArrayDeque<>();
    private final List<String> events = new ArrayList<>();
    private final GroupSync<String> groups = new GroupSync<>(tasks::add, log -> {
        events.add("sync " + log);
        while (!duringSync.isEmpty()) {
            duringSync.remove().run();
        }
        return !log.equals("broken");
    });

    private void request(String name, String... logs) {
        groups.after(List.of(logs), isSynced -> events.add(name + (isSynced ? " acknowledged" : " failed")));
    }

    @Test
    void requestsThatArriveDuringASyncShareTheNextOne() {
        request("first", "a");
        duringSync.add(() -> request("second", "a"));
        duringSync.add(() -> request("third", "a", "b"));
        assertThat(events).isEmpty();

        tasks.remove().run();

        assertThat(tasks).isEmpty();
        assertThat(events)
                .containsExactly(
                        "sync a",
                        "first acknowledged",
                        "sync a",
                        "second acknowledged",
                        "sync b",
                        "third acknowledged");
    }

    @Test
    void aFailedSyncFailsOnlyItsOwnRequests() {
        request("first", "a", "broken");
        request("second", "a");
        tasks.remove().run();
        request("third", "a");
        tasks.remove().run();

        assertThat(events)
                .containsExactly(
                        "sync a", "sync broken", "first failed", "second acknowledged", "sync a", "third acknowledged");
    }
}
