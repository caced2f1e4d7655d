package io.millrace.planner;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PlannerBuildTest {
    @TempDir
    private Path folder;

    @Test
    void changesWithThePlannersCodeAndNotWithItsPackaging() throws IOException {
        Path classes = folder.resolve("classes");
        Path rule = Files.createDirectories(classes.resolve("io/millrace/planner/rules"))
                .resolve("Rule.class");
        Files.writeString(rule, "wrong");
        String before = checksum(classes);

        Files.writeString(classes.resolve("io/millrace/Other.class"), "unrelated");
        assertThat(checksum(jar(classes, "first.jar"))).isEqualTo(before);

        Files.writeString(rule, "right");
        assertThat(checksum(jar(classes, "second.jar"))).isNotEqualTo(before).isEqualTo(checksum(classes));
    }

    private Path jar(Path classes, String name) {
        Path jar = folder.resolve(name);
        ToolProvider.findFirst("jar")
                .orElseThrow()
                .run(System.out, System.err, "cf", jar.toString(), "-C", classes.toString(), ".");
        return jar;
    }

    private static String checksum(Path classPath) throws IOException {
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {classPath.toUri().toURL()}, null)) {
            return PlannerBuild.checksum(loader);
        }
    }
}
