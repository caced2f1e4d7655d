package io.millrace.backbone;

import kafka.server.BrokerServer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Flushes the logs once a second, which shortens their recovery and covers producers that ask for no acknowledgement. Kafka's own
 * {@code log.flush.interval.ms} would also flush the topics of served tables, four files each, although the commit log protects their rows.
 */
final class LogFlusher {
    private static final Logger LOG = LoggerFactory.getLogger(LogFlusher.class);
    private static final long INTERVAL_MILLIS = 1_000;

    private LogFlusher() {}

    /** It ends with the broker's scheduler. */
    static void start(BrokerServer broker, RequestGate gate) {
        var unused = broker.kafkaScheduler()
                .schedule("millrace-log-flusher", () -> flush(broker, gate), INTERVAL_MILLIS, INTERVAL_MILLIS);
    }

    private static void flush(BrokerServer broker, RequestGate gate) {
        for (UnifiedLog log : broker.logManager().allLogs()) {
            long flushed = log.recoveryPoint();
            boolean hasOwnInterval = log.config().flushMs != Long.MAX_VALUE;
            if (flushed < log.logEndOffset()
                    && flushed < gate.firstOffsetOfOverlay(log.topicPartition())
                    && !hasOwnInterval) {
                try {
                    log.flush(false);
                } catch (KafkaException e) {
                    LOG.debug(
                            "{} cannot be flushed; the broker reports a failed disk itself.", log.topicPartition(), e);
                }
            }
        }
    }
}
