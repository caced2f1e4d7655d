package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.base.WorkFolder;
import io.millrace.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A process that is killed again and again must not fill the temporary directory. */
@EnabledOnOs(OS.LINUX)
class TemporaryFilesTest {

    @TempDir
    private Path temporary;

    @TempDir
    private Path output;

    /** Runs a query, and waits to be killed. */
    public static final class Victim {
        public static void main(String[] arguments) throws IOException {
            Main.run("sql", "--dialect=flink", "SELECT 1");
            System.gc();
            System.out.println("ready");
            System.exit(System.in.read());
        }

        private Victim() {}
    }

    /** Only claims its folder. */
    public static final class Successor {
        public static void main(String[] arguments) {
            System.out.println(WorkFolder.get());
        }

        private Successor() {}
    }

    @Test
    void theNextProcessRemovesOnlyWhatAKilledOneHasLeft() throws Exception {
        String foreign = "libduckdb_java1.so";
        Files.createFile(temporary.resolve(foreign));
        try (CommandProcess victim = start(Victim.class)) {
            Await.until("the query has run", () -> victim.out().contains("ready"));
            List<String> inUse = names();
            assertThat(inUse).anyMatch(name -> name.startsWith("flink-table-planner_"));
            runSuccessor();
            assertThat(names()).isEqualTo(inUse);

            victim.process().toHandle().destroyForcibly();
            victim.await(Await.LIMIT);
            assertThat(names()).isEqualTo(inUse);
            runSuccessor();
            assertThat(names()).containsExactly(foreign);
        }
    }

    private void runSuccessor() throws Exception {
        try (CommandProcess successor = start(Successor.class)) {
            assertThat(successor.await(Await.LIMIT)).isZero();
        }
    }

    private CommandProcess start(Class<?> main) throws IOException {
        // A plan from the cache that other tests share would keep the planner from loading.
        List<String> options = List.of("-Djava.io.tmpdir=" + temporary, "-Dmillrace.cache=" + output.resolve("cache"));
        return CommandProcess.start(Files.createTempDirectory(output, "process"), main, options);
    }

    private List<String> names() throws IOException {
        try (Stream<Path> entries = Files.list(temporary)) {
            return entries.map(entry -> entry.getFileName().toString()).sorted().toList();
        }
    }
}
