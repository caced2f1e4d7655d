package io.millrace.bench.run;

import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** What is between the topics of the latency benchmark. */
public enum LatencyQuery {
    /** A filter that lets all events through. */
    FILTER,

    /** The same, then an aggregate by key: of changes to a row that leave together only the last one comes through. */
    AGGREGATE;

    private static final String FOLDER = "/latency/";

    boolean givesEachEvent() {
        return this == FILTER;
    }

    Script script(Map<String, String> variables) {
        return Script.read(List.of(file("sent.sql"), file(name().toLowerCase(Locale.ROOT) + ".sql")), variables);
    }

    private static SqlFile file(String name) {
        try (InputStream resource = LatencyQuery.class.getResourceAsStream(FOLDER + name)) {
            if (resource == null) {
                throw new IllegalStateException("no resource " + FOLDER + name);
            }
            return new SqlFile(name, new String(resource.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
