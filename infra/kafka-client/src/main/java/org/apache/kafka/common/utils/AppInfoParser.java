package org.apache.kafka.common.utils;

/**
 * Kafka 4.4 has moved this class, by which many plugins of Connect that were made for an older Kafka say their version, those of Kafka itself
 * among them. So it is here under its old name, with what they use.
 */
public final class AppInfoParser {
    private AppInfoParser() {}

    public static String getVersion() {
        return org.apache.kafka.common.utils.internals.AppInfoParser.getVersion();
    }

    public static String getCommitId() {
        return org.apache.kafka.common.utils.internals.AppInfoParser.getCommitId();
    }
}
