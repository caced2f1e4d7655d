package io.millrace.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.support.descriptor.EngineDescriptor;
import org.junit.platform.launcher.TagFilter;

/** Every test runs exactly once: in a part of the gate, or of the full run. */
class TestPartsTest {
    private static final String EXTENDED = "extended";
    private static final Pattern TAG = Pattern.compile("(?m)^ *@Tag\\(\"?([^\")]*)");
    private static final Pattern CLASS_TAG = Pattern.compile("(?m)^@Tag\\(\"?([^\")]*)");
    private static final String TEST_METHOD = "@(Test|ParameterizedTest|TestFactory|RepeatedTest|ArchTest)\\b";

    /** Their nested classes are samples, which they run themselves. */
    private static final Set<String> WITH_SAMPLES = Set.of("LeakCheckTest", "TestTimeoutTest");

    private record Part(String run, String name, String folders, String tags) {
        boolean runs(MavenModule module, Set<String> tagsOfTest) {
            EngineDescriptor test = new EngineDescriptor(UniqueId.forEngine("any"), "any") {
                @Override
                public Set<TestTag> getTags() {
                    return tagsOfTest.stream().map(TestTag::create).collect(Collectors.toSet());
                }
            };
            return module.folder().matches("(" + folders.replace(',', '|') + ")(/.*)?")
                    && TagFilter.includeTags(tags).apply(test).included();
        }
    }

    private record Source(String name, String text) {
        Set<String> tags(Pattern pattern) {
            return pattern.matcher(text)
                    .results()
                    .map(tag -> tag.group(1).replace("RequiredProgram.TAG", "programs"))
                    .collect(Collectors.toSet());
        }

        boolean has(String regex) {
            return Pattern.compile(regex, Pattern.MULTILINE).matcher(text).find();
        }
    }

    /** A test can inherit tags, so this tries every combination of those that its module uses. */
    @Test
    void everyTestBelongsToOnePart() throws IOException {
        List<Part> parts = parts();
        for (MavenModule module : MavenModule.ALL) {
            Set<String> used = new HashSet<>(Set.of(EXTENDED)); // the contracts of another module have it
            sources(module).forEach(source -> used.addAll(source.tags(TAG)));

            for (Set<String> tags : subsets(used)) {
                assertThat(parts.stream().filter(part -> part.runs(module, tags)))
                        .as("the parts that run a test of %s with the tags %s", module.folder(), tags)
                        .hasSize(1);
            }
        }
    }

    @Test
    void mavenFindsEveryClassWithTests() throws IOException {
        for (MavenModule module : MavenModule.ALL) {
            String names = switch (module.folder()) {
                case "dev/distribution" -> "\\w+(Test|IT)";
                case "dev/bench" -> "\\w+Test|Microbenchmarks"; // which only starts JMH, on request
                case "dev/conformance" -> "\\w+Test|TpchBenchmark"; // a measurement, on request
                default -> "\\w+Test";
            };
            for (Source source : sources(module)) {
                if (source.has("^ +" + TEST_METHOD) && !source.has("^(public )?(abstract class|interface) ")) {
                    assertThat(source.name())
                            .as("a test class of %s", module.folder())
                            .matches(names);
                }
                if (source.has("^ {8,}" + TEST_METHOD) && !WITH_SAMPLES.contains(source.name())) {
                    assertThat(source.has("^ +@Nested"))
                            .as("the inner classes of %s are @Nested", source.name())
                            .isTrue();
                }
            }
        }
    }

    @Test
    void theFirstTierHasASampleOfEveryOracleThatCanRunThere() throws IOException {
        Part first = parts().get(0);
        Set<String> oracles = lines(".ci/oracles").map(line -> line[0]).collect(Collectors.toSet());
        for (MavenModule module : MavenModule.ALL) {
            for (Source source : sources(module)) {
                Set<String> tags = source.tags(CLASS_TAG);
                if (oracles.contains(source.name())
                        && Stream.of("programs", "isolated", "gate", EXTENDED).noneMatch(tags::contains)) {
                    assertThat(first.runs(module, tags))
                            .as("%s is in the first tier", source.name())
                            .isTrue();
                }
            }
        }
    }

    @Test
    void theHostedWorkflowRunsEveryPart() throws IOException {
        assertThat(MavenModule.ROOT.resolve(".github/workflows/ci.yml"))
                .content()
                .contains(parts().stream()
                        .map(part -> part.run().equals("gate") ? part.run() : part.name())
                        .distinct()
                        .collect(Collectors.joining(", ", "part: [", "]")));
    }

    private static List<Part> parts() throws IOException {
        return Stream.concat(
                        Stream.of(new Part(
                                "gate", "verify", ".*", property("groups") + " & !" + property("excludedGroups"))),
                        lines(".ci/parts")
                                .filter(line -> line.length == 5)
                                .map(line -> new Part(line[0], line[1], line[3], line[4])))
                .toList();
    }

    private static String property(String name) {
        return MavenModule.select(MavenModule.ROOT.resolve("pom.xml"), "/project/properties/" + name)
                .get(0);
    }

    private static Stream<String[]> lines(String file) throws IOException {
        return Files.readAllLines(MavenModule.ROOT.resolve(file)).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line.split(" +", 5));
    }

    private static List<Source> sources(MavenModule module) throws IOException {
        List<Source> sources = new ArrayList<>();
        try (Stream<Path> files = Files.walk(module.path().resolve("src"))) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".java")).toList()) {
                sources.add(new Source(file.getFileName().toString().replace(".java", ""), Files.readString(file)));
            }
        }
        return sources;
    }

    private static List<Set<String>> subsets(Set<String> tags) {
        List<Set<String>> subsets = new ArrayList<>(List.of(Set.of()));
        for (String tag : tags) {
            for (Set<String> without : List.copyOf(subsets)) {
                subsets.add(Stream.concat(without.stream(), Stream.of(tag)).collect(Collectors.toSet()));
            }
        }
        return subsets;
    }
}
