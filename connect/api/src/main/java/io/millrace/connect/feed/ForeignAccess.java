package io.millrace.connect.feed;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Who may read what in a database. Names have their schema unless it is {@code public}, and SQL is as PostgreSQL prints it.
 *
 * @param functions those that are not built in
 */
public record ForeignAccess(List<Relation> relations, List<Function> functions) {
    public static final ForeignAccess NONE = new ForeignAccess(List.of(), List.of());

    /**
     * A table or a view.
     *
     * @param readers the roles that are granted {@code SELECT}, besides its owner and the user who asks
     * @param policies those that filter reads; null without row-level security
     */
    public record Relation(
            String schema,
            String name,
            boolean isTable,
            List<String> readers,
            @Nullable List<Policy> policies) {}

    /** @param roles those of a restrictive policy include their members */
    public record Policy(String name, boolean isRestrictive, List<String> roles, String condition) {}

    /**
     * @param signature from the parenthesis of the parameters to the type of the result, and {@code STRICT}
     * @param query its body; empty if there is an obstacle
     * @param path the schemas in which the body finds its names
     * @param isDefiner whether it reads tables without their policies
     * @param obstacle why it cannot run outside the database, such as {@code is written in plpgsql}
     */
    public record Function(
            String schema,
            String name,
            String signature,
            String query,
            List<String> path,
            boolean isDefiner,
            @Nullable String obstacle) {}
}
