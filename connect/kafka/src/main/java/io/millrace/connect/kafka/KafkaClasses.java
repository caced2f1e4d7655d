package io.millrace.connect.kafka;

/**
 * Names of classes of Kafka's clients in options, such as the login module of {@code properties.sasl.jaas.config}. Flink's SQL
 * connector has these classes under names of its own, and scripts that ran there have those.
 */
final class KafkaClasses {
    private static final String KAFKA = "org.apache.kafka.";
    private static final String FLINK = "org.apache.flink.kafka.shaded." + KAFKA;

    private KafkaClasses() {}

    /** A value of an option as Kafka's clients take it. */
    static String ofKafka(String value) {
        return value.replace(FLINK, KAFKA);
    }
}
