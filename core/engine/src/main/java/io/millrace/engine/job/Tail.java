package io.millrace.engine.job;

import io.millrace.base.Json;
import io.millrace.engine.run.CloseSteps;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The last task of a job, which gets the frames of all lanes, and keeps its state in lane 0. It tells the {@link Conductor}, in the same process, when a round has ended. It also delivers the
 * dead letters and the sinks that have a single writer, when the {@link WriterTask}s have delivered theirs.
 */
public final class Tail extends JobTask {
    private final JobPlan plan;
    private final JobLog log;
    private final StateExchange exchange;
    private final Blobs blobs;
    private final PendingOutput pending;
    private final DeliveryThread thread = new DeliveryThread("millrace-deliver");
    private final TailDeliveries deliveries;
    private final WriteOrders orders;
    private final InitialInput initialInput;

    /** By pipeline; empty until the first round, before which the blobs may still be imported. */
    private final List<JobJournals> journals = new CopyOnWriteArrayList<>();

    /** Those that have not begun. */
    private final List<TableSwitch> switches = new ArrayList<>();

    private final List<Report> reports = new ArrayList<>();

    /** By pipeline and slice. */
    private final Map<Integer, Map<Integer, PipelineProgress>> progress = new TreeMap<>();

    /** Those that are not known to be complete, by id. */
    private final NavigableMap<Long, WriteOrders.Due> checkpoints = new TreeMap<>();

    private TailCheckpoint current = TailCheckpoint.INITIAL;

    /** Of the newest checkpoint whose delivery has begun, here or in the writers. */
    private long acceptedEpoch;

    /** The same for this task's own sinks. */
    private long submittedEpoch;

    private boolean hasRun;

    /** Whether it has taken over the sinks. */
    private volatile boolean isOpen;

    /** The last epoch that the destinations had then. */
    private volatile long arrivedAtOpen;

    private @Nullable Closeable initialState;

    /** Null until the first round. */
    private @Nullable Conductor conductor;

    /**
     * @param log closed with this
     * @param initialState closed when a checkpoint has been delivered, since the job cannot start from that state again
     */
    public Tail(JobPlan plan, BlobStore store, JobLog log, Closeable initialState, StateExchange exchange)
            throws IOException {
        super(plan.lanes());
        this.plan = plan;
        this.exchange = exchange;
        this.orders = new WriteOrders(plan.lanes().total());
        this.initialState = initialState;
        this.log = log;
        this.initialInput = new InitialInput(plan);
        this.blobs = Objects.requireNonNull(store.byLane().get(0));
        this.pending = new PendingOutput(blobs);
        this.deliveries = new TailDeliveries(plan, log, journals);
        if (blobs.has(BlobNames.CHECKPOINT)) {
            try (InputStream json = blobs.open(BlobNames.CHECKPOINT)) {
                current = Json.mapper().readValue(json, TailCheckpoint.class);
            }
        }
    }

    @Override
    void accept(int lane, Message message) throws IOException, InterruptedException {
        ByteBuffer body = message.body();
        switch (message.type()) {
            case REPORT -> reports.add(RoundCodec.decodeReport(body));
            case OUTPUT -> pending.add(body);
            case PROGRESS ->
                progress.computeIfAbsent(message.pipeline(), first -> new TreeMap<>())
                        .put(body.getInt(), Message.parse(body, PipelineProgress.class));
            case STATE -> takeChunk(body);
            case LAST_ROWS ->
                Stream.of(Message.parse(body, WriteOrder.LastRows[].class)).forEach(orders::note);
            case RECEIPT -> orders.note(Message.parse(body, WriteOrder.Receipt.class));
            case WAITING -> orders.noteWaitingFor(Message.parse(body, String.class));
            default -> throw new IllegalStateException("the tail takes no message of type " + message.type());
        }
    }

    /** The journals that a job starts from are for the tail. All other chunks are on their way out. */
    private void takeChunk(ByteBuffer body) throws IOException, InterruptedException {
        StateChunk chunk = StateChunk.decode(body.duplicate());
        if (chunk.stage() == plan.tailStage()) {
            exchange.receive(chunk, blobs);
        } else {
            log.export(Message.rest(body));
        }
    }

    @Override
    void run(Tick tick) throws Exception {
        Conductor own = conductor == null ? start(tick) : conductor;
        thread.check();
        advanceWriters(own);
        boolean isReady = plan.hasWriters() ? orders.hasOpened() : isOpen;
        reports.add(new Report(new Report.Input(isReady, true, true, true, 0), Map.of()));
        Report report = Report.merge(reports);
        reports.clear();
        if (tick.kind() == Tick.Kind.RUN) {
            hasRun = true;
            current = current.after(tick, report, initialInput.isReadAfter(tick, report));
        } else if (tick.kind() == Tick.Kind.EXPORT) {
            export();
            own.finish();
        }
        own.roundEnded(report, deliveries.point());
    }

    /** The writers open their sinks after the tail, which has then switched the tables, and checked that the job may run. */
    private void advanceWriters(Conductor own) {
        if (plan.hasWriters() && isOpen) {
            orders.begin(current.epoch(), arrivedAtOpen, own::order);
            orders.advance(this::submit, own::order);
            own.hold(orders.isBehind());
        }
    }

    /**
     * Takes over the sinks, and delivers what the restored checkpoint has. Before an export, that includes a part of a cut. Tables are switched
     * only when a checkpoint is complete, because the previous job can be resumed until then.
     */
    private Conductor start(Tick tick) throws Exception {
        Conductor own = Conductor.find(tick.conductor());
        conductor = own;
        TailCheckpoint restored = current;
        boolean exports = tick.kind() != Tick.Kind.START;
        for (int pipeline = 0; pipeline < plan.size(); pipeline++) {
            if (blobs.has(BlobNames.switching(pipeline))) {
                switches.add(new TableSwitch(plan, pipeline, blobs));
            }
            List<String> tables = plan.pipeline(pipeline).writers() == 1 ? plan.journaledTables(pipeline) : List.of();
            journals.add(new JobJournals(plan, pipeline, tables, blobs, restored.epoch() > 0));
        }
        if (switches.isEmpty() || exports) {
            open();
            if (restored.epoch() > 0 && (restored.mayDeliver(plan) || exports)) {
                deliver(orders.describe(0, restored));
            }
            thread.await();
        }
        return own;
    }

    private void open() {
        long restoredEpoch = current.epoch();
        switches.forEach(each -> thread.submit(each::run));
        switches.clear();
        thread.submit(() -> {
            deliveries.open(restoredEpoch);
            arrivedAtOpen = deliveries.arrived();
            isOpen = true;
        });
    }

    private void saveJournals() throws IOException {
        for (int pipeline = 0; pipeline < plan.size(); pipeline++) {
            journals.get(pipeline).save();
            TableSwitch.blobsOf(pipeline, blobs).forEach(blobs::remove);
        }
    }

    private void export() throws Exception {
        thread.await();
        saveJournals();
        exchange.leave(plan, plan.tailStage(), Map.of(0, blobs), chunk -> log.export(chunk.encode()));
        log.export(new StateChunk(0, 0, BlobNames.CHECKPOINT, 0, Json.bytes(current.with(Map.of()))).encode());
    }

    private void deliver(WriteOrders.Due due) {
        acceptedEpoch = due.checkpoint().epoch();
        if (plan.hasWriters()) {
            orders.add(due);
        } else {
            submit(due, WriteOrder.Receipt.NONE);
        }
    }

    private void submit(WriteOrders.Due due, WriteOrder.Receipt written) {
        TailCheckpoint checkpoint = due.checkpoint();
        long before = submittedEpoch;
        submittedEpoch = checkpoint.epoch();
        List<PendingOutput.Entry> entries = pending.through(checkpoint.epoch()).stream()
                .filter(entry -> entry.epoch() > before)
                .toList();
        thread.submit(() -> deliveries.deliver(due.id(), checkpoint, entries, written));
        if (initialState != null) {
            thread.submit(initialState::close);
            initialState = null;
        }
        if (due.id() > 0 && checkpoint.hasEnded()) {
            thread.submit(Objects.requireNonNull(conductor)::finish);
        }
    }

    /** It waits for the deliveries that have begun, so that a slow sink holds the job back. */
    @Override
    public void checkpoint(long id) throws Exception {
        if (conductor == null || !isOpen) {
            return;
        }
        thread.await();
        pending.drop(submittedEpoch);
        saveJournals();
        pending.seal();
        Map<Integer, PipelineProgress> merged = new TreeMap<>();
        progress.forEach((pipeline, slices) -> merged.put(
                pipeline, slices.values().stream().reduce(PipelineProgress.NOTHING, PipelineProgress::plus)));
        TailCheckpoint checkpoint = current.with(merged);
        if (hasRun) {
            blobs.put(BlobNames.CHECKPOINT, Json.bytes(checkpoint));
        }
        checkpoints.put(id, orders.describe(id, checkpoint));
        conductor.checkpointTaken(checkpoint.isWhole());
    }

    @Override
    public void checkpointCompleted(long id) {
        if (!switches.isEmpty()) {
            open();
        }
        Map.Entry<Long, WriteOrders.Due> newest = checkpoints.floorEntry(id);
        Conductor own = conductor;
        if (newest == null || own == null) {
            return;
        }
        checkpoints.headMap(id, true).clear();
        TailCheckpoint checkpoint = newest.getValue().checkpoint();
        boolean isDue = checkpoint.mayDeliver(plan) && checkpoint.epoch() > acceptedEpoch;
        if (isDue) {
            deliver(newest.getValue());
            advanceWriters(own);
        }
        if (!isDue || orders.isBehind()) {
            String failing = checkpoint.failingPipeline(plan);
            String waitingFor =
                    failing == null ? orders.waitingFor() : "the correction of the rows that fail in " + failing;
            thread.submit(() -> deliveries.publish(newest.getKey(), checkpoint, waitingFor));
        }
    }

    @Override
    public void close() {
        CloseSteps.runAll(
                List.of(thread::close, deliveries::close, () -> journals.forEach(JobJournals::close), log::close));
    }
}
