package io.millrace.engine.run;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.engine.graph.Graph;
import io.millrace.plan.OnError;
import java.util.List;

/** Ends a pipeline at its first dead letter, if its settings say so. */
public final class FailedEvents {
    private FailedEvents() {}

    /** Returns if the pipeline may continue after these dead letters. */
    public static void check(Graph graph, List<DeadLetter> letters) {
        if (!letters.isEmpty() && graph.onError() == OnError.FAIL) {
            throw failure(letters.get(0));
        }
    }

    private static MillraceException failure(DeadLetter letter) {
        MillraceException failure = new MillraceException(
                        ErrorCode.DATA,
                        letter.reason(),
                        "Correct the event or the SQL, or send such events to the dead-letter topic: SET '"
                                + OnError.OPTION.key() + "' = 'dead-letter'.",
                        null)
                .with("from", letter.origin());
        if (letter.partition() >= 0) {
            failure.with("partition", letter.partition());
        }
        return letter.offset() < 0 ? failure : failure.with("offset", letter.offset());
    }
}
