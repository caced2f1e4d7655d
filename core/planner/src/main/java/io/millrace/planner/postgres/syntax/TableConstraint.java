package io.millrace.planner.postgres.syntax;

import io.millrace.planner.postgres.lexer.Span;
import java.util.List;
import java.util.stream.Stream;

/**
 * A constraint, or a unique index.
 *
 * @param name empty until its table has given it one
 * @param keys columns; for UNIQUE also expressions
 * @param condition that of a CHECK, or of a partial index
 * @param target what follows {@code REFERENCES}
 * @param isValid false if the rows that existed before it need not meet it
 */
public record TableConstraint(
        Span at, String name, Kind kind, List<Clause> keys, Clause condition, Clause target, boolean isValid) {
    public enum Kind {
        PRIMARY_KEY("pkey"),
        UNIQUE("key"),
        UNIQUE_NULLS_NOT_DISTINCT("key"),
        CHECK("check"),
        FOREIGN_KEY("fkey");

        final String suffix;

        Kind(String suffix) {
            this.suffix = suffix;
        }

        public boolean isUnique() {
            return this == UNIQUE || this == UNIQUE_NULLS_NOT_DISTINCT;
        }
    }

    public List<String> columns() {
        return Stream.concat(keys.stream(), Stream.of(condition))
                .flatMap(part -> part.columns().stream())
                .distinct()
                .toList();
    }

    /** Of a foreign key. */
    public Reference reference() {
        Tokens in = new Tokens(target.tokens());
        Reference reference = Reference.parse(in);
        if (!in.isAtEnd()) {
            throw in.unexpected("the end of the foreign key");
        }
        return reference;
    }

    TableConstraint named(String other) {
        return new TableConstraint(at, other, kind, keys, condition, target, isValid);
    }

    TableConstraint validated() {
        return new TableConstraint(at, name, kind, keys, condition, target, true);
    }

    TableConstraint withColumnRenamed(String from, String to) {
        return new TableConstraint(
                at,
                name,
                kind,
                keys.stream().map(key -> key.renamed(from, to)).toList(),
                condition.renamed(from, to),
                target,
                isValid);
    }

    Clause clause() {
        Clause all = Clause.of(
                        "constraint " + Clause.quoted(name) + " " + kind.name().replace('_', ' ') + " (", at)
                .then(kind == Kind.CHECK ? condition : Clause.joined(keys))
                .then(")");
        if (kind == Kind.FOREIGN_KEY) {
            return all.then("references").then(target).then(isValid ? "" : "not valid");
        }
        return kind.isUnique() && !condition.isEmpty()
                ? all.then("where").then(condition)
                : all.then(isValid ? "" : "not valid");
    }
}
