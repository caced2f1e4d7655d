package io.millrace.planner.postgres.syntax;

import io.millrace.planner.postgres.lexer.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * An ordered index, as {@code CREATE INDEX} defines it.
 *
 * @param name empty if none is written
 */
public record IndexDefinition(Span at, String name, String table, List<Key> keys, boolean isConditional) {
    public record Key(Clause value, boolean isDescending) {
        /** Empty for any other expression. */
        public Optional<String> column() {
            return value.expression() instanceof Expr.Name name
                    ? Optional.of(name.parts().get(name.parts().size() - 1))
                    : Optional.empty();
        }

        private String label() {
            Key plain = new Key(value.withoutCollation(), isDescending);
            return plain.column().orElse(plain.value.expression() instanceof Expr.Call call ? call.name() : "expr");
        }
    }

    /** With the name that PostgreSQL chooses, unless it has one. */
    public IndexDefinition named(Predicate<String> isTaken) {
        String stem = keys.stream()
                .map(Key::label)
                .collect(Collectors.joining("_", table.substring(table.indexOf('.') + 1) + "_", "_idx"));
        String free = name.isEmpty() ? stem : name;
        for (int n = 1; name.isEmpty() && isTaken.test(free); n++) {
            free = stem + n;
        }
        return renamed(free);
    }

    public IndexDefinition renamed(String other) {
        return new IndexDefinition(at, other, table, keys, isConditional);
    }

    public IndexDefinition on(String other) {
        return new IndexDefinition(at, name, other, keys, isConditional);
    }

    /** With the schema of its table. */
    public String qualifiedName() {
        return table.substring(0, table.indexOf('.') + 1) + name;
    }

    /**
     * After {@code ALTER TABLE}; empty if that has dropped one of its columns.
     *
     * @param columns the new name of each that is left, by its old one
     */
    public Optional<IndexDefinition> following(Map<String, String> columns) {
        List<Key> kept = new ArrayList<>();
        for (Key key : keys) {
            Clause value = key.value;
            for (String column : key.value.columns()) {
                String now = columns.get(column);
                if (now == null) {
                    return Optional.empty();
                }
                value = now.equals(column) ? value : value.renamed(column, now);
            }
            kept.add(new Key(value, key.isDescending));
        }
        return Optional.of(new IndexDefinition(at, name, table, kept, isConditional));
    }

    public String sql() {
        return keys.stream()
                .map(key -> key.value.sql() + (key.isDescending ? " DESC" : ""))
                .collect(Collectors.joining(
                        ", ", "CREATE INDEX " + Clause.quoted(name) + " ON " + Clause.path(table) + " (", ")"));
    }
}
