package io.millrace.app.control;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace send}: events into a topic. */
@Command(
        name = "send",
        description = "Write events to a topic, from the arguments or from the lines of standard input.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class SendCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic.")
    private String topic = "";

    @Parameters(
            index = "1..*",
            paramLabel = "EVENT",
            arity = "0..*",
            description = "Events, such as '{\"id\": 1}'. Default: every line of standard input that is not empty.")
    private List<String> events = new ArrayList<>();

    @Option(
            names = {"-k", "--key"},
            paramLabel = "KEY",
            description = "The key of the events.")
    private @Nullable String key;

    @Option(names = "--delete", description = "Write an event without a value, which deletes the key.")
    private boolean isDeletion;

    @Mixin
    private BrokerTarget broker = new BrokerTarget();

    // Run state.
    private final AtomicLong written = new AtomicLong();
    private final AtomicReference<Exception> failure = new AtomicReference<>();

    @Override
    public Integer call() throws IOException {
        if (isDeletion && (key == null || !events.isEmpty())) {
            throw new MillraceException(
                    ErrorCode.USAGE, "--delete takes a --key and no events", "Such as: --delete --key 17", null);
        }
        broker.requireTopic(topic);
        try (Producer<byte[], byte[]> producer =
                KafkaClients.of(broker.address(), "millrace-send").producer(ProducerProfile.BULK)) {
            if (isDeletion) {
                send(producer, null);
            } else if (events.isEmpty()) {
                BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
                for (String line = lines.readLine(); line != null && failure.get() == null; line = lines.readLine()) {
                    if (!line.isBlank()) {
                        send(producer, line);
                    }
                }
            } else {
                events.forEach(event -> send(producer, event));
            }
            producer.flush();
        }
        System.err.println(written + (written.get() == 1 ? " event" : " events") + " written to " + topic + ".");
        events.stream()
                .filter(event -> new File(event).isFile())
                .findFirst()
                .ifPresent(file -> System.err.println(
                        "hint: " + file + " is a file, and only its name was written. 'millrace send " + topic + " < "
                                + file + "' writes its lines."));
        Exception first = failure.get();
        if (first != null) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE, "Not all events were written: " + first.getMessage(), null, first);
        }
        return 0;
    }

    private void send(Producer<byte[], byte[]> producer, @Nullable String event) {
        byte[] value = event == null ? null : event.getBytes(StandardCharsets.UTF_8);
        byte[] keyBytes = key == null ? null : key.getBytes(StandardCharsets.UTF_8);
        Future<?> unused = producer.send(new ProducerRecord<>(topic, keyBytes, value), (position, problem) -> {
            if (problem == null) {
                written.incrementAndGet();
            } else {
                failure.compareAndSet(null, problem);
            }
        });
    }
}
