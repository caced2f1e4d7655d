package io.millrace.planner;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.base.AtomicFile;
import io.millrace.base.Json;
import io.millrace.data.SecretOptions;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.SqlFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Plans on disk, one JSON file each. A cache may lose entries but never fails a run: what cannot be read is planned
 * anew, what cannot be written is left out with a line in the log.
 */
final class PlanCache {
    private static final Logger LOG = LoggerFactory.getLogger(PlanCache.class);
    private static final ObjectMapper JSON = Json.mapper();

    private final Path directory;

    PlanCache(Path directory) {
        this.directory = directory;
    }

    /** The entry of a key, or nothing where there is none or it is damaged. */
    Optional<PlannedScript> load(String key) {
        Path file = file(key);
        if (!Files.isRegularFile(file)) {
            return Optional.empty();
        }
        try {
            Entry entry = JSON.readValue(Files.readAllBytes(file), Entry.class);
            // The key is in the entry too, so that a file under a wrong name, or cut short, is never taken.
            if (entry != null && key.equals(entry.key()) && entry.script() != null) {
                return Optional.of(entry.script());
            }
            LOG.info("Plan cache entry {} is damaged and will be rewritten", file);
        } catch (IOException e) {
            LOG.info("Plan cache entry {} cannot be read and will be rewritten: {}", file, e.getMessage());
        }
        return Optional.empty();
    }

    /** Writes an entry atomically, for its owner alone. The cache outlives projects, so it takes no plan with a password in clear text. */
    void store(String key, PlannedScript script) {
        if (Stream.concat(Stream.of(script.sql()), script.files().stream().map(SqlFile::text))
                .anyMatch(SecretOptions::occursIn)) {
            return;
        }
        try {
            AtomicFile.writeOwnerOnly(file(key), out -> JSON.writeValue(out, new Entry(key, script)));
        } catch (IOException e) {
            LOG.warn("The plan was not cached in {}: {}", directory, e.toString());
        }
    }

    private Path file(String key) {
        return directory.resolve(key + ".json");
    }

    /** What a file holds. */
    private record Entry(String key, PlannedScript script) {}
}
