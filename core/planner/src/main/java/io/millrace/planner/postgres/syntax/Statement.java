package io.millrace.planner.postgres.syntax;

import io.millrace.planner.postgres.lexer.Span;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A statement of a file or a session. */
public sealed interface Statement {
    /** One that ends with a query. */
    sealed interface WithQuery extends Statement {
        Query query();
    }

    /** The words of a {@code CREATE} besides the kind and the name. */
    record Creation(boolean replaces, boolean isTemporary, boolean ifNotExists) {
        static final Creation PLAIN = new Creation(false, false, false);
    }

    /** @param definition with its constraints and defaults; only a {@linkplain TableDefinition#copy copy} may be altered */
    record CreateTable(
            Span at,
            Creation creation,
            List<String> path,
            List<Column> columns,
            List<String> key,
            @Nullable Watermark watermark,
            List<String> partitionColumns,
            Map<String, String> options,
            TableDefinition definition)
            implements Statement {}

    record DefineType(TypeDefinition definition) implements Statement {}

    /**
     * @param type null if it is that of the expression
     * @param saysNull whether it has the word {@code NULL}, which lets a key column of a served table be NULL
     */
    record Column(
            Span at,
            String name,
            @Nullable TypeName type,
            boolean isNotNull,
            boolean saysNull,
            @Nullable Expr computed,
            @Nullable Metadata metadata) {
        public Column(Span at, String name, TypeName type, boolean isNotNull) {
            this(at, name, type, isNotNull, false, null, null);
        }
    }

    record Metadata(String key, boolean isVirtual) {}

    record Watermark(Span at, String column, Expr value) {}

    /** A view, a materialized view, or {@code CREATE TABLE … AS}. */
    record CreateAs(
            Span at,
            Kind kind,
            Creation creation,
            List<String> path,
            List<String> columns,
            List<String> key,
            Map<String, String> options,
            Query query)
            implements WithQuery {
        public boolean isStored() {
            return kind != Kind.VIEW;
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
            Creation creation, List<String> path, List<Column> input, List<Column> output, Map<String, String> options)
            implements Statement {}

    /** @param onConflict the word after {@code ON CONFLICT DO}; empty without that clause */
    record Insert(Span at, List<String> path, List<String> columns, Query query, String onConflict)
            implements WithQuery {}

    /** A query, or the {@code EXPLAIN} of one. */
    record Select(boolean isExplained, Query query) implements WithQuery {}

    /** {@code CREATE FUNCTION name AS 'class'}. */
    record CreateJavaFunction(
            Creation creation, boolean isSystem, List<String> path, String className, List<String> jars)
            implements Statement {}

    record CreateCatalog(Creation creation, String name, Map<String, String> options) implements Statement {}

    record CreateDatabase(Creation creation, List<String> path, Map<String, String> options) implements Statement {}

    record Drop(Kind kind, boolean isTemporary, boolean ifExists, List<List<String>> paths, boolean cascades)
            implements Statement {}

    /** @param kind a catalog or a database */
    record Use(Kind kind, List<String> path) implements Statement {}

    record AddJar(String path) implements Statement {}

    /** @param database empty for the current one */
    record Show(Kind kind, boolean isOnlyUsers, List<String> database) implements Statement {}

    record ShowCreate(Span at, List<String> path) implements Statement {}

    record Describe(Span at, List<String> path) implements Statement {}

    /** {@code SET} or {@code RESET}, which both dialects write alike. */
    record Setting() implements Statement {}

    /** What a statement is about. */
    enum Kind {
        TABLE,
        VIEW,
        MATERIALIZED_VIEW,
        FUNCTION,
        SYSTEM_FUNCTION,
        MODEL,
        DATABASE,
        CATALOG
    }
}
