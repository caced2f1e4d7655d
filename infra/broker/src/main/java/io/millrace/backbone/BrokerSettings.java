package io.millrace.backbone;

import static io.millrace.backbone.BrokerException.Reason.BAD_OPTION;

import io.millrace.data.NearestName;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kafka.server.KafkaConfig;

/**
 * The broker's configuration in Kafka's own names, as documented for Kafka 4's {@code server.properties}: one node that
 * is both controller and broker, sized for one process that has other work to do.
 */
final class BrokerSettings {
    static final int NODE_ID = 1;

    /** What the embedded broker decides itself: a caller that could change it would break it. */
    private static final Set<String> OURS = Set.of(
            "process.roles",
            "node.id",
            "listeners",
            "advertised.listeners",
            "listener.security.protocol.map",
            "inter.broker.listener.name",
            "controller.listener.names",
            "controller.quorum.voters",
            "log.dirs",
            "log.dir",
            "log.cleaner.enable",
            "log.cleaner.threads",
            "metadata.log.dir");

    private BrokerSettings() {}

    /**
     * Kafka's settings for the options, which win where they are given.
     *
     * @throws BrokerException with {@code BAD_OPTION} for a setting Kafka does not have, or one that is not the
     *     caller's to choose
     */
    static Map<String, String> of(BrokerOptions options, Listeners listeners, Path kafkaFolder) {
        Map<String, String> settings = new HashMap<>();
        identity(settings, listeners, kafkaFolder);
        topics(settings, options);
        size(settings);
        sessions(settings);
        transactions(settings);
        settings.put("authorizer.class.name", OpenAuthorizer.class.getName());
        Outside outside = options.outside();
        if (outside != null && outside.access() != null) {
            OutsideSettings.addTo(settings, outside.access());
        }
        List<String> known = List.copyOf(KafkaConfig.configDef().names());
        options.brokerSettings().forEach((name, value) -> {
            requireSettable(name, known);
            settings.put(name, value);
        });
        return settings;
    }

    private static void identity(Map<String, String> settings, Listeners listeners, Path kafkaFolder) {
        settings.put("process.roles", "broker,controller");
        settings.put("node.id", Integer.toString(NODE_ID));
        settings.put("listeners", listeners.listenersSetting());
        settings.put("advertised.listeners", listeners.advertisedListenersSetting());
        settings.put("listener.security.protocol.map", listeners.securityProtocolsSetting());
        settings.put("inter.broker.listener.name", Listeners.IPV4);
        settings.put("controller.listener.names", Listeners.CONTROLLER);
        settings.put("controller.quorum.voters", NODE_ID + "@127.0.0.1:" + listeners.controllerPort());
        settings.put("log.dirs", kafkaFolder.toString());
    }

    private static void topics(Map<String, String> settings, BrokerOptions options) {
        settings.put("auto.create.topics.enable", Boolean.toString(options.autoCreateTopics()));

        // The broker has the only copy, so events stay until a topic is given a retention.
        settings.put("log.retention.ms", "-1");
        settings.put("log.roll.ms", Long.toString(SegmentRoller.ONLY_BY_SIZE));
        settings.put("default.replication.factor", "1");
        settings.put("min.insync.replicas", "1");
        for (String internal : List.of("offsets.topic", "transaction.state.log", "share.coordinator.state.topic")) {
            settings.put(internal + ".replication.factor", "1");
            settings.put(internal + ".num.partitions", "1");
            settings.put(internal + ".segment.bytes", Integer.toString(8 << 20));
        }
        settings.put("transaction.state.log.min.isr", "1");
        settings.put("share.coordinator.state.topic.min.isr", "1");
        settings.put("group.initial.rebalance.delay.ms", "0");
    }

    private static void size(Map<String, String> settings) {
        settings.put("num.network.threads", Runtime.getRuntime().availableProcessors() > 2 ? "2" : "1");
        settings.put("num.io.threads", "4");
        settings.put("background.threads", "2");
        settings.put("group.coordinator.threads", "1"); // one for each partition of the offsets
        settings.put("num.recovery.threads.per.data.dir", "2");

        // The cleaner takes its whole buffer at the start, and copies a log once for each buffer of keys: 32 MB hold a
        // million.
        long dedupeBytes =
                Math.max(8 << 20, Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 128));
        settings.put("log.cleaner.dedupe.buffer.size", Long.toString(dedupeBytes));
        // At Kafka's 0.9, looking for a key that is not in the buffer takes ten probes, each a cache miss.
        settings.put("log.cleaner.io.buffer.load.factor", "0.75");
        // After a crash the newest segment of each partition is read as a whole before anybody can use it.
        settings.put("log.segment.bytes", Integer.toString(128 << 20));
        // A compacted log takes its space twice until then. Kafka's minute only protects fetches that are being sent.
        settings.put("log.segment.delete.delay.ms", "10000");
        // A read finds its offset by reading the header of each batch since the last index entry, a system call for
        // each.
        settings.put("log.index.interval.bytes", "1024");
        // Kafka flushes the topics that have their own flush.ms, and LogFlusher the others.
        settings.put("log.flush.interval.ms", Long.toString(Long.MAX_VALUE));
        settings.put("log.flush.scheduler.interval.ms", "1000");
        // No-op records in the metadata log tell followers that the leader lives; there are none here.
        settings.put("metadata.max.idle.interval.ms", "0");
        // Without followers, the high watermark of a partition is its end as soon as it is loaded.
        settings.put("replica.high.watermark.checkpoint.interval.ms", "300000");
    }

    /**
     * A broker that comes back must wait until the session of its former self has ended. A controlled shutdown ends it
     * at once, and so does the start after a crash; otherwise it takes the session timeout. That must not be short: a pause
     * of the process that exceeds it fences the broker, which can leave a committed transaction without its marker.
     */
    private static void sessions(Map<String, String> settings) {
        settings.put("controlled.shutdown.enable", "true");
        settings.put("broker.heartbeat.interval.ms", "5000");
        settings.put("broker.session.timeout.ms", "14000");
    }

    /**
     * Whoever reads committed events waits for transactions that are open. A process that comes back ends its own at once; those
     * of one that does not are looked for more often than every 10 seconds, which is Kafka's default. The next transaction of a
     * process often comes a millisecond before the last one has ended. Flink's Kafka tables ask for a timeout of an hour.
     */
    private static void transactions(Map<String, String> settings) {
        settings.put("transaction.abort.timed.out.transaction.cleanup.interval.ms", "3000");
        settings.put("add.partitions.to.txn.retry.backoff.ms", "1");
        settings.put("transaction.max.timeout.ms", "3600000");
    }

    private static void requireSettable(String name, List<String> known) {
        if (OURS.contains(name)) {
            throw new BrokerException(
                    BAD_OPTION,
                    "The broker setting '" + name + "' is set by the embedded broker itself and cannot be given.");
        }
        // Listener-specific settings carry the listener's name in front and are Kafka's to check.
        if (!known.contains(name) && !name.startsWith("listener.name.")) {
            throw new BrokerException(
                    BAD_OPTION, "Kafka has no broker setting '" + name + "'." + NearestName.sentence(name, known));
        }
    }
}
