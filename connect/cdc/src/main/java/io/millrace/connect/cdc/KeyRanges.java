package io.millrace.connect.cdc;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.Json;
import io.millrace.connect.OutputSettings;
import io.millrace.connect.cdc.CatalogConnection.Row;
import io.millrace.verify.RangeMatcher.Checksum;
import io.millrace.verify.RowPace;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.sql.SQLException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.commons.codec.digest.DigestUtils;
import org.jspecify.annotations.Nullable;

/**
 * Divides a table into ranges of its primary key, and has the database compute the checksum of each with one short query. The hash of a row is
 * the first 60 bits of the SHA-256 of its {@link ColumnText}s. In those, {@code |} is doubled, {@code |;} ends a value and {@code |n} is NULL.
 *
 * <p>The keys of the topic are placed in ranges without the database's collation. A key that is placed wrongly makes both its ranges differ, so
 * that their rows are compared; it cannot hide a difference. Used by one thread.
 */
final class KeyRanges {
    /** Each time that there are this many ranges, the next ones are this many rows longer: a billion rows have 45,000. */
    private static final int STEP = 1_000;

    private static final int MAX_RANGES_PER_QUERY = 500;

    private static final String POSTGRES_KEY = """
            SELECT a.attname AS name
            FROM pg_index i CROSS JOIN unnest(i.indkey::int2[]) WITH ORDINALITY k (attnum, place)
                 JOIN pg_attribute a ON a.attrelid = i.indrelid AND a.attnum = k.attnum
            WHERE i.indrelid = ?::regclass AND i.indisprimary AND k.place <= i.indnkeyatts ORDER BY k.place""";
    private static final String MYSQL_KEY = """
            SELECT column_name AS name FROM information_schema.statistics
            WHERE table_schema = ? AND table_name = ? AND index_name = 'PRIMARY' ORDER BY seq_in_index""";

    private final CatalogConnection connection;
    private final SqlDialect dialect;
    private final SourceTable table;
    private final List<ColumnText> key;
    private final List<ColumnText> columns;
    private final MessageDigest digest = DigestUtils.getSha256Digest();

    /** The last key of each range but the last, as texts. */
    private final List<List<String>> bounds = new ArrayList<>();

    private final List<Checksum> checksums = new ArrayList<>();

    private KeyRanges(
            CatalogConnection connection,
            SqlDialect dialect,
            SourceTable table,
            List<ColumnText> key,
            List<ColumnText> columns) {
        this.connection = connection;
        this.dialect = dialect;
        this.table = table;
        this.key = key;
        this.columns = columns;
    }

    /**
     * Reads the checksums. Null unless the declared key is the table's primary key, which has an index and no NULLs, and all types are suitable.
     *
     * @param connection is needed only during this call, which changes its time zone
     * @param zone the one in which the topic has instants
     */
    static @Nullable KeyRanges read(
            CatalogConnection connection,
            SqlDialect dialect,
            SourceTable table,
            List<String> declaredKey,
            List<String> names,
            ZoneId zone,
            RowPace pace)
            throws SQLException, InterruptedException {
        boolean isPostgres = dialect == SqlDialect.POSTGRES;
        List<String> primaryKey = (isPostgres
                        ? connection.rows(POSTGRES_KEY, table.sqlName())
                        : connection.rows(MYSQL_KEY, table.name().split("\\.", 2)))
                .stream().map(row -> row.text("name")).toList();
        List<ColumnText> key = texts(table, primaryKey, dialect, zone);
        List<ColumnText> columns = texts(table, names, dialect, zone);
        if (!Set.copyOf(primaryKey).equals(Set.copyOf(declaredKey))
                || key.size() < primaryKey.size()
                || columns.size() < names.size()
                || key.stream().anyMatch(part -> part.literal("") == null)) {
            return null;
        }
        connection.execute(
                isPostgres ? OutputSettings.postgres(false) + "; SET jit = off" : "SET time_zone = '+00:00'");
        KeyRanges ranges = new KeyRanges(connection, dialect, table, key, columns);
        boolean hasMore = true;
        while (hasMore) {
            hasMore = ranges.readNext(pace);
        }
        return ranges;
    }

    /** Leaves out the columns that have none. */
    private static List<ColumnText> texts(SourceTable table, List<String> names, SqlDialect dialect, ZoneId zone) {
        return names.stream()
                .flatMap(name -> table.column(name).map(column -> ColumnText.of(column, dialect, zone)).stream())
                .toList();
    }

    /** Returns false after the last range, which has no upper bound. */
    private boolean readNext(RowPace pace) throws SQLException, InterruptedException {
        int limit = STEP * (1 + bounds.size() / STEP);
        Row last = connection.first(query(limit));
        Checksum checksum = last == null
                ? Checksum.EMPTY
                : new Checksum(
                        last.number("n"), last.has("total") ? new BigDecimal(last.text("total")).longValue() : 0);
        checksums.add(checksum);
        pace.throttle(checksum.rows());
        if (last == null || checksum.rows() < limit) {
            return false;
        }
        List<String> bound =
                IntStream.range(0, key.size()).mapToObj(i -> last.text("t" + i)).toList();
        if (!bounds.isEmpty() && bound.equals(bounds.get(bounds.size() - 1))) {
            throw new SQLException("a key has no exact text, so the ranges do not advance");
        }
        bounds.add(bound);
        return true;
    }

    /** The innermost query only follows the index, so that no row beyond the limit is hashed. The second limit keeps MySQL from merging the queries. */
    private String query(int limit) {
        String lastFirst =
                IntStream.range(0, key.size()).mapToObj(i -> "k" + i + " DESC").collect(Collectors.joining(", "));
        List<String> outer = new ArrayList<>();
        List<String> inner = new ArrayList<>();
        for (int i = 0; i < key.size(); i++) {
            outer.add("t" + i);
            inner.add(key.get(i).name() + " AS k" + i + ", " + text(key.get(i)) + " AS t" + i);
        }
        return ("SELECT COUNT(*) OVER () AS n, SUM(h) OVER () AS total, %s FROM (SELECT %s, %s AS h"
                        + " FROM (SELECT %s FROM %s%s ORDER BY %s LIMIT %8$s) r LIMIT %8$s) hashed ORDER BY %9$s LIMIT 1")
                .formatted(
                        String.join(", ", outer),
                        String.join(", ", inner),
                        hashSql(),
                        String.join(", ", names(columns)),
                        table.sqlName(),
                        bounds.isEmpty() ? "" : " WHERE " + above(bounds.size() - 1),
                        String.join(", ", names(key)),
                        limit,
                        lastFirst);
    }

    private String text(ColumnText column) {
        return dialect == SqlDialect.POSTGRES
                ? "(" + column.sql() + ") COLLATE \"C\""
                : "CONVERT(" + column.sql() + " USING utf8mb4)";
    }

    /** A text that is NULL makes the hash NULL, so that the sum differs. */
    private String hashSql() {
        boolean isPostgres = dialect == SqlDialect.POSTGRES;
        String field = isPostgres
                ? "CASE num_nulls(%s) WHEN 1 THEN '|n' ELSE replace(%s, '|', '||') || '|;' END"
                : "IF(%s IS NULL, '|n', CONCAT(REPLACE(%s, '|', '||'), '|;'))";
        List<String> fields = columns.stream()
                .map(column -> field.formatted(column.name(), text(column)))
                .toList();
        return isPostgres
                ? "('x' || left(encode(sha256(convert_to(" + String.join(" || ", fields)
                        + ", 'UTF8')), 'hex'), 15))::bit(60)::bigint"
                : "CAST(CONV(LEFT(SHA2(CONCAT(" + String.join(", ", fields) + "), 256), 15), 16, 10) AS UNSIGNED)";
    }

    /** The same as {@link #hashSql}, for a row of the topic. */
    long hash(byte[] json) {
        JsonNode row = Json.exactTree(json);
        StringBuilder fields = new StringBuilder();
        for (ColumnText column : columns) {
            JsonNode value = row.path(column.column().name());
            if (value.isNull() || value.isMissingNode()) {
                fields.append("|n");
            } else {
                String text = column.text(value);
                fields.append(text == null ? "|?" : text.replace("|", "||") + "|;");
            }
        }
        return ByteBuffer.wrap(digest.digest(fields.toString().getBytes(StandardCharsets.UTF_8)))
                        .getLong()
                >>> 4;
    }

    List<Checksum> checksums() {
        return Collections.unmodifiableList(checksums);
    }

    /** The index of the range that a key of the topic is taken to be in. */
    int rangeOf(byte[] json) {
        JsonNode values = Json.exactTree(json);
        List<String> texts = key.stream()
                .map(part -> Objects.requireNonNullElse(
                        part.text(values.path(part.column().name())), ""))
                .toList();
        int found = Collections.binarySearch(bounds, texts, this::compare);
        return found >= 0 ? found : -found - 1;
    }

    private int compare(List<String> one, List<String> other) {
        int order = 0;
        for (int i = 0; order == 0 && i < key.size(); i++) {
            order = compare(key.get(i), one.get(i), other.get(i));
        }
        return order;
    }

    private static int compare(ColumnText column, String one, String other) {
        try {
            return column.isNumber() ? new BigDecimal(one).compareTo(new BigDecimal(other)) : one.compareTo(other);
        } catch (NumberFormatException e) {
            return one.compareTo(other); // NaN
        }
    }

    /**
     * Conditions in SQL that together select the rows of some ranges.
     *
     * @param maxRows how many each selects at most, unless one range has more
     */
    List<String> conditions(BitSet ranges, long maxRows) {
        List<String> conditions = new ArrayList<>();
        BitSet batch = new BitSet();
        long rows = 0;
        for (int range : ranges.stream().toArray()) {
            long more = checksums.get(range).rows();
            if (!batch.isEmpty() && (rows + more > maxRows || batch.cardinality() == MAX_RANGES_PER_QUERY)) {
                conditions.add(condition(batch));
                batch.clear();
                rows = 0;
            }
            batch.set(range);
            rows += more;
        }
        conditions.add(condition(batch));
        return conditions;
    }

    private String condition(BitSet ranges) {
        List<String> spans = new ArrayList<>();
        for (int first = ranges.nextSetBit(0); first >= 0; first = ranges.nextSetBit(ranges.nextClearBit(first))) {
            int last = ranges.nextClearBit(first) - 1;
            spans.add("(" + (first == 0 ? "1 = 1" : above(first - 1))
                    + (last == bounds.size() ? "" : " AND " + atMost(last)) + ")");
        }
        return String.join(" OR ", spans);
    }

    /** PostgreSQL starts an index scan at a row value; MySQL and MariaDB need the comparison spelled out. */
    private String above(int bound) {
        return dialect == SqlDialect.POSTGRES
                ? "(" + String.join(", ", names(key)) + ") > (" + String.join(", ", literals(bound)) + ")"
                : CopyByKey.after(names(key), literals(bound));
    }

    private String atMost(int bound) {
        return key.get(0).name() + " <= " + literals(bound).get(0) + " AND NOT (" + above(bound) + ")";
    }

    private List<String> literals(int bound) {
        return IntStream.range(0, key.size())
                .mapToObj(i -> Objects.requireNonNull(
                        key.get(i).literal(bounds.get(bound).get(i))))
                .toList();
    }

    private static List<String> names(List<ColumnText> columns) {
        return columns.stream().map(ColumnText::name).toList();
    }
}
