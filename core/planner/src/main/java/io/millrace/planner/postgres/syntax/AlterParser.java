package io.millrace.planner.postgres.syntax;

import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.lexer.Token;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses the actions of {@code ALTER TABLE}. */
final class AlterParser {
    private final Tokens in;
    private final TableParser parts;
    private final List<Consumer<TableDefinition>> actions = new ArrayList<>();

    AlterParser(Tokens in) {
        this.in = in;
        this.parts = new TableParser(in);
    }

    /** Reads what follows the two words. Null for {@code RENAME TO}, and for the actions that only Flink has. */
    @Nullable
    SchemaStatement statement() {
        boolean isConditional = in.accept("if", "exists");
        var unused = in.accept("only");
        Span at = in.peek().at();
        String table = TableDefinition.nameOf(in.path());
        boolean setsOptions = in.isAny("set", "reset") && in.peek(2).kind() == Token.Kind.STRING;
        if (setsOptions
                || in.is("rename", "to")
                || Stream.of("(", "primary", "watermark", "distribution", "partition")
                        .anyMatch(word -> in.is("drop", word))) {
            return null;
        }
        do {
            action();
        } while (in.accept(","));
        return actions.isEmpty()
                ? new SchemaStatement.NoEffect(parts.notices)
                : new SchemaStatement.AlterTable(
                        at,
                        table,
                        isConditional,
                        null,
                        changed -> actions.forEach(each -> each.accept(changed)),
                        parts.notices);
    }

    private void action() {
        in.refuse("attach", "ATTACH PARTITION", TableParser.PARTITIONS);
        if (in.is("enable", "row") || in.is("force", "row")) {
            throw in.peek()
                    .at()
                    .unsupported(
                            "This form of row-level security",
                            "Write ENABLE ROW LEVEL SECURITY as a statement of its own. Operators always read all rows.");
        } else if (in.accept("add")) {
            add();
        } else if (in.accept("drop")) {
            drop();
        } else if (in.accept("rename")) {
            rename();
        } else if (in.accept("validate", "constraint")) {
            Token name = name();
            actions.add(table -> replace(table, name, TableConstraint::validated));
        } else if (in.accept("alter")) {
            var unused = in.accept("column");
            Token name = name();
            BiConsumer<TableDefinition, ColumnDefinition> change = ofColumn(name.at());
            actions.add(table -> change.accept(table, table.column(name.value(), name.at())));
        } else if (in.isAny("owner", "replica", "cluster", "disable", "reset")
                || in.is("enable", "trigger", "all")
                || Stream.of("(", "logged", "unlogged", "tablespace", "without").anyMatch(word -> in.is("set", word))) {
            var unused = in.until(Set.of(","));
        } else {
            throw in.unexpected("ADD, DROP, RENAME, ALTER COLUMN or VALIDATE CONSTRAINT");
        }
    }

    private Token name() {
        var unused = in.identifier();
        return in.peek(-1);
    }

    private static void replace(TableDefinition table, Token name, UnaryOperator<TableConstraint> change) {
        TableConstraint old = table.constraint(name.value(), name.at());
        table.constraints.remove(old);
        table.add(change.apply(old));
    }

    private void add() {
        if (parts.isAtConstraint()) {
            TableConstraint constraint = parts.constraint(parts.constraintName(), null);
            actions.add(table -> {
                constraint.columns().forEach(name -> table.column(name, constraint.at()));
                table.add(constraint);
            });
            return;
        }
        var unused = in.accept("column");
        boolean isConditional = in.accept("if", "not", "exists");
        List<TableConstraint> constraints = new ArrayList<>();
        ColumnDefinition column = parts.column(constraints);
        column.formerName = null;
        column.conversion = column.defaultValue;
        actions.add(table -> {
            if (!isConditional || table.findColumn(column.name).isEmpty()) {
                table.requireNewColumn(column.name, column.at);
                table.add(column);
                constraints.forEach(table::add);
            }
        });
    }

    private void drop() {
        boolean isConstraint = !in.accept("column") && in.accept("constraint");
        boolean isConditional = in.accept("if", "exists");
        Token name = name();
        var unused = in.accept("restrict") || in.accept("cascade");
        actions.add(table -> {
            if (isConstraint
                    && (!isConditional || table.findConstraint(name.value()).isPresent())) {
                table.drop(table.constraint(name.value(), name.at()));
            } else if (!isConstraint
                    && (!isConditional || table.findColumn(name.value()).isPresent())) {
                table.drop(table.column(name.value(), name.at()));
                if (table.columns.stream().allMatch(column -> column.name.equals(TableDefinition.HIDDEN_KEY))) {
                    throw name.at()
                            .unsupported("A table without columns", "Add the new columns first, or drop the table.");
                }
            }
        });
    }

    private void rename() {
        boolean isConstraint = !in.accept("column") && in.accept("constraint");
        Token from = name();
        in.expect("to");
        Token to = name();
        actions.add(table -> {
            if (isConstraint) {
                replace(table, from, old -> old.named(to.value()));
            } else {
                table.requireNewColumn(to.value(), to.at());
                table.rename(table.column(from.value(), from.at()), to.value());
            }
        });
    }

    private BiConsumer<TableDefinition, ColumnDefinition> ofColumn(Span at) {
        if (in.is("set", "default") || in.is("drop", "default")) {
            boolean sets = in.take().is("set");
            in.expect("default");
            Clause value = sets ? parts.expression() : Clause.NONE;
            return (table, column) -> {
                column.defaultValue = value;
                column.sequence = null;
            };
        } else if (in.accept("set", "not", "null")) {
            return (table, column) -> column.isNotNull = true;
        } else if (in.accept("drop", "not", "null")) {
            return (table, column) -> {
                if (table.key().contains(column.name) || column.sequence != null) {
                    throw at.error(
                            "Column '" + column.name + "' is in the primary key, or is an identity column", null);
                }
                column.isNotNull = false;
            };
        } else if (in.accept("type") || in.accept("set", "data", "type")) {
            Clause type = parts.collatedType(parts.type());
            Clause using = in.accept("using") ? parts.expression() : Clause.NONE;
            return (table, column) -> {
                column.type = type;
                column.conversion = using.isEmpty() ? Clause.of(Clause.quoted(column.name), at) : using;
            };
        } else if (in.is("reset")
                || Stream.of("(", "statistics", "storage", "compression").anyMatch(word -> in.is("set", word))) {
            var unused = in.until(Set.of(","));
            return (table, column) -> {};
        }
        return ofIdentity(at);
    }

    private BiConsumer<TableDefinition, ColumnDefinition> ofIdentity(Span at) {
        if (in.accept("add")) {
            boolean isAlways = parts.isAlways();
            SequenceOptions options = parts.identity();
            return (table, column) -> {
                if (column.sequence != null || !column.defaultValue.isEmpty()) {
                    throw at.error("Column '" + column.name + "' already has a default or a generated value", null);
                }
                column.sequence = options;
                column.isAlwaysGenerated = isAlways;
                column.isNotNull = true;
                table.nameSequence(column);
            };
        } else if (in.accept("drop", "identity")) {
            var unused = in.accept("if", "exists");
            return (table, column) -> column.sequence = null;
        } else if (!in.accept("set") && !in.is("restart")) {
            throw in.unexpected("SET, DROP, TYPE, ADD GENERATED or RESTART");
        }
        Optional<Boolean> isAlways = in.is("generated") ? Optional.of(parts.isAlways()) : Optional.empty();
        SequenceOptions options = SequenceOptions.parse(in);
        return (table, column) -> {
            if (column.sequence == null) {
                throw at.error("Column '" + column.name + "' is not an identity column", null);
            }
            column.sequence = column.sequence.with(options);
            column.isAlwaysGenerated = isAlways.orElse(column.isAlwaysGenerated);
        };
    }
}
