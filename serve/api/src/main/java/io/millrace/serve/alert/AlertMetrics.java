package io.millrace.serve.alert;

import io.micrometer.core.instrument.Tags;
import io.millrace.serve.objective.ObjectiveStatus;
import io.millrace.serve.pipeline.Measure;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Alerts, receivers and objectives for Prometheus. */
public final class AlertMetrics {
    private AlertMetrics() {}

    public static List<Measure> read(Alerting alerting) {
        List<Measure> all = new ArrayList<>();
        Map<Tags, Long> open = new HashMap<>();
        for (AlertBoard.View alert : alerting.board().alerts(topic -> true)) {
            for (AlertBoard.State state : EnumSet.complementOf(EnumSet.of(AlertBoard.State.RESOLVED))) {
                open.merge(
                        Tags.of("pipeline", alert.pipeline(), "source", alert.source(), "state", state.word()),
                        alert.state() == state ? 1L : 0L,
                        Long::sum);
            }
        }
        open.forEach((tags, count) -> all.add(
                new Measure("millrace.alerts.open", "Alerts that have not ended", tags, false, count.doubleValue())));
        for (ReceiverStatus receiver : alerting.receivers()) {
            Tags tags = Tags.of("receiver", receiver.name());
            all.add(new Measure(
                    "millrace.notifications.sent", "Messages that a receiver has taken", tags, true, (double)
                            receiver.sent()));
            all.add(new Measure(
                    "millrace.notifications.failed", "Failed attempts to send a message", tags, true, (double)
                            receiver.failed()));
        }
        for (ObjectiveStatus objective : alerting.objectives()) {
            Tags tags = Tags.of("pipeline", objective.pipeline(), "objective", objective.objective());
            all.add(new Measure(
                    "millrace.objective.budget.left.ratio",
                    "Share of the error budget that is left",
                    tags,
                    false,
                    objective.budgetLeft()));
            all.add(new Measure(
                    "millrace.objective.burn.rate",
                    "Burn rate of the error budget in the last hour; at 1 it lasts the whole period",
                    tags,
                    false,
                    objective.burnRate()));
        }
        return all;
    }
}
