package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class DemoCommandTest {
    @Test
    void eachListedDemoHasItsSqlAndItsPlaceInTheGallery() throws Exception {
        List<String> names = CommandRun.of("demo", "--list")
                .out()
                .lines()
                .map(line -> line.split(" ")[0])
                .toList();
        assertThat(names).hasSize(8).startsWith("retail");
        for (String name : names) {
            assertThat(Path.of("../../examples", name, name + ".sql")).exists();
            assertThat(Files.readString(Path.of("../../examples/README.md")))
                    .contains("(" + name + "/" + name + ".sql)");
        }
    }

    @Test
    void mistakesAreRefusedBeforeAnythingStarts() {
        assertThat(CommandRun.of("demo", "frau").err()).contains("There is no demo frau", "retail, fraud");
        assertThat(CommandRun.of("demo", "fraud", "--years", "2").err())
                .contains("--years is for the demo retail only");
    }
}
