package io.millrace.base;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/** Measurements for {@code /metrics} that belong to no single pipeline, from modules that cannot see the HTTP API. */
public final class ProcessGauges {
    private static final List<Registration> REGISTERED = new CopyOnWriteArrayList<>();

    /** One value of a metric, which is named with dots, as in {@code millrace.cdc.retained.wal.bytes}. */
    public record Gauge(String name, String help, Map<String, String> tags, long value, boolean isCounter) {
        public Gauge(String name, String help, Map<String, String> tags, long value) {
            this(name, help, tags, value, false);
        }
    }

    /** Its gauges are reported until it is closed. */
    public static final class Registration implements AutoCloseable {
        private final Supplier<List<Gauge>> gauges;

        private Registration(Supplier<List<Gauge>> gauges) {
            this.gauges = gauges;
        }

        @Override
        public void close() {
            REGISTERED.remove(this);
        }
    }

    private ProcessGauges() {}

    /** @param gauges called on any thread for each scrape; it must not block */
    public static Registration register(Supplier<List<Gauge>> gauges) {
        Registration registration = new Registration(gauges);
        REGISTERED.add(registration);
        return registration;
    }

    /** The current values. Several registrations may report the same series. */
    public static List<Gauge> read() {
        return REGISTERED.stream().flatMap(each -> each.gauges.get().stream()).toList();
    }
}
