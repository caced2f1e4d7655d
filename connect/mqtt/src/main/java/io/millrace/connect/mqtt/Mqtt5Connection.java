package io.millrace.connect.mqtt;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.hivemq.client.mqtt.MqttClientBuilder;
import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.datatypes.MqttTopicFilter;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.datatypes.Mqtt5UserProperty;
import com.hivemq.client.mqtt.mqtt5.message.auth.Mqtt5SimpleAuth;
import com.hivemq.client.mqtt.mqtt5.message.auth.Mqtt5SimpleAuthBuilder;
import com.hivemq.client.mqtt.mqtt5.message.connect.Mqtt5Connect;
import com.hivemq.client.mqtt.mqtt5.message.connect.Mqtt5ConnectBuilder;
import com.hivemq.client.mqtt.mqtt5.message.connect.connack.Mqtt5ConnAck;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.Mqtt5Subscribe;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.Mqtt5Subscription;
import com.hivemq.client.mqtt.mqtt5.message.unsubscribe.Mqtt5Unsubscribe;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** In MQTT 5. */
final class Mqtt5Connection extends BrokerConnection {
    private final Mqtt5AsyncClient client;
    private final BrokerOptions options;
    private final MqttQos qos;

    Mqtt5Connection(MqttClientBuilder builder, BrokerOptions options, @Nullable Inbox inbox) {
        this.client = builder.useMqttVersion5().buildAsync();
        this.options = options;
        this.qos = Objects.requireNonNull(MqttQos.fromCode(options.qos()));
        if (inbox != null) {
            client.publishes(MqttGlobalPublishFilter.ALL, publish -> inbox.add(message(publish)), true);
        }
    }

    private static Message message(Mqtt5Publish publish) {
        Map<String, String> properties = new HashMap<>();
        String topic = publish.getTopic().toString();
        properties.put(Message.TOPIC, topic);
        properties.put(Message.QOS, Integer.toString(publish.getQos().getCode()));
        properties.put(Message.RETAINED, Boolean.toString(publish.isRetain()));
        publish.getContentType().ifPresent(type -> properties.put(Message.CONTENT_TYPE, type.toString()));
        publish.getResponseTopic().ifPresent(to -> properties.put(Message.RESPONSE_TOPIC, to.toString()));
        List<? extends Mqtt5UserProperty> own = publish.getUserProperties().asList();
        if (!own.isEmpty()) {
            ObjectNode object = JsonNodeFactory.instance.objectNode();
            own.forEach(
                    one -> object.put(one.getName().toString(), one.getValue().toString()));
            properties.put(Message.USER_PROPERTIES, object.toString());
        }
        return new Message(
                topic,
                publish.getPayloadAsBytes(),
                publish.getQos().getCode(),
                System.currentTimeMillis(),
                properties,
                publish::acknowledge);
    }

    @Override
    CompletableFuture<Boolean> connect() {
        Mqtt5ConnectBuilder connect = Mqtt5Connect.builder()
                .cleanStart(options.sessionExpiry().isZero())
                .sessionExpiryInterval(options.sessionExpiry().toSeconds());
        if (options.username() != null) {
            Mqtt5SimpleAuthBuilder.Complete login = Mqtt5SimpleAuth.builder().username(options.username());
            if (options.password() != null) {
                login = login.password(options.password().getBytes(StandardCharsets.UTF_8));
            }
            connect = connect.simpleAuth(login.build());
        }
        return client.connect(connect.build()).thenApply(Mqtt5ConnAck::isSessionPresent);
    }

    @Override
    CompletableFuture<?> subscribe(List<String> filters) {
        return client.subscribe(Mqtt5Subscribe.builder()
                .addSubscriptions(filters.stream()
                        .map(filter -> Mqtt5Subscription.builder()
                                .topicFilter(filter)
                                .qos(qos)
                                .build()))
                .build());
    }

    @Override
    CompletableFuture<?> unsubscribe(List<String> filters) {
        return client.unsubscribe(Mqtt5Unsubscribe.builder()
                .addTopicFilters(filters.stream().map(MqttTopicFilter::of))
                .build());
    }

    @Override
    CompletableFuture<?> publish(Publication message) {
        return client.publish(Mqtt5Publish.builder()
                        .topic(message.topic())
                        .payload(message.payload())
                        .qos(qos)
                        .retain(message.retain())
                        .build())
                .thenCompose(result -> result.getError()
                        .<CompletableFuture<?>>map(CompletableFuture::failedFuture)
                        .orElseGet(() -> CompletableFuture.completedFuture(null)));
    }

    @Override
    CompletableFuture<Void> disconnect() {
        return client.disconnect();
    }
}
