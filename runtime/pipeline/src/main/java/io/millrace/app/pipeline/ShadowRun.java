package io.millrace.app.pipeline;

import io.millrace.base.FileTrees;
import io.millrace.data.Batch;
import io.millrace.data.ErrorCode;
import io.millrace.data.ExternalValues;
import io.millrace.data.MillraceException;
import io.millrace.engine.NativePipeline;
import io.millrace.engine.change.RefillPlan;
import io.millrace.engine.change.StateMapping;
import io.millrace.engine.change.StateMigration;
import io.millrace.engine.delivery.DeliveredFolder;
import io.millrace.engine.delivery.Destination;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.journal.Entries;
import io.millrace.engine.journal.JournalCodec;
import io.millrace.engine.journal.JournalEntry;
import io.millrace.engine.journal.RowDifference;
import io.millrace.engine.journal.RowJournal;
import io.millrace.engine.recovery.InputProgress;
import io.millrace.engine.recovery.StateFiles;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.recovery.StateLinks;
import io.millrace.engine.recovery.StoredProgress;
import io.millrace.engine.recovery.Transition;
import io.millrace.engine.run.Alignment;
import io.millrace.engine.run.Outputs;
import io.millrace.engine.run.PipelineSettings;
import io.millrace.engine.run.ShadowMemory;
import io.millrace.engine.run.StateSettings;
import io.millrace.planner.result.PlannedScript;
import io.millrace.serve.pipeline.ChangePlan;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.types.Row;
import org.apache.flink.util.StringUtils;
import org.jspecify.annotations.Nullable;

/**
 * Finds the rows in which two versions of a pipeline differ. Both run from forks of the current state up to the same positions, connected to
 * no sink, and their journals are compared. A table without a key is compared by its distinct rows.
 */
public final class ShadowRun implements AutoCloseable {
    private static final int SAMPLES = 5;
    private static final int SAMPLE_CHARS = 200;
    private static final long POLL_MILLIS = 20;
    private static final Duration SNAPSHOT_INTERVAL = Duration.ofSeconds(10);

    private final PipelineRuntime runtime;
    private final String pipeline;
    private final Path folder;
    private final List<String> tables;
    private final List<Transition.Skip> skips;
    private final InputProgress bound;
    private final long endNanos;

    /**
     * @param tables those to compare
     * @param limit how long both versions may take together
     */
    public ShadowRun(
            PipelineRuntime runtime, PipelineStates states, String pipeline, List<String> tables, Duration limit)
            throws IOException {
        this.runtime = runtime;
        this.pipeline = pipeline;
        this.folder = states.folder(pipeline, "shadow" + StateFolder.NEW);
        this.tables = tables;
        this.skips = states.skips(pipeline);
        this.endNanos = System.nanoTime() + limit.toNanos();
        FileTrees.delete(folder);
        StateLinks.linkNewest(states.folderOf(pipeline).orElseThrow(), folder.resolve("source"));
        this.bound = StoredProgress.read(folder.resolve("source")).last();
    }

    /**
     * One version.
     *
     * @param alignment says which of its sources are tables of the project
     */
    public record Side(
            PlannedScript script,
            StateMapping mapping,
            @Nullable Alignment alignment) {}

    /** The sources that a version has to read from their beginning to compute the tables. */
    public Set<String> rereadBy(Side side) {
        return refill(side).historySources(table -> !tables.contains(table));
    }

    public List<ChangePlan.Difference> compare(Side old, Side wanted) throws IOException, InterruptedException {
        try (ShadowMemory memory = ShadowMemory.forCopyOf(pipeline)) {
            run(old, "old", memory);
            run(wanted, "new", memory);
        }
        List<ChangePlan.Difference> differences = new ArrayList<>();
        for (String table : tables) {
            differences.add(compare(table, codec(old, table), codec(wanted, table)));
        }
        return differences;
    }

    private RefillPlan refill(Side side) {
        return RefillPlan.exact(side.mapping(), new RefillPlan.Tables() {
            @Override
            public RefillPlan.Need need(String table) {
                return tables.contains(table) ? RefillPlan.Need.ROWS : RefillPlan.Need.NOTHING;
            }

            @Override
            public boolean hasJournal(String table) {
                try {
                    return new RowJournal(
                                    StateFiles.of(folder.resolve("source")),
                                    table,
                                    side.mapping().from().layout(table))
                            .isComplete();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        });
    }

    private void run(Side side, String name, ShadowMemory memory) throws IOException, InterruptedException {
        List<Destination> destinations = tables.stream()
                .map(table -> new Destination(table, Destination.Kind.KEYED, Map.of(), List.of()))
                .toList();
        try (StateFolder source = PipelineStates.open(folder.resolve("source"), pipeline);
                StateFolder target = PipelineStates.open(folder.resolve(name), pipeline)) {
            StateMigration.fork(refill(side), source, target, destinations, skips, List.of());
        }
        Outputs outputs = new Outputs(
                destinations,
                new DeliveredFolder(folder.resolve(StateTransitions.DELIVERED)),
                new Outputs.WarmUp(Set.of(), () -> bound, true),
                () -> {});
        Graph graph = runtime.link(side.script());
        StateSettings state =
                new StateSettings(PipelineStates.open(folder.resolve(name), pipeline), SNAPSHOT_INTERVAL.toMillis());
        PipelineSettings settings = PipelineSettings.of(1, letters -> {})
                .withAlignment(side.alignment())
                .withState(state.withOutputs(outputs));
        try (NativePipeline run = NativePipeline.start(memory.name(), graph, settings)) {
            while (!run.await(POLL_MILLIS) && !(run.isWarm() && !run.isDelivering())) {
                if (System.nanoTime() - endNanos > 0) {
                    throw new MillraceException(ErrorCode.UNAVAILABLE, "the shadow run takes too long");
                }
            }
            run.stop();
            run.await();
        }
    }

    private static JournalCodec codec(Side side, String table) {
        GraphNode.SinkRows rows =
                side.mapping().to().graph().sinksOf(table).get(0).rows();
        return new JournalCodec(rows.type(), rows.identity());
    }

    private ChangePlan.Difference compare(String table, JournalCodec before, JournalCodec after) throws IOException {
        long added = 0;
        long removed = 0;
        long changed = 0;
        List<ChangePlan.Sample> samples = new ArrayList<>();
        try (RowDifference rows = new RowDifference(read("old", table, before), read("new", table, after))) {
            for (RowDifference.Change change = rows.next(); change != null; change = rows.next()) {
                long seen = change.before() == null ? ++added : change.after() == null ? ++removed : ++changed;
                if (seen <= SAMPLES) {
                    samples.add(new ChangePlan.Sample(text(change.before(), before), text(change.after(), after)));
                }
            }
        }
        return new ChangePlan.Difference(table, added, removed, changed, samples);
    }

    private Entries read(String side, String table, JournalCodec codec) throws IOException {
        return new RowJournal(StateFiles.of(folder.resolve(side)), table, codec.layout())
                .read(RowJournal.ALL, RowJournal.ALL);
    }

    private static @Nullable Map<String, @Nullable String> text(@Nullable JournalEntry entry, JournalCodec codec)
            throws IOException {
        if (entry == null) {
            return null;
        }
        Batch batch = codec.decode(List.of(entry));
        Row row = ExternalValues.row(batch, 0, codec.type());
        Map<String, @Nullable String> values = new LinkedHashMap<>();
        for (int i = 0; i < row.getArity(); i++) {
            String name = codec.type().getFieldNames().get(i);
            String value = row.getField(i) == null ? null : StringUtils.arrayAwareToString(row.getField(i));
            if (!name.startsWith("$")) {
                values.put(
                        name,
                        value == null || value.length() <= SAMPLE_CHARS
                                ? value
                                : value.substring(0, SAMPLE_CHARS) + "…");
            }
        }
        return values;
    }

    @Override
    public void close() {
        FileTrees.deleteQuietly(folder);
    }
}
