package io.millrace.bench.run;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** What runs a query. */
public enum BenchEngine {
    NATIVE,

    /** Flink with object reuse, state on the heap and no checkpoints. */
    FLINK,

    /** The same with two-phase aggregation and mini-batches, by the settings of nexmark-flink. */
    FLINK_MINIBATCH,

    /** The native engine inside Flink's tasks, with checkpoints, as {@code millrace deploy} runs it. */
    DEPLOYED;

    private static final Map<String, String> MINI_BATCHES = Map.of(
            "table.exec.mini-batch.enabled", "true",
            "table.exec.mini-batch.allow-latency", "2s",
            "table.exec.mini-batch.size", "50000",
            "table.optimizer.distinct-agg.split.enabled", "true",
            "table.optimizer.agg-phase-strategy", "TWO_PHASE");

    private static final List<String> NATIVE_OPTIONS = nativeOptions();

    /** What the launcher gives the native engine; nothing where this has been started without it. */
    private static List<String> nativeOptions() {
        String home = System.getProperty("millrace.home");
        if (home == null) {
            return List.of();
        }
        try (Stream<String> lines = Files.lines(Path.of(home, "app", "native.jvmoptions"))) {
            return lines.filter(line -> line.startsWith("-")).toList();
        } catch (IOException e) {
            throw new UncheckedIOException("the launcher's options for the native engine cannot be read", e);
        }
    }

    /** {@code flink-minibatch}. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Flink's options that distinguish it from the other engines. */
    public Map<String, String> configuration() {
        return this == FLINK_MINIBATCH ? MINI_BATCHES : Map.of();
    }

    /** Options of its JVM: of the native engine what the launcher has for it; Flink is faster with the JVM's own, and a cluster has those. */
    public List<String> jvmOptions() {
        return this == NATIVE ? NATIVE_OPTIONS : List.of();
    }

    /** Whether Flink's own SQL operators run the query. */
    public boolean isFlink() {
        return this == FLINK || this == FLINK_MINIBATCH;
    }

    public static BenchEngine of(String id) {
        List<BenchEngine> engines = List.of(values());
        return engines.stream()
                .filter(engine -> engine.id().equalsIgnoreCase(id))
                .findFirst()
                .orElseThrow(() -> new MillraceException(
                        ErrorCode.USAGE,
                        "There is no engine " + id,
                        "Engines are "
                                + String.join(
                                        ", ",
                                        Arrays.stream(values())
                                                .map(BenchEngine::id)
                                                .toList()) + ".",
                        null));
    }
}
