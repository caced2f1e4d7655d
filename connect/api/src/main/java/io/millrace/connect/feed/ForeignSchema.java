package io.millrace.connect.feed;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The tables of a database. Types and expressions are in PostgreSQL's dialect.
 *
 * @param types those that have to be defined, each after those that it needs
 */
public record ForeignSchema(List<Type> types, List<Table> tables) {
    /** @param schema its name in the project */
    public record Type(String schema, String statement) {}

    /**
     * A table.
     *
     * @param schema its name in the database
     * @param key empty if it has none
     * @param options what selects it on its server
     */
    public record Table(
            String schema, String name, List<Column> columns, List<String> key, Map<String, String> options) {}

    /** @param generated the expression of a column that the database's log lacks */
    public record Column(String name, String type, @Nullable String generated) {}

    /**
     * @param zone the time zone in which the database evaluates them
     * @param settings those of the application, such as {@code app.currency}, that a new session has
     */
    public record Views(List<View> views, List<Routine> functions, String zone, Map<String, String> settings) {
        public Views(List<View> views, List<Routine> functions, String zone) {
            this(views, functions, zone, Map.of());
        }
    }

    /**
     * @param calls the ids of the {@link Routine}s in its query
     * @param reads the relations in it, each as schema, dot and name
     * @param indexes the statements that create its indexes, without {@code UNIQUE}
     */
    public record View(
            String schema,
            String name,
            String query,
            List<String> calls,
            List<String> reads,
            boolean isMaterialized,
            List<String> indexes) {
        /** A view that is not materialized. */
        public View(String schema, String name, String query, List<String> calls, List<String> reads) {
            this(schema, name, query, calls, reads, false, List.of());
        }
    }

    /**
     * A function that is not built into the database.
     *
     * @param head its {@code CREATE FUNCTION}, up to the body
     * @param body a query, or the text in another language
     * @param language {@link #SQL}, or what it is otherwise, for people
     * @param parameterTypes those of its inputs
     */
    public record Routine(
            String id,
            String schema,
            String name,
            String head,
            String body,
            String language,
            List<String> parameterTypes,
            boolean returnsRows,
            List<String> calls) {
        public static final String SQL = "sql";

        /**
         * For a source that knows only the whole definition, which then is the head.
         *
         * @param statement null unless it is written in SQL
         */
        public Routine(
                String id,
                String schema,
                String name,
                @Nullable String statement,
                String language,
                List<String> calls) {
            this(
                    id,
                    schema,
                    name,
                    statement == null ? "" : statement,
                    "",
                    statement == null ? language : SQL,
                    List.of(),
                    false,
                    calls);
        }

        /** Its definition; null unless it is written in SQL. */
        public @Nullable String statement() {
            return isSql() ? statementWith(body.strip()) : null;
        }

        /** Its definition with a query as the body; only the head if that is empty. */
        public String statementWith(String query) {
            if (query.isEmpty()) {
                return head;
            }
            return head + " AS "
                    + (query.contains("$$") ? "'" + query.replace("'", "''") + "'" : "$$\n" + query + "\n$$");
        }

        public boolean isSql() {
            return language.equals(SQL);
        }
    }
}
