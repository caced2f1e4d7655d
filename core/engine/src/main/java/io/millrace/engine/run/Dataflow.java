package io.millrace.engine.run;

import io.millrace.data.Batch;
import io.millrace.data.Limits;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.EpochClock;
import io.millrace.dataflow.Operator;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.StagedOutput;
import io.millrace.engine.epoch.EpochRecord;
import io.millrace.engine.epoch.Watermarks;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphEdge;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.recovery.PartKinds;
import io.millrace.engine.recovery.SpilledFiles;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.recovery.Transition;
import io.millrace.engine.table.TableCursors;
import io.millrace.spill.MemoryBudget;
import io.millrace.state.StateInput;
import io.millrace.state.StateOutput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A running graph: all instances of all nodes. Runs one epoch at a time, on the caller's thread and the workers; reads no
 * source and delivers to no sink by itself, so that a coordinator, a test or a recovery can drive it alike.
 */
public final class Dataflow implements AutoCloseable {
    /** Epochs with fewer rows on a level run on one thread: a hand-over costs more than it saves. */
    private static final int MIN_ROWS_FOR_PARALLEL = 2_048;

    private Graph graph;
    private final Placement placement;
    private final Workers workers;
    private final Clock clock = new Clock();
    /** For the operators that follow the clock. */
    private final Clock viewClock = new Clock();

    private final LeftOutCounts leftOutCounts = new LeftOutCounts();
    private final MemoryShare memory;
    private final StateMemory stateMemory;
    private final KeptRows keptRows;
    private final EpochWatch watch;
    private final WatermarkRounds rounds;

    /** Whether the running epoch has several rounds. Its sinks then stage their rows once, after the last. */
    private boolean hasRounds;

    private RandomKey randomKey = RandomKey.create();
    private final Instances instances;
    private final StateParts parts;
    private final TableCursors tables;
    private final List<SinkTime> sinkTimes = new ArrayList<>();
    private final Set<Integer> endedSources = new TreeSet<>();
    private List<List<Task>> levels = new ArrayList<>();
    /** All of {@link #instances} in an array, which every epoch goes through. */
    private Instance[] all = {};

    /** Those of them that ask somebody outside. */
    private List<Instance> asking = List.of();

    /** The {@linkplain Instances#changes changes} that {@link #levels} includes. */
    private long plannedChanges = -1;

    private boolean keepsAnswers;
    private Set<String> tablesWithKeptRows = Set.of();

    /** By sink. */
    private volatile Map<Integer, NetChanges> netChanges = Map.of();

    /** Whether sinks get their rows only after the last level. A slice of a job leaves that to the job's checkpoints. */
    private final boolean mayWithhold;
    /** What the record of the next epoch says; null if it has none. */
    private @Nullable EpochRecord prepared;

    private EpochRecord.Output output = EpochRecord.Output.COMPLETE;
    /** Those of {@link #all} that write sinks. */
    private List<Instance> writers = List.of();

    private List<Instance> followingClock = List.of();
    private List<Instance> others = List.of();
    private @Nullable FillSchedule fill;

    /** The epoch after which the snapshot was begun that was restored. */
    private long restoredEpoch;

    /** The rows of a source that an epoch takes, in order. */
    public record Input(
            int source, String split, Batch rows, @Nullable SourceBatch events) {
        /** For rows whose events have no positions. */
        public Input(int source, String split, Batch rows) {
            this(source, split, rows, null);
        }
    }

    /**
     * What one sink has to deliver, in the order of its writers.
     *
     * @param rows what they were given, if that was {@linkplain #keepRowsOf asked for}
     */
    public record Staged(GraphNode.SinkNode sink, List<StagedOutput> outputs, List<Batch> rows) {
        /** A sink gets an epoch in one call: what is added comes before what it has already. */
        static void addAll(List<Staged> added, List<Staged> to) {
            for (Staged first : added) {
                List<StagedOutput> outputs = new ArrayList<>(first.outputs);
                List<Batch> rows = new ArrayList<>(first.rows);
                for (Staged other : List.copyOf(to)) {
                    if (other.sink.index() == first.sink.index()) {
                        outputs.addAll(other.outputs);
                        rows.addAll(other.rows);
                        to.remove(other);
                    }
                }
                to.add(new Staged(first.sink, outputs, rows));
            }
        }
    }

    /** How far event time has come at all writers of a sink. */
    public record SinkTime(GraphNode.SinkNode sink, long watermarkMillis) {}

    private static final class Clock implements EpochClock {
        private long epoch;
        private long processingTimeMillis = Long.MIN_VALUE;
        private boolean isLoadingTables;
        private boolean wakesIdleSplits;

        @Override
        public boolean wakesIdleSplits() {
            return wakesIdleSplits;
        }

        @Override
        public boolean isLoadingTables() {
            return isLoadingTables;
        }

        @Override
        public long epoch() {
            return epoch;
        }

        @Override
        public long processingTimeMillis() {
            return processingTimeMillis;
        }
    }

    /** @param workerCount threads that run an epoch, the caller's included */
    public Dataflow(String name, Graph graph, int workerCount) {
        this(name, graph, workerCount, Placement.WHOLE, Limits.SHARDS);
    }

    Dataflow(String name, Graph graph, int workerCount, Placement placement, int shards) {
        this.placement = placement;
        this.mayWithhold = placement.equals(Placement.WHOLE) && graph.revisesResults();
        this.memory = new MemoryShare(name);
        this.stateMemory = new StateMemory(name);
        this.keptRows = new KeptRows(stateMemory::newLastingStore);
        this.graph = graph;
        this.watch = new EpochWatch(
                graph.nodes().stream().map(GraphNode::name).toList(),
                stateMemory.folder()::disks,
                stateMemory::reportInFlight,
                System::nanoTime);
        this.rounds = new WatermarkRounds(graph);
        this.tables = new TableCursors(graph);
        this.workers = new Workers(name, workerCount);
        this.instances = new Instances(graph, placement, this::createInstance, stateMemory.batches());
        this.parts = new StateParts(graph, instances.byNode(), instances.exchanges());
        graph.sinks().forEach(sink -> sinkTimes.add(new SinkTime(sink, Watermarks.UNKNOWN)));
        try {
            instances.useShards(shards);
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    /** From the next epoch on, sinks get no row that the same epoch retracts again. */
    void sendNetChanges() {
        netChanges = graph.sinks().stream()
                .filter(sink -> NetChanges.areNeeded(graph, sink))
                .collect(Collectors.toMap(GraphNode::index, sink -> new NetChanges(sink.rows())));
    }

    /** Makes a split of a source known; its instances hold the watermark back from now on. */
    public void openSplit(int source, String split) {
        instances.openSplit(source, split);
    }

    /** The same for one that its pipeline has never read. */
    void openSplit(EpochRecord.Opened opened) {
        openSplit(opened.split().source(), opened.split().split());
        instances.ofSplit(opened.split().source(), opened.split().split()).startAt(opened.position());
    }

    /** Nothing more comes from a split. */
    public void finishSplit(int source, String split) {
        instances.finishSplit(source, split);
    }

    /** With the next epoch, after its rows, the watermark of a split moves to this time, unless it is past it. */
    public void advanceWatermark(int source, String split, long watermarkMillis) {
        instances.ofSplit(source, split).advanceWatermark(watermarkMillis);
    }

    /** No split will be added to a source. */
    public void finishSource(int source) {
        endedSources.add(source);
    }

    private Instance createInstance(int index, InstanceId id) {
        GraphNode node = graph.nodes().get(index);
        LeftOutRows leftOut = leftOutCounts.create(graph, index);
        Operator operator =
                placement.runs(graph, index, id) ? createOperator(node, leftOut) : new OperatorOfSplit(false);
        return new Instance(
                graph,
                node,
                id,
                operator,
                Graph.followsClock(node) ? viewClock : clock,
                () -> randomKey,
                leftOut,
                memory,
                watch,
                stateMemory.add(node, operator),
                () -> keepsAnswers,
                tables);
    }

    private Operator createOperator(GraphNode node, LeftOutRows leftOut) {
        if (node instanceof GraphNode.OperatorNode operator) {
            return operator.factory().create();
        } else if (node instanceof GraphNode.SinkNode sink) {
            return new OperatorOfSink(
                    sink.rows(),
                    sink.sink().createWriter(),
                    () -> tablesWithKeptRows.contains(sink.table()),
                    keptRows,
                    () -> netChanges.get(sink.index()),
                    stateMemory.batches(),
                    mayWithhold
                            ? () -> new WithheldRows(sink.rows(), stateMemory.batches(), stateMemory::newLastingStore)
                            : null,
                    () -> hasRounds,
                    leftOut);
        }
        return new OperatorOfSplit(((GraphNode.SourceNode) node).source().tagsSubstreams());
    }

    /**
     * Runs an epoch. When this throws, the state is lost and the dataflow must be closed.
     *
     * @param epoch its number
     * @param processingTimeMillis its clock; must not go back
     * @return what sinks have to deliver; sinks with nothing are left out
     */
    public List<Staged> runEpoch(long epoch, long processingTimeMillis, List<Input> inputs) {
        EpochRecord.Output recorded = prepared == null ? EpochRecord.Output.COMPLETE : prepared.output();
        return runEpoch(epoch, processingTimeMillis, inputs, () -> {}, () -> recorded);
    }

    /**
     * The same.
     *
     * @param coresToSpare told once when other threads may have a core without holding the epoch up. The first level has a
     *     task for each split and nothing to do for a worker that is done early; behind it there are many small tasks, and
     *     whoever has a core takes the next one.
     * @param decision asked when all operators have run
     */
    List<Staged> runEpoch(
            long epoch,
            long processingTimeMillis,
            List<Input> inputs,
            Runnable coresToSpare,
            Supplier<EpochRecord.Output> decision) {
        runLevels(epoch, processingTimeMillis, inputs, coresToSpare);
        leftOutCounts.update(graph, instances);
        EpochRecord.Output decided = decision.get();
        if (mayWithhold) {
            output = decided;
            runWriters();
        } else if (hasRounds) {
            writers.forEach(writer -> writer.output(EpochRecord.Output.COMPLETE));
        }
        endEpoch();
        return takeStaged();
    }

    private void runWriters() {
        List<Workers.Homed> due = new ArrayList<>();
        long rows = 0;
        for (int i = 0; i < writers.size(); i++) {
            Instance writer = writers.get(i);
            OperatorOfSink sink = Objects.requireNonNull(writer.sink());
            boolean releases = output != EpochRecord.Output.WITHHELD && sink.hasWithheldRows();
            if (releases || sink.newRows() > 0) {
                boolean takesAll = output == EpochRecord.Output.PARTIAL && takesLargeEpochs(writer);
                due.add(new Workers.Homed(i, () -> writer.output(takesAll ? EpochRecord.Output.COMPLETE : output)));
                rows += releases ? sink.withheldBytes() / Long.BYTES : sink.newRows();
            }
        }
        run(due, rows);
    }

    private boolean takesLargeEpochs(Instance writer) {
        return ((GraphNode.SinkNode) graph.nodes().get(writer.node().index()))
                .sink()
                .takesLargeEpochs();
    }

    /** What the last epoch has done with its results. */
    EpochRecord.Output output() {
        return output;
    }

    /** Whether sinks lack results of the epochs so far. */
    boolean isWithholding() {
        return output != EpochRecord.Output.COMPLETE;
    }

    /** The size of the withheld rows of the sinks that need their epochs in memory. */
    long withheldBytesForHeap() {
        return writers.stream()
                .filter(writer -> !takesLargeEpochs(writer))
                .mapToLong(writer -> Objects.requireNonNull(writer.sink()).withheldBytes())
                .sum();
    }

    /** Whether a row fails in an operator, so that the results are not the query's answer. */
    boolean hasUncomputedRows() {
        return leftOutCounts.isAnyUncomputed();
    }

    /** The first half of an epoch; rows for other slices are in their outboxes until {@link #endEpoch}. */
    void runLevels(long epoch, long processingTimeMillis, List<Input> inputs, Runnable coresToSpare) {
        if (processingTimeMillis < clock.processingTimeMillis) {
            throw new IllegalArgumentException("the clock of epoch " + epoch + " goes back");
        }
        setClock(epoch, processingTimeMillis);
        List<List<WatermarkRounds.Part>> divided = placement.equals(Placement.WHOLE)
                ? rounds.divide(inputs, processingTimeMillis)
                : List.of(inputs.stream().map(WatermarkRounds.Part::whole).toList());
        hasRounds = divided.size() > 1;
        enqueue(divided, 0);
        instances.removeEndedSplits();
        planTasksIfStale();
        if (fill != null && !fill.assign(epoch, all)) {
            fill = null;
        }
        int firstShared = Math.min(1, levels.size() - 1);
        for (int level = 0; level < levels.size(); level++) {
            if (level == firstShared) {
                coresToSpare.run();
            }
            runLevel(level);
        }
        for (int round = 1; round < divided.size(); round++) {
            clock.wakesIdleSplits = false; // the first round has woken them
            enqueue(divided, round);
            for (int level = 0; level < levels.size(); level++) {
                runLevel(level);
            }
        }
    }

    /** A split has rows in each round up to its last. */
    private void enqueue(List<List<WatermarkRounds.Part>> divided, int round) {
        for (WatermarkRounds.Part part : divided.get(round)) {
            splitOf(part).enqueue(part);
            splitOf(part).expectRows(false);
        }
        if (round + 1 < divided.size()) {
            divided.get(round + 1).forEach(part -> splitOf(part).expectRows(true));
        }
    }

    private Instance splitOf(WatermarkRounds.Part part) {
        return instances.ofSplit(part.input().source(), part.input().split());
    }

    void endEpoch() {
        stateMemory.batches().endEpoch();
        watch.endEpoch();
        stateMemory.relieve();
        leftOutCounts.update(graph, instances);
    }

    Instances instances() {
        return instances;
    }

    /** A caller that runs epochs itself has to attach and move them. */
    public TableCursors tables() {
        return tables;
    }

    EpochWatch watch() {
        return watch;
    }

    StateParts parts() {
        return parts;
    }

    /** For a {@link SliceLog}, which runs instances itself. */
    void setClock(long epoch, long processingTimeMillis) {
        watch.beginEpoch();
        clock.epoch = epoch;
        clock.processingTimeMillis = processingTimeMillis;
        viewClock.epoch = epoch;
        viewClock.processingTimeMillis = prepared == null ? processingTimeMillis : prepared.viewClockMillis();
        prepared = null;
    }

    void setWakesIdleSplits(boolean wakes) {
        clock.wakesIdleSplits = wakes;
    }

    void setLoadingTables(boolean isLoading) {
        clock.isLoadingTables = isLoading;
    }

    /** By table, how many rows an error leaves out of it after the last epoch; only tables that have such rows. From any thread. */
    public Map<String, Long> leftOutRows() {
        return leftOutCounts.byTable();
    }

    /** The same for the events that have become dead letters, and were not sent again with success. */
    public Map<String, Long> lostEvents() {
        return leftOutCounts.lostByTable();
    }

    /** The rows of the last epoch that could not be computed. */
    List<RejectedRow> takeRejected() {
        List<RejectedRow> rejected = new ArrayList<>();
        for (Instance instance : all) {
            rejected.addAll(instance.takeRejected());
        }
        return rejected;
    }

    /** The same as dead letters, for a caller that runs epochs itself and gave the last one these inputs. */
    public List<DeadLetter> takeDeadLetters(List<Input> inputs) {
        List<RejectedRow> rejected = takeRejected();
        if (rejected.isEmpty()) {
            return List.of();
        }
        List<SourceFeeds.TakenBatch> batches = inputs.stream()
                .map(input ->
                        new SourceFeeds.TakenBatch(input.source(), SourceBatch.of(input.split(), 0, 0, input.rows())))
                .toList();
        return new RejectedRows(graph).letters(rejected, batches);
    }

    /** Accounts for its state in another budget than that of the process. Called before the first epoch. */
    public void useBudget(MemoryBudget budget) {
        stateMemory.use(budget);
    }

    StateMemory stateMemory() {
        return stateMemory;
    }

    /** Spills beside the snapshots of a folder, so that files can be linked both ways. Called before anything is restored. */
    void spillBeside(StateFolder folder) {
        SpilledFiles files = folder.spilledFiles();
        files.attach(stateMemory.folder());
        files.project().ifPresent(tables::storeIn);
        parts.findFiles(name -> files.open(name, stateMemory.folder()));
    }

    /** Epochs may be run again: what the outside answers is kept from now on. */
    void keepAnswers() {
        keepsAnswers = true;
    }

    /** Has {@link Staged#rows} filled for these tables. */
    public void keepRowsOf(Set<String> tables) {
        tablesWithKeptRows = tables;
    }

    /** Returns what frees the {@link Staged#rows} of the epochs so far. */
    Runnable takeKeptRows() {
        return keptRows.endEpoch();
    }

    /** Runs the epochs of a fork as its transition says. */
    void follow(Transition transition) {
        fill = transition.fill() == null ? null : new FillSchedule(graph, transition.forkedAt(), transition.fill());
    }

    /** What the outside has answered in the last epoch. */
    List<EpochRecord.Answers> takeAnswers() {
        return StateParts.takeAnswers(asking);
    }

    /** Takes what the record of the next epoch says about splits and answers, and gives the rows for {@link #runEpoch}. */
    List<Input> prepare(EpochRecord epoch, List<SourceFeeds.TakenBatch> batches) {
        epoch.opened().forEach(this::openSplit);
        tables.beginEpoch();
        List<Input> inputs = new ArrayList<>();
        for (SourceFeeds.TakenBatch each : batches) {
            tables.advance(each.source(), each.batch());
            instances.countUndecodable(each);
            if (each.batch().rows() != null) {
                var unused = instances.ofSplit(each.source(), each.batch().split()); // it may get answers below
                inputs.add(new Input(
                        each.source(), each.batch().split(), each.batch().rows(), each.batch()));
            }
        }
        for (EpochRecord.SourceWatermark watermark : epoch.watermarks()) {
            instances.of(watermark.source()).forEach(split -> split.advanceWatermark(watermark.millis()));
            if (watermark.millis() == Watermarks.END_OF_INPUT) {
                finishSource(watermark.source()); // the pipeline that writes its table has finished
            }
        }
        epoch.finished().forEach(split -> finishSplit(split.source(), split.split()));
        epoch.endedSources().forEach(this::finishSource);
        clock.isLoadingTables = TableLoading.isMarked(epoch);
        clock.wakesIdleSplits = epoch.wakesIdleSplits();
        parts.giveAnswers(epoch.answers());
        prepared = epoch;
        return inputs;
    }

    /** From the next epoch on, rows go to the sinks of another graph of the same plan. */
    void writeTo(Graph other) {
        graph = graph.withSinks(node -> ((GraphNode.SinkNode) other.nodes().get(node.index())).sink());
        sinkTimes.clear();
        for (GraphNode.SinkNode node : graph.sinks()) {
            sinkTimes.add(new SinkTime(node, Watermarks.UNKNOWN));
            for (Instance instance : instances.of(node.index())) {
                Objects.requireNonNull(instance.sink())
                        .replaceWriter(node.sink().createWriter());
            }
        }
    }

    private void planTasksIfStale() {
        if (plannedChanges != instances.changes()) {
            instances.exchanges().forEach(Exchange::refreshSenders);
            levels = Task.byLevel(graph, instances::running);
            all = instances.byNode().stream()
                    .flatMap(ofNode -> ofNode.values().stream())
                    .toArray(Instance[]::new);
            asking = Arrays.stream(all)
                    .filter(instance -> instance.calls() != null)
                    .toList();
            writers = Arrays.stream(all)
                    .filter(instance -> instance.sink() != null)
                    .toList();
            Map<Boolean, List<Instance>> byClock =
                    Arrays.stream(all).collect(Collectors.partitioningBy(instance -> instance.clock() == viewClock));
            followingClock = byClock.getOrDefault(true, List.of());
            others = byClock.getOrDefault(false, List.of());
            plannedChanges = instances.changes();
        }
    }

    private void runLevel(int level) {
        for (Exchange exchange : instances.exchanges()) {
            if (graph.level(exchange.edge().to()) == level && placement.runs(level)) {
                updateWatermark(exchange);
            }
        }
        List<Workers.Homed> due = new ArrayList<>();
        long rows = 0;
        List<Task> tasks = levels.get(level);
        for (int i = 0; i < tasks.size(); i++) {
            Task task = tasks.get(i);
            if (task.isDue()) {
                due.add(new Workers.Homed(i, task));
                rows += task.pendingRows();
            }
        }
        run(due, rows);
    }

    private void run(List<Workers.Homed> due, long rows) {
        if (due.size() > 1 && rows >= MIN_ROWS_FOR_PARALLEL && workers.isParallel()) {
            workers.run(due);
        } else {
            due.forEach(each -> each.task().run());
        }
    }

    private void updateWatermark(Exchange exchange) {
        if (exchange.hasSenders()) {
            exchange.updateWatermark(() -> hasEnded(exchange.edge().from()));
        } else if (hasEnded(exchange.edge().from())) {
            exchange.end();
        }
    }

    /** Whether all sources before a node have ended. */
    private boolean hasEnded(int node) {
        GraphNode graphNode = graph.nodes().get(node);
        if (graphNode instanceof GraphNode.SourceNode) {
            return endedSources.contains(node);
        }
        for (GraphEdge edge : graphNode.inputs()) {
            if (!hasEnded(edge.from())) {
                return false;
            }
        }
        return true;
    }

    private List<Staged> takeStaged() {
        List<Staged> staged = new ArrayList<>();
        for (GraphNode.SinkNode sink : graph.sinks()) {
            List<StagedOutput> outputs = new ArrayList<>();
            List<BatchStore.Held> rows = new ArrayList<>();
            for (Instance instance : instances.of(sink.index())) {
                OperatorOfSink operator = instance.sink();
                StagedOutput output = operator == null ? null : operator.takeStaged(rows);
                if (output != null) {
                    outputs.add(output);
                }
            }
            if (!outputs.isEmpty()) {
                staged.add(new Staged(sink, outputs, KeptRows.read(rows)));
            }
        }
        return staged;
    }

    /** Where event time stands at the sinks after the last epoch; it never goes back. */
    public List<SinkTime> sinkTimes() {
        sinkTimes.replaceAll(before -> {
            Watermarks combined = new Watermarks();
            for (Instance writer : instances.of(before.sink().index())) {
                combined.add(writer.outputWatermarkMillis(), writer.isIdle());
            }
            return new SinkTime(
                    before.sink(),
                    combined.combined(
                            before.watermarkMillis(),
                            () -> hasEnded(before.sink().index())));
        });
        return List.copyOf(sinkTimes);
    }

    /** When an epoch is due though no row comes, in processing time; Long.MAX_VALUE: never. */
    public long nextTimerMillis() {
        return Math.min(nextViewTimerMillis(), nextProcessingTimerMillis());
    }

    /** The part of that which depends on the view clock: when the results cease to be right although no row comes. */
    long nextViewTimerMillis() {
        planTasksIfStale();
        return nextTimerMillis(followingClock);
    }

    private static long nextTimerMillis(List<Instance> some) {
        long next = Long.MAX_VALUE;
        for (int i = 0; i < some.size(); i++) {
            next = Math.min(next, some.get(i).nextTimerMillis());
        }
        return next;
    }

    /** The other part. */
    long nextProcessingTimerMillis() {
        planTasksIfStale();
        long next = nextTimerMillis(others);
        if (clock.processingTimeMillis != Long.MIN_VALUE) {
            for (GraphNode.SinkNode node : graph.sinks()) {
                long interval = node.sink().timeIntervalMillis();
                next = interval == Long.MAX_VALUE ? next : Math.min(next, clock.processingTimeMillis + interval);
            }
        }
        return next;
    }

    /** Counters of the nodes, by node. */
    public List<NodeCounters> counters() {
        stateMemory.measureAll();
        List<NodeCounters> counters = new ArrayList<>();
        for (GraphNode node : graph.nodes()) {
            counters.add(instances.counters(node, watch.cpuNanos(node.index())));
        }
        memory.holds(stateMemory.unmovableBytes());
        return counters;
    }

    /** Counters of the splits of all sources; of those that have ended, only the last few. */
    public List<SplitCounters> splitCounters() {
        return instances.splitCounters();
    }

    /** All state, as it is between two epochs. */
    public DataflowSnapshot snapshot() {
        return new DataflowSnapshot(capture(), clock.epoch);
    }

    /** Begins to take the state while epochs go on. */
    Capture capture() {
        StateOutput own = parts.ofDataflow(
                clock.epoch,
                clock.processingTimeMillis,
                randomKey,
                endedSources,
                new StateParts.Tail(instances.shards(), viewClock.processingTimeMillis));
        return new Capture(graph, parts, own, clock.epoch, instances.byNode(), instances.exchanges());
    }

    /** Takes over a snapshot; called before the first epoch. Splits that the snapshot knows are opened. */
    public void restore(DataflowSnapshot snapshot) {
        for (StateOutput part : snapshot.parts()) {
            parts.findFiles(name -> part.files().stream()
                    .filter(file -> file.name().equals(name))
                    .findFirst()
                    .orElseThrow()
                    .retain());
            try {
                StateInput in = part.toInput();
                restore(in.readByte(), in);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Takes over the next part of a snapshot, behind its first byte; in the order in which {@link #capture} gave them. */
    void restore(byte kind, StateInput part) throws IOException {
        switch (kind) {
            case PartKinds.DATAFLOW -> {
                clock.epoch = part.readLong();
                restoredEpoch = clock.epoch;
                clock.processingTimeMillis = part.readLong();
                byte[] key = new byte[RandomKey.BYTES];
                part.readFully(key);
                randomKey = new RandomKey(key);
                for (int left = part.readInt(); left > 0; left--) {
                    endedSources.add(parts.node(part.readUTF()));
                }
                StateParts.Tail tail = StateParts.Tail.read(part, clock.processingTimeMillis);
                viewClock.epoch = clock.epoch;
                viewClock.processingTimeMillis = tail.viewClockMillis();
                instances.useShards(tail.shards());
            }
            case PartKinds.EXCHANGE -> parts.restoreExchange(part);
            case PartKinds.INSTANCE,
                    PartKinds.SPILLED_INSTANCE,
                    PartKinds.COUNTING_INSTANCE,
                    PartKinds.COUNTING_SPILLED_INSTANCE -> {
                parts.restoreInstance(kind, part, restoredEpoch, this::openSplit);
                leftOutCounts.update(graph, instances);
            }
            default -> throw new IOException("a part of a kind that this release does not know");
        }
    }

    /** The clock of the last epoch; Long.MIN_VALUE before the first. */
    long clockMillis() {
        return clock.processingTimeMillis;
    }

    /** The view clock of the last epoch; Long.MIN_VALUE before the first. */
    long viewClockMillis() {
        return viewClock.processingTimeMillis;
    }

    /** Whether no instance is ahead of the last epoch, as some are for a moment after a restart: no snapshot may be taken then. */
    boolean isInStep() {
        return clock.epoch >= parts.newestEpoch();
    }

    /** The number of the last epoch; 0 before the first. */
    long epoch() {
        return clock.epoch;
    }

    /** Takes over the state of a snapshot, but not its watermarks: event time starts anew, as from a savepoint of Flink. */
    public void restoreWithoutWatermarks(DataflowSnapshot snapshot) {
        restore(snapshot);
        for (SortedMap<InstanceId, Instance> ofNode : instances.byNode()) {
            ofNode.values().forEach(Instance::forgetWatermark);
        }
        for (Exchange exchange : instances.exchanges()) {
            exchange.restoreWatermark(Watermarks.UNKNOWN, exchange.isIdle());
        }
    }

    /** Closes all operators, even if one of them does not close, which is then said. */
    @Override
    public void close() {
        memory.close();
        stateMemory.folder().cancelWaiting();
        workers.close();
        rounds.close();
        RuntimeException failure = null;
        for (SortedMap<InstanceId, Instance> ofNode : instances.byNode()) {
            for (Instance instance : ofNode.values()) {
                try {
                    instance.operator().close();
                } catch (RuntimeException e) {
                    failure = failure == null ? e : failure;
                }
            }
        }
        tables.close();
        keptRows.close();
        stateMemory.close();
        if (failure != null) {
            throw failure;
        }
    }
}
