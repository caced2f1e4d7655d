package io.millrace.engine.job;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.millrace.base.Json;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.journal.TemporaryFiles;
import io.millrace.engine.recovery.Frontier;
import io.millrace.engine.run.PartName;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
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
     * @param backlogs where the topics of switched tables ended for the sources that were linked to their previous versions. With a
     *     migration, also for those that are linked no more
     * @param replacesTable whether its only table gets an empty topic in the switch
     * @param migration null if the state is that of its own version
     */
    public record Changes(
            boolean wasCandidate,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Integer predecessor,

            Set<Integer> newLinks,
            Map<Integer, Frontier> backlogs,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean replacesTable,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Migration migration) {
        public static final Changes NONE = new Changes(false, null, Set.of(), Map.of(), false, null);

        /** For a pipeline that takes the state of another version. */
        public static Changes of(Migration migration, Map<Integer, Frontier> backlogs) {
            return new Changes(false, null, Set.of(), backlogs, false, migration);
        }
    }

    /** @param indexInWriter the pipeline's index in the job that has written the folder */
    public CarriedInput(CarriedState.Folder folder, int indexInWriter, Changes changes, JobPlan plan, int pipeline) {
        this.folder = folder;
        this.indexInWriter = indexInWriter;
        this.changes = changes;
        this.plan = plan;
        this.pipeline = pipeline;
    }

    /** Fills the store of any task. */
    public void read(int stage, BlobStore store) throws IOException {
        Migration migration = changes.migration();
        if (stage >= plan.stageCount() && plan.pipeline(pipeline).isCandidate()) {
            return; // it fills its own journals
        } else if (stage == plan.tailStage()) {
            readTail(Objects.requireNonNull(store.byLane().get(0)));
        } else if (stage == plan.stageCount()) {
            WriterLayout layout = WriterLayout.of(plan, pipeline);
            for (int writer = 0; layout.writers() > 1 && writer < layout.writers(); writer++) {
                Blobs lane = store.byLane().get(layout.laneOf(writer));
                if (lane != null) {
                    readJournals(indexInWriter, layout, writer, lane, BlobNames.journals(pipeline));
                }
            }
        } else if (plan.levelIn(pipeline, stage) >= 0 && migration != null) {
            MigratedInput.Files files =
                    (place, lane, pieces) -> read(CarriedState.fileName(indexInWriter, place, lane), pieces);
            new MigratedInput(plan, pipeline, migration, files).read(stage, store.byLane(), changes.backlogs());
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
                lane.put(blob, Json.bytes(gatherSplits(source, lane)));
            } else if (lane != null && changes.backlogs().containsKey(source) && !lane.has(blob)) {
                lane.put(blob, Json.bytes(changes.backlogs().get(source)));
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

    /** The tail switches the tables, so it needs all their rows then. */
    private void readTail(Blobs tail) throws IOException {
        WriterLayout single = new WriterLayout(1, plan.lanes().total());
        if (changes.wasCandidate() || plan.pipeline(pipeline).writers() == 1) {
            readJournals(indexInWriter, single, 0, tail, BlobNames.journals(pipeline));
        }
        if (changes.wasCandidate()) {
            tail.put(BlobNames.switching(pipeline), Json.bytes(changes.replacesTable()));
        }
        Integer predecessor = changes.predecessor();
        if (predecessor != null) {
            readJournals(predecessor, single, 0, tail, BlobNames.previousJournals(pipeline));
        }
    }

    /** Gives a writer the rows of its keys, from the journals that a pipeline had in the previous job. */
    private void readJournals(int index, WriterLayout layout, int writer, Blobs target, String prefix)
            throws IOException {
        String ofTail = CarriedState.journalsName(index);
        if (!changes.wasCandidate() && !folder.has(ofTail)) {
            return; // an earlier release has written none
        }
        int earlier = writersIn(ofTail);
        List<String> names = earlier == 1
                ? List.of(ofTail)
                : IntStream.range(0, earlier)
                        .mapToObj(each -> CarriedState.journalsName(index, each))
                        .toList();
        if (earlier == layout.writers()) {
            readJournalFiles(names.get(writer), (file, bytes, length) -> target.append(prefix + file, bytes, length));
            return;
        }
        try (JournalParts parts = new JournalParts(plan, pipeline, layout, writer)) {
            for (String name : names) {
                try (TemporaryFiles part = new TemporaryFiles()) {
                    readJournalFiles(name, (file, bytes, length) -> {
                        if (!RowSpool.isFile(file)) {
                            try (OutputStream out = part.append(file)) {
                                out.write(bytes, 0, length);
                            }
                        }
                    });
                    parts.add(part);
                }
            }
            parts.write(
                    plan.pipeline(pipeline).position().epoch(),
                    file -> StateChunk.divide((bytes, number) -> target.append(prefix + file, bytes, bytes.length)));
        }
    }

    private int writersIn(String ofTail) {
        int[] writers = {1};
        read(ofTail, (name, bytes, length) -> {
            if (BlobNames.writers(pipeline).equals(BlobNames.of(pipeline) + name)) {
                writers[0] = Json.mapper().readValue(bytes, 0, length, Integer.class);
            }
        });
        return writers[0];
    }

    /** @param files gets the names of a journal's own files */
    private void readJournalFiles(String name, CarriedState.Pieces files) {
        String prefix = BlobNames.journals(pipeline);
        read(name, (piece, bytes, length) -> {
            String blob = BlobNames.of(pipeline) + piece;
            if (blob.startsWith(prefix)) {
                files.accept(blob.substring(prefix.length()), bytes, length);
            }
        });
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
