package io.millrace.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class ThreadPrioritiesTest {
    @Test
    void onlyBacklogsBesideUrgentWorkHaveALowPriority() throws Exception {
        assumeTrue(Probe.niceness() == 0, "the launcher keeps a niceness that the user has set");
        Process probe = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "@../../app/linux.jvmoptions",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Probe.class.getName())
                .redirectErrorStream(true)
                .start();

        assertThat(new String(probe.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("alone 0, beside urgent work [10, 0], urgent 0")
                .doesNotContain("VM warning");
        assertThat(probe.waitFor()).isZero();
    }

    static final class Probe {
        private Probe() {}

        public static void main(String[] arguments) {
            int alone = inJob(true, false, Probe::niceness);
            List<Integer> withChild = inJob(
                    true,
                    true,
                    () -> List.of(
                            niceness(),
                            CompletableFuture.supplyAsync(Probe::niceness, task -> Threads.startDaemon("child", task))
                                    .join()));
            System.out.println("alone " + alone + ", beside urgent work " + withChild + ", urgent "
                    + inJob(false, true, Probe::niceness));
        }

        private static <T> T inJob(boolean hasBacklog, boolean hasUrgentWork, Supplier<T> step) {
            CompletableFuture<T> result = new CompletableFuture<>();
            Job job = Scheduler.EPOCHS
                    .add("probe", () -> {
                        result.complete(step.get());
                        return Scheduler.NEVER;
                    })
                    .withBacklogIf(() -> hasBacklog);
            if (hasUrgentWork) {
                CpuShares.ofProcess().noteUrgent();
            }
            job.wake();
            return result.join();
        }

        static int niceness() {
            try {
                String status = Files.readString(Path.of("/proc/thread-self/stat"));
                return Integer.parseInt(
                        status.substring(status.lastIndexOf(')') + 2).split(" ", -1)[16]);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
