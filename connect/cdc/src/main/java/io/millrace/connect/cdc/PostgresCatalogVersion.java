package io.millrace.connect.cdc;

import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;

/** Tells by one query whether the definitions, rights or settings in a PostgreSQL database may have changed. */
final class PostgresCatalogVersion {
    /** Those that Millrace reads, also through functions. Any other object has a row in {@code pg_depend}. */
    private static final List<String> CATALOGS = List.of(
            "pg_attrdef",
            "pg_attribute",
            "pg_auth_members",
            "pg_class",
            "pg_collation",
            "pg_constraint",
            "pg_database",
            "pg_db_role_setting",
            "pg_depend",
            "pg_enum",
            "pg_extension",
            "pg_index",
            "pg_inherits",
            "pg_language",
            "pg_namespace",
            "pg_operator",
            "pg_policy",
            "pg_proc",
            "pg_publication",
            "pg_publication_rel",
            "pg_range",
            "pg_rewrite",
            "pg_type");

    /**
     * DDL deletes rows, or writes them with a new {@code xmin}. Roles are read through their view, which has no such column. The version also
     * changes every five minutes, because a few flags are updated in place.
     */
    private static final String QUERY = CATALOGS.stream()
            .map("(SELECT count(*) || '/' || coalesce(sum(hashtext(xmin::text)), 0) FROM %s)"::formatted)
            .collect(Collectors.joining(
                    ", ",
                    "SELECT concat_ws(' ', floor(extract(epoch FROM now()) / 300), pg_conf_load_time(), (SELECT sum(hashtext(r::text)) FROM pg_roles r), ",
                    ") AS version"));

    private PostgresCatalogVersion() {}

    /** What is read after this call is at least as new. */
    static String read(CatalogConnection connection) throws SQLException {
        return connection.only(QUERY).text("version");
    }
}
