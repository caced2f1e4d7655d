package io.millrace.planner;

import io.millrace.base.AtomicFile;
import io.millrace.base.Json;
import io.millrace.data.MillraceException;
import io.millrace.data.SecretOptions;
import io.millrace.planner.result.PlannedQuery;
import io.millrace.planner.tables.FileTables;
import io.millrace.planner.text.FileName;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The plans of recent queries that use no definitions, only constants and files that they name. A query that is run again then does
 * not load Flink's planner. Like {@link PlanCache} it never fails a run. There are 256 entries at most: the first two digits of the key
 * name the file.
 */
public final class QueryCache {
    private final PlannerOptions options;

    /** While a query is planned: the files as they are in its key. */
    private volatile @Nullable FileTables pinned;

    /** Plans a query in a session that was created with {@link #sessionOptions}. */
    @FunctionalInterface
    public interface Planning {
        PlannedQuery plan() throws InterruptedException;
    }

    /** What a file holds. */
    private record Entry(String key, PlannedQuery query) {}

    public QueryCache(PlannerOptions options) {
        this.options = options;
    }

    /** With these, a session sees the files of a query as the cache has seen them, and does not read them again. */
    public PlannerOptions sessionOptions() {
        FileTables files = options.files();
        return options.withFiles(new FileTables() {
            @Override
            public Table find(String path, Map<String, String> fileOptions) {
                FileTables seen = pinned;
                return (seen == null ? files : seen).find(path, fileOptions);
            }

            @Override
            public void configure(Map<String, String> settings) {
                files.configure(settings);
            }

            @Override
            public Optional<String> columnsOf(Map<String, String> tableOptions, SqlFile file) {
                return files.columnsOf(tableOptions, file);
            }
        });
    }

    /** @param query must not depend on any definition or setting of the session */
    public PlannedQuery plan(SqlStatement query, Planning planning) throws InterruptedException {
        Path directory = options.cacheDirectory();
        FileTables files = options.files().once();
        String key = directory == null || SecretOptions.occursIn(query.text()) ? null : keyOf(query, files);
        if (directory == null || key == null) {
            return planning.plan();
        }
        Path file = directory.resolve("query-" + key.substring(0, 2) + ".json");
        PlannedQuery planned = load(file, key);
        if (planned == null) {
            pinned = files;
            try {
                planned = planning.plan();
            } finally {
                pinned = null;
            }
            store(file, new Entry(key, planned));
        }
        return planned;
    }

    /** Null if a file cannot be a table; planning then reports that at its position. */
    private @Nullable String keyOf(SqlStatement query, FileTables files) {
        List<String> declarations = new ArrayList<>();
        try {
            for (FileName name : FileName.in(query.tokens())) {
                declarations.add(files.find(name.path(), name.options()).statement());
            }
        } catch (MillraceException e) {
            return null;
        }
        Script script = new Script(List.of(new SqlFile("query", query.text())), Map.of(), List.of(query));
        return PlanCacheKey.of(script, declarations, options);
    }

    /** The plan gets a new collection id, since a process may run the same query several times at once. */
    private static @Nullable PlannedQuery load(Path file, String key) {
        try {
            String text = Files.readString(file);
            Entry entry = Json.lenientReader().readValue(text, Entry.class);
            if (entry == null || !key.equals(entry.key()) || entry.query() == null) {
                return null;
            }
            String renamed =
                    text.replace(entry.query().collection(), UUID.randomUUID().toString());
            return Json.lenientReader().readValue(renamed, Entry.class).query();
        } catch (IOException e) {
            return null; // missing or damaged
        }
    }

    private static void store(Path file, Entry entry) {
        try {
            AtomicFile.writeOwnerOnly(file, out -> Json.mapper().writeValue(out, entry));
        } catch (IOException e) {
            LoggerFactory.getLogger(QueryCache.class).warn("The plan was not cached in {}: {}", file, e.toString());
        }
    }
}
