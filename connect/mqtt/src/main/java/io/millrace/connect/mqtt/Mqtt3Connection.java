package io.millrace.connect.mqtt;

import com.hivemq.client.mqtt.MqttClientBuilder;
import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.datatypes.MqttTopicFilter;
import com.hivemq.client.mqtt.mqtt3.Mqtt3AsyncClient;
import com.hivemq.client.mqtt.mqtt3.message.auth.Mqtt3SimpleAuth;
import com.hivemq.client.mqtt.mqtt3.message.auth.Mqtt3SimpleAuthBuilder;
import com.hivemq.client.mqtt.mqtt3.message.connect.Mqtt3Connect;
import com.hivemq.client.mqtt.mqtt3.message.connect.Mqtt3ConnectBuilder;
import com.hivemq.client.mqtt.mqtt3.message.connect.connack.Mqtt3ConnAck;
import com.hivemq.client.mqtt.mqtt3.message.publish.Mqtt3Publish;
import com.hivemq.client.mqtt.mqtt3.message.subscribe.Mqtt3Subscribe;
import com.hivemq.client.mqtt.mqtt3.message.subscribe.Mqtt3Subscription;
import com.hivemq.client.mqtt.mqtt3.message.unsubscribe.Mqtt3Unsubscribe;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** In MQTT 3.1.1. The broker keeps the session of a reader for as long as it likes. */
final class Mqtt3Connection extends BrokerConnection {
    private final Mqtt3AsyncClient client;
    private final BrokerOptions options;
    private final MqttQos qos;

    Mqtt3Connection(MqttClientBuilder builder, BrokerOptions options, @Nullable Inbox inbox) {
        this.client = builder.useMqttVersion3().buildAsync();
        this.options = options;
        this.qos = Objects.requireNonNull(MqttQos.fromCode(options.qos()));
        if (inbox != null) {
            client.publishes(MqttGlobalPublishFilter.ALL, publish -> inbox.add(message(publish)), true);
        }
    }

    private static Message message(Mqtt3Publish publish) {
        String topic = publish.getTopic().toString();
        int qos = publish.getQos().getCode();
        Map<String, String> properties = Map.of(
                Message.TOPIC, topic,
                Message.QOS, Integer.toString(qos),
                Message.RETAINED, Boolean.toString(publish.isRetain()));
        return new Message(
                topic, publish.getPayloadAsBytes(), qos, System.currentTimeMillis(), properties, publish::acknowledge);
    }

    @Override
    CompletableFuture<Boolean> connect() {
        Mqtt3ConnectBuilder connect =
                Mqtt3Connect.builder().cleanSession(options.sessionExpiry().isZero());
        if (options.username() != null) {
            Mqtt3SimpleAuthBuilder.Complete login = Mqtt3SimpleAuth.builder().username(options.username());
            if (options.password() != null) {
                login = login.password(options.password().getBytes(StandardCharsets.UTF_8));
            }
            connect = connect.simpleAuth(login.build());
        }
        return client.connect(connect.build()).thenApply(Mqtt3ConnAck::isSessionPresent);
    }

    @Override
    CompletableFuture<?> subscribe(List<String> filters) {
        return client.subscribe(Mqtt3Subscribe.builder()
                .addSubscriptions(filters.stream()
                        .map(filter -> Mqtt3Subscription.builder()
                                .topicFilter(filter)
                                .qos(qos)
                                .build()))
                .build());
    }

    @Override
    CompletableFuture<?> unsubscribe(List<String> filters) {
        return client.unsubscribe(Mqtt3Unsubscribe.builder()
                .addTopicFilters(filters.stream().map(MqttTopicFilter::of))
                .build());
    }

    @Override
    CompletableFuture<?> publish(Publication message) {
        return client.publish(Mqtt3Publish.builder()
                .topic(message.topic())
                .payload(message.payload())
                .qos(qos)
                .retain(message.retain())
                .build());
    }

    @Override
    CompletableFuture<Void> disconnect() {
        return client.disconnect();
    }
}
