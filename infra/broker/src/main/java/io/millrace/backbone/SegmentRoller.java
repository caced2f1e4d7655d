package io.millrace.backbone;

import io.millrace.kafka.ServedFormat;
import java.io.IOException;
import java.time.Duration;
import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.Map;
import java.util.OptionalLong;
import kafka.server.BrokerServer;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.controller.Controller;
import org.apache.kafka.controller.ControllerRequestContext;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends a segment before it is full only if retention or compaction, which leave the active segment alone, can then remove something. Kafka
 * keeps a file open for each segment, so its own {@code segment.ms} would cost a growing table one more every ten minutes.
 */
final class SegmentRoller {
    /** The {@code segment.ms} of the topics that have none of their own. */
    static final long ONLY_BY_SIZE = Long.MAX_VALUE;

    private static final Logger LOG = LoggerFactory.getLogger(SegmentRoller.class);

    /** Events outlive their retention by at most one of these parts. */
    private static final int PARTS_OF_RETENTION = 8;

    /** Less is compacted only once a day, which saves a growing table its smallest segments. */
    private static final int SMALL_BYTES = 1 << 20;

    private static final long SMALL_MILLIS = Duration.ofDays(1).toMillis();

    private static final long COUNT_MILLIS = 5_000;

    private SegmentRoller() {}

    /** It ends with the broker's scheduler. */
    static void start(BrokerServer broker, Controller controller) {
        long intervalMillis = broker.config().logCleanupIntervalMs();
        var unused = broker.kafkaScheduler()
                .schedule(
                        "millrace-segment-roller",
                        () -> broker.logManager().allLogs().forEach(log -> look(log, controller)),
                        intervalMillis,
                        intervalMillis);
    }

    /** Tells the gate how many segments there are, until the broker's scheduler ends. */
    static void count(BrokerServer broker, RequestGate gate) {
        Runnable count = () -> gate.noteSegments(broker.logManager().allLogs().stream()
                .mapToLong(UnifiedLog::numberOfSegments)
                .sum());
        var unused = broker.kafkaScheduler().schedule("millrace-segment-count", count, 0, COUNT_MILLIS);
    }

    private static void look(UnifiedLog log, Controller controller) {
        LogConfig config = log.config();
        try {
            if (ServedFormat.areSegmentLimits(config.segmentSize(), config.segmentMs)) {
                removeSegmentAge(log.topicPartition().topic(), controller);
            } else if (config.segmentMs == ONLY_BY_SIZE && isDue(log, config)) {
                var unused = log.roll();
            }
        } catch (IOException | KafkaException e) {
            LOG.debug("{} cannot be rolled; the broker reports a failed disk itself.", log.topicPartition(), e);
        }
    }

    /** Tables get one for the sake of other brokers. If this fails, the next look repeats it. */
    private static void removeSegmentAge(String topic, Controller controller) {
        var unused = controller.incrementalAlterConfigs(
                new ControllerRequestContext(new RequestHeaderData(), KafkaPrincipal.ANONYMOUS, OptionalLong.empty()),
                Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, topic),
                        Map.of(TopicConfig.SEGMENT_MS_CONFIG, new SimpleImmutableEntry<>(OpType.DELETE, null))),
                /* validateOnly= */ false,
                /* forwarded= */ false);
    }

    private static boolean isDue(UnifiedLog log, LogConfig config) throws IOException {
        LogSegment active = log.activeSegment();
        if (active.size() == 0) {
            return false;
        }
        long nowMillis = System.currentTimeMillis();
        boolean expires = config.delete && config.retentionMs >= 0;
        if (expires
                && active.timeWaitedForRoll(nowMillis, active.largestTimestamp())
                        > config.retentionMs / PARTS_OF_RETENTION) {
            return true;
        }
        // Kafka compacts when half of a log is new. So these segments double in size, even if it removes nothing.
        return config.compact
                && active.size() > log.size() / 2
                && (active.size() >= SMALL_BYTES || active.timeWaitedForRoll(nowMillis, nowMillis) > SMALL_MILLIS);
    }
}
