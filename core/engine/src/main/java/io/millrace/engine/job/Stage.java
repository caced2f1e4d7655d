package io.millrace.engine.job;

import io.millrace.data.BatchCodec;
import io.millrace.engine.run.CloseSteps;
import io.millrace.engine.run.Lanes;
import io.millrace.spill.MemoryBudget;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One task of a stage: for a range of lanes, a slice of each pipeline that has instances in that stage. */
public final class Stage extends JobTask {
    private final JobPlan plan;
    private final int stage;
    private final Lanes lanes;
    private final MemoryBudget budget;
    private final Frames frames;
    private final Map<Integer, Blobs> blobs;
    private final Map<Integer, HostedSlice> slices = new TreeMap<>();
    private final StateExchange exchange;
    private final StageInput input = new StageInput();

    // Null until the first round; before it, the blobs may still be imported.
    private @Nullable LaneDeliveries deliveries;
    private @Nullable Tick last;

    /** Whether the slices have run an epoch, and so know more than the blobs. */
    private boolean hasRun;

    /** What the slices of a task share. */
    record Context(
            JobPlan plan,
            int stage,
            Lanes lanes,
            MemoryBudget budget,
            Frames frames,
            BatchCodec codec,
            Map<Integer, Blobs> blobs,
            LaneDeliveries deliveries) {
        /** Differs from that of the pipeline's slices in all other tasks. */
        int sliceId() {
            return stage * lanes.total() + lanes.first();
        }

        /** By way of its own lanes, which are usually in the same slot in the later stages. */
        void sendToTail(Message.Type type, int pipeline, int rows, ByteBuffer body) {
            frames.send(lanes.first(), new Message(type, plan.tailStage(), pipeline, rows, body));
        }
    }

    /** @param frames for the next stage */
    public Stage(
            JobPlan plan,
            int stage,
            Lanes lanes,
            BlobStore store,
            MemoryBudget budget,
            Frames frames,
            StateExchange exchange) {
        super(lanes);
        this.exchange = exchange;
        this.plan = plan;
        this.stage = stage;
        this.lanes = lanes;
        this.budget = budget;
        this.frames = frames;
        this.blobs = store.byLane();
    }

    @Override
    void accept(int lane, Message message) throws IOException {
        if (message.stage() > stage) {
            frames.send(lane, message);
        } else if (message.type() == Message.Type.STATE) {
            exchange.receive(StateChunk.decode(message.body()), Objects.requireNonNull(blobs.get(lane)));
        } else {
            Objects.requireNonNull(slices.get(message.pipeline()), "slice").receive(lane, message);
        }
    }

    @Override
    void run(Tick tick) throws Exception {
        if (tick.kind() == Tick.Kind.DELIVER) {
            return;
        }
        LaneDeliveries own = deliveries == null ? start(tick) : deliveries;
        own.check();
        last = tick;
        slices.values().forEach(slice -> slice.follow(tick));
        Report.Input taken = switch (tick.kind()) {
            case START -> input.probe(slices.values());
            case RUN -> runEpoch(tick);
            case EXPORT -> export(own);
            case DELIVER -> throw new IllegalStateException("a stage takes no part in this round");
        };
        Map<Integer, Report.OfPipeline> reports = new HashMap<>();
        slices.forEach((pipeline, slice) -> reports.put(pipeline, slice.report(tick)));
        reports.values().removeIf(Report.OfPipeline.NOTHING::equals);
        if (!reports.isEmpty() || !taken.equals(Report.Input.NONE)) {
            frames.send(
                    lanes.first(),
                    Message.of(
                            Message.Type.REPORT, plan.tailStage(), 0, RoundCodec.encode(new Report(taken, reports))));
        }
    }

    @Override
    void passOn(Message tick) {
        frames.endRound(lanes, tick);
    }

    private LaneDeliveries start(Tick tick) throws IOException {
        LaneDeliveries own = new LaneDeliveries(plan, stage, blobs, tick);
        deliveries = own;
        Context context = new Context(plan, stage, lanes, budget, frames, plan.newCodec(), blobs, own);
        for (int pipeline = 0; pipeline < plan.size(); pipeline++) {
            String log = BlobNames.log(pipeline);
            if (tick.kind() == Tick.Kind.START && plan.levelIn(pipeline, stage) >= 0) {
                HostedSlice slice = new HostedSlice(context, pipeline, tick);
                slices.put(pipeline, slice);
                slice.open(tick, input::signal);
            } else if (!exchange.carried().discards(plan, pipeline)
                    && blobs.values().stream().anyMatch(lane -> lane.has(log))) {
                try (HostedSlice slice = new HostedSlice(context, pipeline, tick)) {
                    slice.prepareExport();
                }
            }
        }
        return own;
    }

    private Report.Input runEpoch(Tick tick) throws InterruptedException {
        hasRun = true;
        Report.Input taken = tick.readsBacklog()
                ? Report.Input.OF_BACKLOG
                : stage == 0 ? input.feed(slices.values(), tick) : Report.Input.NONE;
        for (HostedSlice slice : slices.values()) {
            if (slice.pipeline() >= tick.backlogOf()) {
                slice.run(tick);
            }
        }
        return taken;
    }

    private Report.Input export(LaneDeliveries own) throws Exception {
        own.await();
        exchange.leave(plan, stage, blobs, chunk -> frames.send(chunk.lane(), chunk.to(plan.tailStage())));
        return Report.Input.NONE;
    }

    @Override
    public void beforeCheckpoint() throws Exception {
        super.beforeCheckpoint();
        slices.values().forEach(HostedSlice::beforeCheckpoint);
        frames.flush();
    }

    @Override
    public void checkpoint(long id) throws Exception {
        if (deliveries == null || last == null) {
            return;
        }
        deliveries.checkpoint(id, last);
        for (HostedSlice slice : hasRun ? slices.values() : List.<HostedSlice>of()) {
            slice.checkpoint(id);
        }
    }

    @Override
    public void checkpointCompleted(long id) {
        if (deliveries != null) {
            deliveries.checkpointCompleted(id);
        }
        slices.values().forEach(slice -> slice.checkpointCompleted(id));
    }

    @Override
    public void close() {
        List<Runnable> steps = new ArrayList<>();
        slices.values().forEach(slice -> steps.add(slice::close));
        Optional.ofNullable(deliveries).ifPresent(own -> steps.add(own::close));

        CloseSteps.runAll(steps);
    }
}
