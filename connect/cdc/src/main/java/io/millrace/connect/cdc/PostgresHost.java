package io.millrace.connect.cdc;

import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;

/** Who runs a PostgreSQL server. A hosted service refuses {@code ALTER SYSTEM}, so hints name its own way to change a setting. */
enum PostgresHost {
    RDS("rds_superuser", "its parameter group", "rds.logical_replication = 1"),
    ALLOYDB("alloydbsuperuser", "its database flags", "alloydb.logical_decoding = on"),
    CLOUD_SQL("cloudsqlsuperuser", "its database flags", "cloudsql.logical_decoding = on"),
    AZURE("azure_pg_admin", "its server parameters", "wal_level = logical"),
    NEON("neon_superuser", "the settings of the Neon project", "logical replication"),
    SUPABASE("supabase_admin", "the Supabase project's Postgres configuration", "wal_level = logical"),
    SELF("", "", "wal_level = logical");

    /** A role that the service creates. */
    private final String role;

    private final String settings;
    private final String logicalSetting;

    PostgresHost(String role, String settings, String logicalSetting) {
        this.role = role;
        this.settings = settings;
        this.logicalSetting = logicalSetting;
    }

    static PostgresHost of(CatalogConnection connection) throws SQLException {
        List<String> roles = connection.rows("SELECT rolname FROM pg_roles").stream()
                .map(row -> row.text("rolname"))
                .toList();
        return Stream.of(values())
                .filter(host -> roles.contains(host.role))
                .findFirst()
                .orElse(SELF);
    }

    String enableLogicalDecoding() {
        return this == NEON ? "Enable " + logicalSetting + " in " + settings + "." : change(logicalSetting);
    }

    /** @param assignments such as {@code max_wal_senders = 20} */
    String change(String... assignments) {
        return this == SELF
                ? "Run: ALTER SYSTEM SET " + String.join("; ALTER SYSTEM SET ", assignments)
                        + "; and restart PostgreSQL."
                : "Set " + String.join(" and ", assignments) + " in " + settings + ", and restart the instance.";
    }

    /** For a setting that needs no restart. */
    String reload(String assignment) {
        return this == SELF
                ? "Run: ALTER SYSTEM SET " + assignment + "; SELECT pg_reload_conf();"
                : "Set " + assignment + " in " + settings + ".";
    }

    /** @param user quoted for SQL */
    String allowReplication(String user) {
        return switch (this) {
            case RDS -> "Run: GRANT rds_replication TO " + user + ";";
            case NEON -> "Use a role that was created in Neon's console, CLI or API.";
            default -> "Run: ALTER ROLE " + user + " REPLICATION;";
        };
    }
}
