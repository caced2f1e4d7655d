package io.millrace.planner.postgres.syntax;

import io.millrace.planner.postgres.lexer.Lexer;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.lexer.Token;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses a {@link SchemaStatement}, and refuses procedural code by name. */
public final class SchemaParser {
    static final String NO_PROCEDURES =
            "Millrace does not replace the application's database. Keep this code there, or compute its result with a view.";
    private static final Set<String> DUMP_SETTINGS = Set.of(
            "statement_timeout",
            "lock_timeout",
            "idle_in_transaction_session_timeout",
            "transaction_timeout",
            "client_encoding",
            "check_function_bodies",
            "xmloption",
            "client_min_messages",
            "row_security",
            "default_tablespace",
            "default_table_access_method",
            "default_with_oids",
            "default_toast_compression");

    private final List<Token> tokens;
    private final Tokens in;

    private SchemaParser(List<Token> tokens) {
        this.tokens = tokens;
        this.in = new Tokens(tokens);
    }

    /**
     * Empty for any other statement.
     *
     * @throws Refusal at a syntax error, and for triggers and procedures
     */
    public static Optional<SchemaStatement> parse(List<Token> tokens) {
        SchemaParser parser = new SchemaParser(tokens);
        SchemaStatement statement = parser.statement();
        if (statement != null && !parser.in.isAtEnd()) {
            throw parser.in.unexpected("the end of the statement");
        }
        return Optional.ofNullable(statement);
    }

    /** The name in a string such as the argument of {@code nextval}. */
    public static String nameIn(String text) {
        List<Token> name = Lexer.statement(text, 0);
        return name.isEmpty() ? text : TableDefinition.nameOf(new Tokens(name).path());
    }

    private @Nullable SchemaStatement statement() {
        Span at = in.peek().at();
        in.refuse("do", "A DO block in PL/pgSQL", NO_PROCEDURES);
        if (PolicyStatement.matches(tokens.stream().map(Token::text))
                || PrivilegeStatement.matches(tokens.stream().map(Token::text))) {
            return null;
        } else if (in.accept("create")) {
            return create();
        } else if (in.accept("alter", "table")) {
            return new AlterParser(in).statement();
        } else if (hasNoEffect()) {
            return skipped();

        } else if (in.is("alter", "index")) {
            throw at.unsupported(
                    "Renaming an index",
                    "For a unique one, write ALTER TABLE … RENAME CONSTRAINT. Drop any other, and create it again.");
        } else if (in.accept("alter", "sequence")) {
            boolean isConditional = in.accept("if", "exists");
            return new SchemaStatement.AlterSequence(in.peek().at(), name(), isConditional, SequenceOptions.parse(in));
        } else if (in.accept("drop", "sequence") || in.accept("drop", "index")) {
            var unused = in.accept("concurrently");
            boolean isConditional = in.accept("if", "exists");
            List<String> names = in.list(this::name);
            unused = in.accept("restrict") || in.accept("cascade");
            return tokens.get(1).is("index")
                    ? new SchemaStatement.DropIndexes(names)
                    : new SchemaStatement.DropSequences(names, isConditional);
        }
        return in.accept("select") ? call() : null;
    }

    private boolean hasNoEffect() {
        int size = tokens.size();
        return in.is("comment", "on")
                || in.is("refresh", "materialized", "view")
                || in.is("drop", "extension")
                || (in.is("alter", "index") && tokens.stream().noneMatch(token -> token.is("rename")))
                || (in.is("alter")
                        && size > 5
                        && tokens.get(size - 3).is("owner")
                        && tokens.get(size - 2).is("to")
                        && tokens.stream().noneMatch(token -> token.is("rename")))
                || (in.is("set") && DUMP_SETTINGS.contains(in.peek(1).text()))
                || in.is("set", "standard_conforming_strings", "=", "on")
                || (size == 1 && in.isAny("begin", "commit"));
    }

    private SchemaStatement skipped(Notice... notices) {
        in.rewind(tokens.size());
        return new SchemaStatement.NoEffect(List.of(notices));
    }

    private String name() {
        return TableDefinition.nameOf(in.path());
    }

    private @Nullable SchemaStatement call() {
        var unused = in.accept("pg_catalog", ".");
        if (in.is("set_config", "(")
                && in.peek(2).value().equals("search_path")
                && in.peek(4).value().isEmpty()) {
            return skipped();
        } else if (!in.accept("setval", "(")) {
            return null;
        }
        Span at = in.peek().at();
        String name = nameIn(in.string());
        in.expect(",");
        long value = SequenceOptions.number(in);
        boolean isUsed = in.accept(",", "true") || !in.accept(",", "false");
        in.expect(")");
        return new SchemaStatement.SetValue(at, name, value, isUsed);
    }

    private @Nullable SchemaStatement create() {
        var unused = in.accept("or", "replace") || in.accept("unlogged");
        Span at = in.peek().at();
        if (in.is("trigger") || in.is("constraint", "trigger") || in.is("event", "trigger")) {
            throw at.unsupported("A trigger", NO_PROCEDURES);
        } else if (in.isAny("procedure", "rule")) {
            throw at.unsupported("A " + in.peek().text(), NO_PROCEDURES);
        } else if (in.is("function")) {
            for (int i = 1; i < tokens.size(); i++) {
                if (tokens.get(i - 1).is("language") && tokens.get(i).value().equalsIgnoreCase("plpgsql")) {
                    throw tokens.get(i).at().unsupported("PL/pgSQL", NO_PROCEDURES);
                }
            }
        } else if (in.isAny("extension", "statistics")) {
            return skipped(); // a function or type that is missing is reported where it is used
        } else if (in.accept("index")) {
            return plainIndex(at);
        } else if (in.accept("unique", "index")) {
            return uniqueIndex();
        } else if (in.accept("sequence")) {
            boolean isConditional = in.accept("if", "not", "exists");
            return new SchemaStatement.CreateSequence(
                    in.peek().at(),
                    name(),
                    isConditional,
                    SequenceOptions.parse(in).checked(at));
        }
        return null;
    }

    /** Empty if its method is not an ordered one. */
    private Optional<IndexDefinition> index(TableParser parts) {
        var unused = in.accept("concurrently");
        boolean isConditional = in.accept("if", "not", "exists");
        String name = in.is("on") ? "" : in.identifier();
        in.expect("on");
        unused = in.accept("only");
        Span at = in.peek().at();
        String table = name();
        return in.accept("using") && Stream.of("btree", "hash", "brin").noneMatch(in::accept)
                ? Optional.empty()
                : Optional.of(new IndexDefinition(at, name, table, parts.orderedKeys(), isConditional));
    }

    /** No result depends on it, so a dump can have any. It has all rows and needs no further columns, so the clauses after its keys have no effect. */
    private SchemaStatement plainIndex(Span at) {
        TableParser parts = new TableParser(in);
        try {
            IndexDefinition index =
                    index(parts).orElseThrow(() -> at.error("Only btree, hash and brin indexes are supported", null));
            in.rewind(tokens.size());
            return new SchemaStatement.CreateIndex(index, parts.notices);
        } catch (Refusal e) {
            return skipped(new Notice(e.at(), "No index is built", e.getMessage() + "."));
        }
    }

    private SchemaStatement uniqueIndex() {
        TableParser parts = new TableParser(in);
        IndexDefinition ordered = index(parts).orElseThrow(() -> in.unexpected("btree"));
        Span at = ordered.at();
        String name = ordered.name();
        List<Clause> keys =
                ordered.keys().stream().map(IndexDefinition.Key::value).toList();
        parts.indexParameters();
        TableConstraint.Kind kind = parts.uniqueness();
        parts.indexParameters();
        TableConstraint index = new TableConstraint(
                at, name, kind, keys, in.accept("where") ? parts.expression() : Clause.NONE, Clause.NONE, true);
        return new SchemaStatement.AlterTable(
                at,
                ordered.table(),
                false,
                ordered,
                table -> {
                    if (!ordered.isConditional() || table.findConstraint(name).isEmpty()) {
                        table.add(name.isEmpty() ? index.named(table.freeName(index, "idx")) : index);
                    }
                },
                parts.notices);
    }
}
