package io.millrace.server.image;

import io.millrace.base.privileges.Privileges;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.serve.table.RowPolicies;
import io.millrace.server.catalog.CatalogImage;
import io.millrace.server.project.RemotePipelines;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A running project between two changes. Queries, {@code pg_catalog} and the health check read it, and replicas get the part that is its {@link ReadImage}. Immutable.
 *
 * @param revision rises with each change and each command, also across restarts
 * @param definitions relations, types, functions and indexes, from the files
 * @param recorded stops, choices and the identities of relations
 * @param policies those that are in force
 * @param deployments the pipelines that run in jobs, by name
 * @param problem why a change has not taken effect; null if all have
 */
public record ProjectImage(
        long revision,
        ProjectCatalog definitions,
        CatalogImage recorded,
        RowPolicies policies,
        Map<String, RemotePipelines.Hosted> deployments,
        @Nullable String problem) {
    /** Those that are in force. */
    public Privileges privileges() {
        return policies.privileges();
    }

    public ProjectImage withRevision(long other) {
        return new ProjectImage(other, definitions, recorded, policies, deployments, problem);
    }
}
