package io.millrace.connect.kafka;

import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.ServedFormat;

/** @deprecated use {@link InternalTopics#isHidden} and {@link ServedFormat#isVersionTopic} */
@Deprecated
public final class VersionTopics {
    private VersionTopics() {}

    public static boolean isHidden(String topic) {
        return InternalTopics.isHidden(topic);
    }

    public static boolean isOf(String table, String topic) {
        return ServedFormat.isVersionTopic(topic, table);
    }
}
