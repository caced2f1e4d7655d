package io.millrace.access;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.base.AtomicFile;
import io.millrace.base.FileTrees;
import io.millrace.base.Json;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Entries on their way to the audit topic, in files with a line of JSON for each. So none is lost while the broker is away, and a command leaves its
 * own for the next {@code millrace up}.
 */
public final class AuditSpool {
    private static final Logger LOG = LoggerFactory.getLogger(AuditSpool.class);
    private static final ObjectMapper JSON = Json.mapper();
    private static final String ENDING = ".json";

    private static final int ENTRIES_AT_ONCE = 50_000;

    private final Path folder;

    /** The file that takes {@linkplain #append appended} entries until the next drain. */
    private @Nullable OutputStream open;

    public AuditSpool(Path folder) {
        this.folder = folder;
    }

    public static AuditSpool of(Path project) {
        return new AuditSpool(project.resolve(".millrace").resolve("audit"));
    }

    /** What was changed stays changed: an entry that cannot be written goes to the log of the process instead. */
    public synchronized void add(AuditEntry entry) {
        String json = json(entry);
        try {
            closeFile();
            AtomicFile.write(newFile(), json);
        } catch (IOException e) {
            warn(json);
        }
    }

    /** The same for frequent entries. It does not wait for the disk, so only a power failure can take them. */
    synchronized void append(List<AuditEntry> entries) {
        // Each begins a line, so that a write which has failed halfway does not spoil the next.
        String lines = entries.stream().map(entry -> "\n" + json(entry)).collect(Collectors.joining());
        try {
            if (open == null) {
                Files.createDirectories(folder);
                open = new FileOutputStream(newFile().toFile());
            }
            open.write(lines.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            warn(lines);
        }
    }

    private static String json(AuditEntry entry) {
        ObjectNode json = JSON.createObjectNode()
                .put("id", UUID.randomUUID().toString())
                .put("at", Instant.now().truncatedTo(ChronoUnit.MILLIS).toString());
        return json.setAll((ObjectNode) JSON.valueToTree(entry)).toString();
    }

    private Path newFile() {
        Instant now = Instant.now();
        return folder.resolve(String.format(
                Locale.ROOT, "%011d.%09d-%s%s", now.getEpochSecond(), now.getNano(), UUID.randomUUID(), ENDING));
    }

    private void warn(String json) {
        LOG.warn("This will be missing in {}, since {} cannot be written: {}", Audit.TOPIC, folder, json);
    }

    synchronized void closeFile() {
        try {
            if (open != null) {
                open.close();
            }
        } catch (IOException e) {
            LOG.warn("Entries may be missing in {}: {}", Audit.TOPIC, e.toString());
        }
        open = null;
    }

    private synchronized List<Path> completeFiles() throws IOException {
        closeFile();
        return FileTrees.list(folder, ENDING);
    }

    /** Deletes a spool that no later process will read. Entries that still wait go to the log of the process. */
    public void discard() {
        try {
            drain(entries -> entries.forEach(entry -> LOG.warn("This may be missing in {}: {}", Audit.TOPIC, entry)));
        } catch (IOException e) {
            LOG.debug("{} cannot be read.", folder, e);
        }
        FileTrees.deleteQuietly(folder);
    }

    /** Hands over what waits, oldest first, and forgets it when that has returned. */
    public void drain(Consumer<List<String>> to) throws IOException {
        List<Path> waiting = completeFiles();
        if (waiting.isEmpty()) {
            return;
        } else if (!Files.isWritable(folder)) { // they would be handed over again and again
            throw new IOException(folder + " belongs to another user");
        }
        List<String> entries = new ArrayList<>();
        int delivered = 0;
        for (int i = 0; i < waiting.size(); i++) {
            new String(Files.readAllBytes(waiting.get(i)), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.endsWith("}"))
                    .forEach(entries::add);
            if (entries.size() >= ENTRIES_AT_ONCE || i == waiting.size() - 1) {
                to.accept(List.copyOf(entries));
                entries.clear();
                for (; delivered <= i; delivered++) {
                    Files.delete(waiting.get(delivered));
                }
            }
        }
    }
}
