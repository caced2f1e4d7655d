package io.millrace.connect.kafka;

import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * Continues the traces of events whose producer has begun one: a span for each, from when the event was read until all that it led to
 * was delivered. Readers begin spans, the commit thread ends them.
 */
final class EventTraces {
    /** Traces are samples. Whoever has all events traced gets as many as there is room for. */
    private static final int MAX_OPEN = 10_000;

    /** What producers write by the standard of W3C. */
    private static final String PARENT = "traceparent";

    private static final AttributeKey<String> SYSTEM = AttributeKey.stringKey("messaging.system");
    private static final AttributeKey<String> TOPIC = AttributeKey.stringKey("messaging.destination.name");
    private static final AttributeKey<String> PARTITION = AttributeKey.stringKey("messaging.destination.partition.id");
    private static final AttributeKey<Long> OFFSET = AttributeKey.longKey("messaging.kafka.offset");
    private static final AttributeKey<String> TABLE = AttributeKey.stringKey("millrace.table");

    private static final TextMapGetter<Headers> HEADERS = new TextMapGetter<>() {
        @Override
        public @Nullable String get(@Nullable Headers headers, String name) {
            Header header = headers == null ? null : headers.lastHeader(name);
            return header == null || header.value() == null ? null : new String(header.value(), StandardCharsets.UTF_8);
        }
    };

    private final String table;
    private final Tracer tracer;

    /** By split and offset. */
    private final Map<String, NavigableMap<Long, Span>> open = new ConcurrentHashMap<>();

    private EventTraces(String table) {
        this.table = table;
        this.tracer = GlobalOpenTelemetry.getTracer("io.millrace");
    }

    /** @return null if nobody has asked for traces */
    static @Nullable EventTraces of(String table) {
        return GlobalOpenTelemetry.isSet() ? new EventTraces(table) : null;
    }

    /** These events have been read. */
    void begin(String split, Events events) {
        for (int event = 0; event < events.size(); event++) {
            begin(split, events.partition(), events.offset(event), events.headers(event));
        }
    }

    private void begin(String split, TopicPartition partition, long offset, Headers headers) {
        if (headers.lastHeader(PARENT) == null) {
            return;
        }
        Context parent = W3CTraceContextPropagator.getInstance().extract(Context.root(), headers, HEADERS);
        NavigableMap<Long, Span> ofSplit = open.computeIfAbsent(split, unused -> new ConcurrentSkipListMap<>());
        if (!Span.fromContext(parent).getSpanContext().isSampled()
                || ofSplit.size() >= MAX_OPEN
                || ofSplit.containsKey(offset)) {
            return;
        }
        Span span = tracer.spanBuilder("process " + partition.topic())
                .setParent(parent)
                .setSpanKind(SpanKind.CONSUMER)
                .setAttribute(SYSTEM, "kafka")
                .setAttribute(TOPIC, partition.topic())
                .setAttribute(PARTITION, String.valueOf(partition.partition()))
                .setAttribute(OFFSET, offset)
                .setAttribute(TABLE, table)
                .startSpan();
        ofSplit.put(offset, span);
    }

    /** All that events before these positions led to has been delivered. */
    void end(Map<String, Long> positions) {
        positions.forEach((split, position) -> {
            NavigableMap<Long, Span> ofSplit = open.get(split);
            if (ofSplit != null) {
                NavigableMap<Long, Span> done = ofSplit.headMap(position, false);
                done.values().forEach(Span::end);
                done.clear();
            }
        });
    }
}
