package io.millrace.operators.lateral;

import io.millrace.dataflow.ExternalCalls;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.table.types.logical.RowType;

/**
 * What the calls of an epoch have given.
 *
 * @param found by batch
 */
record CallAnswers(List<FoundRows> found, List<Refusal> refusals) {
    private static final int MAX_REASON_LENGTH = 2_000;

    /** A row whose call was {@linkplain io.millrace.dataflow.RefusedCall refused}. */
    record Refusal(int batch, int row, String reason) {
        Refusal {
            reason = reason.substring(0, Math.min(reason.length(), MAX_REASON_LENGTH));
        }
    }

    /** Bytes: for each refusal -1, its batch, row and reason; then the number of batches, and the rows and left rows of each. */
    static ExternalCalls.Form<CallAnswers> form(RowType type) {
        return new ExternalCalls.Form<>() {
            @Override
            public void write(CallAnswers answers, DataOutput out) throws IOException {
                for (Refusal refusal : answers.refusals) {
                    out.writeInt(-1);
                    out.writeInt(refusal.batch);
                    out.writeInt(refusal.row);
                    out.writeUTF(refusal.reason);
                }
                out.writeInt(answers.found.size());
                for (FoundRows found : answers.found) {
                    KeptAnswers.writeRows(found.rows(), type, out);
                    KeptAnswers.writeNumbers(found.leftRows(), out);
                }
            }

            @Override
            public CallAnswers read(DataInput in) throws IOException {
                CallAnswers answers = new CallAnswers(new ArrayList<>(), new ArrayList<>());
                int batches = in.readInt();
                for (; batches < 0; batches = in.readInt()) {
                    answers.refusals.add(new Refusal(in.readInt(), in.readInt(), in.readUTF()));
                }
                for (; batches > 0; batches--) {
                    answers.found.add(new FoundRows(KeptAnswers.readRows(type, in), KeptAnswers.readNumbers(in)));
                }
                return answers;
            }
        };
    }
}
