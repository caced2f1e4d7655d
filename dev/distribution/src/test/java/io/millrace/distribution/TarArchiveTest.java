package io.millrace.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TarArchiveTest {
    private static final String LONG_NAME = "app/" + "lib/".repeat(40) + "x.jar";

    @TempDir
    private Path folder;

    private byte[] archive() throws IOException {
        Path program = Files.writeString(folder.resolve("program"), "#!/bin/sh\n");
        Path jar = Files.write(folder.resolve("x.jar"), new byte[512]);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        TarArchive tar = new TarArchive(new CompressedFiles(), bytes);
        tar.add(List.of(new PackedFile("bin/program", program, true), new PackedFile(LONG_NAME, jar, false)));
        tar.addLink("bin/link", "program");
        tar.finish();
        return bytes.toByteArray();
    }

    @Test
    void isWhatATarIs() throws IOException {
        List<String> found = new ArrayList<>();
        try (TarArchiveInputStream tar =
                new TarArchiveInputStream(new GZIPInputStream(new ByteArrayInputStream(archive())))) {
            for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
                String text = new String(tar.readAllBytes(), StandardCharsets.UTF_8).strip();
                if (!entry.isDirectory()) {
                    found.add(Integer.toOctalString(entry.getMode() & 0777) + " " + entry.getLongUserId() + " "
                            + entry.getName() + " " + entry.getLinkName() + " " + text.length());
                }
            }
        }
        assertThat(found)
                .containsExactly("755 0 bin/program  9", "644 0 " + LONG_NAME + "  512", "777 0 bin/link program 0");
    }

    @Test
    void isTheSameEachTime() throws IOException {
        assertThat(archive()).isEqualTo(archive());
    }
}
