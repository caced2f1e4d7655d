package io.millrace.app.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every page with a {@code Needs} block has a test, which in turn fails if it leaves one of the page's blocks out. */
class ManualCoverageTest {
    /** The tests of {@code dev/distribution} account for these pages. */
    private static final Pattern WITH_PACKAGES =
            Pattern.compile("README\\.md|docs/(tutorial/.*|operations/.*|reference/mcp\\.md|guides/backup\\.md)");

    /** {@code DatabaseGuideTest} runs all its blocks. */
    private static final String DATABASE_GUIDE = "docs/guides/database.md";

    /** Pages whose block runs in a test that has its server anyway. */
    private static final Map<String, String> IN_OTHER_TESTS = Map.of(
            "docs/guides/browsers.md",
            "app/cli/src/test/java/io/millrace/app/CustomerPageTest.java",
            "docs/guides/dbt.md",
            "app/cli/src/test/java/io/millrace/app/DbtTest.java",
            "docs/guides/webhooks.md",
            "app/cli/src/test/java/io/millrace/app/WebhookSourceTest.java",
            "docs/reference/java.md",
            "app/cli/src/test/java/io/millrace/MillraceTest.java",
            "docs/reference/connectors/kafka.md",
            "app/cli/src/test/java/io/millrace/app/KafkaServicesTest.java",
            "docs/reference/connectors/kinesis.md",
            connectorTest("kinesis", "KinesisConnectorTest"),
            "docs/reference/connectors/pulsar.md",
            connectorTest("pulsar", "PulsarConnectorTest"),
            "docs/reference/connectors/opensearch.md",
            connectorTest("opensearch", "SearchSinkChecks"),
            "docs/guides/architectures.md",
            connectorTest("iceberg", "RestCatalogTest"));

    private static String connectorTest(String module, String name) {
        return "connect/%1$s/src/test/java/io/millrace/connect/%1$s/%2$s.java".formatted(module, name);
    }

    @Test
    void everyPageWithNeedsHasATest() {
        List<String> pages = Page.forUsers().stream()
                .filter(page -> !page.blocksWithNeeds().isEmpty())
                .map(Page::name)
                .filter(page -> !page.equals(DATABASE_GUIDE))
                .filter(WITH_PACKAGES.asMatchPredicate().negate())
                .toList();

        assertThat(Stream.concat(Scenario.ALL.stream().map(Scenario::page), IN_OTHER_TESTS.keySet().stream()))
                .as("pages whose 'Needs' blocks run; see docs/design/manual.md")
                .containsExactlyInAnyOrderElementsOf(pages);
    }

    @Test
    void theOtherTestsReadTheirPagesAndRunInCi() {
        IN_OTHER_TESTS.forEach((page, test) -> {
            assertThat(Page.read(page).blocksWithNeeds())
                    .as("%s runs one block", test)
                    .hasSize(1);
            assertThat(Page.ROOT.resolve(test))
                    .content(UTF_8)
                    .containsIgnoringWhitespaces("ManualExample.read(\"" + page + "\")")
                    .doesNotContain("@Tag(\"extended\")", "@Disabled");
        });
    }
}
