package io.millrace.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class TestSummaryTest {
    @Test
    void theTestsOfNestedClassesAreCounted(@TempDir Path checkout) throws Exception {
        Files.setLastModifiedTime(Files.createFile(checkout.resolve("began")), FileTime.fromMillis(0));
        Path reports = Files.createDirectories(checkout.resolve("module/target/surefire-reports"));
        Files.writeString(reports.resolve("a.OuterTest-output.txt"), "its last words\n");
        Files.writeString(reports.resolve("TEST-a.OuterTest.xml"), """
                <testsuite name="a.OuterTest" time="7.2" tests="0" errors="0" skipped="0" failures="0">
                  <testcase name="a"/>
                  <testcase name="b"/>
                  <testcase name="c">
                    <failure message="late"/>
                  </testcase>
                  <testcase name="d">
                    <skipped/>
                  </testcase>
                </testsuite>
                """);
        Path output = checkout.resolve("output");

        int exitCode = new ProcessBuilder(
                        MavenModule.ROOT.resolve(".ci/test-summary").toString(), "began")
                .directory(checkout.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start()
                .waitFor();

        assertThat(exitCode).isZero();
        assertThat(output)
                .content()
                .containsPattern("7 s +OuterTest +module")
                .contains("its last words", "2 passed, 1 failed, 1 skipped");
    }
}
