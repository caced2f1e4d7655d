package io.millrace.connect.file;

import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One of the files that a path has had. A split is named by the path, with {@code //2} and so on for later files.
 *
 * @param generation from 1
 */
record FileSplit(String path, int generation) {
    private static final Pattern LATER = Pattern.compile("(?s)(.+)//(\\d{1,9})");

    static FileSplit parse(String name) {
        Matcher later = LATER.matcher(name);
        return later.matches()
                ? new FileSplit(later.group(1), Integer.parseInt(later.group(2)))
                : new FileSplit(name, 1);
    }

    String name() {
        return generation == 1 ? path : path + "//" + generation;
    }

    Path file() {
        return FileLocation.of(path);
    }

    FileSplit next() {
        return new FileSplit(path, generation + 1);
    }
}
