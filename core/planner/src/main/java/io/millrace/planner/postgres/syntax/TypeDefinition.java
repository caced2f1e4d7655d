package io.millrace.planner.postgres.syntax;

import io.millrace.plan.postgres.collation.Collation;
import io.millrace.planner.postgres.lexer.Span;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A statement that defines a type. A collation counts as one, since it is a part of the type {@code text}. */
public sealed interface TypeDefinition {
    Span at();

    /** With its schema, unless that is {@code public}. */
    String name();

    record Enumeration(Span at, String name, List<String> labels) implements TypeDefinition {}

    /** @param checks conditions on the name {@code value} */
    record Domain(
            Span at,
            String name,
            TypeName base,
            boolean isNotNull,
            @Nullable Expr defaultValue,
            List<Expr> checks) implements TypeDefinition {}

    /** A shell, composite or range type, whose values are carried as text. The fields of a composite one name the columns of a function that returns it. */
    record Opaque(Span at, String name, List<Statement.Column> fields) implements TypeDefinition {}

    record NewCollation(Span at, String name, Collation collation) implements TypeDefinition {}

    /** {@code CREATE COLLATION … FROM}. */
    record CopiedCollation(Span at, String name, String original) implements TypeDefinition {}

    /** {@code ALTER TYPE … ADD VALUE}. Without a neighbor, the label becomes the last one. */
    record AddedLabel(
            Span at,
            String name,
            String label,
            boolean mayExist,
            @Nullable String neighbor,
            boolean isBefore) implements TypeDefinition {}
}
