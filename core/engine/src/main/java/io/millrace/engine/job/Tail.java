package io.millrace.engine.job;

import io.millrace.base.Json;
import io.millrace.engine.run.CloseSteps;
import io.millrace.spill.ScratchFile;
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
import org.jspecify.annotations.Nullable;

/**
 * The last task of a job, which gets the frames of all lanes, and keeps its state in lane 0. It tells the {@link Conductor}, in the same process, when a round has ended. It also delivers the
 * dead letters and all sinks that are not divided, so that the served tables of a job change together.
 */
public final class Tail extends JobTask {
    private final JobPlan plan;
    private final JobLog log;
    private final CarriedState.Export carried;
    private final Blobs blobs;
    private final PendingOutput pending;
    private final DeliveryThread thread = new DeliveryThread("millrace-deliver");
    private final TailDeliveries deliveries;

    /** By pipeline; empty until the first round, before which the blobs may still be imported. */
    private final List<TailJournals> journals = new CopyOnWriteArrayList<>();

    /** Those that have not begun. */
    private final List<TableSwitch> switches = new ArrayList<>();

    private final List<Report> reports = new ArrayList<>();

    /** By pipeline and slice. */
    private final Map<Integer, Map<Integer, PipelineProgress>> progress = new TreeMap<>();

    /** Those that are not known to be complete, by id. */
    private final NavigableMap<Long, TailCheckpoint> checkpoints = new TreeMap<>();

    private TailCheckpoint current = TailCheckpoint.INITIAL;
    private long submittedEpoch;
    private boolean hasRun;

    /** Whether it has taken over the sinks. */
    private volatile boolean isOpen;

    private @Nullable Closeable initialState;

    /** Null until the first round. */
    private @Nullable Conductor conductor;

    /**
     * @param log closed with this
     * @param initialState closed when a checkpoint has been delivered, since the job cannot start from that state again
     */
    public Tail(JobPlan plan, BlobStore store, JobLog log, Closeable initialState, CarriedState.Export carried)
            throws IOException {
        super(plan.lanes());
        this.plan = plan;
        this.carried = carried;
        this.initialState = initialState;
        this.log = log;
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
    void accept(int lane, Message message) throws InterruptedException {
        ByteBuffer body = message.body();
        switch (message.type()) {
            case REPORT -> reports.add(RoundCodec.decodeReport(body));
            case OUTPUT -> pending.add(body);
            case PROGRESS ->
                progress.computeIfAbsent(message.pipeline(), first -> new TreeMap<>())
                        .put(body.getInt(), Message.parse(body, PipelineProgress.class));
            case STATE -> takeChunk(body);
            default -> throw new IllegalStateException("the tail takes no message of type " + message.type());
        }
    }

    /** The journals that a job starts from are for the tail. All other chunks are on their way out. */
    private void takeChunk(ByteBuffer body) throws InterruptedException {
        StateChunk chunk = StateChunk.decode(body.duplicate());
        if (chunk.stage() == plan.stageCount()) {
            blobs.append(chunk.blob(), chunk.bytes(), chunk.bytes().length);
        } else {
            log.export(Message.rest(body));
        }
    }

    @Override
    void run(Tick tick) throws Exception {
        Conductor own = conductor == null ? start(tick) : conductor;
        thread.check();
        reports.add(new Report(new Report.Input(isOpen, true, true, true, 0), Map.of()));
        Report report = Report.merge(reports);
        reports.clear();
        if (tick.kind() == Tick.Kind.RUN) {
            hasRun = true;
            current = current.after(plan, tick, report);
        } else if (tick.kind() == Tick.Kind.EXPORT) {
            export();
            own.finish();
        }
        own.roundEnded(report);
    }

    /**
     * Takes over the sinks, and delivers what the restored checkpoint has. Before an export, that includes a part of a cut. Tables are switched
     * only when a checkpoint is complete, because the previous job can be resumed until then.
     */
    private Conductor start(Tick tick) throws Exception {
        Conductor own = Conductor.find(tick.conductor());
        conductor = own;
        TailCheckpoint restored = current;
        for (int pipeline = 0; pipeline < plan.size(); pipeline++) {
            if (blobs.has(BlobNames.switching(pipeline))) {
                switches.add(new TableSwitch(plan, pipeline, blobs));
            }
            journals.add(new TailJournals(plan, pipeline, blobs, restored.epoch() > 0));
        }
        if (switches.isEmpty() || tick.kind() == Tick.Kind.EXPORT) {
            open();
            if (restored.epoch() > 0 && (restored.isWhole() || tick.kind() == Tick.Kind.EXPORT)) {
                deliver(0, restored);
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
            isOpen = true;
        });
    }

    private void saveJournals() throws IOException {
        for (int pipeline = 0; pipeline < plan.size(); pipeline++) {
            journals.get(pipeline).save();
            TableSwitch.blobsOf(pipeline, blobs).forEach(blobs::remove);
        }
    }

    private void export() throws IOException, InterruptedException {
        saveJournals();
        carried.writeJournals(blobs);
        for (int pipeline = 0; pipeline < plan.size(); pipeline++) {
            for (String name : blobs.names(BlobNames.journals(pipeline))) {
                List<ScratchFile.Block> blocks = carried.returns(plan, name) ? blobs.blocks(name) : List.of();
                for (int index = 0; index < blocks.size(); index++) {
                    log.export(
                            new StateChunk(0, 0, name, index, blocks.get(index).read()).encode());
                }
            }
        }
        log.export(new StateChunk(0, 0, BlobNames.CHECKPOINT, 0, Message.json(current.with(Map.of()))).encode());
    }

    private void deliver(long id, TailCheckpoint checkpoint) {
        submittedEpoch = checkpoint.epoch();
        List<PendingOutput.Entry> entries = pending.through(checkpoint.epoch());
        thread.submit(() -> deliveries.deliver(id, checkpoint, entries));
        if (initialState != null) {
            thread.submit(initialState::close);
            initialState = null;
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
            blobs.put(BlobNames.CHECKPOINT, Message.json(checkpoint));
        }
        checkpoints.put(id, checkpoint);
        conductor.checkpointTaken(checkpoint.isWhole());
    }

    @Override
    public void checkpointCompleted(long id) {
        if (!switches.isEmpty()) {
            open();
        }
        Map.Entry<Long, TailCheckpoint> newest = checkpoints.floorEntry(id);
        Conductor own = conductor;
        if (newest == null || own == null) {
            return;
        }
        checkpoints.headMap(id, true).clear();
        TailCheckpoint checkpoint = newest.getValue();
        if (checkpoint.isWhole() && checkpoint.epoch() > submittedEpoch) {
            deliver(id, checkpoint);
        } else {
            thread.submit(() -> deliveries.publish(id, checkpoint, null));
        }
        if (checkpoint.hasEnded()) {
            thread.submit(own::finish);
        }
    }

    @Override
    public void close() {
        CloseSteps.runAll(
                List.of(thread::close, deliveries::close, () -> journals.forEach(TailJournals::close), log::close));
    }
}
