package io.millrace.server.project;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.text.SqlFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RedefinitionsTest {
    private static final Set<String> RUN = Set.of("seed", "a", "b", "joined");
    private static final ProjectCatalog CATALOG = new ProjectCatalog(
            List.of(ProjectFile.read("models.sql", () -> new SqlFile("models.sql", """
                    CREATE TABLE seed (id INT PRIMARY KEY NOT ENFORCED);
                    CREATE VIEW a AS SELECT id FROM seed;
                    CREATE VIEW b AS SELECT id FROM seed;
                    CREATE MATERIALIZED VIEW joined AS SELECT a.id FROM a JOIN b ON a.id = b.id;
                    CREATE MATERIALIZED VIEW unselected AS SELECT a.id FROM a, b;
                    CREATE MATERIALIZED VIEW unrelated AS SELECT id FROM seed;"""), Map.of())),
            Map.of(),
            ProjectCatalog.Options.DEFAULT);

    private long nanos;
    private final Redefinitions redefinitions = new Redefinitions(() -> nanos);

    private Runnable define(String name) {
        return redefinitions.begin(
                RUN,
                CATALOG,
                CATALOG.definitions().relations().stream()
                        .filter(each -> each.place().name().text().equals(name))
                        .findFirst()
                        .orElseThrow());
    }

    private List<String> released() {
        List<String> names = new ArrayList<>();
        redefinitions.release(CATALOG, pipeline -> names.add(pipeline.name()));
        return names;
    }

    @Test
    void aReaderWaitsForItsInputsAndItsOwnTurnInEachRun() {
        for (int run = 0; run < 2; run++) {
            define("a").run();
            assertThat(Stream.of("joined", "unselected", "unrelated")
                            .filter(name -> redefinitions.postpone(CATALOG, name)))
                    .containsExactly("joined", "unselected");
            assertThat(released()).isEmpty();
            define("b").run();
            assertThat(released()).containsExactly("unselected");
            define("joined").run();
            assertThat(released()).containsExactly("joined");
        }
    }

    @Test
    void aRunThatStopsHalfwayReleasesItsReaders() {
        Runnable end = define("a");
        assertThat(redefinitions.postpone(CATALOG, "joined")).isTrue();
        nanos += TimeUnit.HOURS.toNanos(1);
        assertThat(released()).isEmpty();
        end.run();
        nanos += TimeUnit.SECONDS.toNanos(11);
        assertThat(released()).containsExactly("joined");
    }
}
