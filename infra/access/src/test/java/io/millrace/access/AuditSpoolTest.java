package io.millrace.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditSpoolTest {
    @Test
    void entriesArriveOnceAndInOrderWithoutATornEnd(@TempDir Path folder) throws IOException {
        Files.writeString(folder.resolve("00000000001.000000000-a.json"), "{\"action\":\"one\"}");
        Files.writeString(folder.resolve("00000000002.000000000-b.json"), "\n{\"action\":\"two\"}\n{\"act");
        AuditSpool spool = new AuditSpool(folder);
        List<String> drained = new ArrayList<>();

        spool.append(List.of(entry("three"), entry("four")));
        spool.add(entry("five"));
        spool.drain(entries -> {
            drained.addAll(entries);
            spool.append(List.of(entry("six")));
        });
        spool.drain(drained::addAll);

        assertThat(drained)
                .map(json -> json.replaceFirst(".*\"action\":\"(\\w+).*", "$1"))
                .containsExactly("one", "two", "three", "four", "five", "six");
        assertThat(folder).isEmptyDirectory();
    }

    private static AuditEntry entry(String action) {
        return AuditEntry.ofCommand(action, "table", null);
    }
}
