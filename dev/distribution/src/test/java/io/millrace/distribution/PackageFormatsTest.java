package io.millrace.distribution;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.ArchiveEntry;
import org.apache.commons.compress.archivers.ArchiveInputStream;
import org.apache.commons.compress.archivers.ar.ArArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Packs two files in each format. */
class PackageFormatsTest {
    private static final String LONG_NAME = "lib/" + "x".repeat(120) + ".jar";

    @TempDir
    private Path folder;

    private interface Format {
        void write(Path file, List<PackedFile> files) throws IOException;
    }

    @Test
    void theArchiveHasModesAndLongNames() throws IOException {
        assertThat(files(reproduced(Archive::write)))
                .containsExactly(
                        Map.entry("755 0 millrace", "#!/bin/sh"),
                        Map.entry("755 0 lib/", ""),
                        Map.entry("644 0 " + LONG_NAME, "classes"));
    }

    @Test
    void theDebianPackageHasTheCommandTheServiceAndItsScripts() throws IOException {
        byte[] deb = reproduced(
                (file, files) -> DebianPackage.write(file, files, Path.of("src/main/files/debian"), "1.2-SNAPSHOT"));
        Map<String, byte[]> members = members(new ArArchiveInputStream(new ByteArrayInputStream(deb)));
        assertThat(members.keySet()).containsExactly("debian-binary", "control.tar.gz", "data.tar.gz");
        assertThat(files(members.get("data.tar.gz")))
                .containsEntry("755 0 ./usr/share/millrace/millrace", "#!/bin/sh")
                .containsEntry("644 0 ./usr/share/millrace/" + LONG_NAME, "classes")
                .containsEntry("777 0 ./usr/bin/millrace", "../share/millrace/millrace")
                .containsKeys("644 0 ./etc/default/millrace", "644 0 ./lib/systemd/system/millrace.service");
        Map<String, String> control = files(members.get("control.tar.gz"));
        assertThat(control)
                .containsEntry("644 0 ./conffiles", "/etc/default/millrace\n")
                .containsKeys("755 0 ./postinst", "755 0 ./prerm", "755 0 ./postrm");
        assertThat(control.get("644 0 ./control")).contains("Version: 1.2~SNAPSHOT\n", "Installed-Size: ");
    }

    @Test
    void theImageRunsAsAUserWhoOwnsOnlyTheData() throws IOException {
        byte[] image = reproduced((file, files) -> ContainerImage.write(file, "millrace:1.2", List.of(files)));
        Map<String, byte[]> members = members(new TarArchiveInputStream(new ByteArrayInputStream(image)));
        JsonNode manifest =
                new ObjectMapper().readTree(members.get("manifest.json")).path(0);
        assertThat(manifest.at("/RepoTags/0").asText()).isEqualTo("millrace:1.2");
        JsonNode config =
                new ObjectMapper().readTree(members.get(manifest.path("Config").asText()));
        assertThat(config.at("/config/User").asText()).isEqualTo("10001:10001");
        Map<String, String> files = new LinkedHashMap<>();
        for (JsonNode layer : manifest.path("Layers")) {
            files.putAll(files(members.get(layer.asText())));
        }
        assertThat(files)
                .containsOnlyKeys("777 0 tmp/", "755 10001 data/", "755 0 millrace", "755 0 lib/", "644 0 " + LONG_NAME)
                .containsEntry("644 0 " + LONG_NAME, "classes");
    }

    /** Fails unless files of another age, in another folder, give the same bytes. */
    private byte[] reproduced(Format format) throws IOException {
        byte[] first = packed(format, 1_000_000_000_000L);
        assertThat(packed(format, 1_500_000_000_000L)).isEqualTo(first);
        return first;
    }

    private byte[] packed(Format format, long modifiedMillis) throws IOException {
        Path build = Files.createDirectory(folder.resolve("build-" + modifiedMillis));
        List<PackedFile> files = List.of(
                new PackedFile("millrace", Files.writeString(build.resolve("launcher"), "#!/bin/sh"), true),
                new PackedFile(LONG_NAME, Files.writeString(build.resolve("x.jar"), "classes"), false));
        for (PackedFile file : files) {
            Files.setLastModifiedTime(file.source(), FileTime.fromMillis(modifiedMillis));
        }
        format.write(build.resolve("package"), files);
        return Files.readAllBytes(build.resolve("package"));
    }

    private static Map<String, byte[]> members(ArchiveInputStream<?> archive) throws IOException {
        Map<String, byte[]> members = new LinkedHashMap<>();
        for (ArchiveEntry entry = archive.getNextEntry(); entry != null; entry = archive.getNextEntry()) {
            assertHasFixedTime(entry);
            members.put(entry.getName(), archive.readAllBytes());
        }
        return members;
    }

    /** By mode, owner and name: the text of each file, or the target of a link. */
    private static Map<String, String> files(byte[] tarGz) throws IOException {
        Map<String, String> files = new LinkedHashMap<>();
        TarArchiveInputStream tar = new TarArchiveInputStream(new GZIPInputStream(new ByteArrayInputStream(tarGz)));
        for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
            assertHasFixedTime(entry);
            files.put(
                    String.format(
                            Locale.ROOT, "%o %d %s", entry.getMode() & 0777, entry.getLongUserId(), entry.getName()),
                    entry.getLinkName() + new String(tar.readAllBytes(), UTF_8));
        }
        return files;
    }

    /** Two builds within one second would not show the use of the clock. */
    private static void assertHasFixedTime(ArchiveEntry entry) {
        assertThat(entry.getLastModifiedDate()).as(entry.getName()).isBeforeOrEqualTo(PackedFile.TIME);
    }
}
