package io.millrace.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.FileLockInterruptionException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FolderLockTest {
    @TempDir
    private Path folder;

    static final class OtherProcess {
        private OtherProcess() {}

        public static void main(String[] arguments) throws IOException {
            System.out.print(FolderLock.tryAcquire(Path.of(arguments[0])) == null ? "refused" : "taken");
        }
    }

    @Test
    @Tag("slow")
    void aSecondAttemptOfTheHolderDoesNotOpenItToOthers() throws Exception {
        Path file = folder.resolve("lock");
        try (FolderLock lock = FolderLock.tryAcquire(file)) {
            assertThat(lock).isNotNull();
            assertThat(FolderLock.tryAcquire(folder.resolve("./lock"))).isNull();
            assertThat(FolderLock.isHeld(file)).isTrue();

            assertThat(attemptOfAnotherProcess(file)).isEqualTo("refused");
        }
        assertThat(attemptOfAnotherProcess(file)).isEqualTo("taken");
        assertThat(FolderLock.isHeld(file)).isFalse();
    }

    @Test
    void theLockFollowsItsFile() throws IOException {
        Path file = folder.resolve("lock");
        try (FolderLock moved = FolderLock.tryAcquire(file)) {
            assertThat(moved).isNotNull();
            assertThat(FolderLock.isHeld(Files.move(file, folder.resolve("moved"))))
                    .isTrue();
            try (FolderLock fresh = FolderLock.tryAcquire(file)) {
                assertThat(fresh).isNotNull();
            }
        }
    }

    @Test
    void acquireWaitsForTheHolderOrAnInterrupt() throws Exception {
        Path file = folder.resolve("lock");
        FutureTask<FolderLock> waiting = new FutureTask<>(() -> FolderLock.acquire(file));
        try (FolderLock first = FolderLock.acquire(file)) {
            new Thread(waiting).start();
            assertThatThrownBy(() -> waiting.get(50, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);

            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> FolderLock.acquire(file)).isInstanceOf(FileLockInterruptionException.class);
            assertThat(Thread.interrupted()).isTrue();
            assertThat(first.channel().isOpen()).isTrue();
        }
        try (FolderLock second = waiting.get()) {
            assertThat(second.channel().isOpen()).isTrue();
        }
    }

    private static String attemptOfAnotherProcess(Path file) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        OtherProcess.class.getName(),
                        file.toString())
                .redirectErrorStream(true)
                .start();
        process.getOutputStream().close();
        try (var out = process.inputReader()) {
            String said = out.readAllAsString();
            assertThat(process.waitFor()).as(said).isZero();
            return said;
        }
    }
}
