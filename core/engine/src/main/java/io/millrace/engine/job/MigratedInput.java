package io.millrace.engine.job;

import static java.util.Objects.requireNonNull;

import io.millrace.engine.change.NodeMatch;
import io.millrace.engine.change.PartMigration;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.recovery.Frontier;
import io.millrace.engine.run.InstanceId;
import io.millrace.engine.run.PartName;
import io.millrace.spill.SpillFolder;
import io.millrace.state.StateInput;
import io.millrace.state.StateOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gives the tasks of a stage the {@link CarriedState} of another version of a pipeline. Shards stay in their lanes, but may be on another level.
 * Splits can be in any lane, so each task that runs splits reads them all.
 */
final class MigratedInput {
    private final JobPlan plan;
    private final int pipeline;
    private final Migration migration;
    private final Graph from;
    private final Graph to;
    private final Files files;

    /** By source of the other version, what its lanes have. */
    private final Map<Integer, List<Frontier>> frontiers = new TreeMap<>();

    /** The files of the other version. */
    @FunctionalInterface
    interface Files {
        void read(int place, int lane, CarriedState.Pieces pieces);
    }

    MigratedInput(JobPlan plan, int pipeline, Migration migration, Files files) {
        this.plan = plan;
        this.pipeline = pipeline;
        this.migration = migration;
        this.from = plan.formerGraph(pipeline);
        this.to = plan.graph(pipeline);
        this.files = files;
    }

    /**
     * Called once.
     *
     * @param ends by source, its position if the other version was linked and had no backlog
     */
    void read(int stage, Map<Integer, Blobs> lanes, Map<Integer, Frontier> ends) throws IOException {
        int level = plan.levelIn(pipeline, stage);
        for (int place : placesFor(level)) {
            for (int lane : level == 0 ? plan.lanes() : lanes.keySet()) {
                migrate(place, lane, stage, lanes);
            }
        }
        for (NodeMatch match : migration.matches()) {
            if (to.nodes().get(match.to()) instanceof GraphNode.SourceNode
                    && plan.stageOfSource(pipeline, match.to()) == stage) {
                List<Frontier> parts = frontiers.get(match.from());
                Frontier frontier = parts == null ? ends.get(match.to()) : LaneFrontiers.merge(parts);
                if (frontier != null) {
                    new LaneFrontiers(plan, pipeline, lanes).save(Map.of(match.to(), frontier));
                }
            }
        }
    }

    /** See {@link CarriedState#placeOf}. */
    private Set<Integer> placesFor(int level) {
        Stream<Integer> places = level == 0
                ? from.sources().stream()
                        .map(source -> migration.linkedSources().contains(source.index()) ? 1 : 0)
                : migration.matches().stream()
                        .filter(match -> to.level(match.to()) == level && from.level(match.from()) > 0)
                        .map(match -> from.level(match.from()) + 1);
        return places.collect(Collectors.toCollection(TreeSet::new));
    }

    private void migrate(int place, int lane, int stage, Map<Integer, Blobs> lanes) throws IOException {
        try (BlobStore scratch = new BlobStore(plan.lanes().only(lane));
                SpillFolder spill = new SpillFolder()) {
            spill.cancelWaiting();
            Blobs old = requireNonNull(scratch.byLane().get(lane));
            files.read(place, lane, (name, bytes, length) -> old.append(BlobNames.of(pipeline) + name, bytes, length));
            for (GraphNode.SourceNode source : from.sources()) {
                Frontier own = new LaneFrontiers(plan, pipeline, scratch.byLane()).frontierOf(source.index());
                if (own != null) {
                    frontiers
                            .computeIfAbsent(source.index(), first -> new ArrayList<>())
                            .add(own);
                }
            }
            PartMigration parts = new PartMigration(
                    from,
                    to,
                    migration.matches(),
                    file -> old.file(BlobNames.files(pipeline), file).retain(),
                    spill,
                    List.of());
            for (String blob : old.names(BlobNames.parts(pipeline))) {
                StateInput in = new StateInput(old.open(blob));
                StateOutput part = parts.part(in.readByte(), in);
                if (part != null) {
                    write(part, lane, stage, lanes);
                    part.release();
                }
            }
        }
    }

    /** Does nothing if the part belongs to another task. */
    private void write(StateOutput part, int formerLane, int stage, Map<Integer, Blobs> lanes) throws IOException {
        StateInput in = part.toInput();
        PartName name = PartName.read(to, in.readByte(), in);
        InstanceId instance = name.instance();
        Blobs target = lanes.get(instance == null ? formerLane : plan.laneOf(pipeline, instance));
        if (target != null && plan.stageOf(pipeline, name) == stage) {
            for (StateOutput.Chunk chunk : part.chunks()) {
                target.append(BlobNames.parts(pipeline) + name, chunk.bytes(), chunk.length());
            }
            part.files().forEach(file -> target.putFile(BlobNames.files(pipeline), file));
        }
    }
}
