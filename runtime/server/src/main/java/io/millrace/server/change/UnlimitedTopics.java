package io.millrace.server.change;

import io.millrace.backbone.BrokerException;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.kafka.ServedFormat;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.TopicConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The topics of materialized views without a key, which keep all rows whatever the cluster's defaults. */
final class UnlimitedTopics {
    private static final Logger LOG = LoggerFactory.getLogger(UnlimitedTopics.class);

    private UnlimitedTopics() {}

    /** Creates the topic. One that an earlier release has created gets the settings that it lacks, if the cluster allows that. */
    static void ensure(Topics topics, String name, int partitions) {
        Map<String, String> settings = ServedFormat.keepingAllRows();
        if (topics.create(new TopicSpec(name, partitions, settings))) {
            return;
        }
        for (String setting : List.of(TopicConfig.RETENTION_BYTES_CONFIG, TopicConfig.MAX_MESSAGE_BYTES_CONFIG)) {
            try {
                topics.setIfDefault(name, setting, settings.getOrDefault(setting, ""));
            } catch (BrokerException e) {
                LOG.warn("Topic {} keeps a default of the cluster, which can cost it rows. {}", name, e.getMessage());
            }
        }
    }
}
