package io.millrace.engine.job;

import io.millrace.base.Json;
import io.millrace.engine.recovery.Frontier;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Keeps the positions of a pipeline's splits in the {@link Blobs} of their lanes. */
final class LaneFrontiers {
    private final JobPlan plan;
    private final int pipeline;
    private final Map<Integer, Blobs> blobs;

    /** @param blobs by lane */
    LaneFrontiers(JobPlan plan, int pipeline, Map<Integer, Blobs> blobs) {
        this.plan = plan;
        this.pipeline = pipeline;
        this.blobs = blobs;
    }

    /** Null if the source has never been read. */
    @Nullable
    Frontier frontierOf(int source) throws IOException {
        List<Frontier> parts = new ArrayList<>();
        for (Blobs lane : blobs.values()) {
            if (lane.has(BlobNames.source(pipeline, source))) {
                try (InputStream json = lane.open(BlobNames.source(pipeline, source))) {
                    parts.add(Json.mapper().readValue(json, Frontier.class));
                }
            }
        }
        return parts.isEmpty() ? null : merge(parts);
    }

    /** The frontier of a source from those of its lanes; see {@link Source#restrictTo}. */
    static Frontier merge(List<Frontier> parts) {
        Frontier all = parts.stream().reduce(Frontier::then).orElseThrow();
        if (parts.stream().allMatch(part -> part.notes().equals(all.notes()))) {
            return all;
        }
        String notes = parts.stream()
                .flatMap(part -> part.notes().lines())
                .distinct()
                .map(line -> line + "\n")
                .collect(Collectors.joining());
        return new Frontier(all.positions(), all.lastEvents(), notes);
    }

    /** What a lane keeps of a frontier; null if it has nothing to do with the source. Every lane of a divided one has all notes. */
    static @Nullable Frontier inLane(JobPlan plan, int pipeline, int source, Frontier frontier, int lane) {
        if (!plan.isDivided(pipeline, source)) {
            return plan.laneOfSource(pipeline, source) == lane ? frontier : null;
        }
        return frontier.only(frontier.positions().keySet().stream()
                .filter(split -> plan.laneOfSplit(pipeline, source, split) == lane)
                .collect(Collectors.toSet()));
    }

    void remove(int source) {
        blobs.values().forEach(lane -> lane.remove(BlobNames.source(pipeline, source)));
    }

    void save(Map<Integer, Frontier> frontiers) {
        blobs.forEach((lane, own) -> frontiers.forEach((source, frontier) -> {
            Frontier part = inLane(plan, pipeline, source, frontier, lane);
            if (part != null) {
                own.put(BlobNames.source(pipeline, source), Json.bytes(part));
            }
        }));
    }
}
