package io.millrace.app;

import io.millrace.testkit.RequiredProgram;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The adapter's tests that do not fit into CI. */
@Tag("slow")
@Tag("extended")
@Tag(RequiredProgram.TAG)
class DbtDetailsTest {
    @Test
    void layersMacrosAndRefusals(@TempDir Path folder) throws Exception {
        DbtTest.run(folder, "Details");
    }
}
