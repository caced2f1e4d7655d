package io.millrace.serve.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.serve.table.JsonBytes;
import io.millrace.serve.table.KeySpelling;
import io.millrace.serve.table.RowFields;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.StoredRow;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Finds the rows of keys in one table, and writes them with their age. */
final class FeatureLookup {
    private final ServedTable table;
    private final Predicate<byte[]> isVisible;
    private final UnaryOperator<byte[]> shown;
    private final FeatureRequest.Wanted wanted;
    private final List<String> keyFields;
    private final List<String> columns;
    private final RowFields values;
    private final @Nullable RowFields time;

    FeatureLookup(VisibleRows visible, FeatureRequest.Wanted wanted) {
        this.table = visible.table();
        this.isVisible = visible.matcher();
        this.shown = table.forHttp();
        this.wanted = wanted;
        TableDescriptor described = table.descriptor();
        if (described.visibleKey().isEmpty()) {
            throw new ApiException(
                    404,
                    "no_primary_key",
                    "Table '" + name() + "' has no primary key: its rows cannot be looked up.",
                    "Filter instead with GET /api/tables/" + name()
                            + "?COLUMN=…, or declare it with PRIMARY KEY (…) NOT ENFORCED.");
        }
        this.keyFields = wanted.key().isEmpty() ? described.primaryKey() : wanted.key();
        if (keyFields.size() != described.primaryKey().size()) {
            throw new ApiException(
                    400,
                    "malformed_key",
                    "The key of '" + name() + "' is " + described.primaryKey() + ".",
                    "Name a field for each of these in 'key'.");
        }
        this.columns = wanted.columns().stream()
                .distinct()
                .map(name -> column(name).name())
                .toList();
        this.values = new RowFields(columns);
        String timeColumn = wanted.timeColumn();
        if (timeColumn != null && !column(timeColumn).kind().isTimestamp()) {
            throw new ApiException(
                    400,
                    "malformed_body",
                    "Column '" + timeColumn + "' of '" + name() + "' is not a timestamp.",
                    "Without 'timeColumn', the age counts from when the row was written.");
        }
        this.time = timeColumn == null ? null : new RowFields(List.of(timeColumn));
    }

    ServedTable table() {
        return table;
    }

    String name() {
        return wanted.name();
    }

    private TableColumn column(String name) {
        TableColumn column = table.descriptor().column(name);
        if (column == null) {
            List<String> names =
                    table.descriptor().columns().stream().map(TableColumn::name).toList();
            throw ApiException.unknown("column", name, names, "GET /api/tables lists the columns of '" + name() + "'.");
        }
        return column;
    }

    /** For each table the row of each key, or null; no epoch arrives in between. */
    static List<List<@Nullable StoredRow>> findAtOnce(List<FeatureLookup> lookups, JsonNode keys) {
        List<List<@Nullable StoredRow>> rows = new ArrayList<>();
        Map<String, TableMoment> moments =
                ServedTable.moments(lookups.stream().map(FeatureLookup::table).toList());
        lookups.forEach(lookup -> rows.add(lookup.find(
                Objects.requireNonNull(moments.get(lookup.table.descriptor().name())), keys)));
        return rows;
    }

    private List<@Nullable StoredRow> find(TableMoment moment, JsonNode keys) {
        List<@Nullable StoredRow> rows = new ArrayList<>();
        for (JsonNode key : keys) {
            List<String> parts = new ArrayList<>();
            for (String field : keyFields) {
                JsonNode value = key.path(field);
                if (!value.isValueNode()) {
                    throw new ApiException(
                            400,
                            "malformed_key",
                            "keys[" + rows.size() + "] has no value for '" + field + "'.",
                            "For table '" + name() + "' each key is an object with " + keyFields + ".");
                }
                if (!value.isNull()) {
                    parts.add(value.asText());
                }
            }
            rows.add(
                    parts.size() == keyFields.size()
                            ? KeySpelling.find(table.descriptor(), parts, moment::get, moment::query)
                            : null);
        }
        return rows;
    }

    void write(@Nullable StoredRow row, long nowMillis, JsonBytes json) throws IOException {
        if (row == null || !isVisible.test(row.json())) {
            json.ascii("{\"status\":\"missing\",\"ageMillis\":null,\"values\":null}");
            return;
        }
        Long age = ageMillis(row, nowMillis);
        if (Objects.requireNonNullElse(age, Long.MAX_VALUE) > wanted.maxAgeMillis()) {
            json.ascii("{\"status\":\"expired\",\"ageMillis\":" + age + ",\"values\":null}");
            return;
        }
        json.ascii("{\"status\":\"present\",\"ageMillis\":" + age + ",\"values\":");
        byte[] all = shown.apply(row.json());
        json.raw(columns.isEmpty() ? all : values.project(all)).ascii("}");
    }

    /** Null if the time column has no time. */
    private @Nullable Long ageMillis(StoredRow row, long nowMillis) throws IOException {
        if (time == null) {
            return Math.max(0, nowMillis - row.timestampMillis());
        }
        String text = Objects.requireNonNullElse(time.texts(row.json())[0], "");
        try {
            return nowMillis
                    - Instant.parse(text.endsWith("Z") ? text : text + "Z").toEpochMilli();
        } catch (DateTimeParseException e) {
            return null;
        }
    }
}
