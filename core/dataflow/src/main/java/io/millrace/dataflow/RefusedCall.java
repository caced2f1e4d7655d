package io.millrace.dataflow;

import java.util.AbstractList;
import org.apache.flink.table.data.RowData;

/** The result of a call that a model will never answer, because of its input. It has no rows, and the engine makes the input a dead letter. */
public final class RefusedCall extends AbstractList<RowData> {
    private final String reason;

    public RefusedCall(String reason) {
        this.reason = reason;
    }

    public String reason() {
        return reason;
    }

    @Override
    public RowData get(int index) {
        throw new IndexOutOfBoundsException(index);
    }

    @Override
    public int size() {
        return 0;
    }
}
