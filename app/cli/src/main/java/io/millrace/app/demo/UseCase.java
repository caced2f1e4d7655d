package io.millrace.app.demo;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A folder of {@code examples} that {@code millrace demo NAME} runs: NAME.sql over a replay of its data.
 *
 * @param topic where its events go
 * @param speed how many times faster than they happened, to be watched
 */
public record UseCase(
        String name, String summary, String topic, double speed, Events events, Supplier<Companion> companion) {
    /** In the order of the gallery. */
    public static final List<UseCase> ALL = List.of(
            new UseCase(
                    "fraud",
                    "card payments, scored by a model that is trained on the spot",
                    "card-events",
                    7200,
                    ExampleEvents::cardEvents,
                    FraudModels::new),
            plain(
                    "recommendations",
                    "pages for each visitor, from their last clicks",
                    "clicks",
                    120,
                    ExampleEvents::clicks),
            plain(
                    "deliveries",
                    "arrival times from the positions of buses",
                    "positions",
                    240,
                    ExampleEvents::positions),
            new UseCase(
                    "sensors",
                    "anomalies in 47 series, with the score of the Numenta Anomaly Benchmark",
                    "readings",
                    6000,
                    ExampleEvents::readings,
                    NabScore::new),
            plain(
                    "trending",
                    "topics that are tweeted about more than usual",
                    "mentions",
                    14_400,
                    ExampleEvents::mentions),
            plain("security", "break-ins and account scans in an SSH log", "auth-log", 14_400, ExampleEvents::authLog),
            new UseCase(
                    "orders",
                    "Order, Payment and Notification as services; needs Node.js",
                    "orders",
                    10,
                    folder -> ExampleEvents.orders(),
                    PaymentService::new));

    /** Reads the data of a use case. */
    public interface Events {
        /** In the order in which they are sent. */
        List<Event> read(Path folder) throws IOException;
    }

    private static UseCase plain(String name, String summary, String topic, double speed, Events events) {
        return new UseCase(name, summary, topic, speed, events, () -> new Companion() {});
    }

    public static Optional<UseCase> named(String name) {
        return ALL.stream().filter(useCase -> useCase.name.equals(name)).findFirst();
    }
}
