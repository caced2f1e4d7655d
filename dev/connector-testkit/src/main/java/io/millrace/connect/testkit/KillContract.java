package io.millrace.connect.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The check for a sink without a key: {@code kill -9} loses no row, and repeats none unless the sink writes at least once. */
public interface KillContract {
    /**
     * An empty destination for rows with the one column {@code n INT}.
     *
     * @param rows reads them with the server's own client, each as a text whose only digits are its number
     */
    record Log(Map<String, String> options, boolean isExactlyOnce, Callable<List<String>> rows) {}

    Log createLog(Path folder) throws Exception;

    @Test
    @Tag("extended")
    default void killsLoseNoRow(@TempDir Path folder) throws Exception {
        Log log = createLog(folder);
        KilledRuns.run(
                folder,
                "CREATE TABLE t (n INT)" + SqlRun.with(log.options()) + "INSERT INTO t SELECT n FROM numbers;",
                List.of());
        IntStream stored = log.rows().call().stream()
                .mapToInt(row -> Integer.parseInt(row.replaceAll("\\D", "")))
                .sorted();
        assertThat((log.isExactlyOnce() ? stored : stored.distinct()).toArray())
                .containsExactly(IntStream.rangeClosed(1, KilledRuns.ROWS).toArray());
    }
}
