package io.millrace.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

/** A line that outlives its file would exempt the next file of that name from NullAway. */
class NullChecksTest {
    @Test
    void onlyExistingFilesAreExempt() throws IOException {
        assertThat(Files.readAllLines(MavenModule.ROOT.resolve("dev/null-unchecked.txt")))
                .filteredOn(line -> !line.startsWith("#") && !Files.isRegularFile(MavenModule.ROOT.resolve(line)))
                .as("lines to remove from dev/null-unchecked.txt")
                .isEmpty();
    }
}
