package io.millrace.backbone;

import java.util.Properties;
import java.util.function.Consumer;
import kafka.server.BrokerServer;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.coordinator.group.GroupConfigManager;

/**
 * Lets a share group read only committed events unless it is configured otherwise. Its consumers cannot choose that, and Kafka has no setting for the
 * default. Only the broker's cache of the group's settings changes, so each fetch checks it again.
 */
record ShareIsolation(BrokerServer broker) implements Consumer<String> {
    @Override
    public void accept(String group) {
        GroupConfigManager groups = broker.groupConfigManager();
        if (groups.groupConfig(group).flatMap(GroupConfig::shareIsolationLevel).isEmpty()) {
            Properties settings = new Properties();
            settings.putAll(broker.metadataCache().groupConfig(group));
            settings.putIfAbsent(GroupConfig.SHARE_ISOLATION_LEVEL_CONFIG, "read_committed");
            groups.updateGroupConfig(group, settings);
        }
    }
}
