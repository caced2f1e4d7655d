package io.millrace.app.projects;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One version of the SQL of a {@link Life}: a choice for each {@link Knob}. Its query has the key {@code g} and the value {@code n}, and
 * goes to a served table {@code t} and perhaps to an upsert topic {@code k}. Beside it, events may go to a topic {@code a}, to a webhook and
 * to an append-only table {@code c}.
 */
record LifeVersion(Map<Knob, String> choices) {
    static final String NONE = "none";
    static final int WINDOW_SECONDS = 10;

    /** Something that an edit can change. */
    enum Knob {
        SHAPE("totals", "totals", "joined", "top", "windows", "rows", "dimension"),
        FILTER("TRUE", "v > 1", "g <> 'a'"),
        CALL("SUM(v)", "MAX(v)", "COUNT(DISTINCT v)"),
        DIMENSION_FILTER("TRUE", "w > 2"),
        PROJECTION("n", "n * 2", "n + c"),
        HAVING("TRUE", "n > 3", "c < 3"),
        COLUMN("", "n - c"),
        KEYED_SINK(NONE, "k", "k", "renamed"),
        LOG(NONE, NONE, "TRUE", "v > 2", "g <> 'b'"),
        APPENDED(NONE, NONE, NONE, NONE, NONE, NONE, "TRUE", "v < 4"),
        INTERVAL("200 ms", "1 s", "1 h"),
        UNREAD_COLUMN("", "note STRING, ");

        @SuppressWarnings("ImmutableEnumChecker") // made by List.of
        private final List<String> values;

        Knob(String... values) {
            this.values = List.of(values);
        }

        String pick(Random random) {
            return values.get(random.nextInt(values.size()));
        }
    }

    /** The edits that come after the state, and those that compute nothing. */
    static final Set<Knob> AFTER_STATE = EnumSet.of(Knob.PROJECTION, Knob.HAVING, Knob.COLUMN);

    static final Set<Knob> OPTIONS = EnumSet.of(Knob.INTERVAL, Knob.UNREAD_COLUMN);

    /**
     * What stays the same in a life.
     *
     * @param prefix of its names
     * @param isMaintained whether {@code t} is defined by its query
     * @param logsWindows whether the log gets a row for each window, rather than for each event
     * @param webhook where the log goes; null for the topic
     */
    record Setting(
            String prefix,
            boolean isMaintained,
            boolean logsWindows,
            @Nullable String webhook) {}

    static LifeVersion random(Random random) {
        Map<Knob, String> choices = new EnumMap<>(Knob.class);
        Arrays.stream(Knob.values()).forEach(knob -> choices.put(knob, knob.pick(random)));
        return new LifeVersion(choices);
    }

    LifeVersion edited(Random random) {
        Map<Knob, String> edited = new EnumMap<>(choices);
        while (edited.equals(choices) || random.nextInt(4) == 0) {
            Knob knob = Knob.values()[random.nextInt(Knob.values().length)];
            edited.put(knob, knob.pick(random));
        }
        return new LifeVersion(edited);
    }

    String get(Knob knob) {
        return Objects.requireNonNull(choices.get(knob));
    }

    boolean has(Knob knob) {
        return !get(knob).equals(NONE);
    }

    Set<Knob> differences(LifeVersion other) {
        Set<Knob> knobs = EnumSet.allOf(Knob.class);
        knobs.removeIf(knob -> get(knob).equals(other.get(knob)));
        return knobs;
    }

    Map<Knob, String> changedFrom(LifeVersion other) {
        Map<Knob, String> changed = new EnumMap<>(choices);
        changed.keySet().retainAll(differences(other));
        return changed;
    }

    /** Whether its state holds the whole result of its query. */
    boolean keepsResult() {
        return !Set.of("windows", "rows").contains(get(Knob.SHAPE));
    }

    /** It is among the settings, so that the stored plan of a version shows which one it is. */
    String mark() {
        return "mark"
                + choices.entrySet().stream()
                        .map(choice -> String.valueOf(choice.getKey().values.indexOf(choice.getValue())))
                        .collect(Collectors.joining());
    }

    String sql(Setting setting) {
        String kafka = "'properties.bootstrap.servers' = '${BROKER}', 'topic' = '$";
        String upserts = "WITH ('connector' = 'upsert-kafka', 'key.format' = 'json', 'value.format' = 'json', " + kafka;
        String column = get(Knob.COLUMN).isEmpty() ? "" : ", m";
        StringBuilder sql = new StringBuilder()
                .append("SET 'pipeline.name' = '" + mark() + "';\n")
                .append("SET 'execution.checkpointing.interval' = '" + get(Knob.INTERVAL) + "';\n")
                .append("SET 'table.exec.sink.require-on-conflict' = 'false';\n")
                .append("CREATE TABLE $e (" + get(Knob.UNREAD_COLUMN))
                .append(
                        "id BIGINT, g STRING, v BIGINT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts) WITH ('connector' = 'kafka',")
                .append(" 'format' = 'json', 'scan.startup.mode' = 'earliest-offset', " + kafka + "e');\n")
                .append("CREATE TABLE $d (g STRING, w BIGINT, PRIMARY KEY (g) NOT ENFORCED) " + upserts + "d');\n")
                .append("CREATE VIEW $q AS " + query(false) + ";\n");
        if (setting.isMaintained()) {
            sql.append("CREATE TABLE $t AS SELECT g, n" + column + " FROM $q;\n");
        } else {
            sql.append("CREATE TABLE $t (g STRING, n BIGINT" + (column.isEmpty() ? "" : ", m BIGINT"))
                    .append(", PRIMARY KEY (g) NOT ENFORCED) WITH ('connector' = 'served');\n")
                    .append("INSERT INTO $t SELECT g, n" + column + " FROM $q;\n");
        }
        if (has(Knob.KEYED_SINK)) {
            String name = "$" + get(Knob.KEYED_SINK);
            sql.append("CREATE TABLE " + name + " (g STRING, n BIGINT, PRIMARY KEY (g) NOT ENFORCED) " + upserts
                            + "k');\n")
                    .append("INSERT INTO " + name + " SELECT g, n FROM $q;\n");
        }
        if (has(Knob.LOG)) {
            sql.append("CREATE TABLE $a (id STRING) WITH (")
                    .append(
                            setting.webhook() == null
                                    ? "'connector' = 'kafka', 'format' = 'json', " + kafka + "a'"
                                    : "'connector' = 'webhook', 'url' = '" + setting.webhook() + "'")
                    .append(");\nINSERT INTO $a " + log(setting, false) + ";\n");
        }
        if (has(Knob.APPENDED)) {
            sql.append("CREATE TABLE $c AS " + appended() + ";\n");
        }
        return sql.toString().replaceAll("\\$(?!\\{)", setting.prefix());
    }

    /** Its tables are {@code $e} and {@code $d}. */
    String query(boolean forDuckDb) {
        String calls = "CAST(" + get(Knob.CALL) + " AS BIGINT) AS n, COUNT(*) AS c";
        String where = " WHERE " + get(Knob.FILTER);
        String totals = "SELECT g, " + calls + " FROM $e" + where + " GROUP BY g";
        String dimension = "(SELECT * FROM $d WHERE " + get(Knob.DIMENSION_FILTER) + ")";
        String state = switch (get(Knob.SHAPE)) {
            case "totals" -> totals;
            case "joined" ->
                "SELECT l.g, n + COALESCE(w, 0) AS n, c FROM (" + totals + ") AS l LEFT JOIN " + dimension
                        + " AS r ON l.g = r.g";
            case "top" ->
                "SELECT g, n, c FROM (SELECT *, ROW_NUMBER() OVER (ORDER BY n DESC, g) AS place FROM (" + totals
                        + ") AS totals) AS ranked WHERE place <= 2";
            case "windows" ->
                "SELECT g || " + windowId(forDuckDb) + " AS g, " + calls + " FROM " + windows(forDuckDb) + where
                        + " GROUP BY g, window_start, window_end";
            case "rows" -> "SELECT CAST(id AS VARCHAR) AS g, v AS n, id % 4 AS c FROM $e" + where;
            default ->
                "SELECT g, " + calls + " FROM (SELECT CAST(w % 2 AS VARCHAR) AS g, w AS v FROM " + dimension
                        + " AS r) AS halves GROUP BY g";
        };
        // Every version reads c, or the planner would drop its state.
        return "SELECT g, " + get(Knob.PROJECTION) + " AS n, "
                + (get(Knob.COLUMN).isEmpty() ? "n" : get(Knob.COLUMN)) + " AS m FROM (" + state + ") AS state WHERE "
                + get(Knob.HAVING) + " AND c >= 0";
    }

    String appended() {
        return "SELECT CAST(id AS VARCHAR) AS g, v AS n FROM $e WHERE " + get(Knob.APPENDED);
    }

    /** The ids of the rows of the log. */
    String log(Setting setting, boolean forDuckDb) {
        return log(setting, get(Knob.LOG), forDuckDb);
    }

    static String log(Setting setting, String condition, boolean forDuckDb) {
        return setting.logsWindows()
                ? "SELECT " + windowId(forDuckDb) + " FROM " + windows(forDuckDb) + " WHERE " + condition
                        + " GROUP BY window_start, window_end HAVING COUNT(*) > 0"
                : "SELECT CAST(id AS VARCHAR) FROM $e WHERE " + condition;
    }

    private static String windowId(boolean forDuckDb) {
        return forDuckDb ? "strftime(window_start, '%M:%S')" : "DATE_FORMAT(window_start, 'mm:ss')";
    }

    private static String windows(boolean forDuckDb) {
        String size = "INTERVAL '" + WINDOW_SECONDS + "' SECOND";
        return forDuckDb
                ? "(SELECT *, time_bucket(" + size + ", ts) AS window_start, window_start + " + size
                        + " AS window_end FROM $e WHERE window_end <= (FROM $watermark)) AS windows"
                : "TUMBLE(TABLE $e, DESCRIPTOR(ts), " + size + ")";
    }
}
