package io.millrace.server.image;

import io.millrace.serve.table.TableMoment;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The versions of tables that recent reads have found to be at one point of their sources. Until one of those tables changes, further reads need
 * not ask the pipelines. It holds no rows. Thread-safe.
 */
public final class AgreedVersions {
    private static final int MAX_ENTRIES = 1_000;

    private final Map<Set<String>, Map<String, Version>> byTopics = new ConcurrentHashMap<>();

    private record Version(long sequence, long rows, boolean isSettled) {}

    public void add(Collection<TableMoment> tables) {
        if (byTopics.size() >= MAX_ENTRIES) {
            byTopics.clear();
        }
        Map<String, Version> versions = versions(tables);
        byTopics.put(versions.keySet(), versions);
    }

    public boolean contains(Collection<TableMoment> tables) {
        Map<String, Version> versions = versions(tables);
        return versions.equals(byTopics.get(versions.keySet()));
    }

    private static Map<String, Version> versions(Collection<TableMoment> tables) {
        Map<String, Version> versions = new HashMap<>();
        for (TableMoment table : tables) {
            versions.put(table.descriptor().topic(), new Version(table.sequence(), table.size(), table.isSettled()));
        }
        return versions;
    }
}
