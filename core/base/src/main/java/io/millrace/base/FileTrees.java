package io.millrace.base;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Lists and deletes directories. */
public final class FileTrees {
    private FileTrees() {}

    /** The entries of a directory, in the order of their names; none if there is no such directory. */
    public static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        } catch (NoSuchFileException | NotDirectoryException e) {
            return List.of();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Those of them whose names have an ending. */
    public static List<Path> list(Path directory, String ending) throws IOException {
        return list(directory).stream()
                .filter(entry -> entry.toString().endsWith(ending))
                .toList();
    }

    /** Those of them that are directories. */
    public static List<Path> subdirectories(Path directory) throws IOException {
        return list(directory).stream().filter(Files::isDirectory).toList();
    }

    /** The last part of each path. */
    public static List<String> names(List<Path> paths) {
        return paths.stream().map(path -> String.valueOf(path.getFileName())).toList();
    }

    /**
     * Deletes a file, or a directory with everything in it. A symbolic link is deleted and never followed, even if it is the root.
     * Entries that do not exist, or disappear meanwhile, are not an error.
     */
    public static void delete(Path root) throws IOException {
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Files.deleteIfExists(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                if (failure instanceof NoSuchFileException) {
                    return FileVisitResult.CONTINUE;
                }
                throw failure;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException failure)
                    throws IOException {
                if (failure != null) {
                    throw failure;
                }
                Files.deleteIfExists(directory);
                return FileVisitResult.CONTINUE;
            }
        });
    }

    /** Like {@link #delete}, for temporary files: a failure is only logged, at debug level. */
    public static void deleteQuietly(Path root) {
        try {
            delete(root);
        } catch (IOException e) {
            LoggerFactory.getLogger(FileTrees.class).debug("Could not delete {}.", root, e);
        }
    }
}
