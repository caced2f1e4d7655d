package io.millrace.conformance.database;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.Json;
import io.millrace.testkit.PostgresServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;

/** A real PostgreSQL, whose answers are the right ones for its dialect. */
final class PostgresReference implements AutoCloseable {
    private static final String FUNCTIONS = """
            CREATE FUNCTION answer(query text) RETURNS json LANGUAGE plpgsql AS $$
            DECLARE names json; types json; list text; rows json;
            BEGIN
              EXECUTE 'CREATE TEMP VIEW asked AS ' || query;
              SELECT json_agg(attname ORDER BY attnum), json_agg(format_type(atttypid, NULL) ORDER BY attnum),
                     string_agg(quote_ident(attname) || CASE WHEN format_type(atttypid, NULL) LIKE 'json%[]' THEN '::text[]'
                       WHEN format_type(atttypid, NULL) LIKE 'json%' THEN '::text' ELSE '' END, ', ' ORDER BY attnum)
                INTO names, types, list FROM pg_attribute WHERE attrelid = 'asked'::regclass AND attnum > 0;
              EXECUTE 'SELECT coalesce(json_agg(json_build_array(' || list || ')), ''[]'') FROM asked' INTO rows;
              DROP VIEW asked;
              RETURN json_build_object('names', names, 'types', types, 'rows', rows);
            EXCEPTION WHEN OTHERS THEN RETURN json_build_object('error', SQLERRM);
            END $$;
            CREATE FUNCTION answer_by_row(expression text) RETURNS json LANGUAGE plpgsql AS $$
            DECLARE shape json := answer('SELECT ' || expression || ' FROM v WHERE false'); rows json[] := '{}'; n int; one json;
              suffix text := CASE WHEN shape -> 'types' ->> 0 LIKE 'json%' THEN '::text' ELSE '' END;
            BEGIN
              FOR n IN SELECT id FROM v ORDER BY id LOOP
                BEGIN
                  EXECUTE 'SELECT json_build_array((' || expression || ')' || suffix || ') FROM v WHERE id = ' || n INTO one;
                EXCEPTION WHEN OTHERS THEN one := to_json(SQLERRM);
                END;
                rows := array_append(rows, one);
              END LOOP;
              RETURN json_build_object('error', shape -> 'error', 'names', shape -> 'names', 'types', shape -> 'types', 'rows', rows);
            END $$""";

    private final PostgresServer server;

    private final String textCollation;

    PostgresReference() throws Exception {
        this("");
    }

    /** @param locale its default collation of ICU; empty for the order of code points */
    PostgresReference(String locale) throws Exception {
        String[] settings = {"jit=off", "client_min_messages=error"};
        server = locale.isEmpty() ? PostgresServer.start(settings) : PostgresServer.startWithIcu(locale, settings);
        textCollation = locale.isEmpty() ? " COLLATE \"C.utf8\"" : "";
        server.execute(FUNCTIONS + "; CREATE EXTENSION citext; CREATE EXTENSION pgcrypto; "
                + String.join("; ", PostgresTables.TYPES));
    }

    /** Replaces the functions of {@link PostgresTables#FUNCTIONS}, whose tables must exist. */
    void defineFunctions() throws Exception {
        server.execute("DROP TYPE IF EXISTS span CASCADE; "
                + String.join("; ", PostgresTables.FUNCTIONS).replace("CREATE FUNCTION", "CREATE OR REPLACE FUNCTION"));
    }

    /** It has the function {@code answer}, which gives one of the {@link #answers}. */
    Connection connect() throws SQLException {
        return DriverManager.getConnection(server.jdbcUrl(), PostgresServer.USER, "");
    }

    /** Replaces tables by ones with the final rows. Their text has a collation that knows the case of all letters. */
    void load(List<TableData> tables) throws Exception {
        server.execute(tables.stream().map(this::replacing).collect(Collectors.joining("; ")));
    }

    private String replacing(TableData data) {
        String name = data.table().name();
        String rows = data.finalRows().stream()
                .map(row -> row.stream().map(PostgresValues::literal).collect(Collectors.joining(", ", "(", ")")))
                .collect(Collectors.joining(", "));
        return "DROP TABLE IF EXISTS " + name + " CASCADE; "
                + data.table().stored().replaceAll(" text([,)])", " text" + textCollation + "$1")
                + (rows.isEmpty() ? "" : "; INSERT INTO " + name + " VALUES " + rows);
    }

    /** For each query: the {@code names} and {@code types} of its columns and its {@code rows}, or an {@code error}. */
    JsonNode answers(List<String> queries, String zone) throws Exception {
        return ask("answer", queries, zone);
    }

    /** The same for expressions over the table {@code v}. A row that fails is its message. */
    JsonNode answersByRow(List<String> expressions, String zone) throws Exception {
        return ask("answer_by_row", expressions, zone);
    }

    private JsonNode ask(String function, List<String> texts, String zone) throws Exception {
        String calls = texts.stream()
                .map(text -> function + "(" + PostgresValues.literal(text) + ")")
                .collect(Collectors.joining(", "));
        String json = server.execute("SET TIME ZONE '" + zone + "'; SELECT to_json(ARRAY[" + calls + "])");
        return Json.mapper()
                .reader()
                .with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                .readTree(json);
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
