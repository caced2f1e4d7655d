package io.millrace.planner.postgres.syntax;

import io.millrace.planner.postgres.lexer.Span;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A column of a {@link TableDefinition}. Only the parsers and the actions of {@code ALTER TABLE} change it. */
public final class ColumnDefinition {
    final Span at;
    String name;
    /** Empty if it is that of the expression. */
    Clause type = Clause.NONE;

    Clause computed = Clause.NONE;
    Clause metadata = Clause.NONE;
    Clause defaultValue = Clause.NONE;
    boolean isNotNull;
    boolean saysNull;
    /** Of an identity or serial column. */
    @Nullable
    SequenceOptions sequence;

    boolean isAlwaysGenerated;

    @Nullable
    String formerName;

    Clause conversion = Clause.NONE;

    ColumnDefinition(Span at, String name) {
        this.at = at;
        this.name = name;
        this.formerName = name;
    }

    public String name() {
        return name;
    }

    public Clause type() {
        return type;
    }

    public Clause computed() {
        return computed;
    }

    public Clause defaultValue() {
        return defaultValue;
    }

    /** The sequence of an identity or serial column, with its name. */
    public Optional<SequenceOptions> sequence() {
        return Optional.ofNullable(sequence)
                .map(own -> SequenceOptions.ofType(type.type()).with(own).checked(at));
    }

    public boolean isAlwaysGenerated() {
        return sequence != null && isAlwaysGenerated;
    }

    /** Its name before the table was altered; null if it was added. */
    public @Nullable String formerName() {
        return formerName;
    }

    /** What gives its value from a row as it was before the table was altered; empty if nothing does. */
    public Clause conversion() {
        return conversion;
    }

    Statement.Column declared() {
        return new Statement.Column(
                at,
                name,
                type.isEmpty() ? null : type.type(),
                isNotNull || sequence().isPresent(),
                saysNull,
                computed.isEmpty() ? null : computed.expression(),
                metadata.isEmpty() ? null : TableParser.metadata(new Tokens(metadata.tokens()), name));
    }

    /** @param usualSequence the name that its sequence has unless another is written */
    Clause clause(String usualSequence) {
        Clause all = Clause.of(Clause.quoted(name), at)
                .then(type)
                .then(metadata)
                .then(isNotNull ? "not null" : saysNull ? "null" : "");
        if (!computed.isEmpty()) {
            return all.then(type.isEmpty() ? "as (" : "generated always as (")
                    .then(computed)
                    .then(")");
        } else if (sequence != null) {
            String options = (usualSequence.equals(sequence.name())
                            ? new SequenceOptions(null, sequence.numbers(), null)
                            : sequence)
                    .sql();
            return all.then("generated " + (isAlwaysGenerated ? "always" : "by default") + " as identity"
                    + (options.isEmpty() ? "" : " (" + options + ")"));
        }
        return defaultValue.isEmpty() ? all : all.then("default").then(defaultValue);
    }
}
