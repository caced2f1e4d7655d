package io.millrace.engine.job;

import io.millrace.base.Json;
import io.millrace.engine.run.CloseSteps;
import io.millrace.engine.run.Lanes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One task of the stage before the tail. It has the {@linkplain WriterLayout writers} of its lanes: their pending rows, their journals and
 * their sinks. They deliver when the tail {@linkplain WriteOrders orders} it, while the rounds go on.
 */
public final class WriterTask extends JobTask {
    private final JobPlan plan;
    private final Lanes lanes;
    private final Frames frames;
    private final Map<Integer, Blobs> blobs;
    private final StateExchange exchange;
    private final DeliveryThread thread = new DeliveryThread("millrace-write");
    private final Map<Integer, PendingOutput> pending = new TreeMap<>();

    /** Empty until the first round, before which the blobs may still be imported. */
    private final List<Writer> writers = new ArrayList<>();

    // From the delivery thread.
    private final AtomicReference<WriteOrder.@Nullable Receipt> receipt = new AtomicReference<>();
    private final AtomicReference<@Nullable String> waitingFor = new AtomicReference<>();

    private boolean hasStarted;
    private long orderedEpoch;

    private record Writer(int pipeline, int number, int lane, SinkWriters sinks, JobJournals journals) {}

    /** @param frames for the tail */
    public WriterTask(JobPlan plan, Lanes lanes, BlobStore store, Frames frames, StateExchange exchange) {
        super(lanes);
        this.plan = plan;
        this.lanes = lanes;
        this.frames = frames;
        this.exchange = exchange;
        this.blobs = store.byLane();
        blobs.forEach((lane, own) -> pending.put(lane, new PendingOutput(own)));
    }

    @Override
    void accept(int lane, Message message) throws IOException {
        if (message.stage() > plan.stageCount()) {
            frames.send(lane, message);
        } else if (message.type() == Message.Type.STATE) {
            exchange.receive(StateChunk.decode(message.body()), Objects.requireNonNull(blobs.get(lane)));
        } else {
            Objects.requireNonNull(pending.get(lane)).add(message.body());
        }
    }

    @Override
    void run(Tick tick) throws Exception {
        if (!hasStarted) {
            start(tick);
        }
        thread.check();
        String destination = waitingFor.getAndSet(null);
        if (destination != null) {
            tell(Message.Type.WAITING, destination);
        }
        WriteOrder.Receipt done = receipt.getAndSet(null);
        if (done != null) {
            for (PendingOutput lane : pending.values()) {
                lane.drop(orderedEpoch);
            }
            saveJournals();
            tell(Message.Type.RECEIPT, done);
        }
        if (tick.order() != null) {
            submit(tick.order());
        }
        if (tick.kind() == Tick.Kind.EXPORT) {
            exchange.leave(
                    plan, plan.stageCount(), blobs, chunk -> frames.send(chunk.lane(), chunk.to(plan.tailStage())));
        }
    }

    /** The first writer has the pipeline's own name, so it fences the table's previous writer. */
    private void start(Tick tick) throws IOException {
        hasStarted = true;
        boolean hasRun = tick.epoch() > 0;
        for (int pipeline = 0; pipeline < plan.size(); pipeline++) {
            WriterLayout layout = WriterLayout.of(plan, pipeline);
            for (int number = 0; layout.writers() > 1 && number < layout.writers(); number++) {
                Blobs own = blobs.get(layout.laneOf(number));
                if (own != null) {
                    writers.add(new Writer(
                            pipeline,
                            number,
                            layout.laneOf(number),
                            new SinkWriters(
                                    plan, pipeline, plan.collectedSinks(pipeline), number == 0 ? "" : "@" + number),
                            new JobJournals(plan, pipeline, plan.journaledTables(pipeline), own, hasRun)));
                }
            }
        }
        saveJournals();
        tellLastRows();
    }

    private void saveJournals() throws IOException {
        for (Writer writer : writers) {
            writer.journals().save();
        }
    }

    private void submit(WriteOrder order) {
        orderedEpoch = order.checkpoint().epoch();
        Map<Integer, List<PendingOutput.Entry>> entries = new TreeMap<>();
        pending.forEach((lane, output) -> entries.put(lane, output.through(orderedEpoch)));
        thread.submit(() -> receipt.set(order.checkpoint().epoch() == 0 ? open(order) : deliver(order, entries)));
    }

    private WriteOrder.Receipt open(WriteOrder order) {
        writers.forEach(writer -> writer.sinks().open(order.restoredEpoch(), order.arrived()));
        return new WriteOrder.Receipt(lanes.count(), Map.of(), Map.of(), Map.of());
    }

    private WriteOrder.Receipt deliver(WriteOrder order, Map<Integer, List<PendingOutput.Entry>> byLane)
            throws Exception {
        TailCheckpoint checkpoint = order.checkpoint();
        for (Writer writer : writers) {
            List<PendingOutput.Entry> entries = Objects.requireNonNull(byLane.get(writer.lane()));
            writer.journals().append(entries, checkpoint.epoch());
            writer.sinks().expect(writer.number(), order);
            writer.sinks()
                    .commit(
                            entries,
                            checkpoint.epoch(),
                            checkpoint.clockMillis(),
                            order.sinkTimes(writer.pipeline()),
                            checkpoint.hasEnded());
        }
        WriteOrder.Receipt all = new WriteOrder.Receipt(lanes.count(), Map.of(), Map.of(), Map.of());
        for (Writer writer : writers) {
            Map<String, Long> refused = writer.sinks().await(waitingFor::set);
            Set<String> lacking = new HashSet<>(plan.journaledTables(writer.pipeline()));
            lacking.removeAll(writer.journals().tables());
            all = all.and(new WriteOrder.Receipt(
                    0,
                    writer.sinks().reached(checkpoint),
                    Map.of(writer.pipeline(), refused),
                    Map.of(writer.pipeline(), lacking)));
        }
        return all;
    }

    private void tellLastRows() {
        List<WriteOrder.LastRows> all = new ArrayList<>();
        pending.forEach((lane, output) -> output.lastEntries()
                .forEach(entry -> all.add(new WriteOrder.LastRows(
                        entry.pipeline(),
                        entry.sink(),
                        WriterLayout.of(plan, entry.pipeline()).writerOf(lane),
                        entry.epoch()))));
        if (!all.isEmpty()) {
            tell(Message.Type.LAST_ROWS, all);
        }
    }

    private void tell(Message.Type type, Object value) {
        frames.send(lanes.first(), new Message(type, plan.tailStage(), 0, 0, ByteBuffer.wrap(Json.bytes(value))));
    }

    @Override
    void passOn(Message tick) {
        frames.endRound(lanes, tick);
    }

    @Override
    public void beforeCheckpoint() throws Exception {
        super.beforeCheckpoint();
        tellLastRows();
        frames.flush();
    }

    /** It does not wait for a delivery: until that has ended, the blobs have its rows as pending, and the journals without them. */
    @Override
    public void checkpoint(long id) {
        pending.values().forEach(PendingOutput::seal);
    }

    @Override
    public void checkpointCompleted(long id) {}

    @Override
    public void close() {
        List<Runnable> steps = new ArrayList<>(List.of(thread::close));
        for (Writer writer : writers) {
            steps.add(writer.sinks()::close);
            steps.add(writer.journals()::close);
        }
        CloseSteps.runAll(steps);
    }
}
