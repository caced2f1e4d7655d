package io.millrace.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code .ci/repeat-failed} in a checkout whose Maven only writes a given report. */
@EnabledOnOs(OS.LINUX)
class RepeatFailedTest {
    private static final String PASSED = "<testsuite>\n<testcase name='a'/>\n</testsuite>\n";
    private static final String FAILED =
            "<testsuite>\n<testcase name='a'>\n  <failure message='late'/>\n</testcase>\n</testsuite>\n";
    private static final String REPORTS = "module/target/surefire-reports/";

    @TempDir
    private Path checkout;

    @ParameterizedTest
    @ValueSource(strings = {"PageTest", "PageTest$Nested"})
    void aClassThatPassesAloneIsKeptAsFlaky(String failed) throws Exception {
        assertThat(repeat(failed, "", PASSED)).isZero();
        assertThat(checkout.resolve("calls")).content().hasLineCount(1).contains("-Dtest=a.PageTest,a.PageTest$*");
        assertThat(checkout.resolve("target/flaky/a.PageTest.log")).content().contains("the first log");
    }

    @ParameterizedTest
    @ValueSource(strings = {FAILED, "<testsuite tests='0'/>"})
    void aClassThatFailsAgainOrDoesNotRunFails(String second) throws Exception {
        assertThat(repeat("PageTest", "", second)).isOne();
        assertThat(checkout.resolve("calls")).content().hasLineCount(1);
        assertThat(checkout.resolve("target/flaky")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"TimelineTest, ''", "FileSinkTest, ''", "PageTest, server.kill()", "PageTest, extends SourceContract"})
    void oraclesAndTestsOfLostRowsAreNeverRepeated(String failed, String source) throws Exception {
        assertThat(repeat(failed, source, PASSED)).isOne();
        assertThat(checkout.resolve("calls")).doesNotExist();
    }

    /** Returns the exit code. */
    private int repeat(String failed, String source, String secondReport) throws Exception {
        String outer = failed.replaceFirst("\\$.*", "");
        Files.setLastModifiedTime(write("began", ""), FileTime.fromMillis(0));
        write("module/src/test/java/a/" + outer + ".java", "class " + outer + " " + source);
        write(REPORTS + "TEST-a." + failed + ".xml", FAILED);
        write(REPORTS + "a." + failed + "-output.txt", "the first log");
        write(REPORTS + "TEST-a.OtherTest.xml", PASSED);
        write("second.xml", secondReport);
        Path maven = write(
                "mvnw",
                "#!/bin/sh\ncd ..; echo \"$@\" >> calls; cp second.xml '" + REPORTS + "TEST-a." + failed + ".xml'\n");
        assertThat(maven.toFile().setExecutable(true)).isTrue();
        return new ProcessBuilder(MavenModule.ROOT.resolve(".ci/repeat-failed").toString(), "began")
                .directory(checkout.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
    }

    private Path write(String name, String text) throws IOException {
        Files.createDirectories(checkout.resolve(name).getParent());
        return Files.writeString(checkout.resolve(name), text);
    }
}
