package io.millrace.connect.cdc;

import static io.millrace.connect.cdc.PostgresTables.names;

import io.millrace.base.RowPolicy;
import io.millrace.connect.cdc.CatalogConnection.Row;
import io.millrace.connect.feed.ForeignAccess.Role;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Reads the roles of a PostgreSQL server, with the settings that their sessions start with in this database. */
final class PostgresRoles {
    /** A role without a login is reached through one that has it, so it needs no {@code CONNECT}. */
    private static final String ROLES = """
            WITH groups AS (SELECT oid, rolname FROM pg_roles WHERE oid IN (SELECT roleid FROM pg_auth_members) OR rolname = 'pg_database_owner')
            SELECT r.rolname AS name, r.rolsuper, r.rolbypassrls, NOT r.rolsuper AND r.rolname !~ '^pg_' AND r.rolname <> session_user AS is_imported,
              NOT r.rolcanlogin OR has_database_privilege(r.oid, current_database(), 'CONNECT') AS can_connect,
              (SELECT string_agg(g.rolname, chr(1)) FROM groups g WHERE pg_has_role(r.oid, g.oid, 'USAGE')) AS inherits
            FROM pg_roles r ORDER BY 1""";

    private static final String OF_PUBLIC =
            "SELECT has_database_privilege('public', current_database(), 'CONNECT') AS can_connect";

    /** Those for all roles have no {@code role}. A later row overrides an earlier one. */
    private static final String SETTINGS = """
            SELECT r.rolname AS role, r.rolname = session_user AS is_own, lower(split_part(setting, '=', 1)) AS name,
              substr(setting, strpos(setting, '=') + 1) AS value
            FROM pg_db_role_setting s LEFT JOIN pg_roles r ON r.oid = s.setrole, unnest(s.setconfig) setting
            WHERE s.setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))
            ORDER BY s.setdatabase <> 0, s.setrole""";

    /** Any other source hides the value of the configuration, which then counts as the built-in one. */
    private static final String CONFIGURED = """
            SELECT lower(name) AS name, CASE WHEN source IN ('configuration file', 'command line', 'environment variable') THEN reset_val ELSE boot_val END AS value
            FROM pg_settings WHERE name IN ('search_path', 'row_security', 'IntervalStyle', 'bytea_output', 'lc_numeric', 'lc_time',
              'standard_conforming_strings', 'transform_null_equals')""";

    /** The driver overrides these when it logs in. */
    private static final List<String> OVERRIDDEN = List.of(Role.ZONE, "datestyle");

    private final CatalogConnection connection;
    private final List<Row> settings;
    private final Map<String, String> defaults = new HashMap<>();

    /** Outside a transaction that has changed a setting. */
    PostgresRoles(CatalogConnection connection) throws SQLException {
        this.connection = connection;
        this.settings = connection.rows(SETTINGS);
        put(connection.rows(CONFIGURED), defaults);
        put(settings.stream().filter(row -> !row.has("role")).toList(), defaults);
    }

    private static void put(List<Row> rows, Map<String, String> into) {
        rows.forEach(row -> into.put(row.text("name"), row.text("value")));
    }

    /** The {@code search_path} of a role that has none of its own. */
    String searchPath() {
        return defaults.getOrDefault(Role.PATH, "");
    }

    /** The settings of the application, such as {@code app.currency}, that a new session of this user has. */
    Map<String, String> applicationSettings() {
        Map<String, String> own = new HashMap<>(defaults);
        put(settings.stream().filter(row -> row.is("is_own")).toList(), own);
        own.keySet().removeIf(name -> !name.contains("."));
        return own;
    }

    /** Changes if the {@link #OVERRIDDEN} settings of this user's new sessions may have. */
    String version() throws SQLException {
        return connection.only("SELECT pg_conf_load_time() AS loaded").text("loaded")
                + settings.stream()
                        .filter(row -> OVERRIDDEN.contains(row.text("name")))
                        .map(row -> List.of(row.text("role"), row.text("name"), row.text("value")))
                        .toList();
    }

    /**
     * @param announced the settings of this user's new sessions, as far as they are known
     * @param used names of settings, which the server's configuration can define without listing them
     */
    List<Role> read(Map<String, String> announced, Collection<String> used) throws SQLException {
        Map<String, String> common = new HashMap<>(defaults);
        for (String name : OVERRIDDEN) {
            boolean isOwn = settings.stream()
                    .anyMatch(row -> row.is("is_own") && row.text("name").equals(name));
            common.putIfAbsent(name, isOwn ? "" : announced.getOrDefault(name, ""));
        }
        for (String name : used) {
            // A session that has ever set it has an empty value afterwards, and a pooler may share this one.
            String value = connection
                    .only("SELECT current_setting(?, true) AS value", name)
                    .text("value");
            if (!value.isEmpty()) {
                common.putIfAbsent(name.toLowerCase(Locale.ROOT), value);
            }
        }
        Map<String, List<Row>> byRole = settings.stream().collect(Collectors.groupingBy(row -> row.text("role")));
        List<Role> roles = new ArrayList<>();
        roles.add(new Role(
                RowPolicy.PUBLIC,
                true,
                false,
                false,
                connection.only(OF_PUBLIC).is("can_connect"),
                Set.of(RowPolicy.PUBLIC),
                with(common, List.of())));
        for (Row role : connection.rows(ROLES)) {
            Set<String> inherits = new HashSet<>(names(role.text("inherits")));
            inherits.addAll(List.of(role.text("name"), RowPolicy.PUBLIC));
            roles.add(new Role(
                    role.text("name"),
                    role.is("is_imported"),
                    role.is("rolsuper"),
                    role.is("rolsuper") || role.is("rolbypassrls"),
                    role.is("can_connect"),
                    inherits,
                    with(common, byRole.getOrDefault(role.text("name"), List.of()))));
        }
        return roles;
    }

    private static Map<String, String> with(Map<String, String> common, List<Row> own) {
        Map<String, String> all = new HashMap<>(common);
        put(own, all);
        all.computeIfPresent(Role.ZONE, (name, zone) -> SessionZone.javaName(zone));
        return all;
    }
}
