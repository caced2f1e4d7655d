package io.millrace.connect.worker;

import io.millrace.data.BrokerLogins;
import io.millrace.kafka.InternalTopics;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.connect.connector.policy.AllConnectorClientConfigOverridePolicy;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.runtime.Herder;
import org.apache.kafka.connect.runtime.Worker;
import org.apache.kafka.connect.runtime.distributed.DistributedConfig;
import org.apache.kafka.connect.runtime.distributed.DistributedHerder;
import org.apache.kafka.connect.runtime.isolation.Plugins;
import org.apache.kafka.connect.storage.Converter;
import org.apache.kafka.connect.storage.KafkaConfigBackingStore;
import org.apache.kafka.connect.storage.KafkaOffsetBackingStore;
import org.apache.kafka.connect.storage.KafkaStatusBackingStore;
import org.apache.kafka.connect.util.SharedTopicAdmin;

/**
 * Kafka Connect itself, in this process. It is the worker of a cluster that happens to have one: so connectors, their offsets and their
 * states are in topics and last, and sources that can have each record exactly once.
 */
final class ConnectWorker implements AutoCloseable {
    private static final String GROUP = "millrace-connect";

    private final Herder herder;

    /** @param url where its paths are reached */
    ConnectWorker(String bootstrapServers, Path pluginFolder, String url) {
        Map<String, String> settings = settings(bootstrapServers, pluginFolder);
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        try {
            Plugins plugins = new Plugins(settings);
            plugins.compareAndSwapWithDelegatingLoader();
            herder = create(new DistributedConfig(settings), plugins, url);
            herder.start();
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    private static Map<String, String> settings(String bootstrapServers, Path pluginFolder) {
        Map<String, String> settings = new HashMap<>();
        for (String client : List.of("", "producer.", "consumer.", "admin.")) {
            BrokerLogins.of(bootstrapServers).forEach((name, value) -> settings.put(client + name, value));
        }
        settings.put("group.id", GROUP);
        settings.put("client.id", GROUP);
        for (String store : List.of("config", "offset", "status")) {
            settings.put(store + ".storage.topic", InternalTopics.CONNECT_PREFIX + store);
            settings.put(store + ".storage.replication.factor", "-1"); // as the brokers have it
        }
        settings.put("offset.storage.partitions", "1");
        settings.put("status.storage.partitions", "1");
        settings.put("exactly.once.source.support", "enabled");
        // Else nothing runs for minutes after a crash, in case that the worker comes back, which it has under another
        // name.
        settings.put("scheduled.rebalance.max.delay.ms", "0");
        settings.put("session.timeout.ms", "6000");
        settings.put("heartbeat.interval.ms", "2000");
        settings.put("rebalance.timeout.ms", "10000");
        settings.put("task.shutdown.graceful.timeout.ms", "2000");
        settings.put("offset.flush.interval.ms", "5000");
        settings.put("plugin.path", pluginFolder.toString());
        settings.put("plugin.discovery", "service_load"); // else all classes of the program are looked through
        for (String part : List.of("key", "value")) { // so that a table reads it with 'format' = 'json'
            settings.put(part + ".converter", JsonConverter.class.getName());
            settings.put(part + ".converter.schemas.enable", "false");
        }
        return settings;
    }

    private static Herder create(DistributedConfig config, Plugins plugins, String url) {
        AllConnectorClientConfigOverridePolicy policy = new AllConnectorClientConfigOverridePolicy();
        SharedTopicAdmin admin = new SharedTopicAdmin(new HashMap<>(config.originals()));
        Converter plain =
                plugins.newInternalConverter(true, JsonConverter.class.getName(), Map.of("schemas.enable", "false"));
        KafkaOffsetBackingStore offsets = new KafkaOffsetBackingStore(admin, () -> GROUP, plain);
        offsets.configure(config);
        Worker worker = new Worker(url.replaceFirst(".*//", ""), Time.SYSTEM, plugins, config, offsets, policy);
        KafkaStatusBackingStore states =
                new KafkaStatusBackingStore(Time.SYSTEM, worker.getInternalValueConverter(), admin, GROUP);
        states.configure(config);
        KafkaConfigBackingStore connectors = new KafkaConfigBackingStore(
                worker.getInternalValueConverter(), config, worker.configTransformer(), admin, GROUP);
        return new DistributedHerder(
                config,
                Time.SYSTEM,
                worker,
                config.kafkaClusterId(),
                states,
                connectors,
                url,
                null, // no other worker is asked anything
                policy,
                List.of(),
                admin);
    }

    Herder herder() {
        return herder;
    }

    @Override
    public void close() throws IOException {
        herder.stop();
    }
}
