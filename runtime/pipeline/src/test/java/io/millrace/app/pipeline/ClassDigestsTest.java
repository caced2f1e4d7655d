package io.millrace.app.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarFile;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClassDigestsTest {
    private static final String CODE = """
            package shop;
            class Price { Object eval() { return (Runnable) () -> Tax.of(5_000_000_000L); } }
            class Tax {
                static Object of(long cents) { return cents > 19 ? Tax.class.getResource("rates.csv") : java.util.ServiceLoader.load(Rule.class); }
            }
            interface Rule {}
            class Reduced implements Rule { int percent = 7; }
            class Unrelated { int answer = 42; }
            """;

    @TempDir
    private Path folder;

    @Test
    void onlyWhatAClassCanReachCounts() throws IOException {
        String first = digest(CODE, "NO,25", "cf");

        assertThat(digest(CODE.replace("42", "43"), "NO,25", "cf0M")).isEqualTo(first);
        assertThat(digest(CODE.replace("19", "20"), "NO,25", "cf")).isNotEqualTo(first);
        assertThat(digest(CODE.replace("7", "8"), "NO,25", "cf")).isNotEqualTo(first);
        assertThat(digest(CODE, "NO,26", "cf")).isNotEqualTo(first);
    }

    private String digest(String code, String rates, String packing) throws IOException {
        Path classes = Files.createTempDirectory(folder, "classes");
        Path source = Files.writeString(folder.resolve("Price.java"), code);
        run("javac", "-proc:none", "-cp", classes.toString(), "-d", classes.toString(), source.toString());
        Files.writeString(classes.resolve("shop/rates.csv"), rates);
        Files.writeString(
                Files.createDirectories(classes.resolve("META-INF/services")).resolve("shop.Rule"),
                "shop.Reduced # food");
        run("jar", packing, classes + ".jar", "-C", classes.toString(), ".");
        try (JarFile jar = new JarFile(classes + ".jar")) {
            return new ClassDigests(List.of(jar)).of("shop.Price").orElseThrow();
        }
    }

    private static void run(String tool, String... arguments) {
        assertThat(ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, arguments))
                .isZero();
    }
}
