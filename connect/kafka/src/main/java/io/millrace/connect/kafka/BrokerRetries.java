package io.millrace.connect.kafka;

import io.millrace.connect.Patience;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.errors.WakeupException;
import org.jspecify.annotations.Nullable;

/**
 * Retries calls to a broker while they fail retriably, and turns other failures into errors for users. Confined to one thread,
 * except for {@link #waitingFor}.
 */
final class BrokerRetries {
    private final String server;
    private final String table;
    private final Patience patience;

    private BrokerRetries(ClientProperties properties, String table, @Nullable Duration limit, String limitOption) {
        this.server = "Kafka at " + properties.bootstrapServers();
        this.table = table;
        this.patience = new Patience(server, table, limit, ClientProperties.PREFIX + limitOption);
    }

    /** Before a pipeline runs: not for long, since somebody may wait who has mistyped the address. */
    static BrokerRetries atStart(ClientProperties properties, String table) {
        Duration given = properties.apiTimeout();
        Duration usual = Patience.atStart(properties.isOnThisMachine());
        return new BrokerRetries(
                properties, table, given == null ? usual : given, ConsumerConfig.DEFAULT_API_TIMEOUT_MS_CONFIG);
    }

    /** While reading: as long as it takes, unless {@code default.api.timeout.ms} says how long. */
    static BrokerRetries whileReading(ClientProperties properties, String table) {
        return new BrokerRetries(
                properties, table, properties.apiTimeout(), ConsumerConfig.DEFAULT_API_TIMEOUT_MS_CONFIG);
    }

    /** While writing: as long as it takes, unless {@code delivery.timeout.ms} says how long. */
    static BrokerRetries whileWriting(ClientProperties properties, String table) {
        return new BrokerRetries(
                properties, table, properties.deliveryTimeout(), ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG);
    }

    /** Calls until it gives a result, or fails for another reason than a broker that does not answer. */
    <T> T retry(Callable<T> call) throws InterruptedException {
        while (true) {
            try {
                T result = call.call();
                answered();
                return result;
            } catch (Exception e) {
                Throwable cause = e instanceof ExecutionException && e.getCause() != null ? e.getCause() : e;
                if (!(cause instanceof RetriableException)) {
                    throw translate(cause);
                }
                patience.noAnswer(cause);
            }
        }
    }

    /** The broker has answered. */
    void answered() {
        patience.answered();
    }

    /** What is waited for, and since when; null while nothing is. */
    @Nullable
    String waitingFor() {
        return patience.waitingFor();
    }

    /** The broker has not answered: says so, less and less often, and gives up when it has been too long. */
    void noAnswer(@Nullable Throwable cause) {
        patience.report(cause);
    }

    /** A failure that waiting does not mend, for people; an interruption stays one, and the end of a poll is one. */
    MillraceException translate(Throwable cause) throws InterruptedException {
        if (cause instanceof InterruptedException
                || cause instanceof InterruptException
                || cause instanceof WakeupException) {
            InterruptedException interruption = new InterruptedException("interrupted while waiting for Kafka");
            interruption.initCause(cause);
            Thread.interrupted(); // Kafka's exception leaves the flag set; ours says the same
            throw interruption;
        }
        if (cause instanceof MillraceException known) {
            return known;
        }
        String config = configProblem(cause);
        return new MillraceException(
                        config == null ? ErrorCode.UNAVAILABLE : ErrorCode.OPTION,
                        server + " cannot be used: " + (config == null ? cause.getMessage() : config),
                        config == null ? hint(cause) : "Check the 'properties.*' of the table.",
                        cause)
                .with("table", table);
    }

    /** What to change, for refusals that waiting does not mend; null if the message says all there is. */
    static @Nullable String hint(Throwable refusal) {
        if (refusal instanceof TopicAuthorizationException topic) {
            Set<String> names = topic.unauthorizedTopics();
            return "Allow the user of the table's 'properties.sasl.*' to use "
                    + (names.isEmpty() ? "its topics" : String.join(", ", names)) + ", or give another user.";
        }
        if (refusal instanceof GroupAuthorizationException group) {
            return "Allow the user of the table's 'properties.sasl.*' to use the group '" + group.groupId()
                    + "', or give another 'properties.group.id'.";
        }
        if (refusal instanceof TransactionalIdAuthorizationException) {
            return "Allow the user of the table's 'properties.sasl.*' to write in transactions, or set"
                    + " 'sink.delivery-guarantee' to 'at-least-once'.";
        }
        if (refusal instanceof AuthenticationException || refusal instanceof AuthorizationException) {
            return "Check the security settings among the 'properties.*' of the table.";
        }
        return null;
    }

    private static @Nullable String configProblem(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ConfigException) {
                return cause.getMessage();
            }
        }
        return null;
    }
}
