package io.millrace.app.deploy;

import io.millrace.app.flink.KafkaDelivery;
import io.millrace.app.pipeline.TableTraits;
import io.millrace.planner.analysis.RepeatedEvents;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.execution.CheckpointingMode;

/** What the native engine guarantees for a script, and a cluster does not. */
final class Guarantees {
    private Guarantees() {}

    /** One clause each. */
    static List<String> weakerOnCluster(PlannedScript script, TableTraits traits) {
        Map<String, String> settings = FlinkDeployer.withCheckpoints(script).configuration();
        List<String> weaker = new ArrayList<>();
        if (Configuration.fromMap(settings).get(CheckpointingOptions.CHECKPOINTING_CONSISTENCY_MODE)
                == CheckpointingMode.AT_LEAST_ONCE) {
            weaker.add("events can be counted twice after a failure, because '"
                    + CheckpointingOptions.CHECKPOINTING_CONSISTENCY_MODE.key() + "' is AT_LEAST_ONCE");
        }
        RepeatedEvents.onFlink(script).ifPresent(weaker::add);
        for (PlannedTable sink : script.sinks()) {
            boolean isInKafka = sink.isServed() || !traits.namedTopics(sink).isEmpty();
            if (traits.repeatsRowsOnlyOnFlink(sink)) {
                weaker.add(sink.name() + " can get rows twice after a failure, because it has no primary key");
            } else if (isInKafka && KafkaDelivery.wantsTransactions(sink.options())) {
                ofTransactions(sink, settings).ifPresent(weaker::add);
            }
        }
        return weaker;
    }

    private static Optional<String> ofTransactions(PlannedTable sink, Map<String, String> settings) {
        if (!KafkaDelivery.checkpointsInTime(settings)) {
            return Optional.of(
                    sink.name() + " is not written exactly once, because that needs a checkpoint at least every "
                            + KafkaDelivery.LONGEST_INTERVAL.toMinutes() + " minutes ('"
                            + CheckpointingOptions.CHECKPOINTING_INTERVAL.key() + "')");
        }
        String timeout = sink.options().getOrDefault(KafkaDelivery.TIMEOUT, "");
        boolean isShort =
                timeout.matches("\\d{1,9}") && Long.parseLong(timeout) < KafkaDelivery.TRANSACTION_TIMEOUT.toMillis();
        return isShort
                ? Optional.of(sink.name() + " loses rows if a checkpoint or a restart of the job takes longer than "
                        + timeout + " ms ('" + KafkaDelivery.TIMEOUT + "')")
                : Optional.empty();
    }
}
