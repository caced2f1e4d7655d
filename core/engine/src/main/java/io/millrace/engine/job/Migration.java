package io.millrace.engine.job;

import io.millrace.data.Limits;
import io.millrace.engine.change.NodeMatch;
import io.millrace.engine.change.RefillPlan;
import io.millrace.engine.change.StateMapping;
import io.millrace.engine.recovery.Transition;
import io.millrace.engine.run.NodeCounters;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * How a pipeline takes the {@link CarriedState} of another version of it.
 *
 * @param matches the nodes that keep their state
 * @param linkedSources those of the other version, by index
 * @param fill null if the state is complete as it is
 */
public record Migration(
        List<NodeMatch> matches,
        Set<Integer> linkedSources,
        @Nullable Fill fill) {
    // About what one shard emits in an epoch of a fill.
    private static final long CHUNK_ROWS = 16_384;
    private static final long CHUNK_BYTES = 4L << 20;

    /** The first epochs of the job are a {@link Transition.Fill}. */
    public record Fill(int chunksPerShard, Set<String> emitting, Set<String> idle) {
        int epochs() {
            return Limits.SHARDS * chunksPerShard;
        }

        Transition.Fill after(long epoch) {
            return new Transition.Fill(
                    LongStream.rangeClosed(epoch + 1, epoch + epochs()).boxed().toList(),
                    chunksPerShard,
                    Set.of(),
                    emitting,
                    idle,
                    Set.of());
        }
    }

    /** The sources of the new version that take the state of a linked one. */
    public Set<Integer> formerlyLinked() {
        return matches.stream()
                .filter(match -> linkedSources.contains(match.from()))
                .map(NodeMatch::to)
                .collect(Collectors.toSet());
    }

    /** For a version that continues where the other one stops. */
    public static Migration continuing(StateMapping mapping, Set<Integer> linkedSources) {
        return new Migration(mapping.nodeMatches(), linkedSources, null);
    }

    /**
     * For a candidate.
     *
     * @param counters of the other version
     */
    public static Migration forking(RefillPlan refill, Set<Integer> linkedSources, List<NodeCounters> counters) {
        List<NodeMatch> matches = refill.kept().nodeMatches();
        Set<String> emitting = refill.emittingKeys();
        List<String> keys = refill.mapping().to().graph().keys();
        Set<Integer> oldEmitting = matches.stream()
                .filter(match -> emitting.contains(keys.get(match.to())))
                .map(NodeMatch::from)
                .collect(Collectors.toSet());
        long chunks = counters.stream()
                .filter(node -> oldEmitting.contains(node.index()))
                .mapToLong(node -> Math.max(node.stateRows() / CHUNK_ROWS, node.stateBytes() / CHUNK_BYTES))
                .sum();
        int perShard = (int) Math.min(Transition.Fill.MAX_CHUNKS, 1 + chunks / Limits.SHARDS);
        return new Migration(
                matches, linkedSources, emitting.isEmpty() ? null : new Fill(perShard, emitting, refill.idleKeys()));
    }
}
