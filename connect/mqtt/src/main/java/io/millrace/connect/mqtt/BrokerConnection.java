package io.millrace.connect.mqtt;

import com.hivemq.client.mqtt.MqttClient;
import com.hivemq.client.mqtt.MqttClientBuilder;
import com.hivemq.client.mqtt.MqttClientSslConfig;
import io.millrace.base.Futures;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A connection to a broker, in one version of the protocol. It is not made anew when it has ended. */
abstract class BrokerConnection implements AutoCloseable {
    private static final long ANSWER_SECONDS = 60;
    private static final long GOODBYE_SECONDS = 2;

    /**
     * Not connected yet.
     *
     * @param inbox gets what comes, and is told when the connection ends; null for who only writes
     */
    static BrokerConnection create(BrokerOptions options, @Nullable Inbox inbox) {
        MqttClientBuilder builder = MqttClient.builder()
                .identifier(options.clientId())
                .serverHost(options.host())
                .serverPort(options.port());
        if (options.tls() != null) {
            builder = builder.sslConfig(MqttClientSslConfig.builder()
                    .trustManagerFactory(options.tls().trustManagers())
                    .keyManagerFactory(options.tls().keyManagers())
                    .build());
        }
        if (inbox != null) {
            builder = builder.addDisconnectedListener(context -> inbox.fail(context.getCause()));
        }
        return options.version5()
                ? new Mqtt5Connection(builder, options, inbox)
                : new Mqtt3Connection(builder, options, inbox);
    }

    /** Connects, and completes with whether the broker goes on with a session of before. */
    abstract CompletableFuture<Boolean> connect();

    abstract CompletableFuture<?> subscribe(List<String> filters);

    abstract CompletableFuture<?> unsubscribe(List<String> filters);

    /** Completes when the broker has taken the message, as far as its quality of service says so. */
    abstract CompletableFuture<?> publish(Publication message);

    abstract CompletableFuture<Void> disconnect();

    /** Waits for an answer; what has gone wrong is thrown as it is. */
    static <T> T await(CompletableFuture<T> answer) throws Exception {
        try {
            return answer.get(ANSWER_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }

    @Override
    public void close() {
        Futures.tryGetQuietly(disconnect(), Duration.ofSeconds(GOODBYE_SECONDS)); // it may be gone already
    }
}
