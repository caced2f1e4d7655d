package io.millrace.planner.postgres.syntax;

import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Span;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A statement that migrations and {@code pg_dump} write around {@code CREATE TABLE}. None of them becomes part of a plan. */
public sealed interface SchemaStatement {
    default List<Notice> notices() {
        return List.of();
    }

    /**
     * {@code ALTER TABLE}, or {@code CREATE UNIQUE INDEX}.
     *
     * @param index null unless it creates one
     * @param change throws a {@link Refusal} if it does not fit the table
     */
    record AlterTable(
            Span at,
            String table,
            boolean isConditional,
            @Nullable IndexDefinition index,
            Consumer<TableDefinition> change,
            List<Notice> notices)
            implements SchemaStatement {
        /** PostgreSQL needs such an index to refresh a materialized view concurrently. */
        public Notice asIndexOfView() {
            return new Notice(
                    at,
                    "A unique index on a materialized view is built, but does not refuse duplicates",
                    "Leave out UNIQUE to accept that without a warning.");
        }
    }

    record CreateIndex(IndexDefinition index, List<Notice> notices) implements SchemaStatement {}

    record CreateSequence(Span at, String name, boolean isConditional, SequenceOptions options)
            implements SchemaStatement {}

    record AlterSequence(Span at, String name, boolean isConditional, SequenceOptions options)
            implements SchemaStatement {}

    /** {@code SELECT setval(…)} with constants. */
    record SetValue(Span at, String name, long value, boolean isUsed) implements SchemaStatement {
        /** The options with which a sequence begins after this value. */
        public SequenceOptions applyTo(SequenceOptions sequence) {
            return sequence.with(
                    SequenceOptions.of(SequenceOptions.Option.RESTART, isUsed ? value + sequence.increment() : value));
        }
    }

    record DropSequences(List<String> names, boolean isConditional) implements SchemaStatement {}

    /** @param names with their schemas */
    record DropIndexes(List<String> names) implements SchemaStatement {
        /** The unique indexes of a table that it names. */
        public List<TableConstraint> of(TableDefinition table) {
            String schema = table.name().substring(0, table.name().lastIndexOf('.') + 1);
            return table.constraints().stream()
                    .filter(each -> each.kind().isUnique() && names.contains(schema + each.name()))
                    .toList();
        }
    }

    /** It concerns only PostgreSQL's storage, owners, comments or session. */
    record NoEffect(List<Notice> notices) implements SchemaStatement {}
}
