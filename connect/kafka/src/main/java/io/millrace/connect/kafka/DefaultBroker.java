package io.millrace.connect.kafka;

import io.millrace.data.BrokerLogins;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.flink.streaming.connectors.kafka.table.KafkaConnectorOptions;
import org.jspecify.annotations.Nullable;

/** The broker of the tables that Millrace keeps in Kafka itself, such as served tables and feeds, unless they name another. */
public final class DefaultBroker {
    /** The system property with its address, so that a Flink job can be given it too. */
    public static final String PROPERTY = "millrace.bootstrap.servers";

    private static volatile @Nullable String ofJob;

    private static final ThreadLocal<@Nullable String> OF_THREAD = new ThreadLocal<>();

    /** Ends what {@link #useInThread} has begun. */
    public interface Scope extends AutoCloseable {
        @Override
        void close();
    }

    private DefaultBroker() {}

    /** Sets it for the process. A thread that has its own does not take the place of an earlier one. */
    public static void use(String bootstrapServers) {
        if (OF_THREAD.get() == null) {
            System.setProperty(PROPERTY, bootstrapServers);
        } else {
            System.getProperties().putIfAbsent(PROPERTY, bootstrapServers);
        }
    }

    /** Sets it for the connectors that this thread creates, where one process has several brokers. */
    public static Scope useInThread(String bootstrapServers) {
        String before = OF_THREAD.get();
        OF_THREAD.set(bootstrapServers);
        return () -> OF_THREAD.set(before);
    }

    /** Sets it for a job, which shares its process with others but has these classes for itself. */
    public static void useInJob(String bootstrapServers) {
        ofJob = bootstrapServers;
    }

    /** The broker that a table's options name, or else the default one; empty if there is neither. */
    public static Optional<String> bootstrapServers(Map<String, String> options) {
        String given = options.get(KafkaConnectorOptions.PROPS_BOOTSTRAP_SERVERS.key());
        return Optional.ofNullable(given)
                .or(() -> Optional.ofNullable(OF_THREAD.get()))
                .or(() -> Optional.ofNullable(ofJob))
                .or(() -> Optional.ofNullable(System.getProperty(PROPERTY)));
    }

    /** The settings with which a table logs in at its broker, by Kafka's names, for clients that a library creates. */
    public static Map<String, String> login(Map<String, String> options) {
        Map<String, String> all = new HashMap<>(options);
        all.replaceAll((name, value) -> KafkaClasses.ofKafka(value));
        bootstrapServers(options)
                .ifPresent(servers -> all.put(KafkaConnectorOptions.PROPS_BOOTSTRAP_SERVERS.key(), servers));
        Map<String, String> login =
                new HashMap<>(ClientProperties.under(all, "millrace").given());
        login.keySet().removeIf(name -> !BrokerLogins.isOfLogin(name));
        return login;
    }
}
