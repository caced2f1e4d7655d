package io.millrace.app.pipeline;

import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.sdk.autoconfigure.AutoConfiguredOpenTelemetrySdk;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Sends traces to where OpenTelemetry's own environment variables say, if they do. */
final class Tracing {
    /** Any of them asks for traces; also as properties of the JVM, such as {@code otel.traces.exporter}. */
    private static final List<String> ASKS =
            List.of("OTEL_EXPORTER_OTLP_ENDPOINT", "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "OTEL_TRACES_EXPORTER");

    /** Unless the environment says otherwise. Metrics are there for Prometheus. */
    private static final Map<String, String> DEFAULTS = Map.of(
            "otel.service.name", "millrace",
            "otel.exporter.otlp.protocol", "http/protobuf",
            "otel.metrics.exporter", "none",
            "otel.logs.exporter", "none");

    /** It advertises tracing when Debezium's plugins load. A logger keeps its level only while it is referenced. */
    private static final Logger GLOBAL_LOG = Logger.getLogger("io.opentelemetry.api.GlobalOpenTelemetry");

    private Tracing() {}

    private static boolean isSet(String variable) {
        String property = variable.toLowerCase(Locale.ROOT).replace('_', '.');
        return System.getenv(variable) != null || System.getProperty(property) != null;
    }

    /** To be called before there are sources. What is left at the end is sent when the process ends. */
    static synchronized void startIfAsked() {
        GLOBAL_LOG.setLevel(Level.WARNING);
        if (ASKS.stream().anyMatch(Tracing::isSet) && !GlobalOpenTelemetry.isSet()) {
            AutoConfiguredOpenTelemetrySdk.builder()
                    .addPropertiesSupplier(() -> DEFAULTS)
                    .setResultAsGlobal()
                    .build();
        }
    }
}
