package io.millrace.app.manual;

import io.millrace.testkit.RequiredProgram;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** One test for each page and each scenario. {@code -Dmanual.pages=REGEX} selects pages. */
@Tag("slow")
@Tag(RequiredProgram.TAG)
class ManualExamplesTest {
    @TempDir
    private Path temp;

    @TestFactory
    Stream<DynamicTest> everyExampleWorks() throws Exception {
        Path psql = RequiredProgram.find("postgresql-client", "psql");
        Path curl = RequiredProgram.find("curl", "curl");
        Pattern selected = Pattern.compile(System.getProperty("manual.pages", ""));
        List<Step> steps = Step.all().stream()
                .filter(step -> step.isPrerequisite()
                        || selected.matcher(step.page().name()).find())
                .toList();
        ExampleProcess examples = new ExampleProcess(
                temp, steps, "-Dmanual.path=" + psql.getParent() + ":" + curl.getParent() + ":/usr/bin:/bin");
        return Stream.concat(
                        steps.stream().map(step -> DynamicTest.dynamicTest(step.name(), () -> examples.await(step))),
                        Stream.of(DynamicTest.dynamicTest("the servers stop", examples::awaitEnd)))
                .onClose(examples::close);
    }
}
