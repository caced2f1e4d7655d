package io.millrace.engine.run;

import io.millrace.data.Batch;
import io.millrace.data.FailedRow;
import io.millrace.dataflow.SourceBatch;
import io.millrace.engine.epoch.Watermarks;
import io.millrace.engine.graph.EventWatermarks;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.expression.CompiledCalc;
import io.millrace.expression.EvaluationContext;
import io.millrace.operators.WatermarkAssignerOperator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Divides the input of an epoch into rounds, for sources with {@link EventWatermarks}. All operators run once in each round, so time advances between
 * two rounds. When a watermark arrives matters only to the rows that are not after it. A round therefore ends only before a row whose event time the
 * earlier rows of its split have passed in that round, and events in order take a single round.
 */
final class WatermarkRounds implements AutoCloseable {
    private final Graph graph;

    /** By source. */
    private final Map<Integer, CompiledCalc> times = new TreeMap<>();

    private final boolean isNeeded;

    /** The rows {@code [from, to)} of an input. */
    record Part(Dataflow.Input input, int from, int to) {
        static Part whole(Dataflow.Input input) {
            return new Part(input, 0, input.rows().size());
        }
    }

    /** A row whose times cannot be computed is rejected later, by the assigner. */
    private record Lenient(long processingTimeMillis, long watermarkMillis, RandomGenerator random)
            implements EvaluationContext {
        @Override
        public void reject(FailedRow row) {}
    }

    /** The progress of one split through the epoch. */
    private static final class Split {
        int round;

        /** The largest watermark that the rows of this round give, and that the round before did not end with. */
        long pendingMillis = Watermarks.UNKNOWN;

        long appliedMillis = Watermarks.UNKNOWN;
    }

    WatermarkRounds(Graph graph) {
        this.graph = graph;
        this.isNeeded = graph.sources().stream().anyMatch(source -> source.eventWatermarks() != null);
    }

    /** At least one round. The rows of other sources are all in the first. */
    List<List<Part>> divide(List<Dataflow.Input> inputs, long processingTimeMillis) {
        if (!isNeeded) {
            return List.of(inputs.stream().map(Part::whole).toList());
        }
        List<List<Part>> rounds = new ArrayList<>(List.of(new ArrayList<>()));
        Map<Map.Entry<Integer, String>, Split> splits = new HashMap<>();
        EvaluationContext context = new Lenient(
                processingTimeMillis, EvaluationContext.NO_WATERMARK, new SplittableRandom(processingTimeMillis));
        for (Dataflow.Input input : inputs) {
            EventWatermarks watermarks = ((GraphNode.SourceNode) graph.nodes().get(input.source())).eventWatermarks();
            if (watermarks == null) {
                rounds.get(0).add(Part.whole(input));
            } else {
                Split split = splits.computeIfAbsent(Map.entry(input.source(), input.split()), first -> new Split());
                divide(input, times(input, watermarks, context), split, rounds);
            }
        }
        return rounds;
    }

    /** For each row, its watermark and its event time; {@link Watermarks#UNKNOWN} if it has none. Null if they are not known. */
    private long @Nullable [] times(Dataflow.Input input, EventWatermarks watermarks, EvaluationContext context) {
        var compiled = watermarks.times();
        if (compiled == null) {
            return null;
        }
        CompiledCalc calc = times.computeIfAbsent(input.source(), first -> compiled.newInstance());
        Batch computed = calc.apply(input.rows(), context);
        long[] millis = new long[2 * input.rows().size()];
        Arrays.fill(millis, Watermarks.UNKNOWN);
        for (int i = 0; computed != null && i < computed.size(); i++) {
            millis[2 * calc.inputRow(i)] = WatermarkAssignerOperator.millis(computed.column(0), i);
            millis[2 * calc.inputRow(i) + 1] = WatermarkAssignerOperator.millis(computed.column(1), i);
        }
        return millis;
    }

    private static void divide(Dataflow.Input input, long @Nullable [] millis, Split split, List<List<Part>> rounds) {
        int from = 0;
        for (int row = 0; row < input.rows().size(); row++) {
            boolean mayBeLate = split.pendingMillis != Watermarks.UNKNOWN
                    && (millis == null || millis[2 * row + 1] <= split.pendingMillis);
            if (mayBeLate && !continuesResentEvent(input.events(), row)) {
                add(new Part(input, from, row), split.round, rounds);
                from = row;
                split.round++;
                split.appliedMillis = split.pendingMillis;
                split.pendingMillis = Watermarks.UNKNOWN;
            }
            if (millis == null) {
                split.pendingMillis = Watermarks.END_OF_INPUT;
            } else if (millis[2 * row] != split.appliedMillis) {
                split.pendingMillis = Math.max(split.pendingMillis, millis[2 * row]);
            }
        }
        add(new Part(input, from, input.rows().size()), split.round, rounds);
    }

    /** The rows of an event that was sent again are taken or left out together. */
    private static boolean continuesResentEvent(@Nullable SourceBatch events, int row) {
        long[] positions = events == null || events.resent().isEmpty() ? null : events.rowPositions();
        return positions != null && row > 0 && positions[row] == positions[row - 1];
    }

    private static void add(Part part, int round, List<List<Part>> rounds) {
        if (round == rounds.size()) {
            rounds.add(new ArrayList<>());
        }
        if (part.from() < part.to()) {
            rounds.get(round).add(part);
        }
    }

    @Override
    public void close() {
        times.values().forEach(CompiledCalc::close);
        times.clear();
    }
}
