package io.millrace.planner.postgres.syntax;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A statement that contains expressions or types, or one that is passed on word by word. */
public sealed interface Statement {
    /** One that ends with a query. */
    sealed interface WithQuery extends Statement {
        Query query();
    }

    /** @param verb the words before the name, such as {@code CREATE TABLE IF NOT EXISTS} */
    record CreateTable(
            String verb,
            List<String> path,
            List<Column> columns,
            List<String> key,
            @Nullable Watermark watermark,
            List<String> partitionColumns,
            Map<String, String> options)
            implements Statement {}

    /**
     * @param type null if it is that of the expression
     * @param metadata the clause {@code METADATA}, in Flink's syntax; empty if there is none
     */
    record Column(
            Span at,
            String name,
            @Nullable TypeName type,
            boolean isNotNull,
            @Nullable Expr computed,
            String metadata) {}

    record Watermark(Span at, String column, Expr value) {}

    /** A view, a materialized view, or {@code CREATE TABLE … AS}. */
    record CreateAs(
            Span at,
            String verb,
            List<String> path,
            List<String> columns,
            List<String> key,
            Map<String, String> options,
            Query query)
            implements WithQuery {
        public boolean isStored() {
            return verb.contains("MATERIALIZED") || verb.contains("TABLE");
        }
    }

    /**
     * @param names empty for a parameter without one
     * @param body null unless it is one expression
     */
    record CreateFunction(
            Span at,
            String name,
            boolean replaces,
            List<String> names,
            List<TypeName> types,
            TypeName result,
            boolean isStrict,
            @Nullable Expr body,
            FunctionQuery query)
            implements Statement {
        /** Whether its body is checked only where it is called, because it can depend on the caller. */
        public boolean needsCaller() {
            return body == null
                    || !query.isPlain()
                    || query.needsReader()
                    || types.stream().anyMatch(type -> type.name().startsWith("any"));
        }
    }

    record CreateModel(
            String verb, List<String> path, List<Column> input, List<Column> output, Map<String, String> options)
            implements Statement {}

    /** @param onConflict the word after {@code ON CONFLICT DO}; empty without that clause */
    record Insert(Span at, List<String> path, List<String> columns, Query query, String onConflict)
            implements WithQuery {}

    /** @param prefix empty, or {@code EXPLAIN} */
    record Select(String prefix, Query query) implements WithQuery {}

    /** One that means the same in both dialects, apart from the quotes and the case of names. */
    record Words(List<Token> tokens) implements Statement {}
}
