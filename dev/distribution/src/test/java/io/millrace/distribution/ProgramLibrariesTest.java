package io.millrace.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.connect.OptionalLibraries;
import io.millrace.connect.OptionalLibrary;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProgramLibrariesTest {
    /** Both the core and Pulsar need logs; the connector alone needs its client, and by that a codec. */
    private static final String TREE = """
            {"groupId": "io.millrace", "artifactId": "millrace", "version": "1", "children": [
              {"groupId": "org.example", "artifactId": "server", "version": "3", "scope": "compile", "children": [
                {"groupId": "org.example", "artifactId": "logs", "version": "2", "scope": "compile"}]},
              {"groupId": "io.millrace", "artifactId": "millrace-connect-pulsar", "version": "1", "scope": "runtime",
               "optional": "true", "children": [
                {"groupId": "org.example", "artifactId": "client", "version": "4", "scope": "compile", "children": [
                  {"groupId": "org.example", "artifactId": "codec", "version": "5", "scope": "runtime", "classifier": "linux"},
                  {"groupId": "org.example", "artifactId": "logs", "version": "1", "scope": "compile"}]},
                {"groupId": "org.example", "artifactId": "broker", "version": "4", "scope": "test"}]}]}
            """;

    @TempDir
    private Path folder;

    private Path all;

    @BeforeEach
    void makeJars() throws IOException {
        all = Files.createDirectory(folder.resolve("all"));
        for (String name : new String[] {
            "millrace-1", "millrace-connect-pulsar-1", "server-3", "logs-2", "client-4", "codec-5-linux"
        }) {
            jar(name, "A.class");
        }
    }

    private void jar(String name, String... entries) throws IOException {
        try (OutputStream file = Files.newOutputStream(all.resolve(name + ".jar"));
                ZipOutputStream jar = new ZipOutputStream(file)) {
            for (String entry : entries) {
                jar.putNextEntry(new ZipEntry(entry));
                jar.write(1);
            }
        }
    }

    private Path prepare() throws IOException {
        Path tree = Files.writeString(folder.resolve("tree.json"), TREE);
        Path lib = folder.resolve("app/lib");
        ProgramLibraries.prepare(all, DependencyGraph.read(tree), lib);
        return lib;
    }

    @Test
    void leavesOutWhatOneOptionalConnectorAloneNeeds() throws IOException {
        Path lib = prepare();

        assertThat(lib.toFile().list())
                .containsExactlyInAnyOrder(
                        "millrace-1.jar",
                        "millrace-connect-pulsar-1.jar",
                        "server-3.jar",
                        "logs-2.jar",
                        "optional-libraries.jar",
                        "optional-libraries.txt");
        OptionalLibraries left = OptionalLibraries.of(folder);
        assertThat(left.connectors()).containsExactly("pulsar");
        assertThat(left.of("pulsar"))
                .extracting(OptionalLibrary::path)
                .containsExactly("org/example/client/4/client-4.jar", "org/example/codec/5/codec-5-linux.jar");
    }

    @Test
    void namesThemOnTheClassPath() throws IOException {
        try (JarFile jar =
                new JarFile(prepare().resolve("optional-libraries.jar").toFile())) {
            assertThat(jar.getManifest().getMainAttributes().getValue(Attributes.Name.CLASS_PATH))
                    .isEqualTo("optional/client-4.jar optional/codec-5-linux.jar");
            assertThat(jar.getEntry(JarFile.MANIFEST_NAME).getTimeLocal())
                    .as("a time that does not change from build to build")
                    .isEqualTo("2026-01-01T00:00:00");
        }
    }
}
