package io.millrace.app.backup;

import io.millrace.base.AtomicFile;
import io.millrace.connect.file.FileLocation;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NotNativeException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.commons.codec.digest.DigestUtils;

/** File operations that work both in a local folder and in a bucket. What they create locally, only the owner can read. */
final class Storage {
    /** What is still needed at this age is written again, which restarts its age for the lifecycle rules of a bucket. */
    static final Duration MAX_AGE = Duration.ofDays(7);

    private Storage() {}

    /** A folder, or a location such as {@code s3://bucket/name}. */
    static Path at(String location) {
        try {
            Path path = FileLocation.of(location);
            return FileLocation.isHere(path) ? path.toAbsolutePath().normalize() : path;
        } catch (IllegalArgumentException | NotNativeException e) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "'" + location + "' is not a valid location",
                    "Give a folder, or s3://BUCKET/PREFIX.",
                    e);
        }
    }

    /** Writes a whole file durably, or nothing. */
    static void write(Path file, byte[] bytes, int length) throws IOException {
        if (FileLocation.isHere(file)) {
            AtomicFile.createOwnerOnlyDirectories(Objects.requireNonNull(file.getParent()));
            AtomicFile.writeOwnerOnly(file, out -> out.write(bytes, 0, length));
        } else {
            try (OutputStream out = Files.newOutputStream(file)) {
                out.write(bytes, 0, length);
            }
        }
    }

    static void write(Path file, byte[] bytes) throws IOException {
        write(file, bytes, bytes.length);
    }

    /** Writes a whole file unless it exists. Of several machines that do so at once, one succeeds. */
    static void writeIfAbsent(Path file, byte[] bytes) throws IOException {
        try {
            if (FileLocation.isHere(file)) {
                link(file, bytes);
            } else {
                Files.write(file, bytes, StandardOpenOption.CREATE_NEW);
            }
        } catch (FileAlreadyExistsException e) {
            if (!Files.exists(file)) {
                throw e; // a parent is not a folder
            }
        }
    }

    /** Unlike a rename, a hard link never replaces its target. */
    private static void link(Path file, byte[] bytes) throws IOException {
        Path staged = file.resolveSibling("." + UUID.randomUUID() + ".tmp");
        write(staged, bytes);
        try {
            Files.createLink(file, staged);
        } catch (FileSystemException | UnsupportedOperationException e) {
            if (!Files.exists(file)) {
                AtomicFile.rename(staged, file); // the file system has no links
            }
        } finally {
            Files.deleteIfExists(staged);
        }
        AtomicFile.sync(Objects.requireNonNull(file.getParent()));
    }

    /** The entries of a folder, by name; none if it is missing. */
    static NavigableMap<String, Path> list(Path folder) throws IOException {
        NavigableMap<String, Path> entries = new TreeMap<>();
        try (Stream<Path> files = Files.list(folder)) {
            files.forEach(file -> entries.put(String.valueOf(file.getFileName()), file));
        } catch (NoSuchFileException e) {
            // A folder in a bucket exists only while something is in it.
        }
        return entries;
    }

    /** Whether a file that was listed is younger than {@link #MAX_AGE}, and not archived. */
    static boolean isFresh(Path file) throws IOException {
        return Files.getLastModifiedTime(file).toInstant().isAfter(Instant.now().minus(MAX_AGE))
                && (FileLocation.isHere(file) || !Boolean.TRUE.equals(Files.getAttribute(file, "s3:archived")));
    }

    static String sha256(byte[] bytes, int from, int length) {
        MessageDigest digest = DigestUtils.getSha256Digest();
        digest.update(bytes, from, length);
        return HexFormat.of().formatHex(digest.digest());
    }

    /** Java's file exceptions often have only the path as their message. */
    static String reason(Exception failure) {
        if (failure instanceof NoSuchFileException) {
            return failure.getMessage() + " does not exist";
        } else if (failure instanceof AccessDeniedException) {
            return "access to " + failure.getMessage() + " is denied";
        } else if (failure instanceof FileAlreadyExistsException || failure instanceof NotDirectoryException) {
            return failure.getMessage() + " is not a folder";
        }
        return Objects.requireNonNullElse(failure.getMessage(), failure.toString());
    }
}
