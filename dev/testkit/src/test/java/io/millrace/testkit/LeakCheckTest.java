package io.millrace.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.base.Threads;
import io.millrace.spill.MemoryBudget;
import io.millrace.testkit.leak.CheckedServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs sample test classes in a JVM of their own, with the settings of every test. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class LeakCheckTest {
    private static final String IS_CHILD = "leak.samples";
    private static final String NO_WAIT = "-Dmillrace.test.leaks.fail.seconds=0";

    @TempDir
    private Path folder;

    /** One resource of each kind. */
    static final class Resources {
        private final Semaphore stop = new Semaphore(0);
        private final Path file = Files.createTempFile("sample-", ".tmp");
        private final List<AutoCloseable> open = List.of(
                Files.newInputStream(file),
                new ServerSocket(0, 1, InetAddress.getLoopbackAddress()),
                new ProcessBuilder("cat").start()::destroy,
                MemoryBudget.ofProcess()
                        .open(new MemoryBudget.Owner(MemoryBudget.Kind.TABLE, "sample-table", "rows"), () -> {}));

        Resources() throws IOException {
            Threads.startDaemon("sample-thread", this::awaitStop);
        }

        private void awaitStop() {
            stop.acquireUninterruptibly();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(300)); // the check has to wait for this
        }

        void release() throws Exception {
            for (AutoCloseable each : open) {
                each.close();
            }
            Files.delete(file);
            stop.release();
        }
    }

    @EnabledIfSystemProperty(named = IS_CHILD, matches = "true")
    static class Leaking {
        @Test
        void leaks() throws IOException {
            var unused = new Resources();
        }
    }

    @EnabledIfSystemProperty(named = IS_CHILD, matches = "true")
    static class Releasing {
        private static Resources shared;

        @Nested
        class Inner {
            @Test
            void acquires(@TempDir Path own) throws IOException {
                Files.createFile(own.resolve("file"));
                shared = new Resources();
            }
        }

        @AfterAll
        static void release() throws Exception {
            shared.release();
        }
    }

    /** Stops on a signal as {@code millrace up} does, but releases nothing. */
    public static final class LeakingServer {
        private LeakingServer() {}

        public static void main(String[] arguments) throws Exception {
            var unused = new Resources();
            CountDownLatch stopping = new CountDownLatch(1);
            Semaphore stopped = new Semaphore(0);
            Thread hook = Threads.nonDaemon("shutdown", () -> {
                stopping.countDown();
                stopped.acquireUninterruptibly();
            });
            Runtime.getRuntime().addShutdownHook(hook);
            System.out.println("ready");
            stopping.await();
            stopped.release();
            hook.join();
            System.exit(0);
        }
    }

    @EnabledIfSystemProperty(named = IS_CHILD, matches = "true")
    static class StoppingAServer {
        @Test
        void stops() throws Exception {
            Process server = java(CheckedServer.command(List.of(), LeakingServer.class, "up"))
                    .start();
            assertThat(server.inputReader().lines().anyMatch("ready"::equals)).isTrue();
            server.toHandle().destroy();
            server.waitFor();
        }
    }

    @Test
    void failsAClassAndNamesEachLeak() throws Exception {
        assertThat(run(Leaking.class, 1, NO_WAIT))
                .contains("Leaking has not released:", "1 containers failed")
                .containsPattern("(?s)thread sample-thread\\s+at .*Resources.awaitStop")
                .containsPattern("process \\d+\\s+\\S*cat")
                .containsPattern("open file \\S+/sample-\\d+.tmp")
                .containsPattern("open file socket\\s+local port \\d+, remote port 0, listening")
                .containsPattern("temporary file \\S+/sample-\\d+.tmp")
                .contains("memory account Owner[kind=TABLE, name=sample-table, part=rows]");
        assertThat(temporaryDirectory()).doesNotExist();
    }

    @Test
    void passesAClassThatReleasesEverything() throws Exception {
        assertThat(run(Releasing.class, 0)).contains("1 tests successful");
    }

    @Test
    void reportsTheLeaksOfAChildServerInsteadOfFailingOnRequest() throws Exception {
        String output =
                run(StoppingAServer.class, 0, "-Dmillrace.test.leaks=report", "-Dmillrace.test.leaks.report.seconds=0");

        assertThat(output.lines().filter(line -> line.contains("child server: thread")))
                .hasSize(1);
        for (String leak : List.of("thread sample-thread | at", "open file /", "temporary file /", "memory account")) {
            assertThat(output).contains("LEAK " + StoppingAServer.class.getName() + ": in a child server: " + leak);
        }
    }

    private Path temporaryDirectory() {
        return folder.resolve("millrace-test-samples");
    }

    private String run(Class<?> sample, int exitCode, String... options) throws Exception {
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.addAll(List.of(
                "-D" + IS_CHILD + "=true",
                "-Dmillrace.test.leaks.layers=dev",
                "-Djava.io.tmpdir=" + temporaryDirectory(),
                "org.junit.platform.console.ConsoleLauncher",
                "execute",
                "--select-class=" + sample.getName()));
        Path output = folder.resolve("output.txt");
        Process jvm = java(arguments).redirectOutput(output.toFile()).start();
        try {
            assertThat(jvm.waitFor(5, TimeUnit.MINUTES)).as("the JVM ends").isTrue();
        } finally {
            jvm.destroyForcibly();
        }
        assertThat(jvm.exitValue()).as(Files.readString(output)).isEqualTo(exitCode);
        return Files.readString(output);
    }

    private static ProcessBuilder java(List<String> arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ShortLivedJvm.OPTIONS);
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.addAll(arguments);
        return new ProcessBuilder(command).redirectErrorStream(true);
    }
}
