package io.millrace.app.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.serve.log.ExactJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.table.functions.BuiltInFunctionDefinition;
import org.apache.flink.table.functions.BuiltInFunctionDefinitions;
import org.apache.flink.table.functions.FunctionKind;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** What the manual's text says, against the files and the code that it describes. */
class ManualTextTest {
    /** Flink defines these for its Table API or its planner; SQL has no function of that name. */
    private static final Set<String> NOT_IN_SQL = Set.of(
            "AGG_DECIMAL_PLUS",
            "AT",
            "CURRENTDATABASE",
            "DEFAULT",
            "HIVE_AGG_DECIMAL_PLUS",
            "IFTHENELSE",
            "IS_JSON",
            "LOWERCASE",
            "NOTBETWEEN",
            "REINTERPRET_CAST",
            "ROW",
            "SUM0",
            "TEMPORALOVERLAPS",
            "UPPERCASE");

    /** Keys that Millrace writes into its own plans. */
    private static final Set<String> INTERNAL_OPTIONS = Set.of(
            "millrace.drop-offsets",
            "millrace.exact",
            "millrace.internal.corrections",
            "millrace.internal.decorrelated-by-flink",
            "millrace.internal.retain-results",
            "millrace.internal.check-rising-rows",
            "millrace.internal.structured-keys",
            "millrace.internal.dependent-keys",
            "millrace.internal.shares-tables",
            "millrace.internal.totals-at-once");

    private final List<Page> pages = Page.forUsers();

    @Test
    void everyLinkHasItsTarget() {
        List<String> broken = new ArrayList<>();
        for (Page page : Stream.of(Page.below("", 1), Page.below("docs", 9), Page.below("examples", 2))
                .flatMap(List::stream)
                .toList()) {
            for (String link : page.links()) {
                String[] parts = link.split("#", 2);
                Path target = target(page, parts[0]);
                if (link.startsWith("/")
                        || !Files.exists(target)
                        || (parts.length == 2
                                && !Page.read(target.toString()).anchors().contains(parts[1]))) {
                    broken.add(page.name() + ": " + link);
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    private static Path target(Page page, String path) {
        return path.isEmpty() ? page.file() : page.file().resolveSibling(path).normalize();
    }

    @Test
    void anIndexListsEveryPage() {
        Set<Path> listed = new HashSet<>();
        for (Page index : List.of(Page.read("docs/README.md"), Page.read("docs/reference/connectors/README.md"))) {
            listed.add(index.file());
            index.links().forEach(link -> listed.add(target(index, link.split("#", 2)[0])));
        }
        assertThat(Page.below("docs", 9).stream().map(Page::file).filter(file -> !listed.contains(file)))
                .isEmpty();
    }

    @Test
    void theCommandReferenceIsCurrent() throws IOException {
        Page page = Page.read("docs/reference/commands.md");
        String current = CommandReference.updated(page.text());
        if (Page.UPDATES) {
            Files.writeString(page.file(), current);
        }
        assertThat(Files.readString(page.file()).lines())
                .as("Update it with QUICK_OPTIONS=-Dmanual.update=true ./quick ManualTextTest")
                .containsExactlyElementsOf(current.lines().toList());
        assertThat(found("generated: (\\S+)", page.text()))
                .containsExactlyInAnyOrderElementsOf(
                        CommandReference.root().getSubcommands().keySet());
    }

    /** picocli formats these texts, and prints a warning with the help if it cannot. */
    @Test
    void helpTextsEscapePercentSigns() {
        assertThat(helpTexts(CommandReference.root()))
                .isNotEmpty()
                .noneMatch(text -> text.replaceAll("%[%n]", "").contains("%"));
    }

    private static Stream<String> helpTexts(CommandLine command) {
        CommandLine.Model.CommandSpec spec = command.getCommandSpec();
        return Stream.of(
                        Stream.of(spec.usageMessage().description()),
                        spec.args().stream().flatMap(argument -> Stream.of(argument.description())),
                        command.getSubcommands().values().stream().flatMap(ManualTextTest::helpTexts))
                .flatMap(texts -> texts);
    }

    @Test
    void commandsAndOptionsInTheTextExist() {
        CommandLine root = CommandReference.root();
        Set<String> allOptions = options(root);
        List<String> unknown = new ArrayList<>();
        for (Page page : pages) {
            if (page.name().equals("docs/benchmarks.md")) {
                continue; // dev/bench has its commands, and checks the page
            }
            for (String span : page.spans()) {
                List<String> words = List.of(span.split(" +", -1));
                Set<String> known = allOptions;
                if (span.matches("(\\./)?millrace (?!bench\\b)[a-z].*")) {
                    CommandLine command = root.getSubcommands().get(words.get(1));
                    if (command == null) {
                        unknown.add(page.name() + ": " + span);
                        continue;
                    }
                    known = options(command);
                } else if (!span.startsWith("--")) {
                    continue;
                }
                if (!known.containsAll(found("(?<!\\S)(--[a-z][a-z-]*)", span))) {
                    unknown.add(page.name() + ": " + span);
                }
            }
        }
        assertThat(unknown).isEmpty();
    }

    private static Set<String> options(CommandLine command) {
        Set<String> names = new HashSet<>(command.getCommandSpec().optionsMap().keySet());
        command.getSubcommands().values().forEach(child -> names.addAll(options(child)));
        return names;
    }

    @Test
    void theSettingsAreThoseOfTheCode() throws IOException {
        StringBuilder sources = new StringBuilder();
        for (String module : found("<module>(.*)</module>", Page.read("pom.xml").text())) {
            Path folder = Page.ROOT.resolve(module).resolve("src/main/java");
            if (Files.isDirectory(folder)) {
                try (Stream<Path> files = Files.walk(folder)) {
                    for (Path file : files.filter(Files::isRegularFile).toList()) {
                        sources.append(Files.readString(file));
                    }
                }
            }
        }
        String code = sources.toString();
        Set<String> literals = found("\"(millrace\\.[a-z.-]+)\"", code);
        Set<String> sqlOptions = found("ConfigOptions\\.key\\(\"(millrace\\.[^\"]+)\"", code);
        sqlOptions.removeAll(INTERNAL_OPTIONS);
        String settings = Page.read("docs/reference/settings.md").text();
        String all = pages.stream().map(Page::text).collect(Collectors.joining("\n"));

        assertThat(found("(?m)^\\| `(millrace\\.[a-z.-]+)` \\|", settings))
                .isNotEmpty()
                .isEqualTo(sqlOptions);
        assertThat(found("SET '(millrace\\.[a-z.-]+)'", all)).isNotEmpty().isSubsetOf(sqlOptions);
        assertThat(found("-D(millrace\\.[a-z.-]+)=", all)).isNotEmpty().isSubsetOf(literals);
        assertThat(found(
                        "`(millrace_\\w+?)(?:_total)?`",
                        Page.read("docs/operations/monitoring.md").text()))
                .as("metrics")
                .isNotEmpty()
                .allMatch(metric -> literals.contains(metric.replace('_', '.')));
        assertThat(found("(MILLRACE_JAVA_\\w+)", all))
                .isEqualTo(found("(MILLRACE_JAVA_\\w+)", Page.read("millrace").text()));
    }

    @Test
    void theRoutesAreThoseOfTheApi() throws IOException {
        Set<String> routes = new TreeSet<>();
        ExactJson.MAPPER
                .readTree(Page.read("serve/api/src/main/resources/io/millrace/serve/page/openapi.json")
                        .text())
                .get("paths")
                .properties()
                .forEach(path -> path.getValue()
                        .fieldNames()
                        .forEachRemaining(method -> routes.add(method.toUpperCase(Locale.ROOT) + " " + path.getKey())));
        assertThat(found(
                        "`((?:GET|POST|PUT|DELETE) /[^`?]*)",
                        Page.read("docs/reference/http.md").text()))
                .containsExactlyInAnyOrderElementsOf(routes);
    }

    /** {@link ManualExamplesTest} checks the other direction, by running the examples. */
    @Test
    void everyBuiltInFunctionIsInTheReference() {
        String page = Page.read(Page.FLINK_DIALECT).text();
        Page functions = new Page(Page.FLINK_DIALECT, page.substring(page.indexOf("\n## Functions")));
        Set<String> documented = found("(\\w+)", String.join(" ", functions.spans()));
        assertThat(BuiltInFunctionDefinitions.getDefinitions().stream()
                        .filter(function -> !function.isInternal() && function.getKind() != FunctionKind.OTHER)
                        .map(BuiltInFunctionDefinition::getSqlName)
                        .filter(name -> name.matches("\\w+") && !documented.contains(name)))
                .containsExactlyInAnyOrderElementsOf(NOT_IN_SQL);
    }

    @Test
    void usersPagesNameNoTestsOrBuildCommands() {
        assertThat(Page.withExamples())
                .filteredOn(page -> !page.name().equals("README.md"))
                .allSatisfy(page -> assertThat(found("(\\./quick|mvnw|\\b[A-Z]\\w+Test\\b)", page.text()))
                        .as(page.name())
                        .isEmpty());
    }

    @Test
    void theReadmeRepeatsTheMediansOfTheBenchmarks() {
        String medians = Page.read("docs/benchmarks.md").text().replaceAll(" \\([\\d,.]+–[\\d,.]+\\)", "");

        assertThat(found(
                        "(?m)^(\\| [^|]+(?:\\| [\\d,.]+ )+\\|)$",
                        Page.read("README.md").text()))
                .isNotEmpty()
                .allSatisfy(row -> assertThat(medians).contains(row));
    }

    @Test
    void usersPagesNameNoCommits() {
        assertThat(Stream.concat(pages.stream(), Stream.of(Page.read("CHANGELOG.md"))))
                .allSatisfy(page -> assertThat(found("[ (]((?=\\d*[a-f])(?=[a-f]*\\d)[0-9a-f]{7,8})\\b", page.prose()))
                        .as(page.name())
                        .isEmpty());
    }

    /** Anything else would escape {@link ManualExamplesTest}. */
    @Test
    void everyCodeBlockHasAFenceAndAKnownLanguage() {
        for (Page page : Page.withExamples()) {
            assertThat(found("(\n\n {4,}\\S.*|```.*)", page.prose()))
                    .as(page.name())
                    .isEmpty();
            assertThat(page.blocks())
                    .allMatch(block -> block.language()
                            .matches("sql|sh|console|yaml|text|json|xml|java|ini|python|dockerfile|jinja"));
        }
    }

    private static Set<String> found(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(result -> result.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
