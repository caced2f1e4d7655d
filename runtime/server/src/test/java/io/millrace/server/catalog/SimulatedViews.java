package io.millrace.server.catalog;

import io.millrace.plan.OnChange;
import io.millrace.planner.result.PlannedScript;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The files, the input and the stored state of a simulated project's materialized views. It checks each change of a state against what the user has allowed. */
final class SimulatedViews {
    /** By pipeline. */
    final Map<String, Version> files = new TreeMap<>();

    /** By table. */
    final Map<String, State> states = new TreeMap<>();

    /** By pipeline, the table of its current version. */
    final Map<String, String> current = new TreeMap<>();

    /** By pipeline, the version that a rollback returns to. */
    final Map<String, Version> previous = new TreeMap<>();

    /** By pipeline, the version in its file that was rolled back, and the one that runs in its place. */
    final Map<String, List<Version>> rollbacks = new TreeMap<>();

    /** What the user has asked for, and what may not have happened yet. */
    final Set<Permit> permits = new HashSet<>();

    /** The oldest event that the input still has. */
    int earliest;

    /** Counts how often the input has been replaced. */
    int generation;

    /** @param setting changes no result */
    record Version(String table, int query, int setting) {
        static Version of(PlannedScript script) {
            return parse(script.sql());
        }

        static Version parse(String text) {
            return new Version(text.substring(0, 1), text.charAt(1) - '0', text.charAt(2) - '0');
        }

        PlannedScript script() {
            return new PlannedScript(
                    toString(), Map.of(), List.of(), List.of(), List.of(), Map.of(), List.of(), toString());
        }

        @Override
        public String toString() {
            return table + query + setting;
        }
    }

    /** @param from the oldest event that it includes */
    record State(String pipeline, Version version, int from, int generation) {}

    /** @param version null for a restart of any version */
    record Permit(String pipeline, @Nullable Version version, OnChange choice) {}

    Optional<State> stateOf(String pipeline) {
        return Optional.ofNullable(current.get(pipeline)).map(states::get);
    }

    Version wanted(String pipeline, Version ofFile) {
        List<Version> rollback = rollbacks.get(pipeline);
        return rollback != null && rollback.get(0).equals(ofFile) ? rollback.get(1) : ofFile;
    }

    /** Whether the table is that of another pipeline's current version. */
    boolean isTaken(String table, String pipeline) {
        return current.containsValue(table) && !table.equals(current.get(pipeline));
    }

    /** @param isKept whether it is made from the table's earlier state */
    void install(State next, boolean isKept, boolean isRestart) {
        String name = next.pipeline();
        State old = states.put(next.version().table(), next);
        boolean losesHistory = old != null && next.from() > old.from();
        boolean mixesQueries =
                old != null && isKept && old.version().query() != next.version().query();
        if ((losesHistory || mixesQueries)
                && !permits.contains(new Permit(name, next.version(), isKept ? OnChange.KEEP_STATE : OnChange.REBUILD))
                && !(isRestart && permits.contains(new Permit(name, null, OnChange.REBUILD)))) {
            throw new AssertionError(next + " replaces " + old + " without consent");
        }
        if (old != null && old.pipeline().equals(name) && !old.version().equals(next.version())) {
            previous.put(name, old.version());
        }
        current.values().remove(next.version().table());
        current.put(name, next.version().table());
    }
}
