package io.millrace.distribution;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * Parts of a jar that are large, and that Millrace never loads.
 *
 * @param jar what the name of the jar begins with
 * @param entries by their names
 */
record NeedlessEntries(String jar, Predicate<String> entries) {
    private static final List<NeedlessEntries> ALL = List.of(
            // Finds the tables that a statement names, for the lineage of Flink's jobs; where it cannot be loaded there
            // is none. Beside it
            // is an old copy of another library.
            new NeedlessEntries(
                    "openlineage-sql-java-",
                    name -> name.startsWith("io/openlineage/sql/lib") || name.startsWith("org/apache/commons/")),
            // HTTP/3; processes of Flink talk by TCP.
            new NeedlessEntries(
                    "flink-shaded-netty-", name -> name.startsWith("META-INF/native/") && name.contains("quiche")),
            // Flink on several machines without Kubernetes; but other classes of Flink use the Guava that is in the
            // same jar.
            new NeedlessEntries(
                    "flink-shaded-zookeeper-",
                    name -> name.startsWith("org/apache/flink/shaded/")
                            && !name.startsWith("org/apache/flink/shaded/curator5/com/google/")));

    /** Copies a jar, without these. */
    static void copy(Path from, Path to) throws IOException {
        String name = from.getFileName().toString();
        for (NeedlessEntries needless : ALL) {
            if (name.startsWith(needless.jar)) {
                needless.leaveOut(from, to);
                return;
            }
        }
        Files.copy(from, to);
    }

    private void leaveOut(Path from, Path to) throws IOException {
        int left = 0;
        try (InputStream file = Files.newInputStream(from);
                ZipInputStream in = new ZipInputStream(file);
                OutputStream target = Files.newOutputStream(to);
                ZipOutputStream out = new ZipOutputStream(target)) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                if (entries.test(entry.getName())) {
                    left++;
                    continue;
                }
                ZipEntry copy = new ZipEntry(entry.getName());
                copy.setTimeLocal(entry.getTimeLocal());
                out.putNextEntry(copy);
                in.transferTo(out);
                out.closeEntry();
            }
        }
        if (left == 0) {
            throw new IllegalStateException(
                    from + " has nothing any more that is left out; look at its contents again");
        }
    }
}
