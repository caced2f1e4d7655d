package io.millrace.connect.cdc;

import io.millrace.connect.cdc.CatalogConnection.Row;
import io.millrace.plan.postgres.collation.Collation;
import java.sql.SQLException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** The collations of a PostgreSQL database that an import needs. The catalog's columns differ by version, so they are read as JSON. */
final class PostgresCollations {
    /** The key of the database's default among the oids. */
    static final String DEFAULT_OID = "100";

    /** The default, those that users have created, and those that columns and domains have. */
    private static final String COLLATIONS = """
            SELECT 100::oid AS oid, 'pg_catalog' AS schema, '' AS sql_schema, 'default' AS name, '"default"' AS sql_name,
              coalesce(j ->> 'datlocprovider', 'c') AS provider, true AS is_deterministic,
              quote_literal(coalesce(j ->> 'datlocale', j ->> 'daticulocale', j ->> 'datcollate')) AS locale,
              quote_literal(j ->> 'datctype') AS ctype, quote_literal(j ->> 'daticurules') AS rules, 'B' < 'a' AS compares_bytes
            FROM pg_database d, to_jsonb(d) j WHERE d.datname = current_database()
            UNION ALL
            SELECT c.oid, n.nspname::text, quote_ident(n.nspname), c.collname::text, quote_ident(c.collname), c.collprovider::text, c.collisdeterministic,
              quote_literal(coalesce(j ->> 'colllocale', j ->> 'colliculocale', j ->> 'collcollate')),
              quote_literal(j ->> 'collctype'), quote_literal(j ->> 'collicurules'), false
            FROM pg_collation c JOIN pg_namespace n ON n.oid = c.collnamespace, to_jsonb(c) j
            WHERE c.oid <> 100 AND (n.nspname <> 'pg_catalog'
              OR c.oid IN (SELECT attcollation FROM pg_attribute UNION SELECT typcollation FROM pg_type))
            ORDER BY 2, 4, 1""";

    private final Map<String, Row> byOid = new LinkedHashMap<>();

    private PostgresCollations() {}

    static PostgresCollations read(CatalogConnection connection) throws SQLException {
        PostgresCollations all = new PostgresCollations();
        connection.rows(COLLATIONS).forEach(collation -> all.byOid.put(collation.text("oid"), collation));
        return all;
    }

    Collection<Row> all() {
        return byOid.values();
    }

    Optional<Row> find(String oid) {
        return Optional.ofNullable(byOid.get(oid));
    }

    /** Whether a project has it without a definition. */
    static boolean isPredefined(Row collation) {
        return collation.text("schema").equals("pg_catalog")
                && Collation.predefined(collation.text("name")).isPresent();
    }

    /** What follows the name in {@code CREATE COLLATION}. */
    static String options(Row collation) {
        // The C library musl accepts the name of any locale, and compares bytes all the same.
        boolean isMisnamed = collation.is("compares_bytes")
                && collation.text("provider").equals("c")
                && !collation.text("locale").matches("'(C|POSIX)(\\..*)?'");
        String locale = isMisnamed ? "'C.utf8'" : collation.text("locale");
        return switch (collation.text("provider")) {
            case "i" ->
                "(provider = icu, locale = " + locale
                        + (collation.is("is_deterministic") ? "" : ", deterministic = false")
                        + (collation.has("rules") ? ", rules = " + collation.text("rules") : "") + ")";
            case "b" -> "(provider = builtin, locale = " + locale + ")";
            default ->
                locale.equals(collation.text("ctype"))
                        ? "(provider = libc, locale = " + locale + ")"
                        : "(provider = libc, lc_collate = " + locale + ", lc_ctype = " + collation.text("ctype") + ")";
        };
    }
}
