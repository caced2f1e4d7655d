package io.millrace.app.foreign;

import io.millrace.planner.result.PlannedScript;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/** The {@link Drift} that a running project has found, for those who warn its readers. Thread-safe. */
public final class KnownDrift {
    private final Map<String, List<Drift>> byServer = new ConcurrentHashMap<>();

    /** Returns what is new. */
    List<Drift> set(String server, List<Drift> found) {
        List<Drift> before = Objects.requireNonNullElse(
                found.isEmpty() ? byServer.remove(server) : byServer.put(server, found), List.of());
        return found.stream().filter(drift -> !before.contains(drift)).toList();
    }

    /** That of the files which a script is made of. */
    public List<Drift> of(PlannedScript script) {
        return byServer.values().stream()
                .flatMap(List::stream)
                .filter(drift -> script.files().stream()
                        .map(file -> Path.of(file.name()))
                        .anyMatch(file -> drift.affected().stream().anyMatch(file::endsWith)))
                .toList();
    }
}
