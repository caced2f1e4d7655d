package io.millrace.connect.iceberg;

import static io.millrace.connect.iceberg.TestTables.define;
import static io.millrace.connect.iceberg.TestTables.load;
import static io.millrace.connect.iceberg.TestTables.summary;
import static io.millrace.testkit.TestRow.delete;
import static io.millrace.testkit.TestRow.row;
import static io.millrace.testkit.TestRow.updateAfter;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testkit.RequiredProgram;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A reader that shares no code with Iceberg's Java library. */
@Tag("slow")
@Tag("programs")
class PyIcebergTest {
    private static final String READ = """
            import sys
            from pyiceberg.table import StaticTable
            for folder in sys.argv[1:]:
                rows = StaticTable.from_metadata(folder).scan().to_arrow().to_pylist()
                for row in sorted(rows, key=lambda row: row["id"]):
                    print(*row.values(), sep="|")
            """;

    @TempDir
    private Path folder;

    @Test
    void readsUpsertsDeletesAndAddedColumnsAfterCompactionAndExpiry() throws Exception {
        Path python = RequiredProgram.findFromCondaForge("pyiceberg pyarrow", "pyiceberg/bin/pyiceberg")
                .resolveSibling("python");
        List<String> command = new ArrayList<>(List.of(python.toString(), "-c", READ));
        for (String format : List.of("2", "3")) {
            write(folder.resolve(format), format);
            command.add(folder.resolve(format + "/default/t").toString());
        }
        Process reader = new ProcessBuilder(command).redirectErrorStream(true).start();
        String read = new String(reader.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        List<String> expected = List.of(
                "0|10:30 a/b|4|None",
                "1|other|-1|moved",
                "3|10:30 a/b|2|None",
                "4|10:30 a/b|3|None",
                "5|10:30 a/b|4|None",
                "6|other|6|new");
        assertThat(read.lines())
                .containsExactlyElementsOf(Collections.nCopies(2, expected).stream()
                        .flatMap(List::stream)
                        .toList());
    }

    private static void write(Path warehouse, String format) throws Exception {
        String[] options = {
            "key", "id", "partitions", "part", "format-version", format, "history.expire.max-snapshot-age-ms", "1"
        };
        String columns = "id INT NOT NULL, part STRING, v INT";
        String part = "10:30 a/b"; // escaped in the name of its folder
        try (TestSink sink = new TestSink(define("file://" + warehouse, columns, options))) {
            for (int i = 0; i < 5; i++) {
                sink.commit(row(0, part, i), row(i + 1, part, i));
            }
        }
        try (TestSink sink = new TestSink(define("file://" + warehouse, columns + ", note STRING", options))) {
            sink.commit(row(6, "other", 6, "new"));
            sink.commit(updateAfter(1, "other", -1, "moved"), delete(2, null, null, null));
        }
        assertThat(summary(load(warehouse), "total-data-files")).isEqualTo(3);
        assertThat(summary(load(warehouse), "total-position-deletes")).isEqualTo(2);
    }
}
