package io.millrace.engine.job;

import io.millrace.base.AtomicFile;
import io.millrace.base.FileTrees;
import io.millrace.base.Json;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.journal.TemporaryFiles;
import io.millrace.engine.recovery.Frontier;
import io.millrace.engine.recovery.SettledState;
import io.millrace.engine.run.DataflowPosition;
import io.millrace.engine.run.GraphSlice;
import io.millrace.engine.run.PartName;
import io.millrace.spill.MemoryBudget;
import io.millrace.state.StateInput;
import io.millrace.state.StateOutput;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Collects the {@link StateChunk}s that a job hands back, and turns them into state folders. */
public final class StateExport implements AutoCloseable {
    private final JobPlan plan;
    private final Path spool;
    private final CarriedState.@Nullable Folder shared;

    /** By name and lane, the file of each blob. */
    private final NavigableMap<String, Map<Integer, Path>> files = new TreeMap<>();

    private int fileCount;
    private @Nullable TailCheckpoint end;

    /**
     * @param spool a new directory on the file system of the state folders; deleted on close
     * @param shared where the job may have written {@link ChunkFiles}
     */
    public StateExport(JobPlan plan, Path spool, CarriedState.@Nullable Folder shared) throws IOException {
        this.shared = shared;
        this.plan = plan;
        this.spool = spool;
        FileTrees.delete(spool);
        Files.createDirectories(spool);
    }

    /** Returns how many bytes of state it has taken. */
    public long add(byte[] bytes) throws IOException {
        long size = 0;
        for (StateChunk chunk : ChunkFiles.resolve(StateChunk.decode(ByteBuffer.wrap(bytes)), shared)) {
            add(chunk);
            size += chunk.bytes().length;
        }
        return size;
    }

    private void add(StateChunk chunk) throws IOException {
        if (chunk.blob().equals(BlobNames.CHECKPOINT)) {
            end = Json.mapper().readValue(chunk.bytes(), TailCheckpoint.class);
            return;
        }
        Path file = files.computeIfAbsent(chunk.blob(), first -> new TreeMap<>())
                .computeIfAbsent(chunk.lane(), first -> spool.resolve(String.valueOf(fileCount++)));
        Files.write(
                file, chunk.bytes(), chunk.index() == 0 ? StandardOpenOption.CREATE_NEW : StandardOpenOption.APPEND);
    }

    /** Whether the last chunk has come. */
    public boolean isComplete() {
        return end != null;
    }

    /** False if the job has never completed an epoch, so that the state which it was to start from is still right. */
    public boolean hasRun() {
        return Objects.requireNonNull(end).epoch() > 0;
    }

    /** Where the exported state of a pipeline is. */
    public DataflowPosition position(int pipeline) {
        return plan.pipeline(pipeline)
                .position()
                .after(Objects.requireNonNull(end).epoch(), end.clockMillis());
    }

    /** Writes the state folder of one pipeline. The job must have ended, since this asks where its tables do. */
    public void write(int pipeline, Path target) throws IOException {
        JobPipeline own = plan.pipeline(pipeline);
        Graph graph = plan.graph(pipeline);
        DataflowPosition position = position(pipeline);
        SortedMap<PartName, Supplier<StateOutput>> parts = new TreeMap<>(snapshotOrder(graph));
        for (Path file : firstCopies(BlobNames.parts(pipeline)).values()) {
            try (InputStream bytes = Files.newInputStream(file)) {
                StateInput in = new StateInput(bytes);
                parts.put(PartName.read(graph, in.readByte(), in), () -> StateOutput.of(out -> Files.copy(file, out)));
            }
        }
        Map<Integer, Frontier> sources = new TreeMap<>();
        for (GraphNode.SourceNode node : graph.sources()) {
            // A linked source has had all rows of its table, unless it has a backlog.
            boolean hasPosition = plan.linkTo(pipeline, node.index()) == null
                    || files.containsKey(BlobNames.source(pipeline, node.index()));
            sources.put(
                    node.index(), hasPosition ? stored(pipeline, node.index()) : plan.endOf(pipeline, node.index()));
        }
        addLinkedSplits(pipeline, position, sources, parts);
        List<Supplier<StateOutput>> all = new ArrayList<>(List.of(() -> position.toPart(graph)));
        all.addAll(parts.values());
        SettledState.write(
                target,
                new SettledState.Content(
                        own.lineage(),
                        graph.keys(),
                        position.epoch(),
                        sources,
                        all,
                        firstCopies(BlobNames.files(pipeline)),
                        own.skips()));
        if (own.writers() > 1) {
            mergeJournals(pipeline, target);
            return;
        }
        for (Map.Entry<String, Path> file :
                firstCopies(BlobNames.journals(pipeline)).entrySet()) {
            AtomicFile.sync(file.getValue());
            AtomicFile.rename(file.getValue(), target.resolve(file.getKey()));
        }
    }

    private void mergeJournals(int pipeline, Path target) throws IOException {
        String prefix = BlobNames.journals(pipeline);
        WriterLayout layout = WriterLayout.of(plan, pipeline);
        try (JournalParts parts = JournalParts.whole(plan, pipeline)) {
            for (int writer = 0; writer < layout.writers(); writer++) {
                try (TemporaryFiles part = new TemporaryFiles()) {
                    for (String blob :
                            files.subMap(prefix, prefix + Character.MAX_VALUE).keySet()) {
                        Path file = Objects.requireNonNull(files.get(blob)).get(layout.laneOf(writer));
                        if (file != null) {
                            try (OutputStream out = part.append(blob.substring(prefix.length()))) {
                                Files.copy(file, out);
                            }
                        }
                    }
                    parts.add(part);
                }
            }
            List<Path> written = new ArrayList<>();
            parts.write(position(pipeline).epoch(), name -> {
                written.add(target.resolve(name));
                return Files.newOutputStream(target.resolve(name));
            });
            for (Path file : written) {
                AtomicFile.sync(file);
            }
        }
    }

    /** Splits first, then level by level, and an exchange before its receivers. */
    private static Comparator<PartName> snapshotOrder(Graph graph) {
        return Comparator.<PartName>comparingInt(name -> name.level(graph))
                .thenComparingInt(PartName::node)
                .thenComparing(PartName::instance, Comparator.nullsFirst(Comparator.naturalOrder()))
                .thenComparingInt(PartName::place);
    }

    /** The blobs whose names have a prefix, by the rest of the name. */
    private Map<String, Path> firstCopies(String prefix) {
        Map<String, Path> found = new TreeMap<>();
        files.subMap(prefix, prefix + Character.MAX_VALUE)
                .forEach((name, byLane) -> found.put(
                        name.substring(prefix.length()),
                        byLane.values().iterator().next()));
        return found;
    }

    private Frontier stored(int pipeline, int source) throws IOException {
        List<Frontier> parts = new ArrayList<>();
        for (Path file :
                files.getOrDefault(BlobNames.source(pipeline, source), Map.of()).values()) {
            parts.add(Json.mapper().readValue(file.toFile(), Frontier.class));
        }
        return LaneFrontiers.merge(parts);
    }

    /** A job gives a linked source all rows in one split, but every partition with a position needs its instances. */
    private void addLinkedSplits(
            int pipeline,
            DataflowPosition position,
            Map<Integer, Frontier> sources,
            Map<PartName, Supplier<StateOutput>> parts) {
        GraphSlice.Setup setup = new GraphSlice.Setup(plan.pipeline(pipeline).name(), 0, 0, plan.lanes(), position);
        try (GraphSlice empty = new GraphSlice(
                plan.graph(pipeline), setup, MemoryBudget.ofProcess(), plan.newCodec(), (lane, record) -> {})) {
            sources.forEach((source, frontier) -> {
                if (plan.linkTo(pipeline, source) != null) {
                    frontier.positions().keySet().forEach(split -> empty.openSplit(source, split));
                }
            });
            for (GraphSlice.Part part : empty.parts()) {
                StateOutput bytes = part.bytes();
                parts.putIfAbsent(part.name(), () -> bytes);
            }
        }
    }

    @Override
    public void close() {
        FileTrees.deleteQuietly(spool);
    }
}
