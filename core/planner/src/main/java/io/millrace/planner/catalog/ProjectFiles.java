package io.millrace.planner.catalog;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** Finds the SQL files of a project folder. */
public final class ProjectFiles {
    /** The subfolder with the tests of a project. */
    public static final String TESTS = "tests";

    public static final String ENDING = ".sql";

    private static final Set<String> SKIPPED = Set.of("node_modules", "target");
    private static final Pattern PROTECTION =
            Pattern.compile("(?i)\\b(CREATE\\s+POLICY|ROW\\s+LEVEL\\s+SECURITY|REVOKE)\\b");
    private static final int MAX_DEPTH = 5;

    /** A folder with more entries holds data, not SQL. */
    private static final int MAX_ENTRIES = 2_000;

    /** Bounds the search where a command is started in a large tree, such as a home directory. */
    private static final int MAX_FOLDERS = 2_000;

    /** A larger file in a subfolder is a database dump. */
    private static final long MAX_BYTES = 1 << 20;

    private ProjectFiles() {}

    /**
     * The files in the folder and its subfolders, sorted. Left out are hidden files and folders, {@value #TESTS}, build folders,
     * partition folders ({@code key=value}), and folders that are projects themselves.
     *
     * @throws IOException if the folder itself cannot be read
     */
    public static List<Path> list(Path folder) throws IOException {
        List<Path> files = new ArrayList<>();
        List<Path> level = new ArrayList<>();
        List<Path> entries = entries(folder, Integer.MAX_VALUE);
        sort(entries, files, level);
        level.remove(folder.resolve(TESTS));
        entries.stream().filter(ProjectFiles::isMisnamedProtection).forEach(files::add);
        int visited = 0;
        for (int depth = 1; depth <= MAX_DEPTH; depth++) {
            List<Path> next = new ArrayList<>();
            for (Path subfolder : level) {
                if (++visited <= MAX_FOLDERS && !isProject(subfolder)) {
                    visit(subfolder, files, next);
                }
            }
            level = next;
        }
        files.sort(null);
        return files;
    }

    /** Whether a name has the ending in another case, such as {@code .SQL}. */
    static boolean isMisnamed(String name) {
        return !name.endsWith(ENDING) && name.toLowerCase(Locale.ROOT).endsWith(ENDING);
    }

    /** Such a file does not run. It is listed if it seems to protect a table, so that it is an error and the table is closed. */
    private static boolean isMisnamedProtection(Path file) {
        String name = String.valueOf(file.getFileName());
        try {
            return isMisnamed(name)
                    && !name.startsWith(".")
                    && Files.size(file) <= MAX_BYTES
                    && PROTECTION
                            .matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                            .find();
        } catch (IOException e) {
            return false;
        }
    }

    /** The files that are directly in the folder. */
    public static List<Path> listTop(Path folder) throws IOException {
        List<Path> files = new ArrayList<>();
        sort(entries(folder, Integer.MAX_VALUE), files, new ArrayList<>());
        return files;
    }

    /** Whether a folder has the settings or the data of a project. */
    public static boolean isProject(Path folder) {
        return Files.exists(folder.resolve("millrace.yaml")) || Files.isDirectory(folder.resolve(".millrace"));
    }

    /** The path of a file within its project, with forward slashes. */
    public static String relative(Path folder, Path file) {
        List<String> parts = new ArrayList<>();
        folder.relativize(file).forEach(part -> parts.add(part.toString()));
        return String.join("/", parts);
    }

    /** The name of a file's pipeline: its path without the ending, with dots between folders. */
    public static String pipelineName(String relativePath) {
        return relativePath
                .substring(0, relativePath.length() - ENDING.length())
                .replace('/', '.');
    }

    private static void visit(Path subfolder, List<Path> files, List<Path> subfolders) {
        try {
            List<Path> found = new ArrayList<>();
            sort(entries(subfolder, MAX_ENTRIES), found, subfolders);
            for (Path file : found) {
                if (Files.size(file) <= MAX_BYTES) {
                    files.add(file);
                }
            }
        } catch (IOException | UncheckedIOException e) {
            // A subfolder that cannot be read defines nothing; a name that is missing is reported where it is used.
        }
    }

    /** Empty if there are more than {@code limit}. */
    private static List<Path> entries(Path folder, int limit) throws IOException {
        List<Path> entries = new ArrayList<>();
        try (DirectoryStream<Path> stream = Files.newDirectoryStream(folder)) {
            for (Path entry : stream) {
                if (entries.size() == limit) {
                    return List.of();
                }
                entries.add(entry);
            }
        } catch (DirectoryIteratorException e) {
            throw new IOException(e.getMessage(), e);
        }
        entries.sort(null);
        return entries;
    }

    private static void sort(List<Path> entries, List<Path> files, List<Path> subfolders) {
        for (Path entry : entries) {
            String name = String.valueOf(entry.getFileName());
            if (name.startsWith(".")) {
                continue;
            }
            if (name.endsWith(ENDING) && !Files.isDirectory(entry)) {
                files.add(entry);
            } else if (!SKIPPED.contains(name)
                    && !name.contains("=")
                    && Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
                subfolders.add(entry);
            }
        }
    }
}
