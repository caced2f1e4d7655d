package io.millrace.app.foreign;

import io.millrace.planner.catalog.ProjectFiles;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The files that an import may add to a project, under paths that are free. */
final class NewFiles {
    private final Path folder;
    private final Map<String, String> texts = new TreeMap<>();

    NewFiles(Path folder) {
        this.folder = folder;
    }

    /** Returns its path. */
    String add(String subfolder, String name, String sql) {
        String stem = subfolder + "/" + name.replaceAll("[^\\w.-]|^\\.", "_").toLowerCase(Locale.ROOT);
        String path = stem + ProjectFiles.ENDING;
        for (int n = 2; texts.containsKey(path) || Files.exists(folder.resolve(path), LinkOption.NOFOLLOW_LINKS); n++) {
            path = stem + "_" + n + ProjectFiles.ENDING;
        }
        texts.put(path, SchemaFile.DIALECT + SchemaFile.escaped(sql));
        return path;
    }

    String text(String path) {
        return Objects.requireNonNull(texts.get(path), path);
    }

    /** By path. */
    Map<String, String> texts() {
        return texts;
    }
}
