package io.millrace.app.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;

/** The jars of {@code src/test/manual/jars.xml}, which Maven fetches when the first is needed. */
final class DownloadedJars {
    private DownloadedJars() {}

    static Path find(String name) throws Exception {
        Path jar = Page.ROOT.resolve("app/cli/target/manual-jars").resolve(name);
        if (!Files.exists(jar)) {
            Path log = Files.createTempFile("maven", ".log");
            Process maven = new ProcessBuilder(
                            "./mvnw", "-q", "-B", "-f", "app/cli/src/test/manual/jars.xml", "dependency:copy")
                    .directory(Page.ROOT.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            try {
                Await.until("Maven has fetched " + name, Session.START_LIMIT, () -> !maven.isAlive());
            } finally {
                maven.destroyForcibly();
            }
            assertThat(jar).as("Maven printed: %s", Files.readString(log)).exists();
        }
        return jar;
    }
}
