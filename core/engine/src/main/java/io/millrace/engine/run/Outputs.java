package io.millrace.engine.run;

import io.millrace.engine.delivery.DeliveredFolder;
import io.millrace.engine.delivery.Destination;
import io.millrace.engine.recovery.InputProgress;
import io.millrace.plan.OnLostRows;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a pipeline has to know about its sinks so that other versions can precede and follow it.
 *
 * @param destinations the tables that are treated specially; the others get whatever is computed
 * @param delivered what they have received from earlier versions
 * @param warmUp null unless another version still writes to them
 * @param afterSnapshot runs on the thread that has written a snapshot, before the next one is begun
 */
public record Outputs(
        List<Destination> destinations,
        DeliveredFolder delivered,
        @Nullable WarmUp warmUp,
        Runnable afterSnapshot,
        OnLostRows onLostRows) {

    public Outputs(
            List<Destination> destinations,
            DeliveredFolder delivered,
            @Nullable WarmUp warmUp,
            Runnable afterSnapshot) {
        this(destinations, delivered, warmUp, afterSnapshot, OnLostRows.REPORT);
    }

    /**
     * A run that only builds up state and journals. It does not connect to keyed destinations or to the predecessor's logs, and it does not
     * read further than the predecessor has delivered to those.
     *
     * @param logs the tables whose results the predecessor appends
     * @param predecessor how far it has come
     * @param isTrial whether every table is treated like these, so that nothing is written outside the state folder
     */
    public record WarmUp(Set<String> logs, Supplier<InputProgress> predecessor, boolean isTrial) {}
}
