package io.millrace.access;

/** The settings by which every Kafka client comes in, in one file that needs no other. */
final class ClientFile {
    private ClientFile() {}

    /** @param trusted certificates in text form; empty if those that every JDK trusts will do */
    static String text(String name, String password, String brokers, String trusted) {
        String text = """
                # For Kafka's tools, as in: kafka-console-consumer.sh --bootstrap-server %1$s --command-config %2$s.properties --topic …
                # It holds a password.
                bootstrap.servers=%1$s
                security.protocol=SASL_SSL
                sasl.mechanism=SCRAM-SHA-512
                sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="%2$s" password="%3$s";
                """.formatted(brokers, name, password);
        return trusted.isEmpty()
                ? text
                : text + "ssl.truststore.type=PEM\nssl.truststore.certificates="
                        + trusted.strip().replace("\n", "\\n\\\n") + "\n";
    }
}
