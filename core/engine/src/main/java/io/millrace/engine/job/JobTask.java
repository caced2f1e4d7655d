package io.millrace.engine.job;

import io.millrace.engine.run.Lanes;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One task of a stage, or the tail. It runs a round when every lane of the stage before has ended that round for each of its own lanes.
 *
 * <p>All calls come from one thread. The host takes aligned checkpoints whose barriers start at the {@link Conductor}, so each lies between
 * two rounds: it calls {@link #beforeCheckpoint}, passes the barrier on behind the frames of that call, calls {@link #checkpoint}, and then
 * stores a {@link BlobStore#checkpoint}. After any failure it restarts all tasks from the last complete checkpoint.
 */
public abstract sealed class JobTask implements AutoCloseable permits Stage, WriterTask, Tail {
    private final int roundWeight;
    private int weight;
    private @Nullable Message tick;

    /** @param lanes those that get the end of each round */
    JobTask(Lanes lanes) {
        this.roundWeight = lanes.count() * lanes.total();
    }

    /** The frame must not change afterwards. */
    public final void receive(ByteBuffer frame) throws Exception {
        Frames.read(frame, (lane, message) -> {
            if (message.type() != Message.Type.TICK) {
                accept(lane, message);
            } else {
                tick = message;
            }
        });
        weight += Frames.weightOf(frame);
        if (weight == roundWeight) {
            Message current = Objects.requireNonNull(tick, "a round has no tick");
            weight = 0;
            tick = null;
            run(RoundCodec.decodeTick(current.body()));
            passOn(current);
        }
    }

    abstract void accept(int lane, Message message) throws Exception;

    abstract void run(Tick current) throws Exception;

    /** Ends a round for the next stage, if there is one. */
    void passOn(Message current) {}

    /** Sends what belongs into the checkpoint of a later task. */
    public void beforeCheckpoint() throws Exception {
        if (weight != 0) {
            throw new IllegalStateException(
                    "A checkpoint falls into an epoch. The job needs aligned, exactly-once checkpoints.");
        }
    }

    /** Brings the store up to date. */
    public abstract void checkpoint(long id) throws Exception;

    /** A checkpoint and all before it are durable, so their output may be delivered. A call may be left out. */
    public abstract void checkpointCompleted(long id) throws Exception;

    @Override
    public abstract void close();
}
