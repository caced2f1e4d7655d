package io.millrace.server.catalog;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One machine's copy of a project's files. Writes are durable; a null text stands for a missing file. Failures are {@code MillraceException}s. */
public interface WorkingCopy {
    @Nullable
    String read(String path);

    void write(String path, @Nullable String text);

    /** Keeps a version of a file where it is not part of the project, and returns that place. */
    String setAside(String path, String text);

    /** The revision up to which this copy has received all changes; 0 for a new copy. */
    long revision();

    void setRevision(long revision);

    /** The server's own files that another machine would need, by name. One that is among the recorded ones can be empty, to delete it. */
    Map<String, String> documents(Set<String> recorded);

    void restoreDocument(String name, String text);
}
