package io.millrace.engine.job;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.millrace.base.Json;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.recovery.Frontier;
import io.millrace.engine.run.PartName;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Gives the tasks of a job that starts without a checkpoint the {@link CarriedState} of one pipeline. */
public final class CarriedInput {
    private final CarriedState.Folder folder;
    private final int indexInWriter;
    private final Changes changes;
    private final JobPlan plan;
    private final int pipeline;

    /**
     * How the pipeline's place in the job differs from that in the writer. Sources are given by index.
     *
     * @param wasCandidate whether its tables have to be {@linkplain TableSwitch switched}
     * @param predecessor the index in the writer of the version that it replaces; null if there is none
     * @param newLinks the linked sources that have read their topics in the writer, and continue with a {@link LinkBacklog}
     * @param backlogs where the topics of switched tables ended for the sources that were linked to their previous versions
     */
    public record Changes(
            boolean wasCandidate,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Integer predecessor,

            Set<Integer> newLinks,
            Map<Integer, Frontier> backlogs) {
        public static final Changes NONE = new Changes(false, null, Set.of(), Map.of());
    }

    /** @param indexInWriter the pipeline's index in the job that has written the folder */
    public CarriedInput(CarriedState.Folder folder, int indexInWriter, Changes changes, JobPlan plan, int pipeline) {
        this.folder = folder;
        this.indexInWriter = indexInWriter;
        this.changes = changes;
        this.plan = plan;
        this.pipeline = pipeline;
    }

    /** Fills the store of a task of a stage, or of the tail. */
    public void read(int stage, BlobStore store) throws IOException {
        if (stage == plan.stageCount()) {
            readJournals(Objects.requireNonNull(store.byLane().get(0)));
        } else if (plan.levelIn(pipeline, stage) >= 0) {
            int place = CarriedState.placeOf(plan, pipeline, stage);
            boolean wasEmpty = place == 1 && changes.newLinks().containsAll(linkedSources());
            for (Map.Entry<Integer, Blobs> lane : store.byLane().entrySet()) {
                if (!wasEmpty) {
                    read(CarriedState.fileName(indexInWriter, place, lane.getKey()), (name, bytes, length) -> {
                        if (place > 0 || !changes.newLinks().contains(sourceOf(name))) {
                            lane.getValue().append(BlobNames.of(pipeline) + name, bytes, length);
                        }
                    });
                }
            }
            if (place == 1) {
                startBacklogs(store.byLane());
            }
        }
    }

    private Set<Integer> linkedSources() {
        return plan.linkedWriters(pipeline).keySet();
    }

    /** The source whose position a blob is, or to whose split it belongs; else -1. */
    private int sourceOf(String name) {
        String blob = BlobNames.of(pipeline) + name;
        if (blob.startsWith(BlobNames.sources(pipeline))) {
            return Integer.parseInt(blob.substring(BlobNames.sources(pipeline).length()));
        }
        return blob.startsWith(BlobNames.parts(pipeline))
                ? PartName.sourceIn(blob.substring(BlobNames.parts(pipeline).length()))
                : -1;
    }

    private void startBacklogs(Map<Integer, Blobs> lanes) throws IOException {
        for (int source : linkedSources()) {
            Blobs lane = lanes.get(plan.laneOfSource(pipeline, source));
            String blob = BlobNames.source(pipeline, source);
            if (lane != null && changes.newLinks().contains(source)) {
                lane.put(blob, Message.json(gatherSplits(source, lane)));
            } else if (lane != null && changes.backlogs().containsKey(source) && !lane.has(blob)) {
                lane.put(blob, Message.json(changes.backlogs().get(source)));
            }
        }
    }

    /** The splits of a source that was not linked are in any lane of stage 0. Returns its position. */
    private Frontier gatherSplits(int source, Blobs target) throws IOException {
        Map<Integer, ByteArrayOutputStream> positions = new TreeMap<>();
        for (int lane : plan.lanes()) {
            read(CarriedState.fileName(indexInWriter, 0, lane), (name, bytes, length) -> {
                String blob = BlobNames.of(pipeline) + name;
                if (blob.equals(BlobNames.source(pipeline, source))) {
                    positions
                            .computeIfAbsent(lane, first -> new ByteArrayOutputStream())
                            .write(bytes, 0, length);
                } else if (sourceOf(name) == source) {
                    target.append(blob, bytes, length);
                }
            });
        }
        List<Frontier> parts = new ArrayList<>();
        for (ByteArrayOutputStream json : positions.values()) {
            parts.add(Json.mapper().readValue(json.toByteArray(), Frontier.class));
        }
        return parts.isEmpty() ? Frontier.UNREAD : LaneFrontiers.merge(parts);
    }

    private void readJournals(Blobs tail) throws IOException {
        String own = CarriedState.journalsName(indexInWriter);
        if (changes.wasCandidate() || folder.has(own)) { // an earlier release has written none
            read(own, (name, bytes, length) -> tail.append(BlobNames.of(pipeline) + name, bytes, length));
        }
        if (changes.wasCandidate()) {
            tail.put(BlobNames.switching(pipeline), new byte[1]);
        }
        Integer predecessor = changes.predecessor();
        if (predecessor != null) {
            read(CarriedState.journalsName(predecessor), (name, bytes, length) -> {
                String file = (BlobNames.of(pipeline) + name)
                        .substring(BlobNames.journals(pipeline).length());
                tail.append(BlobNames.previousJournals(pipeline) + file, bytes, length);
            });
        }
    }

    private void read(String name, CarriedState.Pieces pieces) {
        try (InputStream file = folder.open(name)) {
            CarriedState.read(file, pieces);
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.IO,
                    "The state of " + plan.pipeline(pipeline).name() + " cannot be read from file " + name + " in "
                            + folder + ": " + (e instanceof EOFException ? "it is incomplete" : e.getMessage()),
                    "All TaskManagers must be able to read the folder for savepoints.",
                    e);
        }
    }
}
