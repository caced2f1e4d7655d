package io.millrace.connect.feed;

import io.millrace.base.RowPolicy;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What decides who may read what in a database. Names have their schema unless it is {@code public}, SQL is as PostgreSQL prints it, and a
 * list of grantees has {@link RowPolicy#PUBLIC} for everybody.
 *
 * @param roles with {@link RowPolicy#PUBLIC}, which stands for a role that has no grants, memberships or settings of its own
 * @param schemas by name, the grantees of {@code USAGE}
 * @param functions those that are not built in
 * @param restricted by their names without a schema, the grantees of the other functions that not everybody may call
 * @param zone the time zone that imported views get
 */
public record ForeignAccess(
        List<Role> roles,
        Map<String, List<String>> schemas,
        List<Relation> relations,
        List<Function> functions,
        Map<String, List<String>> restricted,
        String zone) {
    public static final ForeignAccess NONE = new ForeignAccess(List.of(), Map.of(), List.of(), List.of(), Map.of(), "");

    /**
     * @param isImported false for superusers, predefined roles, and the user who asks
     * @param inherits the roles whose privileges it has, with itself and {@link RowPolicy#PUBLIC}
     * @param settings those with which its sessions start, by their names in lower case. One that is not known is empty
     */
    public record Role(
            String name,
            boolean isImported,
            boolean isSuperuser,
            boolean bypassesPolicies,
            boolean canConnect,
            Set<String> inherits,
            Map<String, String> settings) {
        public static final String ZONE = "timezone";
        public static final String PATH = "search_path";
        public static final String ROW_SECURITY = "row_security";

        public boolean isAmong(Collection<String> grantees) {
            return isSuperuser || !Collections.disjoint(inherits, grantees);
        }
    }

    /** It decides whose privileges count for the inputs of a relation. */
    public enum Kind {
        TABLE,
        /** Those of its owner. */
        VIEW,
        /** Those of the current user. */
        INVOKER_VIEW,
        /** Its owner is the current user. */
        MATERIALIZED_VIEW
    }

    /**
     * @param readers the grantees of {@code SELECT} on all columns
     * @param policies those that filter reads; null without row-level security
     * @param forcesPolicies whether they apply to its owner too
     * @param query that of a view; null for a table
     */
    public record Relation(
            String schema,
            String name,
            Kind kind,
            String owner,
            List<String> readers,
            List<Column> columns,
            @Nullable List<Policy> policies,
            boolean forcesPolicies,
            @Nullable Expression query) {}

    /**
     * @param readers the grantees of {@code SELECT} on this column
     * @param type the built-in type of its values, or of their elements or bounds, such as {@code timestamptz}
     */
    public record Column(String name, List<String> readers, String type) {
        /** For a row, and for containers within containers. */
        public static final String ANY_TYPE = "any";
    }

    /** @param roles as its statement names them */
    public record Policy(String name, boolean isRestrictive, List<String> roles, Expression condition) {}

    /**
     * A query or a condition that the database has parsed.
     *
     * @param reads by relation, the columns that its reader needs
     * @param calls the {@link #functions} and the {@link #restricted} ones in it, also behind operators and casts
     */
    public record Expression(String text, Map<String, Set<String>> reads, Set<String> calls) {}

    /**
     * @param signature from the parenthesis of the parameters to the type of the result, and {@code STRICT}
     * @param body a query, or the text in another language
     * @param isQuoted whether the names in the body are looked up at each call
     * @param ownPath its setting {@code search_path}; null if it has that of its caller
     * @param path the schemas in which the imported function finds its names
     * @param isDefiner whether its owner is the current user while it runs
     * @param callers the grantees of {@code EXECUTE}
     * @param obstacle why it cannot run outside the database, such as {@code is written in plpgsql}
     */
    public record Function(
            String schema,
            String name,
            String signature,
            String body,
            boolean isSql,
            boolean isQuoted,
            @Nullable String ownPath,
            List<String> path,
            boolean isDefiner,
            String owner,
            List<String> callers,
            @Nullable String obstacle) {}
}
