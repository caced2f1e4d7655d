package io.millrace.connect;

import io.millrace.data.Batch;
import io.millrace.data.ErrorCode;
import io.millrace.data.ExternalValues;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.table.types.logical.RowType;

/** Rows that a destination has refused, until the engine comes for them. From any thread. */
public final class RefusedRows {
    private List<DeadLetter> letters = new ArrayList<>();

    /** A row whose values cannot be written there. Any other failure is thrown again. */
    public static DeadLetter letter(Batch batch, int row, RowType type, String destination, MillraceException failure) {
        if (failure.code() != ErrorCode.DATA) {
            throw failure;
        }
        return letter(batch, row, type, destination, String.valueOf(failure.getMessage()));
    }

    public static DeadLetter letter(Batch batch, int row, RowType type, String destination, String reason) {
        byte[] text = ExternalValues.row(batch, row, type).toString().getBytes(StandardCharsets.UTF_8);
        return DeadLetter.refused(null, text, destination, reason);
    }

    public synchronized void add(DeadLetter letter) {
        letters.add(letter);
    }

    /** Those since the last call. */
    public synchronized List<DeadLetter> take() {
        if (letters.isEmpty()) {
            return List.of();
        }
        List<DeadLetter> taken = letters;
        letters = new ArrayList<>();
        return taken;
    }
}
