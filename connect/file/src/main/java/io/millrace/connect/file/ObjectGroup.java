package io.millrace.connect.file;

import io.millrace.base.FileTrees;
import io.millrace.connect.format.FileFinisher;
import io.millrace.dataflow.Steps;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The lines of some epochs, which become a file in each partition that they belong to. */
final class ObjectGroup {
    private final Path folder;
    private final long first;
    private final byte[] header;
    private final SortedMap<String, Path> files = new TreeMap<>();
    private final CompletableFuture<Void> published = new CompletableFuture<>();
    private long last;
    private long largestBytes;

    /** @param first the first epoch that may be in it, by which its files are called */
    ObjectGroup(Path scratch, long first, byte[] header) throws IOException {
        this.folder = Files.createTempDirectory(scratch, "group");
        this.first = first;
        this.header = header;
    }

    CompletableFuture<Void> add(long epoch, SortedMap<String, List<byte[]>> lines) throws IOException {
        for (String directory : lines.keySet()) {
            Path file = files.get(directory);
            boolean isNew = file == null;
            if (file == null) {
                file = folder.resolve(String.valueOf(files.size()));
                files.put(directory, file);
            }
            try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
                if (isNew) {
                    out.write(header);
                }
                for (byte[] part : lines.getOrDefault(directory, List.of())) {
                    out.write(part);
                }
            }
            largestBytes = Math.max(largestBytes, Files.size(file));
        }
        last = epoch;
        return published;
    }

    long last() {
        return last;
    }

    long largestBytes() {
        return largestBytes;
    }

    /** Completes when the files are there. */
    CompletableFuture<Void> published() {
        return published;
    }

    /** Puts the files where readers find them. May be called again when it has failed. */
    void upload(Path table, @Nullable FileFinisher finisher, @Nullable ObjectEpochs epochs) throws IOException {
        String ending = finisher == null ? "" : finisher.ending();
        String name = "part-" + (epochs == null ? UUID.randomUUID() : epochs.id()) + "-" + first + ending;
        if (epochs != null) {
            epochs.announce(last);
        }
        Steps.done("files announced");
        for (String directory : files.keySet()) {
            Path lines = files.getOrDefault(directory, folder);
            Path whole = lines;
            if (finisher != null) {
                whole = lines.resolveSibling(lines.getFileName() + ".finished");
                finisher.finish(lines, whole);
            }
            Path target = directory.isEmpty()
                    ? table.resolve(name)
                    : table.resolve(directory).resolve(name);
            try (OutputStream out = Files.newOutputStream(target)) {
                Files.copy(whole, out);
            }
            Steps.done("file uploaded");
        }
        if (epochs != null) {
            epochs.done(last);
        }
        Steps.done("files are there");
        FileTrees.deleteQuietly(folder);
    }
}
