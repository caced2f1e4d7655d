package io.millrace.app.demo;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.serve.table.TableQuery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Judges the table {@code anomalies} by the standard profile of the Numenta Anomaly Benchmark. A labelled window earns up to 1 for its
 * first detection, the earlier the more, and costs 1 without any. A detection outside costs up to 0.11, less just behind a window. The
 * sum is scaled so that silence has 0 and perfection 100.
 */
final class NabScore implements Companion {
    private static final double FALSE_ALARM_COST = 0.11;

    /** The beginning of a series is for learning, and is not judged. */
    private static final double LEARNING_SHARE = 0.15;

    private static final int MAX_LEARNING_READINGS = 750;

    private double points;
    private int windows;
    private int found;
    private int falseAlarms;

    /** By the indexes of its readings, both included. */
    private record Window(int first, int last) {}

    @Override
    public List<String> report(UseCaseRun run) throws IOException {
        if (run.table("anomalies").counts().changes() > TableQuery.MAX_LIMIT) {
            return List.of("No NAB score: there are more anomalies than their table keeps.");
        }
        Map<Object, List<Object>> times = new HashMap<>();
        for (Event event : run.events()) {
            times.computeIfAbsent(event.fields().get("sensor"), sensor -> new ArrayList<>())
                    .add(event.fields().get("measured_at"));
        }
        Map<String, NavigableSet<Integer>> detections = new HashMap<>();
        for (JsonNode row : run.rows("anomalies")) {
            detections
                    .computeIfAbsent(row.path("sensor").asText(), sensor -> new TreeSet<>())
                    .add(row.path("number").asInt() - 1);
        }
        JsonNode labels =
                UseCaseRun.json(Files.readAllBytes(run.sqlFile().resolveSibling("nab/combined_windows.json")));
        for (Map.Entry<String, JsonNode> series : labels.properties()) {
            String sensor = ExampleEvents.seriesName(Path.of(series.getKey()));
            List<Object> own = times.get(sensor);
            if (own != null) {
                List<Window> labelled = series.getValue()
                        .valueStream()
                        .map(ends -> new Window(index(own, ends.get(0)), index(own, ends.get(1))))
                        .toList();
                int learning = Math.min(MAX_LEARNING_READINGS, (int) (own.size() * LEARNING_SHARE));
                add(labelled, detections.getOrDefault(sensor, new TreeSet<>()).tailSet(learning, true));
            }
        }
        return List.of(String.format(
                Locale.ROOT,
                "NAB score %.2f (standard profile, %d series): %d of %d anomalies found, %d false alarms.",
                100 * (points + windows) / (2 * windows),
                times.size(),
                found,
                windows,
                falseAlarms));
    }

    private static int index(List<Object> times, JsonNode label) {
        return times.indexOf(label.asText().replace(".000000", ""));
    }

    private void add(List<Window> labelled, NavigableSet<Integer> detections) {
        NavigableMap<Integer, Window> byStart = new TreeMap<>();
        for (Window window : labelled) {
            byStart.put(window.first(), window);
            windows++;
            Integer first = detections.ceiling(window.first());
            if (first == null || first > window.last()) {
                points--;
            } else {
                found++;
                points += curve((window.last() + 1.0 - first) / (window.last() + 1 - window.first())) / curve(1);
            }
        }
        for (int detection : detections) {
            Map.Entry<Integer, Window> before = byStart.floorEntry(detection);
            double widthsBehind = before == null
                    ? Double.POSITIVE_INFINITY
                    : (double) (detection - before.getValue().last())
                            / (before.getValue().last() - before.getKey());
            if (widthsBehind > 0) {
                falseAlarms++;
                points -= FALSE_ALARM_COST * curve(widthsBehind);
            }
        }
    }

    /** The benchmark's sigmoid, over the distance from the end of a window in widths of it. */
    private static double curve(double widths) {
        return Math.tanh(2.5 * widths);
    }
}
