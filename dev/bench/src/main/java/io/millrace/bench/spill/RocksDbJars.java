package io.millrace.bench.spill;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Flink's RocksDB backend, which is too large to ship for the sake of a benchmark. */
public final class RocksDbJars {
    private static final List<String> ARTIFACTS = List.of(
            "org.apache.flink:flink-statebackend-rocksdb:2.3.0", "com.ververica:frocksdbjni:8.10.0-ververica-1.0");

    private RocksDbJars() {}

    /**
     * @param otherwise what the user can do without them, as a clause
     * @throws MillraceException if one is missing; it says how to get them
     */
    public static List<Path> in(Path folder, String otherwise) throws IOException {
        List<Path> jars = new ArrayList<>();
        for (String artifact : ARTIFACTS) {
            jars.add(find(folder, artifact.split(":")[1], otherwise));
        }
        return jars;
    }

    private static Path find(Path folder, String name, String otherwise) throws IOException {
        if (Files.isDirectory(folder)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, name + "-*.jar")) {
                for (Path file : files) {
                    return file.toAbsolutePath();
                }
            }
        }
        StringBuilder hint = new StringBuilder("Fetch two jars (53 MB) from Maven Central, or " + otherwise + ":");
        ARTIFACTS.forEach(artifact ->
                hint.append("\n  mvn dependency:copy -DoutputDirectory=" + folder + " -Dartifact=" + artifact));
        throw new MillraceException(
                ErrorCode.NOT_FOUND,
                "Flink needs RocksDB, but " + folder + " has no jar of " + name,
                hint.toString(),
                null);
    }
}
