package io.millrace.engine.run;

import io.millrace.base.Job;
import io.millrace.base.Pacer;
import io.millrace.base.Scheduler;
import io.millrace.data.ErrorCode;
import io.millrace.data.Limits;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.SourceProblem;
import io.millrace.engine.align.Cut;
import io.millrace.engine.epoch.EpochRecord;
import io.millrace.engine.epoch.SplitName;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.recovery.SnapshotExtent;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.recovery.StateKeeper;
import io.millrace.spill.MemoryPool;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The life of a pipeline: poll, cut, run, commit.
 *
 * <ol>
 *   <li><b>poll</b> readers decode ahead into {@link SourceFeeds}
 *   <li><b>cut</b> an epoch takes what is there ({@link io.millrace.engine.epoch.EpochCut}), under one clock
 *   <li><b>run</b> the {@link Dataflow} runs it, level by level
 *   <li><b>commit</b> the {@link Committer} delivers it while the next one runs, unless the {@link OutputGate} withholds its results
 * </ol>
 *
 * <p>What an epoch takes depends on the {@link Phase}. All work is done in {@link #step}, which a job of the {@link Scheduler} calls. So a test can run
 * loop, committer, readers and the writing of snapshots in turns, in any order, on one thread.
 */
public final class EpochLoop implements AutoCloseable {
    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

    private static final long FINISH_TIMEOUT_MILLIS = TimeUnit.SECONDS.toMillis(3);
    private static final long SETTLE_TIMEOUT_MILLIS = TimeUnit.SECONDS.toMillis(30);

    /** While a timer is set, since the machine's clock may jump. */
    private static final long MAX_TIMER_WAIT_MILLIS = 1_000;

    private final String name;
    private final Graph graph;
    private final PipelineSettings settings;
    private Dataflow dataflow;
    /** How far a standby has brought it; null if it is new. */
    private final @Nullable SnapshotExtent followed;

    private final MemoryPool.Lease readAhead = MemoryPool.READ_AHEAD.lease();
    private final MemoryPool.Lease undelivered = MemoryPool.OUTPUT.lease();
    private final SourceFeeds feeds = new SourceFeeds(readAhead);
    private final LargeSteps largeSteps;
    private final SourceReaders readers;
    private final PipelineClock clock;
    private final EpochPace pace;
    private final SourcePacing pacing;
    private final OrdinaryCuts cuts;
    private final SplitAlignment alignment;
    private final TableLoading loading;
    private final CatchUp catchUp;
    private final OutputGate gate;
    private final Committer committer;
    private final LoopCounters counters;

    // Null for a pipeline without state.
    private final @Nullable SinkHolds holds;
    private @Nullable LastingState lasting;
    private volatile @Nullable Switchover switchover;

    private @Nullable Resumed resumed;
    /** The epochs that have to be run again. */
    private final Queue<EpochRecord> recorded = new ArrayDeque<>();

    private volatile Phase phase = Phase.REPLAYING;
    private volatile boolean settles;

    private long epoch;

    public EpochLoop(String name, Graph linked, PipelineSettings settings) {
        StateSettings state = settings.state();
        this.name = name;
        this.holds = state == null
                ? null
                : StateCalls.call(state.folder(), () -> new SinkHolds(linked, state.folder(), state.outputs()));
        this.graph = holds == null ? linked : holds.runnable();
        this.settings = settings;
        this.clock = new PipelineClock(name, settings.clock());
        this.pace = new EpochPace(settings, HEAP_BYTES);
        StandbyReplica.Handed handed =
                settings.state() == null ? null : settings.state().takeFollowed(graph);
        this.dataflow = handed == null ? new Dataflow(name, graph, settings.workers()) : handed.dataflow();
        this.followed = handed == null ? null : handed.reached();
        this.alignment = new SplitAlignment(graph);
        this.committer = new Committer(name, graph, settings.deadLetters(), settings.clock(), feeds::fail);
        this.catchUp = new CatchUp(graph, feeds, clock.steadyMillis());

        this.pacing = new SourcePacing(Pacer.OF_PROCESS, graph, settings);
        this.readers = new SourceReaders(graph, feeds, pacing);
        this.largeSteps = new LargeSteps(
                feeds,
                StepAdmission.OF_PROCESS.ticket(
                        name, bytes -> dataflow.stateMemory().holdInput(bytes, !catchUp.isInSight())));
        this.cuts = new OrdinaryCuts(name, graph, feeds, pace, pacing, largeSteps, settings);
        this.gate = new OutputGate(name, graph, cuts, () -> dataflow);
        this.counters = new LoopCounters(graph, feeds, committer, dataflow);
        this.loading = new TableLoading(graph, feeds, catchUp);
    }

    /** Opens sinks, and finds where an earlier run was and what there is to read. */
    public void open() throws InterruptedException {
        TableCalls.openSinks(graph);
        if (settings.state() != null) {
            LastingState found = openState(settings.state());
            lasting = found;
            feeds.expect(new RecordedEpochs(found.recorded()));
            recorded.addAll(found.recorded());
            committer.deliverOnlyNew(found);
            clock.ranAt(dataflow.clockMillis());
            resumed = found.resumed();
            feeds.changeInput(input -> input.setFirstLoad(resumed == null));
            feeds.watchLosses(found::lost, found.downtimeMillis(settings.clock().millis()));
            feeds.skip(found.holds().transition().skips());
            switchover = new Switchover(
                    graph,
                    found,
                    new BoundedCuts(graph, feeds, catchUp, settings, found::position),
                    new TableReplacement(found, settings.state(), feeds::signal, feeds::fail),
                    StateCalls.call(stateFolder(), () -> found.watchDestinations(feeds::signal)),
                    settings.state().outputs());
        }
        if (cuts.takesTransactions()) {
            dataflow.sendNetChanges();
        }
        if (cuts.isAligned() && (resumed == null || (switchover != null && switchover.isPending()))) {
            gate.beginLoad();
        }
        if (!isBounded()) {
            cuts.joinTimeline();
        }
        graph.sources().forEach(node -> feeds.share(node, dataflow.tables()));
        if (!dataflow.tables().sources().isEmpty()) {
            feeds.changeInput(CutInput::takeSmallestFirst);
        }
        readers.create(source -> lasting == null ? Map.of() : lasting.start(source));
    }

    private boolean isBounded() {
        return switchover != null && switchover.isBounded();
    }

    private boolean isWarmUp() {
        return lasting != null && lasting.isWarmUp();
    }

    private LastingState openState(StateSettings state) throws InterruptedException {
        SinkHolds held = Objects.requireNonNull(holds);
        StateCalls.run(state.folder(), () -> held.findHidden(graph, state));
        Map<Integer, Long> remembered = LastingState.resumeSinks(state, graph, held.hidden());
        if (followed != null) {
            LastingState adopted = LastingState.adopt(state, graph, dataflow, remembered, held, followed);
            if (adopted != null) {
                return adopted;
            }
            dataflow.close();
            dataflow = new Dataflow(name, graph, settings.workers());
        }
        return LastingState.open(state, graph, dataflow, remembered, held);
    }

    /**
     * Adds the job that runs the epochs; the caller wakes it, and closes it in the end.
     *
     * @param step calls {@link #advance} until {@link #isOver}, and then {@link #end}
     */
    public Job schedule(LongSupplier step) {
        Job job =
                Scheduler.EPOCHS.add(name + "-epochs", step, pacing::chargeCpu).withBacklogIf(pacing::isBehind);
        feeds.onChange(job::wake);
        dataflow.stateMemory().onPressure(job::wake);
        return job;
    }

    /** Starts the readers, and the jobs that write. */
    public void start() {
        committer.start(name, pacing);
        if (lasting != null) {
            lasting.startWriting(SnapshotSlots.OF_PROCESS);
        }
        readers.start(name);
    }

    /** Takes a step if the committer has room; returns the nanoseconds until the next is due without a wake-up. */
    public long advance() {
        checkFailure();
        if (!dataflow.tables().areReady()) {
            return Scheduler.whenIdle(); // their readers wake it when they open their splits
        } else if (committer.hasRoom()) {
            step();
        }
        boolean needsDelivery = phase.needsDelivery();
        if (phase == Phase.WAITING) {
            return Scheduler.afterMillis(CatchUp.LOOK_MILLIS);
        }
        if (needsDelivery || !committer.hasRoom()) {
            committer.whenRoomGrows(feeds::signal);
            if (needsDelivery ? committer.isDelivering() : !committer.hasRoom()) {
                return Scheduler.whenIdle();
            }
        }
        long nanos = switch (phase) {
            case REPLAYING -> {
                EpochRecord again = recorded.peek();
                yield again == null
                                || (largeSteps.admitsReplay(recorded)
                                        && (again.ranges().isEmpty() || feeds.isReady()))
                        ? 0
                        : Scheduler.NEVER;
            }
            case BOUNDED -> feeds.hasChanged() ? 0 : Scheduler.afterMillis(AlignedCuts.LOOK_MILLIS);
            case RUNNING -> gate.needsEpoch(hasCaughtUp()) && !cuts.isHeldUp() ? 0 : cuts.idleNanos();
            case FILLING, RELEASING, CORRECTING, REFILLING, WAITING, REPLACING, ENDED, FINISHED, CLOSED -> 0;
        };
        return nanos == 0 ? 0 : Math.min(nanos, untilTimerNanos());
    }

    /**
     * Waits until the epochs that have run are delivered, and takes the last snapshot.
     *
     * @return whether all input has ended, rather than a stop been asked for
     */
    public boolean end() throws InterruptedException {
        readers.stop();
        committer.end();
        boolean hasEnded = phase == Phase.ENDED;
        boolean delivered =
                committer.awaitEnd(hasEnded ? Long.MAX_VALUE : settles ? SETTLE_TIMEOUT_MILLIS : FINISH_TIMEOUT_MILLIS);
        if (!delivered) {
            committer.interrupt();
        }
        finish(delivered);
        return hasEnded;
    }

    /** Whether no epoch will run any more. */
    public boolean isOver() {
        return phase.isOver() || feeds.isStopping();
    }

    private long untilTimerNanos() {
        if (phase == Phase.REPLAYING) {
            return Scheduler.afterMillis(CatchUp.LOOK_MILLIS);
        }
        long chore = Math.min(counters.nextTimerMillis(), lasting == null ? Long.MAX_VALUE : lasting.nextTimerMillis());
        long now = clock.steadyMillis();
        long millis =
                chore <= now ? 0 : Math.min(chore - now, catchUp.isInSight() ? Long.MAX_VALUE : CatchUp.LOOK_MILLIS);
        millis = Math.min(millis, gate.probeIfDue(catchUp.isInSight()));
        long timer = cuts.isHeldUp() ? Long.MAX_VALUE : gate.nextTimerMillis();
        if (timer != Long.MAX_VALUE) {
            millis = Math.min(millis, Math.min(MAX_TIMER_WAIT_MILLIS, clock.millisUntil(timer)));
        }
        return Math.min(Scheduler.afterMillis(millis), Scheduler.whenIdle());
    }

    /** Runs the next epoch, if there is anything for one; does not wait. To be called when the committer has room. */
    void step() {
        checkFailure();
        if (phase == Phase.REPLAYING && recorded.isEmpty()) {
            phase = endReplay();
        }
        phase = switch (phase) {
            case REPLAYING -> replay();
            case FILLING, RELEASING, CORRECTING, REFILLING, REPLACING ->
                committer.isDelivering() ? phase : switchOver();
            case WAITING -> nextPhase();
            case BOUNDED -> runBounded();
            case RUNNING -> runOrdinary();
            case ENDED, FINISHED, CLOSED -> phase;
        };
    }

    /** The phase that follows a step after the replay, unless the pipeline has ended. */
    private Phase nextPhase() {
        Switchover steps = switchover;
        Phase next = steps == null ? Phase.RUNNING : steps.phase(epoch, hasCaughtUp() && gate.isOpen());
        if (next == Phase.REFILLING && phase == Phase.RUNNING && !cuts.hasInputEnded() && cuts.isBetweenPoints()) {
            return Phase.RUNNING;
        }
        if (steps == null || next != Phase.REPLACING) {
            return next;
        }
        steps.replacement().prepare(committer.lastEpochCommitted());
        if (steps.replacement().isDue() && !cuts.isBetweenPoints()) {
            return next;
        }
        return cuts.hasInputEnded() ? Phase.WAITING : Phase.RUNNING;
    }

    private boolean hasCaughtUp() {
        return cuts.hasInputEnded() || catchUp.isInSight();
    }

    private Phase replay() {
        EpochRecord again = recorded.element();
        List<SourceFeeds.TakenBatch> batches = largeSteps.admitsReplay(recorded) ? feeds.takeAgain(again) : null;
        if (batches != null) {
            Objects.requireNonNull(lasting).verify(again, batches);
            recorded.remove();
            runEpoch(again, batches, null, List.of(), again::output);
        }
        dataflow.stateMemory().relieve();
        return Phase.REPLAYING;
    }

    private Phase endReplay() {
        largeSteps.end();
        if (lasting != null) {
            feeds.expect(new RecordedEpochs(List.of()));
            lasting.caughtUp();
            epoch = lasting.nextEpoch() - 1;
            StateCalls.run(stateFolder(), () -> switchover().resume(dataflow.epoch(), epoch + 1));
            dataflow.follow(lasting.holds().transition());
        }
        gate.endReplay();
        if (switchover != null && switchover.phase(epoch, false) == Phase.FILLING) {
            gate.beginLoad();
        }
        return nextPhase();
    }

    private Switchover switchover() {
        return Objects.requireNonNull(switchover);
    }

    private StateFolder stateFolder() {
        return Objects.requireNonNull(settings.state()).folder();
    }

    /** Its epochs keep the clock, so that no timer fires in them. */
    private Phase switchOver() {
        List<Dataflow.Staged> rows =
                StateCalls.call(stateFolder(), () -> switchover().step(phase, epoch));
        if (rows != null) {
            long clockMillis = clock.unchangedMillis();
            EpochRecord record = new EpochRecord(
                    epoch + 1,
                    clockMillis,
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of(),
                    loading.mark(List.of(), false),
                    false,
                    dataflow.viewClockMillis() == Long.MIN_VALUE ? clockMillis : dataflow.viewClockMillis(),
                    EpochRecord.Output.COMPLETE);
            runEpoch(record, List.of(), null, rows, () -> decide(record, false));
            cuts.extendLastCut(epoch);
            if (!rows.isEmpty()) {
                committer.flush(); // a replay does not repeat corrections, so they have to be safe before the release
            }
        } else if (!isBounded()) {
            cuts.joinTimelineLate();
        }
        feeds.signal();
        return nextPhase();
    }

    private Phase runBounded() {
        loading.look(clock.steadyMillis());
        AlignedCuts.Step step = switchover().nextBounded(clock.steadyMillis());
        // Events before a bound were delivered by the version before, so no join may keep them beyond it.
        boolean endsLoading = loading.isLoading() && nextPhase() == Phase.RELEASING;
        if (!step.taken().isEmpty() || !step.watermarks().isEmpty() || isTimerDue() || endsLoading) {
            runEpoch(step, endsLoading);
        }
        return afterInput(step.taken());
    }

    private Phase runOrdinary() {
        loading.look(clock.steadyMillis());
        gate.followTimeline(
                resumed == null && (switchover == null || !switchover.hadBounds()), settings.clock(), feeds::signal);
        boolean isTimerDue = isTimerDue() || gate.needsEpoch(hasCaughtUp()) || cuts.untilOmittedDueNanos() == 0;
        AlignedCuts.Step step = cuts.next(isTimerDue, catchUp.isInSight());
        if (step != null) {
            gate.take(step);
            isTimerDue |= gate.needsEpoch(hasCaughtUp());
        }
        var unused = gate.probeIfDue(catchUp.isInSight()); // also when epochs follow each other without a pause
        boolean mayOmit = !isTimerDue && !loading.isLoading() && !committer.isDelivering();
        if (step != null && !(mayOmit && cuts.publishIfUnchanged(step, epoch))) {
            runEpoch(step, false);
            if (!step.taken().finishedSplits().isEmpty()) {
                feeds.dropEnded();
            }
        }
        if (step != null) {
            largeSteps.ran(step, dataflow);
        }
        return afterInput(step == null ? SourceFeeds.Taken.NOTHING : step.taken());
    }

    private boolean isTimerDue() {
        return gate.nextTimerMillis() <= clock.processingTimeMillis() || loading.needsEpoch();
    }

    /** What is done between the epochs that take input, whether or not one has run. */
    private Phase afterInput(SourceFeeds.Taken taken) {
        long now = clock.steadyMillis();
        if (lasting != null) {
            lasting.betweenEpochs(now);
        }
        if (now >= counters.nextTimerMillis()) {
            counters.sample(dataflow, now);
            var unused = clock.ahead(); // for the log, where nothing asks for the status
        }
        boolean isWhole = !cuts.isWithinTransaction();
        catchUp.look(taken, epoch, now, isWhole && (catchUp.isInSight() || cuts.hasTakenCaughtUpTables()));
        if (catchUp.isInSight() || taken.allFinished()) {
            cuts.caughtUp();
        }
        if (catchUp.isInSight()
                && isWhole
                && gate.isOpen()
                && lasting != null
                && phase == Phase.RUNNING
                && !isWarmUp()) {
            committer.caughtUp();
        }
        if (!taken.allFinished()
                || awaitsClock()
                || (phase == Phase.RUNNING && !gate.mayEnd(settings.alignment() != null))) {
            return nextPhase();
        }
        cuts.endInput();
        return switchover != null && switchover.isPending() ? nextPhase() : Phase.ENDED;
    }

    /** A server keeps a view up to date after its input has ended, for as long as the clock will change its rows. */
    private boolean awaitsClock() {
        return settings.alignment() != null && graph.followsClock() && dataflow.nextTimerMillis() != Long.MAX_VALUE;
    }

    /**
     * No epoch will run any more.
     *
     * @param delivered whether those that have run are delivered
     */
    void finish(boolean delivered) throws InterruptedException {
        checkFailure();
        if (phase == Phase.ENDED && !isWarmUp()) {
            TableCalls.finishSinks(graph);
            cuts.republish();
            phase = Phase.FINISHED;
        }
        counters.sample(dataflow, clock.steadyMillis());
        if (lasting != null && delivered) {
            lasting.saveLast(
                    counters.nodes().stream()
                            .mapToLong(NodeCounters::stateBytes)
                            .sum(),
                    settles);
        }
    }

    /** @param endsLoading whether joins release their events in this epoch, even if their tables are still loading */
    private void runEpoch(AlignedCuts.Step step, boolean endsLoading) {
        SourceFeeds.Taken taken = step.taken();
        List<EpochRecord.Opened> opened = taken.opened().stream()
                .filter(each -> lasting == null || !lasting.isKnown(each.split()))
                .toList();
        long nowMillis = clock.processingTimeMillis();
        EpochRecord record = new EpochRecord(
                epoch + 1,
                nowMillis,
                opened,
                taken.ranges(),
                taken.finishedSplits(),
                taken.finishedSources(),
                List.of(),
                loading.mark(step.watermarks(), taken.allFinished() || endsLoading),
                dataflow.instances().endsIdleness(taken.batches()),
                gate.viewClockMillis(nowMillis),
                EpochRecord.Output.COMPLETE);
        boolean hasCaughtUp = phase == Phase.RUNNING && (hasCaughtUp() || taken.allFinished());
        runEpoch(record, taken.batches(), step.cut(), List.of(), () -> decide(record, hasCaughtUp));
    }

    private EpochRecord.Output decide(EpochRecord record, boolean hasCaughtUp) {
        return gate.decide(record, hasCaughtUp, isBounded() || (holds != null && holds.areAllHeld(record.epoch())));
    }

    /**
     * @param corrections delivered with the rows that the epoch computes
     * @param output says what becomes of those, when the operators have run
     */
    private void runEpoch(
            EpochRecord record,
            List<SourceFeeds.TakenBatch> batches,
            @Nullable Cut cut,
            List<Dataflow.Staged> corrections,
            Supplier<EpochRecord.Output> output) {
        long startNanos = System.nanoTime();
        if (lasting != null) {
            lasting.beforeEpoch();
        }
        Runnable onDelivery = counters.taking(batches);
        List<Dataflow.Input> inputs = dataflow.prepare(record, batches);
        long rows = 0;
        for (Dataflow.Input input : inputs) {
            rows += input.rows().size();
        }
        clock.ranAt(record.processingTimeMillis());
        epoch = record.epoch();
        List<Dataflow.Staged> staged = compute(record, inputs, output);
        Dataflow.Staged.addAll(corrections, staged);
        List<EpochRecord.Answers> answers = dataflow.takeAnswers();
        EpochRecord ran = record.with(answers.isEmpty() ? record.answers() : answers, dataflow.output());
        if (alignment.isAsked() && !isBounded() && !loading.isLoading()) {
            feeds.holdBack(alignment.splitsAhead(dataflow.splitCounters()));
        }
        counters.ran(rows);
        pacing.ran(rows, catchUp.isInSight());
        if (lasting != null) {
            lasting.took(record, rows);
        }
        List<Dataflow.SinkTime> times = dataflow.sinkTimes();
        List<RejectedRow> rejected = dataflow.takeRejected();
        gate.ran(rows, rejected);
        Runnable publish = phase == Phase.REPLAYING ? () -> {} : gate.onCommit(cut, epoch, times);
        OutputSize size = OutputSize.of(staged);
        // The input stays until the delivery too, for its dead letters.
        long heldBytes = size.bytes()
                + batches.stream().mapToLong(each -> each.batch().sizeBytes()).sum();
        undelivered.add(heldBytes);
        Runnable freeKeptRows = dataflow.takeKeptRows();
        Runnable onArrival = () -> {
            freeKeptRows.run();
            undelivered.add(-heldBytes);
            onDelivery.run();
            publish.run();
        };
        committer.deliver(
                new Committer.Delivery(ran, staged, times, batches, rejected, onArrival),
                undelivered.isFull() && undelivered.bytes() > Limits.BATCH_BYTES
                        ? Limits.COMMITS_IN_FLIGHT
                        : size.permits(HEAP_BYTES));
        int before = pace.rows();
        pace.ran(startNanos, rows, size, !committer.hasRoom());
        if (pace.rows() != before) {
            feeds.readAhead(pace.rows());
        }
    }

    private List<Dataflow.Staged> compute(
            EpochRecord record, List<Dataflow.Input> inputs, Supplier<EpochRecord.Output> output) {
        try {
            return dataflow.runEpoch(record.epoch(), record.processingTimeMillis(), inputs, feeds::wakeReaders, output);
        } catch (MemoryFullException e) {
            throw MemoryShare.outgrown(dataflow.counters(), counters.nodes());
        }
    }

    private void checkFailure() {
        Throwable failure = feeds.failure();
        if (failure instanceof MillraceException e) {
            throw e;
        } else if (failure != null) {
            throw new MillraceException(
                    ErrorCode.IO, "Reading or writing failed: " + failure.getMessage(), null, failure);
        }
    }

    /** What it has been waiting for, besides its sources and sinks, for people; null if nothing. */
    public @Nullable String waitingFor() {
        OutputGate.Failure failure = gate.failure();
        return failure.exists() ? "the correction of " + failure.describe() : cuts.waitingFor();
    }

    /** Whether it waits for the rows of a pipeline before it. */
    public boolean waitsForPipeline() {
        return cuts.waitsForPipeline();
    }

    /** Null unless its processing time is ahead of the machine's clock. From any thread. */
    public @Nullable ClockAhead clockAhead() {
        return clock.ahead();
    }

    /** Whether a warm-up has come so close to the version that runs that it can replace it. */
    public boolean isWarm() {
        Switchover steps = switchover;
        return steps != null
                && (steps.isWarm() || (!steps.hadBounds() && catchUp.isOver(lastEpochCommitted()) && gate.isAnswer()));
    }

    /** Whether readers see its rows in its served tables. From any thread. */
    public boolean isShown() {
        Switchover steps = switchover;
        return steps == null || steps.replacement().isShown();
    }

    /** Whether they do, or will right after {@link #giveTurn}. From any thread. */
    public boolean isReadyToShow() {
        Switchover steps = switchover;
        return steps == null || steps.replacement().isReady();
    }

    /** The version beside it has ended. From any thread. */
    public void giveTurn() {
        Optional.ofNullable(switchover).ifPresent(steps -> steps.replacement().giveTurn());
    }

    /** Has a snapshot begin soon, if there is anything new. From any thread. */
    public void requestSnapshot() {
        if (lasting != null) {
            lasting.requestSnapshot();
            feeds.signal();
        }
    }

    /** Has a stop leave a {@link io.millrace.engine.recovery.SettledState}, however long its snapshot takes. From any thread. */
    public void settleOnStop() {
        settles = true;
    }

    /** No epoch begins after the running one. */
    public void requestStop() {
        feeds.stop();
    }

    /** Ends the running epoch with an {@link EpochCanceledException}. From any thread. */
    public void cancel() {
        dataflow.watch().cancel();
    }

    /** A sentence about a long epoch, load or recovery; null if there is none. From any thread. */
    public @Nullable String activity() {
        return Stream.of(largeSteps.describe(), dataflow.watch().describe())
                .filter(Objects::nonNull)
                .reduce((first, second) -> first + " " + second)
                .orElse(null);
    }

    /** Where it has gone on after a restart; null if it has begun anew. */
    public @Nullable Resumed resumed() {
        return resumed;
    }

    /** What is written so that it can go on after a restart; null if nothing is. */
    public @Nullable StateKeeper keeper() {
        return lasting == null ? null : lasting.keeper();
    }

    /** The last epoch of which all has arrived, in this run or an earlier one that it goes on from. */
    public long lastEpochCommitted() {
        return Math.max(committer.lastEpochCommitted(), resumed == null ? 0 : resumed.epoch());
    }

    /** Rows that the sources have given so far; cheaper to ask for than {@link #counters}. */
    public long rowsIn() {
        return counters.rowsIn();
    }

    public @Nullable SourceProblem lostRows() {
        Switchover known = switchover;
        return known == null ? null : known.lostRows().problem();
    }

    public boolean isDelivering() {
        return committer.isDelivering();
    }

    public Map<String, Long> leftOutRows() {
        return gate.failure().rows();
    }

    /** By table, how many events it lacks because they are dead letters. */
    public Map<String, Long> lostEvents() {
        return dataflow.lostEvents();
    }

    public long epochsCommitted() {
        return committer.epochsCommitted();
    }

    public @Nullable Latency latency() {
        return committer.latencies().total();
    }

    public PipelineCounters counters() {
        return counters.read(dataflow.watch(), isCatchingUp());
    }

    public Map<SplitName, SplitBacklog> backlogs() {
        return counters.backlogs();
    }

    public long backlogVersion() {
        return counters.backlogVersion();
    }

    private boolean isCatchingUp() {
        Switchover steps = switchover;
        return steps == null
                ? !catchUp.isOver(committer.lastEpochCommitted()) || !gate.isLoaded(committer.lastEpochCommitted())
                : !(committer.hasCaughtUp()
                                || (catchUp.isInSight() && gate.failure().exists()))
                        || steps.isPending();
    }

    /** The readers, for a test that runs them itself. */
    List<Reading> readings() {
        return readers.all();
    }

    /** Nothing more comes from a reader. */
    void hasRead(Reading reading) {
        readers.hasRead(reading);
    }

    void stopReaders() {
        readers.stop();
    }

    Committer committer() {
        return committer;
    }

    @Override
    public synchronized void close() {
        Phase last = phase;
        if (last == Phase.CLOSED) {
            return;
        }
        phase = Phase.CLOSED;
        readers.stop();
        committer.interrupt();
        gate.close();
        cuts.close(last == Phase.FINISHED);
        List<Runnable> steps = new ArrayList<>();
        steps.addAll(List.of(largeSteps::end, readAhead::close, undelivered::close, dataflow::close));
        readers.all().forEach(reading -> steps.add(reading.reader()::close));
        graph.sinks().forEach(sink -> steps.add(sink.sink()::close));
        if (lasting != null) {
            Optional.ofNullable(switchover).ifPresent(pending -> steps.add(pending::close));
            steps.add(lasting::close);
        } else if (settings.state() != null) {
            steps.add(settings.state().folder()::close);
        }
        CloseSteps.runAll(steps);
    }
}
