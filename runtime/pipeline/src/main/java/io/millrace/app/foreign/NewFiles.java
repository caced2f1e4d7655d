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
        return put(freePath(subfolder, name), sql);
    }

    String freePath(String subfolder, String name) {
        String stem = stem(subfolder, name);
        String path = stem + ProjectFiles.ENDING;
        for (int n = 2; texts.containsKey(path) || Files.exists(folder.resolve(path), LinkOption.NOFOLLOW_LINKS); n++) {
            path = stem + "_" + n + ProjectFiles.ENDING;
        }
        return path;
    }

    static String stem(String subfolder, String name) {
        return subfolder + "/" + name.replaceAll("[^\\w.-]|^\\.", "_").toLowerCase(Locale.ROOT);
    }

    /** At a path that may be taken. Returns it. */
    String put(String path, String sql) {
        texts.put(path, fileOf(sql));
        return path;
    }

    static String fileOf(String sql) {
        return SchemaFile.DIALECT + SchemaFile.escaped(sql);
    }

    void remove(String path) {
        texts.remove(path);
    }

    String text(String path) {
        return Objects.requireNonNull(texts.get(path), path);
    }

    /** By path. */
    Map<String, String> texts() {
        return texts;
    }
}
