package io.millrace.engine.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.Json;
import java.io.IOException;
import java.io.InputStream;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a state folder needs to know, beyond its snapshots, because its state was derived from another one. Stored as JSON.
 *
 * @param forkedAt the last epoch that was copied from another lineage; no sink gets anything of it, or of earlier ones
 * @param heldThrough by table, the last epoch that was held back because another version had delivered its results
 * @param fill how new operators and tables get their rows; null if none do
 * @param skips events that are left out
 */
public record Transition(
        int format,
        long forkedAt,
        Map<String, Long> heldThrough,
        @Nullable Fill fill,
        List<Skip> skips) {
    private static final int FORMAT = 1;
    private static final String FILE = "transition.json";

    public static final Transition NONE = new Transition(FORMAT, 0, Map.of(), null, List.of());

    /**
     * Epochs without input, in which operators emit their results again. Nodes are named by their keys.
     *
     * @param epochs one for each chunk of each shard, shard by shard
     * @param chunksPerShard 0 in a fill of release c78e0081, which has one
     * @param empty the nodes that got no state, and so ignore the copied epochs
     * @param emitting the nodes that emit their results
     * @param idle the nodes that ignore those results
     * @param seeded the served tables to which an earlier release wrote the rows of their journals during the fill; empty in a new one
     */
    public record Fill(
            List<Long> epochs,
            int chunksPerShard,
            Set<String> empty,
            Set<String> emitting,
            Set<String> idle,
            Set<String> seeded) {
        public static final int MAX_CHUNKS = 4_096;

        public Fill withEpochs(List<Long> others) {
            return new Fill(others, chunksPerShard, empty, emitting, idle, seeded);
        }

        /** 0 if there is none. */
        public long lastEpoch() {
            return epochs.isEmpty() ? 0 : epochs.get(epochs.size() - 1);
        }
    }

    /** The events {@code [from, to)} of a split. */
    public record Skip(String split, long from, long to) {}

    public static Transition forked(long epoch, Fill fill, List<Skip> skips) {
        return new Transition(FORMAT, epoch, Map.of(), fill, skips);
    }

    public Transition withFill(@Nullable Fill other) {
        return new Transition(FORMAT, forkedAt, heldThrough, other, skips);
    }

    public Transition withSkips(List<Skip> others) {
        return new Transition(FORMAT, forkedAt, heldThrough, fill, others);
    }

    public Transition withHeld(Collection<String> tables, long epoch) {
        Map<String, Long> held = new TreeMap<>(heldThrough);
        tables.forEach(table -> held.put(table, epoch));
        return new Transition(FORMAT, forkedAt, held, fill, skips);
    }

    /** The last epoch of which a table gets nothing. */
    public long heldThrough(String table) {
        return Math.max(forkedAt, heldThrough.getOrDefault(table, 0L));
    }

    /**
     * A served table lacks rows of this lineage unless it has committed a later epoch than this one, because the commit of a difference was
     * begun, or a fill of an earlier release. -1 if there was neither.
     */
    public long unshownThrough(String table) {
        long seededThrough = fill != null && fill.seeded().contains(table) ? fill.lastEpoch() - 1 : -1;
        return Math.max(seededThrough, heldThrough.getOrDefault(table, -1L));
    }

    public static Transition read(StateFiles files) throws IOException {
        if (!files.names().contains(FILE)) {
            return NONE;
        }
        try (InputStream in = files.read(FILE)) {
            JsonNode json = Json.mapper().readTree(in);
            if (json.path("format").asInt() != FORMAT) {
                throw new IOException(FILE + " has a format that this release does not know");
            }
            return Json.mapper().treeToValue(json, Transition.class);
        }
    }

    /** It is on the disk when this returns. */
    public void write(StateFiles files) throws IOException {
        try (StateFiles.Growing file = files.create(FILE + StateFolder.NEW)) {
            file.write(Json.mapper().writeValueAsBytes(this));
            file.sync();
        }
        files.rename(FILE + StateFolder.NEW, FILE);
    }
}
