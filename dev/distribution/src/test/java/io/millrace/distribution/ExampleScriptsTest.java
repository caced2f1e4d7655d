package io.millrace.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Every example about installing and operating Millrace that is marked with {@code Needs} is selected by a script in
 * {@code src/test/manual}. The scripts themselves fail if they leave out one of its commands.
 */
class ExampleScriptsTest {
    private static final Path ROOT = Path.of("../..");
    private static final Path DOCS = ROOT.resolve("docs");
    private static final List<String> PAGES = List.of("tutorial", "operations", "reference/mcp.md", "guides/backup.md");

    private static final Pattern BLOCK_OR_HEADING = Pattern.compile("(?ms)^```\\w*\n(.*?)^```$|^#+ ([^\n]*)");
    private static final Pattern SELECTION = Pattern.compile("(?m)^example \\S+ '.*'$");

    private record Example(String heading, String text) {}

    @Test
    void aScriptRunsEachExample() throws IOException {
        List<String> needed = new ArrayList<>();
        for (String name : PAGES) {
            for (Path page : files(DOCS.resolve(name), ".md")) {
                for (Example example : examples(page)) {
                    needed.add("example %s '%s'".formatted(DOCS.relativize(page), example.heading()));
                }
            }
        }
        Set<String> selected = new TreeSet<>();
        for (Path script : files(Path.of("src/test/manual"), "")) {
            SELECTION.matcher(Files.readString(script)).results().forEach(line -> selected.add(line.group()));
        }
        assertThat(needed).as("each example needs a heading of its own").doesNotHaveDuplicates();
        assertThat(selected).as("lines of the scripts in src/test/manual").containsExactlyInAnyOrderElementsOf(needed);
    }

    @Test
    void ciRunsTheCommandsOfTheReadme() throws IOException {
        String ci = Files.readString(ROOT.resolve(".ci/run"));
        // DatabaseGuideTest runs the commands of this guide.
        String guide = Files.readString(DOCS.resolve("guides/database.md"));
        assertThat(examples(ROOT.resolve("README.md")).stream()
                        .flatMap(example -> example.text().lines())
                        .map(line -> line.replaceFirst("(^| +)# .*", ""))
                        .filter(command -> !command.isEmpty()))
                .isNotEmpty()
                .allSatisfy(command ->
                        assertThat(ci + guide).containsPattern("(?m)^ *" + Pattern.quote(command) + "( |$)"));
    }

    private static List<Example> examples(Path page) throws IOException {
        List<Example> examples = new ArrayList<>();
        String heading = "";
        for (MatchResult found :
                BLOCK_OR_HEADING.matcher(Files.readString(page)).results().toList()) {
            if (found.group(2) != null) {
                heading = found.group(2);
            } else if (found.group(1).matches("(?s)(--|#) Needs .*")) {
                examples.add(new Example(heading, found.group(1)));
            }
        }
        return examples;
    }

    private static List<Path> files(Path start, String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(start)) {
            return files.filter(
                            file -> Files.isRegularFile(file) && file.toString().endsWith(suffix))
                    .toList();
        }
    }
}
