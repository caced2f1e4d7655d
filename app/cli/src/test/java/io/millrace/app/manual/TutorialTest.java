package io.millrace.app.manual;

import io.millrace.app.RunningFolder;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tutorial with only a JDK, from {@code millrace init} through its edit, and then a crash. */
@Tag("slow")
@Tag("smoke")
class TutorialTest {
    @Test
    void theProjectIsBuiltEditedKilledAndResumed(@TempDir Path temp) throws Exception {
        Step tutorial = new Step(Page.read(Step.TUTORIAL), null);
        try (ExampleProcess examples = new ExampleProcess(
                temp, List.of(tutorial), "-Dmanual.path=/usr/bin:/bin", "-Dmanual.withoutCurl=true")) {
            examples.await(tutorial);
            examples.awaitEnd(); // without stopping the server

            try (RunningFolder up = new RunningFolder(examples.project(), 3)) {
                up.awaitRows("revenue", "FI 1 5.00", "NO 2 49.90", "SE 1 12.50");
                up.command(
                        "send", "orders", "{\"id\": 6, \"country\": \"fi\", \"amount\": 8, \"status\": \"shipped\"}");

                up.awaitRows("revenue", "FI 2 13.00", "NO 2 49.90", "SE 1 12.50");
                up.awaitRows("top_countries", "NO 49.90", "FI 13.00");
            }
        }
    }
}
