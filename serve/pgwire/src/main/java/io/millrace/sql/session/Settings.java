package io.millrace.sql.session;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.millrace.base.Json;
import io.millrace.base.SearchPath;
import io.millrace.data.NearestName;
import io.millrace.serve.table.PolicyReader;
import io.millrace.sql.copy.CopyOptions;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.io.IOException;
import java.nio.charset.Charset;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What {@code SET} changes and {@code SHOW} shows. None of it is passed on to DuckDB but the time zone. Immutable. */
public final class Settings {
    public static final String READ_YOUR_WRITES = "millrace.read_your_writes";

    static final String DIRECT_READS = "millrace.direct_reads";
    public static final String ROLE = "role";
    public static final String NO_ROLE = "none";
    static final String ON_CHANGE = "millrace.on_change";
    static final String REDEFINING = "millrace.redefining";
    static final String SYNCHRONOUS_COMMIT = "synchronous_commit";
    static final String ISOLATION = "transaction_isolation";
    static final String DEFAULT_ISOLATION = "default_transaction_isolation";
    static final String READ_ONLY = "transaction_read_only";
    static final String DEFAULT_READ_ONLY = "default_transaction_read_only";
    static final List<String> ISOLATIONS =
            List.of("read committed", "read uncommitted", "repeatable read", "serializable");

    private static final Pattern TIME = Pattern.compile("(\\d{1,10}) *(ms|s|min|h|d|)");
    private static final Map<String, Integer> MILLIS =
            Map.of("", 1, "ms", 1, "s", 1_000, "min", 60_000, "h", 3_600_000, "d", 86_400_000);
    private static final Map<String, Known> KNOWN = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    /** @param accept gives the value that is kept for one that is asked for; null if that is not possible */
    private record Known(String initial, Function<String, @Nullable String> accept) {}

    static {
        know("application_name", "", value -> value);
        know("TimeZone", "UTC", value -> zone(value) == null ? null : value);
        know("statement_timeout", "5min", matching(TIME.pattern()));
        know("idle_in_transaction_session_timeout", "0", matching(TIME.pattern()));
        know("lock_timeout", "0", matching(TIME.pattern()));
        know(ISOLATION, ISOLATIONS.get(0), matching(String.join("|", ISOLATIONS)));
        know(DEFAULT_ISOLATION, ISOLATIONS.get(0), matching(String.join("|", ISOLATIONS)));
        know(READ_YOUR_WRITES, "off", Settings::onOrOff);
        know(ON_CHANGE, "wait", matching("wait|keep-state|rebuild"));
        know(REDEFINING, "", value -> value);
        know(ROLE, NO_ROLE, value -> value.equalsIgnoreCase(NO_ROLE) ? NO_ROLE : value);
        know(PolicyReader.CLAIMS_SETTING, "", value -> claims(value).isObject() ? value : null);
        know(DIRECT_READS, "on", Settings::onOrOff);

        // As in PostgreSQL without synchronous standbys, the other levels mean the same as "on".
        know(
                SYNCHRONOUS_COMMIT,
                "on",
                value -> value.matches("(?i)local|remote_write|remote_apply")
                        ? value.toLowerCase(Locale.ROOT)
                        : onOrOff(value));
        know(READ_ONLY, "on", Settings::onOrOff);
        know(DEFAULT_READ_ONLY, "on", Settings::onOrOff);
        know(SearchPath.SETTING, "\"$user\", public", value -> value);
        // Drivers set these. Every value that is accepted means the same here.

        know("row_security", "on", Settings::onOrOff);
        know("check_function_bodies", "on", Settings::onOrOff);
        know("extra_float_digits", "1", matching("[123]"));
        know("client_min_messages", "notice", matching("\\w+"));
        know(
                "client_encoding",
                "UTF8",
                value -> value.matches("(?i)'?(utf-?8|unicode|sql_ascii)'?")
                        ? "UTF8"
                        : value.matches("(?i)win125[0-47]|latin[1259]") ? value.toUpperCase(Locale.ROOT) : null);
        fixed("xmloption", "content", "content");
        fixed("transaction_timeout", "0", "0");
        fixed("default_with_oids", "off", "off|false");
        fixed("DateStyle", "ISO, MDY", "iso.*");
        fixed("IntervalStyle", "postgres", "postgres");
        fixed("bytea_output", "hex", "hex");
        fixed("standard_conforming_strings", "on", "on|true");
        fixed("lc_ctype", "C.UTF-8", "C.UTF-8");
        fixed("in_hot_standby", "off", "off");
        fixed("default_table_access_method", "heap", "heap");
        fixed("default_tablespace", "", "");
        fixed("jit", "off", "off|false");
        Map.of(
                        "server_version",
                        "14.0",
                        "server_version_num",
                        "140000",
                        "server_encoding",
                        "UTF8",
                        "integer_datetimes",
                        "on",
                        "is_superuser",
                        "off",
                        "max_identifier_length",
                        "63",
                        "max_index_keys",
                        "32",
                        "lc_collate",
                        "C",
                        "session_authorization",
                        "")
                .forEach((name, value) -> know(name, value, wanted -> null));
    }

    private final NavigableMap<String, String> values;
    private final ZoneId zone;
    private final long timeoutMillis;
    private final long idleMillis;

    private Settings(NavigableMap<String, String> values) {
        this.values = values;
        this.zone = Objects.requireNonNull(zone(get("TimeZone")));
        this.timeoutMillis = millis(get("statement_timeout"));
        this.idleMillis = millis(get("idle_in_transaction_session_timeout"));
    }

    /** Those that a user's connection begins with. */
    public static Settings of(String user) {
        TreeMap<String, String> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        KNOWN.forEach((name, known) -> values.put(name, known.initial()));
        values.put("session_authorization", user);
        return new Settings(values);
    }

    /** With the defaults of a project, if one runs. */
    public Settings in(ProjectRelations relations) {
        return with("TimeZone", zoneName(ZoneId.of(relations.timeZone())));
    }

    /** The same on a server that takes writes. */
    public Settings writable() {
        return with(READ_ONLY, "off").with(DEFAULT_READ_ONLY, "off");
    }

    boolean isReadOnly() {
        return get(READ_ONLY).equals("on") || get(DEFAULT_READ_ONLY).equals("on");
    }

    private static @Nullable String onOrOff(String value) {
        return value.matches("(?i)on|true|yes|1") ? "on" : value.matches("(?i)off|false|no|0") ? "off" : null;
    }

    private static void know(String name, String initial, Function<String, @Nullable String> accept) {
        KNOWN.put(name, new Known(initial, accept));
    }

    private static void fixed(String name, String value, String spellings) {
        know(name, value, wanted -> wanted.matches("(?i)" + spellings) ? value : null);
    }

    private static Function<String, @Nullable String> matching(String pattern) {
        return value -> value.matches("(?i)" + pattern) ? value.toLowerCase(Locale.ROOT) : null;
    }

    public String get(String name) {
        String value = values.get(name);
        if (value == null) {
            throw new SqlFailure(
                    SqlState.UNKNOWN_SETTING,
                    "there is no setting \"" + name + "\"",
                    NearestName.hint(name, values.keySet(), "SHOW ALL lists them."));
        }
        return value;
    }

    public Settings with(String name, String wanted) {
        String present = get(name);
        String accepted =
                wanted.equals(present) ? present : KNOWN.get(name).accept().apply(wanted);
        if (accepted == null) {
            throw new SqlFailure(
                    SqlState.BAD_SETTING, name + " cannot be set to \"" + wanted + "\"", "It is \"" + present + "\".");
        }
        if (accepted.equals(present)) {
            return this;
        }
        TreeMap<String, String> changed = new TreeMap<>(values);
        changed.put(name, accepted);
        return new Settings(changed);
    }

    Map<String, String> all() {
        return Collections.unmodifiableMap(values);
    }

    /** Whether statements include every write that was acknowledged before them. */
    boolean readsYourWrites() {
        return get(READ_YOUR_WRITES).equals("on");
    }

    /** Whether a commit waits for the disk. */
    boolean commitsSynchronously() {
        return !get(SYNCHRONOUS_COMMIT).equals("off");
    }

    String user() {
        return get("session_authorization");
    }

    /** That of {@code SET ROLE}; null if there is none. */
    @Nullable
    String role() {
        String role = get(ROLE);
        return role.equals(NO_ROLE) ? null : role;
    }

    /** Those of the token that an operator acts as. */
    JsonNode claims() {
        return claims(get(PolicyReader.CLAIMS_SETTING));
    }

    private static JsonNode claims(String json) {
        try {
            return Json.exactMapper().readTree(json.isEmpty() ? "{}" : json);
        } catch (IOException e) {
            return MissingNode.getInstance();
        }
    }

    public Charset encoding() {
        return CopyOptions.charset(get("client_encoding"));
    }

    public ZoneId zone() {
        return zone;
    }

    /** How long a statement may take; 0 for ever. */
    public long timeoutMillis() {
        return timeoutMillis;
    }

    /** How long a client may be silent within a transaction; 0 for ever. */
    public long idleMillis() {
        return idleMillis;
    }

    /** How long a write may wait for a row that another transaction has written; 0 for ever. */
    long lockMillis() {
        return millis(get("lock_timeout"));
    }

    private static long millis(String text) {
        return TIME.matcher(text)
                .results()
                .mapToLong(time -> Long.parseLong(time.group(1)) * MILLIS.get(time.group(2)))
                .sum();
    }

    /** The inverse of {@link #zone(String)}. */
    private static String zoneName(ZoneId zone) {
        if (!(zone.normalized() instanceof ZoneOffset offset)) {
            return zone.getId();
        }
        return offset.equals(ZoneOffset.UTC) ? "UTC" : "UTC" + ZoneOffset.ofTotalSeconds(-offset.getTotalSeconds());
    }

    /** As in PostgreSQL, a bare number counts hours to the east, and any other offset counts to the west. */
    private static @Nullable ZoneId zone(String name) {
        try {
            if (name.equalsIgnoreCase("UTC")) {
                return ZoneOffset.UTC;
            } else if (name.matches("[+-]?\\d{1,2}")) {
                return ZoneOffset.ofHours(Integer.parseInt(name));
            } else if (name.matches("(GMT|UTC)?[+-].*")) {
                return ZoneOffset.ofTotalSeconds(-((ZoneOffset) ZoneId.of(name).normalized()).getTotalSeconds());
            }
            return ZoneId.of(ZoneId.getAvailableZoneIds().stream()
                    .filter(name::equalsIgnoreCase)
                    .findFirst()
                    .orElse(name));
        } catch (DateTimeException e) {
            return null;
        }
    }
}
