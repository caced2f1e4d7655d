package io.millrace.connect.format;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Makes files that can only be written as a whole, such as those that have their contents at the end. While rows come, their
 * lines are kept; the file is made of them when it is full, old or complete.
 */
public interface FileFinisher {
    /** What the names of these files end with: {@code .parquet}. */
    String ending();

    /** Writes a file, and puts it on the disk itself; one that is there already is replaced. */
    void finish(Path lines, Path file) throws IOException;
}
