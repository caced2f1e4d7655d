package io.millrace.connect;

import java.util.List;
import java.util.Map;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.connector.source.lookup.LookupOptions;
import org.apache.flink.table.connector.source.lookup.cache.DefaultLookupCache;
import org.apache.flink.table.connector.source.lookup.cache.LookupCache;
import org.jspecify.annotations.Nullable;

/** What was looked up is kept for a while, by the options that Flink has for all connectors: {@code lookup.cache} and so on. */
public final class LookupCaches {
    /** Those of the cache, for tables in another use. */
    public static final List<ConfigOption<?>> OPTIONS = List.of(
            LookupOptions.CACHE_TYPE,
            LookupOptions.PARTIAL_CACHE_EXPIRE_AFTER_ACCESS,
            LookupOptions.PARTIAL_CACHE_EXPIRE_AFTER_WRITE,
            LookupOptions.PARTIAL_CACHE_MAX_ROWS,
            LookupOptions.PARTIAL_CACHE_CACHE_MISSING_KEY);

    private LookupCaches() {}

    /** The cache that a table asks for; null if it asks for none. */
    public static @Nullable LookupCache read(TableOptions options) {
        LookupOptions.LookupCacheType type = options.get(LookupOptions.CACHE_TYPE);
        if (type == LookupOptions.LookupCacheType.FULL) {
            throw options.wrong(
                    "'lookup.cache' is FULL, which this connector does not support",
                    "Use PARTIAL, which caches the rows that were looked up, or join the table itself, without FOR SYSTEM_TIME.");
        }
        Map<String, String> given = options.given(OPTIONS);
        if (type == LookupOptions.LookupCacheType.NONE) {
            return null;
        }
        try {
            return DefaultLookupCache.fromConfig(Configuration.fromMap(given));
        } catch (IllegalArgumentException e) {
            throw options.wrong("the lookup cache cannot be created: " + e.getMessage(), null);
        }
    }
}
