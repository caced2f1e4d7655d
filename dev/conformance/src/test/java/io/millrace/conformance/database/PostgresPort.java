package io.millrace.conformance.database;

import io.millrace.planner.ReadDefinitions;
import io.millrace.planner.postgres.lexer.Lexer;
import io.millrace.planner.postgres.syntax.TypeDefinition;
import io.millrace.planner.postgres.syntax.TypeParser;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlFile;
import io.millrace.serve.http.HttpAddress;
import io.millrace.serve.rights.UserRights;
import io.millrace.serve.table.NoTopics;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableRecord;
import io.millrace.sql.SqlEndpoint;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.table.Scannable;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.type.JsonValues;
import io.millrace.sql.type.SqlType;
import java.nio.charset.StandardCharsets;
import java.sql.Array;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.flink.types.Row;
import org.jspecify.annotations.Nullable;
import org.postgresql.jdbc.PgResultSet;

/** The SQL port of a project in PostgreSQL's dialect, over served tables in memory, and a JDBC client of it. */
final class PostgresPort implements AutoCloseable {
    private final ReadDefinitions definitions;
    private final ServedTables tables = new ServedTables(new NoTopics());
    private final SqlEndpoint endpoint;
    private final Connection client;

    PostgresPort() throws SQLException {
        this("");
    }

    /** @param locale see {@link PostgresTables#types} */
    PostgresPort(String locale) throws SQLException {
        this(definitions(locale, PostgresTables.FUNCTIONS));
    }

    /** For tests of built-in functions, which those of {@link PostgresTables#FUNCTIONS} overload. */
    static PostgresPort withoutSqlFunctions() throws SQLException {
        return new PostgresPort(definitions("", List.of()));
    }

    private PostgresPort(ReadDefinitions definitions) throws SQLException {
        this.definitions = definitions;
        endpoint = SqlEndpoint.open(HttpAddress.onThisMachine(0), tables, new Project(definitions));

        client = DriverManager.getConnection("jdbc:postgresql://127.0.0.1:" + endpoint.port() + "/millrace?user=test");
        try (Statement statement = client.createStatement()) {
            statement.execute("SET TIME ZONE 'UTC'");
        }
    }

    private static ReadDefinitions definitions(String locale, List<String> functions) {
        Definitions all = new Definitions();
        all.add(
                Script.read(
                        List.of(new SqlFile(
                                "types",
                                String.join(";", PostgresTables.types(locale)) + ";" + String.join(";", functions))),
                        SqlDialect.POSTGRES.asVariables()),
                true);
        return new ReadDefinitions(all, Set.of());
    }

    private String storedType(String name) {
        return definitions
                .types()
                .resolve(((TypeDefinition.Domain) TypeParser.parse(Lexer.statement("CREATE DOMAIN d " + name, 0)))
                        .base())
                .sql();
    }

    /** Replaces a table by one with the final rows. */
    void load(TableData data) {
        String name = data.table().name();
        List<TableColumn> columns = data.table().fields().stream()
                .map(field -> new TableColumn(field.name(), storedType(field.type())))
                .toList();
        tables.remove(name);
        ServedTable table = tables.register(
                data.table().keySize() == 0
                        ? TableDescriptor.appendOnly(name, columns, name)
                        : TableDescriptor.keyed(
                                name,
                                columns,
                                columns.stream()
                                        .limit(data.table().keySize())
                                        .map(TableColumn::name)
                                        .toList(),
                                name));
        for (List<@Nullable Object> values : data.finalRows()) {
            Map<String, @Nullable Object> row = new LinkedHashMap<>();
            for (int i = 0; i < columns.size(); i++) {
                row.put(
                        columns.get(i).name(),
                        values.get(i) instanceof Object[] array ? Arrays.asList(array) : values.get(i));
            }
            byte[] json = JsonValues.write(row).toString().getBytes(StandardCharsets.UTF_8);
            table.apply(new TableRecord(json, json, 0, 0, 0));
        }
    }

    void setZone(String zone) throws SQLException {
        try (Statement statement = client.createStatement()) {
            statement.execute("SET TIME ZONE '" + zone + "'");
        }
    }

    /** @param isDirect false to have DuckDB run even a small plan */
    PostgresResult result(String query, boolean isDirect) throws SQLException {
        try (Statement statement = client.createStatement()) {
            statement.execute("SET millrace.direct_reads = " + (isDirect ? "on" : "off"));
            statement.setEscapeProcessing(false);
            ResultSet result = statement.executeQuery(query);
            ResultSetMetaData header = result.getMetaData();
            List<PostgresResult.Column> columns = new ArrayList<>();
            for (int i = 1; i <= header.getColumnCount(); i++) {
                int oid = result.unwrap(PgResultSet.class).getColumnOID(i);
                columns.add(new PostgresResult.Column(
                        header.getColumnLabel(i),
                        Objects.requireNonNull(SqlType.ofOid(oid)).sqlName(),
                        header.getPrecision(i) == 0 ? PostgresValues.FREE : ""));
            }
            List<Row> rows = new ArrayList<>();
            while (result.next()) {
                Row row = new Row(columns.size());
                for (int i = 0; i < columns.size(); i++) {
                    row.setField(i, value(result, i + 1, columns.get(i).type()));
                }
                rows.add(row);
            }
            return new PostgresResult(columns, rows);
        }
    }

    private static Object[] elements(Array array, String type) throws SQLException {
        List<@Nullable Object> all = new ArrayList<>();
        try (ResultSet rows = array.getResultSet()) {
            while (rows.next()) {
                all.add(value(rows, 2, type));
            }
        }
        return all.toArray();
    }

    private static @Nullable Object value(ResultSet result, int column, String type) throws SQLException {
        Object value = result.getObject(column);
        if (value == null || value instanceof Array) {
            return value instanceof Array array ? elements(array, type.replace("[]", "")) : null;
        }
        return switch (type) {
            case "time without time zone" -> result.getObject(column, LocalTime.class);
            case "date" -> result.getObject(column, LocalDate.class);
            case "timestamp without time zone" -> result.getObject(column, LocalDateTime.class);
            case "timestamp with time zone" ->
                result.getObject(column, OffsetDateTime.class).toInstant();
            case "json", "jsonb", "uuid", "interval", "inet", "cidr" -> result.getString(column);
            default -> value;
        };
    }

    @Override
    public void close() throws SQLException {
        client.close();
        endpoint.close();
    }

    /** It has a dialect, and nothing to write or to compute. */
    private record Project(ReadDefinitions definitions) implements ProjectEdits, ProjectRelations {
        @Override
        public ProjectRelations relations() {
            return this;
        }

        @Override
        public List<Relation> list() {
            return List.of();
        }

        @Override
        public void describe(String name, boolean isRead) {}

        @Override
        public boolean mayRead(String name, UserRights rights) {
            return false;
        }

        @Override
        public Scannable rows(String name, Reader reader) {
            return NONE.rows(name, reader);
        }

        @Override
        public EditableTable table(String name) {
            throw SqlFailure.readOnly("a write");
        }

        @Override
        public void commit(List<TableChanges> changes, Runnable validate, Runnable checkCanceled) {
            throw SqlFailure.readOnly("a write");
        }

        @Override
        public boolean allowsAnonymousDdl() {
            return false;
        }
    }
}
