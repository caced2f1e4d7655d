package io.millrace.engine.run;

import io.millrace.state.StateOutput;
import java.util.ArrayList;
import java.util.List;

/** The state of a dataflow between two epochs, in memory. */
public final class DataflowSnapshot {
    private final List<StateOutput> parts;

    DataflowSnapshot(Capture capture, long epoch) {
        parts = new ArrayList<>(capture.first());
        for (StateOutput part = capture.next(epoch); part != null; part = capture.next(epoch)) {
            parts.add(part);
        }
    }

    private DataflowSnapshot(List<StateOutput> parts) {
        this.parts = parts;
    }

    public static DataflowSnapshot of(List<StateOutput> parts) {
        return new DataflowSnapshot(List.copyOf(parts));
    }

    public long sizeBytes() {
        return parts.stream().mapToLong(StateOutput::size).sum();
    }

    /** Each begins with its {@linkplain io.millrace.engine.recovery.PartKinds kind}. */
    public List<StateOutput> parts() {
        return parts;
    }
}
