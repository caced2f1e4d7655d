package io.millrace.app.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.project.FolderClaim;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FolderOptionTest {
    @TempDir
    private Path home;

    @Test
    void findsTheOnlyFolderThatRuns() throws Exception {
        Path shop = Files.createDirectory(home.resolve("shop"));
        Path buses = Files.createDirectory(home.resolve("buses"));
        assertThat(FolderOption.runningAt(home)).isEqualTo(home);

        try (FolderClaim first = running(shop)) {
            assertThat(first).isNotNull();
            assertThat(FolderOption.runningAt(home)).isEqualTo(shop);
            assertThat(FolderOption.runningAt(shop)).isEqualTo(shop);

            try (FolderClaim second = running(buses)) {
                assertThat(second).isNotNull();
                assertThat(FolderOption.runningAt(home)).isEqualTo(home);
                assertThat(FolderOption.runningIn(home)).containsExactly(buses, shop);
            }
        }
        assertThat(FolderOption.runningAt(home)).isEqualTo(home);
    }

    private static FolderClaim running(Path folder) throws Exception {
        FolderClaim claim = FolderClaim.take(folder).orElseThrow();
        claim.announce(new FolderClaim.Place(
                1,
                "http://localhost:8080",
                "localhost:9092",
                "http://localhost:8081",
                null,
                "postgresql://localhost:5432/millrace"));
        return claim;
    }
}
