package io.millrace.engine.job;

import io.millrace.base.Json;
import io.millrace.engine.recovery.Frontier;
import io.millrace.engine.run.GraphSlice;
import io.millrace.engine.run.InstanceId;
import io.millrace.spill.SpillFile;
import io.millrace.state.StateInput;
import io.millrace.state.StateOutput;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Keeps the state of one slice in the {@link Blobs} of its lanes: its parts, their spilled files, and the positions of its splits. */
final class SliceState {
    private final JobPlan plan;
    private final int pipeline;
    private final Map<Integer, Blobs> blobs;

    /** By part, the blobs of the spilled files that it names. */
    private final Map<String, List<String>> filesOfPart = new HashMap<>();

    /** @param blobs by lane */
    SliceState(JobPlan plan, int pipeline, Map<Integer, Blobs> blobs) {
        this.plan = plan;
        this.pipeline = pipeline;
        this.blobs = blobs;
    }

    void restore(GraphSlice slice) throws IOException {
        for (Blobs lane : blobs.values()) {
            for (String name : lane.names(BlobNames.parts(pipeline))) {
                try (InputStream part = lane.open(name)) {
                    slice.restore(new StateInput(part), file -> lane.open(BlobNames.files(pipeline) + file));
                }
            }
        }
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

    void save(GraphSlice slice, Map<Integer, Frontier> frontiers) throws IOException {
        Set<String> current = new HashSet<>();
        for (GraphSlice.Part part : slice.parts()) {
            String name = BlobNames.parts(pipeline) + part.name();
            if (part.mayHaveChanged()) {
                save(name, part);
            }
            current.add(name);
            current.addAll(filesOfPart.getOrDefault(name, List.of()));
        }
        filesOfPart.keySet().retainAll(current);
        for (Map.Entry<Integer, Blobs> lane : blobs.entrySet()) {
            for (String prefix : List.of(BlobNames.parts(pipeline), BlobNames.files(pipeline))) {
                for (String name : lane.getValue().names(prefix)) {
                    if (!current.contains(name)) {
                        lane.getValue().remove(name);
                    }
                }
            }
            for (Map.Entry<Integer, Frontier> source : frontiers.entrySet()) {
                Frontier own = inLane(plan, pipeline, source.getKey(), source.getValue(), lane.getKey());
                if (own != null) {
                    lane.getValue().put(BlobNames.source(pipeline, source.getKey()), Message.json(own));
                }
            }
        }
    }

    /** The part of an exchange goes into every lane, since any range of them may become a slice. */
    private void save(String name, GraphSlice.Part part) throws IOException {
        InstanceId instance = part.name().instance();
        StateOutput bytes = part.bytes().get();
        try {
            for (Blobs lane : instance == null
                    ? blobs.values()
                    : List.of(Objects.requireNonNull(blobs.get(plan.laneOf(pipeline, instance))))) {
                lane.put(name, bytes);
                for (SpillFile file : bytes.files()) {
                    if (!lane.has(nameOf(file))) {
                        try (OutputStream out = lane.create(nameOf(file))) {
                            file.copyTo(out);
                        }
                    }
                }
            }
            filesOfPart.put(name, bytes.files().stream().map(this::nameOf).toList());
        } finally {
            bytes.release();
        }
    }

    private String nameOf(SpillFile file) {
        return BlobNames.files(pipeline) + file.name();
    }
}
