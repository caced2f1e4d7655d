package io.millrace.app.service;

import io.millrace.access.AccessFolder;
import io.millrace.server.catalog.storage.JobRecords;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How a server recovers its project from the catalog.
 *
 * @param jars those of the state store; null unless other machines may continue the project
 * @param users the project's own; null if they are kept outside it
 * @param keptFiles the paths of those that stay as they are, although they lack DDL
 */
public record CatalogSettings(
        JobRecords.@Nullable Jars jars, @Nullable AccessFolder users, Set<String> keptFiles) {
    static final CatalogSettings LOCAL = new CatalogSettings(null, null, Set.of());

    boolean isShared() {
        return jars != null;
    }
}
