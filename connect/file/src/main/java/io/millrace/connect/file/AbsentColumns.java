package io.millrace.connect.file;

import io.millrace.connect.format.FileFormat;
import io.millrace.dataflow.SourceRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the declared columns that no file has. Thread-safe. */
final class AbsentColumns {
    private static final Logger LOG = LoggerFactory.getLogger(AbsentColumns.class);

    private final FolderColumns folders;

    /** The columns that are read, and have been neither found nor reported. */
    private final Set<String> absent = new ConcurrentSkipListSet<>(String.CASE_INSENSITIVE_ORDER);

    private final Set<String> listed = new ConcurrentSkipListSet<>();
    private volatile boolean hasLooked;

    AbsentColumns(FolderColumns folders) {
        this.folders = folders;
        SourceRequest request = folders.request();
        IntStream.range(0, request.physicalColumnCount())
                .filter(request.needed()::get)
                .mapToObj(request.producedType().getFieldNames()::get)
                .forEach(absent::add);
    }

    /** @param names of the columns that a file has, if its format tells */
    void found(Path file, List<String> names) {
        if (!names.isEmpty() && !absent.isEmpty()) {
            listed.addAll(names);
            names.forEach(absent::remove);
            lookedAt(file);
        }
    }

    /** For a part of a text file. */
    void search(Path file, FileFormat format, byte[] text, int from, int to) {
        if (!absent.isEmpty() && to > from) {
            String part = new String(text, from, to - from, StandardCharsets.ISO_8859_1);
            absent.removeIf(name -> format.mayHaveColumn(part, name));
            lookedAt(file);
        }
    }

    private void lookedAt(Path file) {
        folders.texts(file).keySet().forEach(absent::remove);
        hasLooked = true;
    }

    /** Called when all files so far have been read. */
    synchronized void report() {
        if (hasLooked) {
            absent.forEach(name -> LOG.warn(
                    "Column '{}' of table {} is NULL, because none of the files that were just read has it.{}",
                    name,
                    folders.request().table().name(),
                    listed.isEmpty() ? "" : " They have: " + String.join(", ", listed) + "."));
            absent.clear();
        }
    }
}
