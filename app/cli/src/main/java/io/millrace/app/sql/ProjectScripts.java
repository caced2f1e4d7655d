package io.millrace.app.sql;

import io.millrace.data.MillraceException;
import io.millrace.planner.Script;
import io.millrace.planner.SqlFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The SQL files of a folder, whose tables can be asked for without defining them once more. */
public final class ProjectScripts {
    /** A larger file holds data. */
    private static final long MAX_BYTES = 1 << 20;

    private final @Nullable Path folder;
    private final Map<String, String> variables;
    private final List<String> unread = new ArrayList<>();

    /** @param variables values of {@code ${NAME}}; {@code ${DATA}} is the folder unless it is among them */
    public ProjectScripts(Path folder, Map<String, String> variables) {
        this.folder = folder;
        this.variables = new HashMap<>(variables);
        this.variables.putIfAbsent("DATA", folder.toAbsolutePath().normalize().toString());
    }

    private ProjectScripts() {
        this.folder = null;
        this.variables = Map.of();
    }

    /** No files: a session knows what it defines itself. */
    public static ProjectScripts none() {
        return new ProjectScripts();
    }

    /** The files that can be read, in the order of their names. */
    public synchronized List<Script> read() {
        if (folder == null) {
            return List.of();
        }
        List<Path> files;
        try (Stream<Path> all = Files.list(folder)) {
            files = all.filter(file -> file.toString().endsWith(".sql") && Files.isRegularFile(file))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
        List<Script> scripts = new ArrayList<>();
        for (Path file : files) {
            try {
                if (Files.size(file) <= MAX_BYTES) {
                    SqlFile text = new SqlFile(String.valueOf(file.getFileName()), Files.readString(file));
                    scripts.add(Script.read(List.of(text), variables));
                }
            } catch (IOException | MillraceException e) {
                unread.add(file.getFileName() + " was not looked into: " + e.getMessage());
            }
        }
        return scripts;
    }

    /** Why tables of some files are not known, a sentence a file. */
    synchronized List<String> unread() {
        return List.copyOf(unread);
    }
}
