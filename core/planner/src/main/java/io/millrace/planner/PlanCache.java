package io.millrace.planner;

import io.millrace.base.AtomicFile;
import io.millrace.base.Json;
import io.millrace.data.SecretOptions;
import io.millrace.planner.result.PlannedQuery;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.SqlFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Plans on disk, one JSON file each. A cache may lose entries but never fails a run: what cannot be read is planned again, what cannot be
 * written is left out with a line in the log.
 */
final class PlanCache {
    private static final Logger LOG = LoggerFactory.getLogger(PlanCache.class);

    private final Path directory;

    /** What a file holds: one of the two plans. The key is there too, so that a file under a wrong name is never taken. */
    private record Entry(
            String key,
            @Nullable PlannedScript script,
            @Nullable PlannedQuery query) {}

    PlanCache(Path directory) {
        this.directory = directory;
    }

    /** Empty where there is no entry, or it is damaged. */
    Optional<PlannedScript> load(String key) {
        return read(key, key).map(Entry::script);
    }

    /** The plan gets a new collection id, since a process may run the same query several times at once. */
    Optional<PlannedQuery> loadQuery(String key) {
        return read(nameOfQuery(key), key).map(Entry::query);
    }

    /** The cache outlives projects, so it takes no plan with a password in clear text. */
    void store(String key, PlannedScript script) {
        if (Stream.concat(Stream.of(script.sql()), script.files().stream().map(SqlFile::text))
                .noneMatch(SecretOptions::occursIn)) {
            write(key, new Entry(key, script, null));
        }
    }

    void store(String key, PlannedQuery query) {
        write(nameOfQuery(key), new Entry(key, null, query));
    }

    /** So there are 256 queries at most. */
    private static String nameOfQuery(String key) {
        return "query-" + key.substring(0, 2);
    }

    private Optional<Entry> read(String name, String key) {
        Path file = directory.resolve(name + ".json");
        try {
            String text = Files.readString(file);
            Entry entry = Json.lenientReader().readValue(text, Entry.class);
            if (entry == null || !key.equals(entry.key)) {
                return Optional.empty();
            }
            return Optional.of(
                    entry.query == null
                            ? entry
                            : Json.lenientReader()
                                    .readValue(
                                            text.replace(
                                                    entry.query.collection(),
                                                    UUID.randomUUID().toString()),
                                            Entry.class));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            LOG.info("Plan cache entry {} cannot be read and will be rewritten: {}", file, e.getMessage());
            return Optional.empty();
        }
    }

    /** Atomically, and for its owner alone. */
    private void write(String name, Entry entry) {
        try {
            AtomicFile.writeOwnerOnly(
                    directory.resolve(name + ".json"), out -> Json.mapper().writeValue(out, entry));
        } catch (IOException e) {
            LOG.warn("The plan was not cached in {}: {}", directory, e.toString());
        }
    }
}
