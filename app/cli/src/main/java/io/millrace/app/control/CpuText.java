package io.millrace.app.control;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.app.sql.Grid;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The answer of {@code /api/cpu} as text for people. */
final class CpuText {
    private static final List<String> HEAD = List.of("PART OF THE PROCESS", "CPU", "CORES NOW");
    private static final boolean[] TO_THE_RIGHT = {false, true, true};

    private CpuText() {}

    static String of(JsonNode cpu) {
        List<List<String>> rows = new ArrayList<>();
        cpu.path("parts")
                .forEach(part -> rows.add(cells(part.path("name").asText().replace('_', ' '), part)));
        rows.add(cells("total", cpu));
        return Grid.of(HEAD, rows, TO_THE_RIGHT);
    }

    private static List<String> cells(String name, JsonNode use) {
        return List.of(
                name,
                String.format(Locale.ROOT, "%,.1f s", use.path("seconds").asDouble()),
                String.format(Locale.ROOT, "%.2f", use.path("cores").asDouble()));
    }
}
