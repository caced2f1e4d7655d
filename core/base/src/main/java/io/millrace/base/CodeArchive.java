package io.millrace.base;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * The files of a function, as a stored plan carries them. So a version runs with its own code after the project has changed, and on other machines.
 *
 * @param digest of the source files; what was compiled from them does not count
 * @param zip in URL-safe Base64
 */
public record CodeArchive(String digest, String zip) {
    /** The same files give the same archive. */
    private static final LocalDateTime ENTRY_TIME = LocalDateTime.of(2020, 1, 1, 0, 0);

    /** @param files by their paths, with forward slashes */
    public static CodeArchive of(String digest, Map<String, byte[]> files) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream out = new ZipOutputStream(bytes)) {
            for (Map.Entry<String, byte[]> file : new TreeMap<>(files).entrySet()) {
                ZipEntry entry = new ZipEntry(file.getKey());
                entry.setTimeLocal(ENTRY_TIME);
                out.putNextEntry(entry);
                out.write(file.getValue());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new CodeArchive(digest, Base64.getUrlEncoder().encodeToString(bytes.toByteArray()));
    }

    public Map<String, byte[]> files() {
        Map<String, byte[]> files = new TreeMap<>();
        try (ZipInputStream in = new ZipInputStream(new ByteArrayInputStream(bytes()))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                files.put(entry.getName(), in.readAllBytes());
            }
        } catch (IOException e) {
            throw new UncheckedIOException("The stored code of a function is damaged", e);
        }
        return files;
    }

    /** The archive as a temporary jar. It stays until the process ends, since classes are loaded from it at any time. */
    public Path jar() {
        Path jar = WorkFolder.get().resolve("functions-" + digest + ".jar");
        synchronized (CodeArchive.class) {
            try {
                if (!Files.exists(jar)) {
                    AtomicFile.write(jar, bytes());
                }
            } catch (IOException e) {
                throw new UncheckedIOException("Cannot write to " + jar, e);
            }
        }
        return jar;
    }

    private byte[] bytes() {
        return Base64.getUrlDecoder().decode(zip);
    }

    @Override
    public String toString() {
        return digest;
    }
}
