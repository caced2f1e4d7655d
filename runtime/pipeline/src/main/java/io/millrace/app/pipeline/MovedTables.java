package io.millrace.app.pipeline;

import io.millrace.engine.delivery.Destination;
import io.millrace.planner.result.PlannedScript;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The destinations of a pipeline that another one has written since, so that its state no longer describes them.
 *
 * <p>A move concerns two manifests, but is decided by one: it is noted in that of the successor, and is valid from the moment at which that
 * names the noted version as the current one. The predecessors are marked afterwards, if need be by {@link PipelineStates#recover}.
 */
public final class MovedTables {
    private final PipelineStates states;
    private final String pipeline;
    private final PipelineFolder folder;

    public MovedTables(PipelineStates states, String pipeline) {
        this.states = states;
        this.pipeline = pipeline;
        this.folder = states.of(pipeline);
    }

    /** The same for every declaration of a destination, whatever its name. A served table is identified by its topic alone. */
    public static String identity(Destination destination) {
        Object place = "served".equals(destination.place().get("connector"))
                ? "served " + destination.place().get("topic")
                : new TreeMap<>(destination.place());
        return UUID.nameUUIDFromBytes(place.toString().getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    /** Their {@linkplain #identity identities}. */
    public Set<String> read() {
        return new TreeSet<>(folder.manifest().moved());
    }

    /**
     * Notes which destinations a version of this pipeline takes from others, in place of any earlier note.
     *
     * @param from by the pipeline that has written them so far; its own are ignored
     */
    public void expect(PlannedScript script, Map<String, List<Destination>> from) {
        Map<String, Set<String>> taken = new TreeMap<>();
        from.forEach((other, destinations) -> taken.put(other, identities(destinations)));
        taken.remove(pipeline);
        taken.values().removeIf(Set::isEmpty);
        recover();
        folder.update(manifest ->
                manifest.withMove(taken.isEmpty() ? null : new PipelineManifest.Move(states.id(script), taken)));
    }

    /** A version writes its destinations from now on: they are this pipeline's, and no longer those of its predecessors. */
    public void complete(PlannedScript script, Collection<Destination> destinations) {
        complete(states.id(script), identities(destinations));
    }

    /** Completes a move that is valid already. */
    void recover() {
        complete(folder.manifest().versions().current(), Set.of());
    }

    private void complete(String version, Set<String> written) {
        PipelineManifest.Move move = folder.manifest().move();
        Map<String, Set<String>> from = move != null && move.version().equals(version) ? move.from() : Map.of();
        Set<String> own = new TreeSet<>(written);
        from.forEach((predecessor, taken) -> {
            own.addAll(taken);
            if (states.pipelines().contains(predecessor)) {
                states.of(predecessor).update(manifest -> {
                    Set<String> moved = new TreeSet<>(manifest.moved());
                    moved.addAll(taken);
                    return manifest.withMoved(moved);
                });
            }
        });
        folder.update(manifest -> {
            Set<String> moved = new TreeSet<>(manifest.moved());
            moved.removeAll(own);
            return manifest.withMoved(moved).withMove(from.isEmpty() ? manifest.move() : null);
        });
    }

    private static Set<String> identities(Collection<Destination> destinations) {
        return destinations.stream().map(MovedTables::identity).collect(Collectors.toCollection(TreeSet::new));
    }
}
