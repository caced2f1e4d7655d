package io.millrace.app.control;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.app.sql.Grid;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** The operators of {@code /api/pipelines} that have used the most CPU time, as text for people. */
final class OperatorText {
    private static final List<String> HEAD = List.of("PIPELINE", "OPERATOR", "CPU", "ROWS IN", "ROWS OUT", "PLACE");
    private static final boolean[] TO_THE_RIGHT = {false, false, true, true, true, false};
    private static final int MAX_OPERATORS = 10;
    /** Cheaper operators would bury the pipelines above them. */
    private static final double MIN_SECONDS = 1;

    private record Operator(String pipeline, JsonNode node) {
        double seconds() {
            return node.path("cpuSeconds").asDouble();
        }

        List<String> cells() {
            return List.of(
                    pipeline,
                    (node.path("kind").asText().equals("operator")
                                    ? ""
                                    : node.path("kind").asText() + " ")
                            + node.path("title").asText(),
                    String.format(Locale.ROOT, "%,.2f s", seconds()),
                    String.format(Locale.ROOT, "%,d", node.path("rowsIn").asLong()),
                    String.format(Locale.ROOT, "%,d", node.path("rowsOut").asLong()),
                    node.path("place").asText(""));
        }
    }

    private OperatorText() {}

    /** Empty if there is no such operator. */
    static String of(JsonNode pipelines, boolean listsAll) {
        List<Operator> operators = new ArrayList<>();
        for (JsonNode pipeline : pipelines) {
            for (JsonNode node : pipeline.path("nodes")) {
                if (node.hasNonNull("cpuSeconds")) {
                    operators.add(new Operator(pipeline.path("name").asText(), node));
                }
            }
        }
        List<List<String>> rows = operators.stream()
                .filter(operator -> listsAll || operator.seconds() >= MIN_SECONDS)
                .sorted(Comparator.comparingDouble(Operator::seconds).reversed())
                .limit(listsAll ? Long.MAX_VALUE : MAX_OPERATORS)
                .map(Operator::cells)
                .toList();
        return rows.isEmpty() ? "" : "\n" + Grid.of(HEAD, rows, TO_THE_RIGHT);
    }
}
