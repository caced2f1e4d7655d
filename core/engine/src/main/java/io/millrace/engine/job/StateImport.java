package io.millrace.engine.job;

import io.millrace.base.Json;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.VersionedSink;
import io.millrace.engine.align.Cut;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.journal.RowJournal;
import io.millrace.engine.recovery.Frontier;
import io.millrace.engine.recovery.PartKinds;
import io.millrace.engine.recovery.SettledState;
import io.millrace.engine.recovery.StateFiles;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.run.DataflowPosition;
import io.millrace.engine.run.InstanceId;
import io.millrace.engine.run.Lanes;
import io.millrace.engine.run.PartName;
import io.millrace.engine.run.ShardSplit;
import io.millrace.engine.run.SliceInput;
import io.millrace.engine.run.StateParts;
import io.millrace.spill.ColdStore;
import io.millrace.spill.LengthPrefixed;
import io.millrace.spill.SpillFile;
import io.millrace.spill.SpillFolder;
import io.millrace.state.StateInput;
import io.millrace.state.StateOutput;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Turns the state of a stopped pipeline into the {@link StateChunk}s that a job starts from. */
public final class StateImport {
    private static final long LOOK_MILLIS = 10;
    private static final long READ_LIMIT_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final JobPlan plan;
    private final int pipeline;
    private final Graph graph;
    private final SettledState state;

    public StateImport(JobPlan plan, int pipeline, SettledState state) {
        this.plan = plan;
        this.pipeline = pipeline;
        this.graph = plan.graph(pipeline);
        this.state = state;
    }

    /** Why the job could not continue from this state, as a clause; null if it could. It asks the sinks. */
    public @Nullable String obstacle() throws Exception {
        String own = state.obstacle();
        if (own != null) {
            return own;
        }
        for (GraphNode.SinkNode node : graph.sinks()) {
            if (graph.sinksOf(node.table()).get(0).index() == node.index() && isHidden(node)) {
                return "readers do not see its version of " + node.table() + " yet";
            }
        }
        return null;
    }

    private boolean isHidden(GraphNode.SinkNode node) throws Exception {
        try (Sink sink = plan.createSink(node)) {
            if (!(sink instanceof VersionedSink table)) {
                return false;
            }
            table.open();
            long unshown = state.transition().unshownThrough(node.table());
            return !state.lineage().id().equals(table.owner(state.lineage()))
                    || (unshown >= 0 && table.lastEpoch(state.lineage()) <= unshown);
        }
    }

    /** They become its {@link LinkBacklog}. */
    private boolean hasUnreadRows(TableLink link) throws InterruptedException {
        Source source = plan.createSource((GraphNode.SourceNode) graph.nodes().get(link.source()));
        Frontier from = state.sources().getOrDefault(link.source(), Frontier.UNREAD);
        SliceInput.Setup setup = new SliceInput.Setup(
                state.lineage().pipeline(),
                Map.of(link.source(), from),
                state.transition().skips(),
                0,
                () -> {});
        long deadline = System.nanoTime() + READ_LIMIT_NANOS;
        try (SliceInput input = new SliceInput(graph, Map.of(link.source(), source), setup)) {
            while (System.nanoTime() - deadline < 0) {
                if (input.ahead() != null) {
                    var unused = input.take(Cut.of(Map.of(), Set.of()));
                    if (input.discard()) {
                        return true;
                    } else if (input.unreadSources().isEmpty()) {
                        return false;
                    }
                }
                TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
            }
        }
        return true;
    }

    /** Where the state is, before any split. */
    public DataflowPosition position() throws IOException {
        return DataflowPosition.read(state.dataflowPart());
    }

    /** Why the state cannot be split into more shards, as a clause; null if it can. */
    public @Nullable String obstacleToSplit() throws IOException {
        List<String> found = new ArrayList<>();
        Optional.ofNullable(ShardSplit.obstacle(graph)).ifPresent(found::add);
        if (found.isEmpty()) {
            state.read((kind, part) ->
                    Optional.ofNullable(ShardSplit.obstacle(graph, kind, part)).ifPresent(found::add));
        }
        return found.isEmpty() ? null : found.get(0);
    }

    /** Hands over the chunks. If the plan gives the pipeline more shards than the state has, they are split. */
    public void write(Consumer<StateChunk> chunks) throws IOException, InterruptedException {
        writeJournals(chunks);
        for (GraphNode.SourceNode node : graph.sources()) {
            TableLink link = plan.linkTo(pipeline, node.index());
            if (link != null && !hasUnreadRows(link)) {
                continue;
            }
            Frontier frontier = state.sources().getOrDefault(node.index(), link == null ? null : Frontier.UNREAD);
            int stage = plan.stageOfSource(pipeline, node.index());
            for (int lane : plan.lanes()) {
                Frontier own =
                        frontier == null ? null : LaneFrontiers.inLane(plan, pipeline, node.index(), frontier, lane);
                if (own != null) {
                    try (OutputStream out = blob(stage, lane, BlobNames.source(pipeline, node.index()), chunks)) {
                        out.write(Json.bytes(own));
                    }
                }
            }
        }
        try (SpillFolder spill = new SpillFolder()) {
            spill.cancelWaiting();
            ShardSplit split = new ShardSplit(
                    graph, position(), plan.pipeline(pipeline).position().shards(), spill);
            state.read((kind, rest) -> {
                if (kind != PartKinds.DATAFLOW) {
                    write(kind, rest, split, spill, chunks);
                }
            });
        }
    }

    private void writeJournals(Consumer<StateChunk> chunks) throws IOException {
        StateFiles files = state.files();
        WriterLayout layout = WriterLayout.of(plan, pipeline);
        if (layout.writers() > 1) {
            for (int writer = 0; writer < layout.writers(); writer++) {
                int lane = layout.laneOf(writer);
                try (JournalParts own = new JournalParts(plan, pipeline, layout, writer)) {
                    own.add(files);
                    own.write(
                            position().epoch(),
                            name -> blob(plan.stageCount(), lane, BlobNames.journals(pipeline) + name, chunks));
                }
            }
            return;
        }
        List<String> prefixes =
                plan.journaledTables(pipeline).stream().map(RowJournal::prefix).toList();
        for (String name : files.names()) {
            if (prefixes.stream().anyMatch(name::startsWith) && !name.endsWith(StateFolder.NEW)) {
                try (InputStream in = files.read(name);
                        OutputStream out = blob(plan.tailStage(), 0, BlobNames.journals(pipeline) + name, chunks)) {
                    in.transferTo(out);
                }
            }
        }
    }

    private void write(byte kind, StateInput rest, ShardSplit split, SpillFolder spill, Consumer<StateChunk> chunks)
            throws IOException {
        StateOutput whole = StateOutput.of(out -> {
            out.writeByte(kind);
            rest.transferTo(out);
        });
        List<StateOutput> parts = split.split(whole, file -> state.openSpilled(file, spill));
        for (StateOutput part : parts) {
            write(part, part.files(), chunks);
            part.release();
        }
        if (parts.isEmpty()) {
            try (ColdStore store = ColdStore.in(spill)) {
                write(whole, PartKinds.isSpilled(kind) ? openFiles(whole, store, spill) : List.of(), chunks);
            }
        }
        whole.release();
    }

    /** The spilled files that a part names, which stay open with the store. */
    private List<SpillFile> openFiles(StateOutput part, ColdStore store, SpillFolder spill) throws IOException {
        StateInput in = part.toInput();
        byte kind = in.readByte();
        var unusedName = PartName.read(graph, kind, in);
        in.skipBytes(StateParts.INSTANCE_HEADER_BYTES);
        if (PartKinds.isCounting(kind)) {
            var unused = LengthPrefixed.read(in);
        }
        List<SpillFile> files = new ArrayList<>();
        store.restore(in, file -> {
            files.add(state.openSpilled(file, spill));
            return files.get(files.size() - 1);
        });
        return files;
    }

    private void write(StateOutput part, List<SpillFile> files, Consumer<StateChunk> chunks) throws IOException {
        StateInput in = part.toInput();
        PartName name = PartName.read(graph, in.readByte(), in);
        InstanceId instance = name.instance();
        int stage = plan.stageOf(pipeline, name);
        Lanes lanes = instance == null ? plan.lanes() : plan.lanes().only(plan.laneOf(pipeline, instance));
        for (int lane : lanes) {
            try (OutputStream out = blob(stage, lane, BlobNames.parts(pipeline) + name, chunks)) {
                part.toInput().transferTo(out);
            }
        }
        for (SpillFile file : files) {
            try (OutputStream out = blob(stage, lanes.first(), BlobNames.files(pipeline) + file.name(), chunks)) {
                file.copyTo(out);
            }
        }
    }

    private static OutputStream blob(int stage, int lane, String name, Consumer<StateChunk> chunks) {
        return StateChunk.divide((bytes, index) -> chunks.accept(new StateChunk(stage, lane, name, index, bytes)));
    }
}
