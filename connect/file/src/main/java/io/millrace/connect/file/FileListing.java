package io.millrace.connect.file;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.flink.connector.file.table.FileSystemConnectorOptions;

/**
 * The files of some tables at one time. Two listings are equal unless a file has been added, removed or written in between.
 *
 * @param paths those of the tables
 * @param newestMillis when a file was last written
 */
public record FileListing(List<String> paths, UUID digest, long newestMillis) {
    /** Whether a table with these options reads the files that exist, and then ends. */
    public static boolean isReadOnce(Map<String, String> options) {
        return "filesystem".equals(options.get("connector"))
                && !options.containsKey(FileSystemConnectorOptions.SOURCE_MONITOR_INTERVAL.key());
    }

    /** @param tables the options of each */
    public static FileListing of(List<Map<String, String>> tables) {
        List<String> paths = tables.stream()
                .map(options -> FileConnector.path(options.getOrDefault(FileSystemConnectorOptions.PATH.key(), "")))
                .toList();
        StringBuilder all = new StringBuilder();
        long newestMillis = Long.MIN_VALUE;
        try {
            for (String path : paths) {
                PathPattern pattern = PathPattern.of(path);
                for (Path file : Files.exists(pattern.root()) ? pattern.files() : List.<Path>of()) {
                    BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
                    all.append(List.of(file, now.size(), now.lastModifiedTime()));
                    newestMillis = Math.max(newestMillis, now.lastModifiedTime().toMillis());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new FileListing(
                paths, UUID.nameUUIDFromBytes(all.toString().getBytes(StandardCharsets.UTF_8)), newestMillis);
    }
}
