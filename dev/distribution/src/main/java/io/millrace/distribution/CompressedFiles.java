package io.millrace.distribution;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.GZIPOutputStream;

/**
 * The contents of files as they are in a {@code tar.gz}. What gzip has compressed can be put one behind the other, so each file is
 * compressed once, and all packages have it.
 */
final class CompressedFiles {
    /** Of a tar: files begin at multiples of it. */
    private static final int BLOCK = 512;

    private final Map<Path, byte[]> contents = new ConcurrentHashMap<>();

    /** Compresses files on all processors. */
    void prepare(Collection<PackedFile> files) {
        files.parallelStream().forEach(file -> of(file.source()));
    }

    /** With zeros up to the next block of the tar. */
    byte[] of(Path file) {
        return contents.computeIfAbsent(file, CompressedFiles::compress);
    }

    private static byte[] compress(Path file) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            Files.copy(file, out);
            out.write(padding(Files.size(file)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    static byte[] padding(long size) {
        return new byte[(int) ((BLOCK - size % BLOCK) % BLOCK)];
    }
}
