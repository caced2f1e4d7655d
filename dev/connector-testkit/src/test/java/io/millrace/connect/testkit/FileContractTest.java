package io.millrace.connect.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.base.Threads;
import io.millrace.testkit.TestRow;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class FileContractTest extends SourceContract implements KillContract {
    @TempDir
    Path temporary;

    private int files;

    Path root() {
        return temporary;
    }

    @Override
    protected String connector() {
        return "filesystem";
    }

    @Override
    protected Map<String, String> create(String name) throws IOException {
        put(name + "/_SUCCESS", "");
        return Map.of(
                "connector",
                "filesystem",
                "path",
                root().resolve(name).toString(),
                "format",
                "json",
                "source.monitor-interval",
                "50 ms");
    }

    /** A file that has settled. */
    void put(String name, String text) throws IOException {
        Path written =
                Files.setLastModifiedTime(Files.writeString(temporary.resolve("next"), text), FileTime.fromMillis(0));
        Files.createDirectories(root().resolve(name).getParent());
        Files.move(written, root().resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }

    private static String lines(List<Event> events) {
        return events.stream().map(event -> event.json() + "\n").collect(Collectors.joining());
    }

    @Override
    protected void append(String name, List<List<Event>> events) throws IOException {
        for (List<Event> file : events) {
            put(name + "/" + files++, lines(file));
        }
    }

    @Override
    protected boolean appendWithGap(String name, List<Event> lost, List<Event> later) throws IOException {
        put(name + "/0", lines(lost));
        append(name, List.of(later));
        return true;
    }

    @Override
    public Log createLog(Path folder) {
        Path log = root().resolve("log");
        return new Log(
                Map.of(
                        "connector",
                        "filesystem",
                        "path",
                        log.toString(),
                        "format",
                        "csv",
                        "sink.rolling-policy.file-size",
                        "500 b"),
                true,
                () -> {
                    List<String> rows = new ArrayList<>();
                    try (Stream<Path> all = Files.list(log)) {
                        for (Path file : all.filter(
                                        each -> each.getFileName().toString().startsWith("part-"))
                                .toList()) {
                            rows.addAll(Files.readAllLines(file));
                        }
                    }
                    return rows;
                });
    }

    @Test
    void aNewFileWithTheNameOfADeletedOneIsReadAndTheSameFileIsNot(@TempDir Path state) throws Exception {
        SqlRun run = new SqlRun(table(create("daily"), "") + total("events"));
        int total = 0;
        int before = 0;
        for (int amount : List.of(100, 2_000, 2_000, 30_000)) {
            put("daily/export", lines(amounts(amount)));
            append("daily", List.of(amounts(1)));
            total += 1 + (amount == before ? 0 : amount);
            before = amount;
            assertTotal(run, state, total);
            Files.delete(root().resolve("daily/export"));
            append("daily", List.of(amounts(1)));
            assertTotal(run, state, ++total);
        }
    }

    private static void assertTotal(SqlRun run, Path state, int total) throws Exception {
        assertThat(complainsAfter(run, state, total)).isFalse();
    }

    @Test
    void aFileIsReadWhenItsCopyIsComplete() throws Exception {
        SqlRun run = new SqlRun(table(create("copied"), "") + total("events"));
        FutureTask<Void> copy = new FutureTask<>(() -> {
            try (OutputStream file = Files.newOutputStream(root().resolve("copied/slowly"))) {
                for (byte each : lines(amounts(1_000, 1_000)).getBytes(StandardCharsets.UTF_8)) {
                    file.write(each);
                    Thread.sleep(25);
                }
            }
            return null;
        });
        Threads.startDaemon("copy", copy);
        run.runUntil("total", TestRow.row(0, 2_000));
        copy.get();
    }

    @Test
    void foldersGiveTheirColumns() throws Exception {
        put("lake/region=east/a", lines(amounts(1)));
        put("lake/region=west/a", lines(amounts(2)));
        new SqlRun(table(create("lake"), ", region STRING") + total("events WHERE region = 'west'"))
                .runUntil("total", TestRow.row(0, 2));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "region = 'east' | 3 | 0",
                "`day` > DATE '2025-01-01' AND amount > 0 | 6 | 0",
                "region IN ('east', 'south') OR region IS NULL | 7 | 0",
                "region = 'east' OR amount = 4 | 7 | 1"
            })
    void onlyThePartitionsThatAFilterAcceptsAreRead(String filter, int total, int letters) throws Exception {
        put("parts/region=east/day=2025-01-01/a", "1\n");
        put("parts/region=east/day=2025-01-02/a", "2\n");
        put("parts/region=__DEFAULT_PARTITION__/day=2025-01-02/a", "4\n");
        put("parts/region=ABC/day=2025-01-01/a", "0\nunreadable\n");
        put("parts/README", "not in a partition\n");
        Map<String, String> options = new HashMap<>(create("parts"));
        options.put("format", "csv");
        SqlRun run =
                new SqlRun("CREATE TABLE events (region STRING, amount INT, `day` DATE) PARTITIONED BY (region, `day`)"
                        + SqlRun.with(options) + total("events WHERE " + filter));
        run.runUntil("total", TestRow.row(0, total));
        assertThat(run.letters()).hasSize(letters);
    }
}
