package io.millrace.app.control;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.app.pipeline.ResumedText;
import io.millrace.app.sql.Grid;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;

/** Pipelines as text for people. */
final class StatusText {
    private static final int MAX_WARNINGS = 10;

    private static final List<String> HEAD = List.of(
            "PIPELINE",
            "STATE",
            "ENGINE",
            "UP",
            "ROWS IN",
            "ROWS OUT",
            "LAG",
            "LATE",
            "DEAD LETTERS",
            "RESTARTS",
            "EPOCH",
            "SNAPSHOT");
    private static final boolean[] TO_THE_RIGHT = {
        false, false, false, true, true, true, true, true, true, true, true, false
    };

    private StatusText() {}

    /** The problems in an answer of {@code /health} that are not those of one pipeline, each as a paragraph. */
    static String ofServer(JsonNode health) {
        StringBuilder text = new StringBuilder();
        for (JsonNode finding : health.path("server")) {
            text.append("Server: " + finding.path("status").asText() + "\n  "
                    + finding.path("problem").asText() + "\n\n");
        }
        return text.toString();
    }

    /** The warnings that reads of tables get. */
    static String ofTables(JsonNode health) {
        List<String> warnings = health.path("tables").findValuesAsText("problem");
        int others = warnings.size() - MAX_WARNINGS;
        return warnings.isEmpty()
                ? ""
                : warnings.stream()
                        .limit(MAX_WARNINGS)
                        .collect(Collectors.joining(
                                "\n  ",
                                "\nReads warn:\n  ",
                                others > 0 ? "\n  --json lists " + others + " more.\n" : "\n"));
    }

    /** A line for each pipeline, and what is wrong with those that have a problem, or what there is to say about them. */
    static String of(JsonNode pipelines, long nowMillis) {
        List<List<String>> rows = new ArrayList<>();
        StringBuilder problems = new StringBuilder();
        for (JsonNode pipeline : pipelines) {
            rows.add(row(pipeline, nowMillis));
            JsonNode problem = pipeline.path("problem");
            if (problem.isObject()) {
                problems.append('\n').append(pipeline.path("name").asText()).append(when(problem, nowMillis));
                problems.append('\n').append(problem(problem)).append('\n');
            } else if (pipeline.path("note").isTextual()) {
                problems.append('\n').append(pipeline.path("name").asText()).append(":\n  ");
                problems.append(pipeline.path("note").asText()).append('\n');
            }
            JsonNode next = pipeline.path("next");
            if (next.isObject()) {
                problems.append('\n').append(pipeline.path("name").asText()).append(":\n");
                problems.append(next(next, nowMillis).indent(2));
            }
            problems.append(CoverageText.of(pipeline));
            long lateRows = pipeline.path("lateRows").asLong();
            if (lateRows > 0) {
                problems.append(String.format(
                        Locale.ROOT,
                        "\n%s:\n  %,d rows were late and are not in the result: they are older than the WATERMARK of their table"
                                + " allows.\n",
                        pipeline.path("name").asText(),
                        lateRows));
            }
        }
        return Grid.of(HEAD, rows, TO_THE_RIGHT) + problems + commitPaths(pipelines);
    }

    /** A line for each back end and reason. The most common one comes last, and does not list its tables. */
    private static String commitPaths(JsonNode pipelines) {
        Map<String, List<String>> tables = new TreeMap<>();
        for (JsonNode pipeline : pipelines) {
            for (Map.Entry<String, JsonNode> table :
                    pipeline.path("commitPaths").properties()) {
                JsonNode path = table.getValue();
                tables.computeIfAbsent(
                                path.path("backend").asText() + ", because "
                                        + path.path("reason").asText(),
                                first -> new ArrayList<>())
                        .add(table.getKey());
            }
        }
        List<Map.Entry<String, List<String>>> paths = new ArrayList<>(tables.entrySet());
        paths.sort(Comparator.comparingInt(path -> path.getValue().size()));
        StringBuilder text = new StringBuilder(paths.isEmpty() ? "" : "\n");
        for (int i = 0; i < paths.size(); i++) {
            String rest = i == 0 ? "Commits" : "Other commits";
            text.append(
                    i == paths.size() - 1
                            ? rest
                            : "Commits of " + String.join(", ", paths.get(i).getValue()));
            text.append(": ").append(paths.get(i).getKey()).append(".\n");
        }
        return text.toString();
    }

    /** How far the version is that is to take over, such as {@code 62 % of its input}. */
    private static String next(JsonNode next, long nowMillis) {
        String since = duration(nowMillis - next.path("sinceMillis").asLong());
        JsonNode problem = next.path("problem");
        if (problem.isObject()) {
            return "A new version does not run; the previous one keeps running" + when(problem, nowMillis) + "\n"
                    + problem(problem);
        }
        long read = next.path("rowsIn").asLong();
        JsonNode left = next.path("rowsLeft");
        String how = left.isNumber() && read + left.asLong() > 0
                ? read * 100 / (read + left.asLong()) + " % of its input"
                : number(read) + " rows";
        return "A new version has read " + how + " in " + since + ", and takes over when it has caught up.";
    }

    private static List<String> row(JsonNode pipeline, long nowMillis) {
        boolean isUp = pipeline.path("state").asText().equals("running");
        return List.of(
                pipeline.path("name").asText(),
                pipeline.path("state").asText(),
                pipeline.path("engine").asText(),
                isUp ? duration(pipeline.path("uptimeMillis").asLong()) : "",
                number(pipeline.path("rowsIn").asLong()),
                number(pipeline.path("rowsOut").asLong()),
                lag(pipeline.path("sources")),
                number(pipeline.path("lateRows").asLong()),
                number(pipeline.path("deadLetters").asLong()),
                number(pipeline.path("restarts").asLong()),
                pipeline.path("committedEpoch").isNumber()
                        ? number(pipeline.path("committedEpoch").asLong())
                        : "",
                snapshot(pipeline.path("snapshot"), nowMillis));
    }

    /** Such as {@code 1.2 GB 12 s ago, in 0.3 s}; nothing where there is none. */
    private static String snapshot(JsonNode snapshot, long nowMillis) {
        if (!snapshot.isObject()) {
            return "";
        }
        long ageMillis = Math.max(0, nowMillis - snapshot.path("atMillis").asLong());
        String text = ResumedText.size(snapshot.path("bytes").asLong()) + " " + duration(ageMillis) + " ago";
        JsonNode took = snapshot.path("tookMillis");
        return took.isNumber() ? text + String.format(Locale.ROOT, ", in %.1f s", took.asLong() / 1e3) : text;
    }

    /** Events that are not read yet; nothing where no source knows. */
    private static String lag(JsonNode sources) {
        List<JsonNode> known = StreamSupport.stream(sources.spliterator(), false)
                .map(source -> source.path("lag"))
                .filter(JsonNode::isNumber)
                .toList();
        return known.isEmpty()
                ? ""
                : number(known.stream().mapToLong(JsonNode::asLong).sum());
    }

    private static String number(long value) {
        return String.format(Locale.ROOT, "%,d", value);
    }

    private static String when(JsonNode problem, long nowMillis) {
        String text =
                ": for " + duration(nowMillis - problem.path("sinceMillis").asLong());
        JsonNode retry = problem.path("retryAtMillis");
        return retry.isNumber()
                ? text + ", next attempt in " + duration(Math.max(0, retry.asLong() - nowMillis))
                : text;
    }

    /** What is wrong and what to do about it, indented. */
    static String problem(JsonNode problem) {
        String hint = problem.path("hint").asText("");
        String text = problem.path("message").asText("") + (hint.isEmpty() ? "" : "\nhint: " + hint);
        return text.indent(2).stripTrailing();
    }

    /** The two largest units: {@code 2 h 5 min}. */
    static String duration(long millis) {
        long seconds = millis / 1000;
        if (seconds < 60) {
            return seconds + " s";
        }
        long minutes = seconds / 60;
        if (minutes < 60) {
            return minutes + " min";
        }
        long hours = minutes / 60;
        return hours < 24 ? hours + " h " + minutes % 60 + " min" : hours / 24 + " d " + hours % 24 + " h";
    }
}
