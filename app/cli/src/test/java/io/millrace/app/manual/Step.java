package io.millrace.app.manual;

import io.millrace.base.AtomicFile;
import io.millrace.base.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The examples of one page, or those that its scenario runs. Each step is a test of its own.
 *
 * @param scenario null for the examples that need only the tutorial's project
 */
record Step(Page page, @Nullable Scenario scenario) {
    static final String TUTORIAL = "docs/tutorial/README.md";

    private static final Set<String> LANGUAGES = Set.of("sql", "sh", "console", "yaml");

    enum Outcome {
        PASSED,
        SKIPPED,
        FAILED
    }

    /** Goes from the {@link ExampleRunner} to the test in a file. */
    record Result(Outcome outcome, String message) {
        void write(Path folder, Step step) throws IOException {
            AtomicFile.write(step.file(folder), Json.mapper().writeValueAsBytes(this));
        }

        static Optional<Result> read(Path folder, Step step) throws IOException {
            Path file = step.file(folder);
            return Files.exists(file)
                    ? Optional.of(Json.mapper().readValue(file.toFile(), Result.class))
                    : Optional.empty();
        }
    }

    /** In the order in which they run. */
    static List<Step> all() {

        Stream<Page> others = Page.withExamples().stream()
                .filter(page -> !page.name().equals(TUTORIAL))
                .filter(page -> page.blocks().stream().anyMatch(block -> LANGUAGES.contains(block.language())));
        return Stream.concat(
                        Stream.concat(Stream.of(Page.read(TUTORIAL)), others).map(page -> new Step(page, null)),
                        Scenario.ALL.stream().map(scenario -> new Step(Page.read(scenario.page()), scenario)))
                .toList();
    }

    String name() {
        return scenario == null ? page.name() : "the scenario of " + page.name();
    }

    /** Whether the later steps build on the files that it leaves. */
    boolean isPrerequisite() {
        return scenario == null && page.name().equals(TUTORIAL);
    }

    private Path file(Path folder) {
        return folder.resolve(name().replaceAll("\\W", "-"));
    }
}
