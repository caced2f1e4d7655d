package io.millrace.app;

import io.millrace.base.DiskSpace;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A shared table leaves the disk's reserve alone, and continues when there is room. */
@Tag("slow")
class SharedTableOnFullDiskTest {
    @TempDir
    private Path folder;

    @Test
    void itsViewWaitsAndThenHasAllRows() throws Exception {
        Files.writeString(folder.resolve("millrace.yaml"), "dialect: postgres\n");
        Files.writeString(folder.resolve("stock.sql"), """
                CREATE TABLE stock (item int PRIMARY KEY, n int);
                CREATE MATERIALIZED VIEW total AS SELECT sum(n) AS n FROM stock;
                """);
        try (RunningFolder up = new RunningFolder(folder, 1);
                PortScript port = up.port()) {
            up.command("stop", "total");
            port.run("INSERT INTO stock SELECT i, 1 FROM generate_series(1, 60000) t(i)");
            System.setProperty(DiskSpace.RESERVE_PROPERTY, Long.toString(Long.MAX_VALUE));
            try {
                up.command("start", "total");
                RunningFolder.until(
                        "the view waits", () -> up.text("/api/pipelines/total").contains("Waiting for room in"));
            } finally {
                System.clearProperty(DiskSpace.RESERVE_PROPERTY);
            }
            up.awaitRows("total", "60000");
        }
    }
}
