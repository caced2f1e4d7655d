package io.millrace.planner;

import io.millrace.data.SecretOptions;
import io.millrace.planner.result.PlannedQuery;
import io.millrace.planner.tables.FileTables;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The plans of recent queries that use no definitions, only constants and files that they name. A query that is run again then does
 * not load Flink's planner. They are kept in the {@link PlanCache}.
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
        if (directory == null || SecretOptions.occursIn(query.text())) {
            return planning.plan();
        }
        Script script = new Script(List.of(new SqlFile("query", query.text())), Map.of(), List.of(query));
        String key = PlanCacheKey.of(script, Planner.declarations(script.statements(), files), options);
        PlanCache cache = new PlanCache(directory);
        PlannedQuery planned = cache.loadQuery(key).orElse(null);
        if (planned == null) {
            pinned = files;
            try {
                planned = planning.plan();
            } finally {
                pinned = null;
            }
            cache.store(key, planned);
        }
        return planned;
    }
}
