package io.millrace.server.catalog.storage;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.millrace.base.AtomicFile;
import io.millrace.base.FileTrees;
import io.millrace.base.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The files that say which pipelines run on clusters, as documents of the catalog. Each is named by its path in {@code .millrace}, and empty once it is deleted. */
public final class JobRecords {
    private static final String FOLDER = "deployed";
    private static final String INTENT = "deploy.json";

    private final Path marks;
    private final Jars jars;

    /** Keeps the jars that the records name, which are too large for the catalog. */
    public interface Jars {
        void keep(Path folder, Set<String> names) throws IOException;

        void fetch(Path folder, String name) throws IOException;
    }

    JobRecords(Path marks, Jars jars) {
        this.marks = marks;
        this.jars = jars;
    }

    static boolean isRecord(String document) {
        return document.equals(INTENT) || document.startsWith(FOLDER + "/");
    }

    /** Returns when their jars are stored. */
    Map<String, String> documents(Set<String> recorded) throws IOException {
        Set<String> names = new TreeSet<>(Set.of(INTENT));
        Path folder = marks.resolve(FOLDER);
        FileTrees.list(folder, ".json").forEach(file -> names.add(FOLDER + "/" + file.getFileName()));
        Map<String, String> texts = new TreeMap<>();
        recorded.stream().filter(JobRecords::isRecord).forEach(name -> texts.put(name, ""));
        Set<String> used = new HashSet<>();
        for (String name : names) {
            String text = FolderCopy.textOf(marks.resolve(name));
            if (text != null) {
                texts.put(name, text);
                used.addAll(jarsOf(text));
            }
        }
        jars.keep(folder, used);
        return texts;
    }

    void restore(String name, String text) throws IOException {
        Path folder = Files.createDirectories(marks.resolve(FOLDER));
        if (text.isEmpty()) {
            Files.deleteIfExists(marks.resolve(name));
            return;
        }
        for (String jar : jarsOf(text)) {
            if (!Files.exists(folder.resolve(jar))) {
                jars.fetch(folder, jar);
            }
        }
        AtomicFile.write(marks.resolve(name), text);
    }

    private static List<String> jarsOf(String record) {
        try {
            return Json.mapper().readTree(record).findValuesAsText("jar");
        } catch (JsonProcessingException e) {
            return List.of(); // the server reports a damaged record
        }
    }
}
