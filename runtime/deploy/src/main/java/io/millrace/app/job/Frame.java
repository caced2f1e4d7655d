package io.millrace.app.job;

import io.millrace.engine.job.Frames;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.flink.core.memory.DataInputView;
import org.apache.flink.core.memory.DataOutputView;
import org.apache.flink.types.Value;

/** One of the {@link Frames} as a record of Flink. It does not copy the sender's buffer, because Flink serializes it when it is emitted. */
public final class Frame implements Value {
    private static final long serialVersionUID = 1;

    private transient ByteBuffer bytes;

    /** For Flink, which then calls {@link #read}. */
    public Frame() {
        this(ByteBuffer.allocate(0));
    }

    Frame(ByteBuffer bytes) {
        this.bytes = bytes;
    }

    ByteBuffer bytes() {
        return bytes;
    }

    int lane() {
        return Frames.laneOf(bytes);
    }

    @Override
    public void write(DataOutputView out) throws IOException {
        out.writeInt(bytes.limit());
        out.write(bytes.array(), bytes.arrayOffset(), bytes.limit());
    }

    @Override
    public void read(DataInputView in) throws IOException {
        byte[] read = new byte[in.readInt()];
        in.readFully(read);
        bytes = ByteBuffer.wrap(read);
    }
}
