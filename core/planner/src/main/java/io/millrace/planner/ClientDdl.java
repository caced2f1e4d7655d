package io.millrace.planner;

import io.millrace.data.SecretOptions;
import io.millrace.planner.names.ProjectNames;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.EditableSyntax;
import io.millrace.planner.text.FileName;
import io.millrace.planner.text.MaterializedSyntax;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SourceText;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A client's {@code CREATE}, {@code DROP} or {@code ALTER … RENAME TO}. A client may do less than a file: it cannot name files, classes or other
 * systems, or use variables and secrets. Loads no class of Flink.
 *
 * @param name for a RENAME, the old one
 * @param isConditional whether it has {@code IF EXISTS} or {@code IF NOT EXISTS}
 * @param definition the plain {@code CREATE} for a file; empty for other actions
 * @param newName empty unless it is a RENAME
 * @param spelling the name that it creates, as it was written
 * @param shift what to add to an offset in the definition for the offset in the client's text
 * @param options those of its WITH clause
 */
public record ClientDdl(
        Action action,
        Kind kind,
        String name,
        boolean isConditional,
        String definition,
        String newName,
        String spelling,
        int shift,
        Map<String, String> options) {

    static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]{0,99}");
    private static final String USE_A_FILE = "Write this statement into a file of the project.";

    /** Stands for the one variable that a client may use, and has its length. */
    private static final String MASKED_BROKER = "#{BROKER}";

    public enum Action {
        CREATE,
        REPLACE,
        DROP,
        RENAME
    }

    public enum Kind {
        TABLE,
        VIEW,
        MATERIALIZED_VIEW,
        FUNCTION;

        /** As it is written in SQL. */
        public String words() {
            return name().replace('_', ' ');
        }

        /** For messages. */
        public String noun() {
            return words().toLowerCase(Locale.ROOT);
        }
    }

    /** Whether a statement creates, drops or alters a materialized view. */
    public static boolean isOfMaterializedView(SqlStatement statement) {
        Reader reader = new Reader(statement);
        return reader.action() != null && reader.kind() == Kind.MATERIALIZED_VIEW;
    }

    /**
     * @param variables those of the project, which say what its dialect is
     * @throws SqlError if the text is not exactly one such statement, or uses what a client may not
     */
    public static ClientDdl parse(String text, Map<String, String> variables) {
        SqlFile file =
                new SqlFile("statement", text.replaceFirst(Pattern.quote("'${BROKER}'"), "'" + MASKED_BROKER + "'"));
        requirePlain(file);
        List<SqlStatement> statements = Script.read(List.of(file), variables).statements();
        Reader reader = statements.size() == 1 ? new Reader(statements.get(0)) : null;
        Action action = reader == null ? null : reader.action();
        Kind kind = reader == null ? null : reader.kind();
        if (reader == null || action == null || kind == null) {
            throw SqlError.at(
                    file,
                    SourceText.positionInFile(file, 0, 1),
                    "In the project's dialect, this text is not one CREATE, DROP or ALTER statement",
                    "Send one statement at a time.");
        }
        boolean isConditional = action == Action.CREATE
                ? reader.take("IF", "NOT", "EXISTS")
                : action != Action.REPLACE && reader.take("IF", "EXISTS");
        Token name = reader.name(action == Action.CREATE || action == Action.REPLACE);
        if (action == Action.DROP || action == Action.RENAME) {
            Token newName = reader.restOfChange(action, kind);
            return new ClientDdl(
                    action,
                    kind,
                    name.value(),
                    isConditional,
                    "",
                    newName == null ? "" : newName.value(),
                    newName == null ? "" : newName.text(),
                    0,
                    Map.of());
        }
        reader.checkDefinition(action, kind);
        if (!reader.options.containsKey(ClientOptions.BROKERS)) {
            refuse(new SqlFile("statement", text), "${", "Variables and secrets");
        }
        String create = "CREATE " + kind.words() + " ";
        StringBuilder rest =
                new StringBuilder(text.substring(name.start(), statements.get(0).end()));
        if (reader.endOfKeylessColumns >= 0) {
            String key = statements.get(0).dialect() == SqlDialect.FLINK ? "`$id`" : "\"$id\"";
            int end = reader.endOfKeylessColumns - name.start();
            rest.insert(end, ", " + key + " bigint PRIMARY KEY");
        }
        String definition = create + rest;
        return new ClientDdl(
                action,
                kind,
                name.value(),
                isConditional,
                definition,
                "",
                name.text(),
                name.start() - create.length(),
                Map.copyOf(reader.options));
    }

    /** Whether the file of a statement has nothing else, not even a comment around it. */
    public static boolean isAlone(SqlStatement create) {
        List<Token> tokens = create.tokens();
        String text = create.file().text();
        return text.substring(0, create.position(tokens.get(0)).offset()).isBlank()
                && text.substring(create.endOffset(tokens.get(tokens.size() - 1)))
                        .matches("[\\s;]*");
    }

    /** The text after the AS of a view or a maintained table; empty for other statements. */
    public static String queryOf(SqlStatement create) {
        if (create.kind() != StatementKind.CREATE_VIEW && create.kind() != StatementKind.CREATE_TABLE_AS) {
            return "";
        }
        Reader reader = new Reader(create);
        while (!reader.isAtEnd() && !reader.take("AS")) {
            reader.skip();
        }
        if (reader.isAtEnd()) {
            return "";
        }
        // From the file, so that it has variables in place of their values.
        List<Token> tokens = create.tokens();
        return SecretOptions.hideInHints(create.file()
                .text()
                .substring(create.position(reader.peek()).offset(), create.endOffset(tokens.get(tokens.size() - 1))));
    }

    /** A client's materialized view as a plain view with the same columns, without its options and its key. */
    public static String asPlainView(SqlStatement create) {
        List<Token> tokens = create.tokens();
        Reader reader = new Reader(create);
        while (!reader.take("VIEW") && !reader.take("TABLE")) {
            reader.skip();
        }
        int start = create.position(reader.peek()).offset();
        while (!reader.peek().is("AS")
                && !reader.peek().is("WITH")
                && !tokens.get(tokens.indexOf(reader.peek()) + 1).is("PRIMARY")) {
            reader.skip();
        }
        return "CREATE VIEW "
                + create.file()
                        .text()
                        .substring(start, create.position(reader.peek()).offset()) + " AS " + queryOf(create) + ";";
    }

    /** On the text, not on tokens: Flink's parser knows kinds of comment that could hide these from a lexer. */
    public static void requirePlain(SqlFile file) {
        refuse(file, "${", "Variables and secrets");
        refuse(file, "/*+", "Hints");
        refuse(file, SqlDialect.MARK, "The marks of stored SQL");
    }

    private static void refuse(SqlFile file, String marker, String what) {
        int at = file.text().indexOf(marker);
        if (at >= 0) {
            throw SqlError.at(
                    file,
                    SourceText.positionInFile(file, at, at + marker.length()),
                    what + " are not allowed in what a client creates",
                    USE_A_FILE);
        }
    }

    /** Reads the tokens of a statement from left to right. */
    private static final class Reader {
        private final SqlStatement statement;
        private final List<Token> tokens;
        private int at;
        private final Map<String, String> options = new LinkedHashMap<>();

        /** The offset after the last column of a table that has neither a key nor a connector, and so gets a hidden key; otherwise -1. */
        private int endOfKeylessColumns = -1;

        Reader(SqlStatement statement) {
            this.statement = statement;
            this.tokens = statement.tokens();
        }

        @Nullable
        Action action() {
            if (take("CREATE")) {
                return take("OR", "REPLACE") ? Action.REPLACE : Action.CREATE;
            }
            return take("DROP") ? Action.DROP : take("ALTER") ? Action.RENAME : null;
        }

        @Nullable
        Kind kind() {
            return Stream.of(Kind.values())
                    .filter(kind -> take(kind.words().split(" ")))
                    .findFirst()
                    .orElse(null);
        }

        /** @param isNew whether a file and a topic are going to be named after it */
        Token name(boolean isNew) {
            for (String part : List.of("millrace", "public")) {
                if (at + 1 < tokens.size()
                        && peek().value().equalsIgnoreCase(part)
                        && tokens.get(at + 1).is(".")) {
                    at += 2;
                }
            }
            Token name = peek();
            if (isAtEnd()
                    || !name.isLabel()
                    || (isNew && !NAME.matcher(name.value()).matches())) {
                throw error(
                        "A name of at most 100 ASCII letters, digits and underscores is expected here",
                        name.is("\"")
                                ? "Flink's dialect quotes names with backticks. For PostgreSQL's, put 'dialect: postgres' into millrace.yaml."
                                : "Its file and topic are named after it.");
            }
            at++;
            if (isSymbol(".")) {
                at++;
                return new Token(
                        Token.Kind.QUOTED_IDENTIFIER,
                        statement
                                .dialect()
                                .quoted(name.value() + "." + name(isNew).value()),
                        name.start());
            }
            return name;
        }

        /** Returns the new name of a RENAME. */
        @Nullable
        Token restOfChange(Action action, Kind kind) {
            if (kind == Kind.FUNCTION && isSymbol("(")) {
                skip(); // a name has only one function
            }
            Token newName = null;
            if (action == Action.DROP) {
                boolean unused =
                        take("RESTRICT") || take("CASCADE"); // either way, it is refused while anything depends on it
            } else if (take("RENAME", "TO")) {
                newName = name(true);
            } else {
                throw error(
                        "ALTER can only RENAME TO here",
                        "Edit the file that has the definition. In PostgreSQL's dialect, ALTER TABLE also changes the columns and constraints of an editable table.");
            }
            if (!isAtEnd()) {
                throw error("'" + peek().text() + "' is not supported here", "Name one at a time, readers first.");
            }
            return newName;
        }

        void checkDefinition(Action action, Kind kind) {
            if (kind == Kind.MATERIALIZED_VIEW) {
                new MaterializedSyntax(statement).asCreateTable();
            }
            boolean hasList = isSymbol("(");
            if (hasList) {
                skip();
            }
            if (kind == Kind.MATERIALIZED_VIEW && isPostgres() && take("WITH")) {
                checkOptions(
                        (key, value) -> ClientOptions.OF_VIEWS.contains(key),
                        "A materialized view may have " + String.join(", ", ClientOptions.OF_VIEWS)
                                + ". For others, use a file of the project.");
            }
            if (kind == Kind.TABLE) {
                checkTable(action, hasList);
            } else if (kind == Kind.FUNCTION) {
                if (!hasList) {
                    throw error(
                            "A function that a client creates has a list of parameters and RETURN with an expression",
                            "Declare a Java function in a file of the project.");
                }
            } else if (!take("AS")) {
                throw error(
                        "AS is expected here: a view that a client creates has a plain name and no options",
                        USE_A_FILE);
            }
            List<FileName> files = FileName.in(tokens);
            if (!files.isEmpty()) {
                throw SqlError.in(
                        statement,
                        files.get(0).literal(),
                        "What a client creates cannot read files",
                        "Declare the file as a table in the project, and read that table.");
            }
        }

        /** Flink's parser may read other options than these tokens show, so its dialect has fewer forms. */
        private boolean isPostgres() {
            return statement.dialect() == SqlDialect.POSTGRES;
        }

        private void checkSink() {
            if (isPostgres() && take("WITH")) {
                checkTableOptions();
            }
            if (!(options.containsKey("connector") || options.containsKey(ProjectNames.SERVER)) || !take("AS")) {
                throw error(
                        "CREATE TABLE … AS is not supported here, except for a sink in PostgreSQL's dialect",
                        "CREATE MATERIALIZED VIEW keeps a result up to date. For a copy, create a table and use INSERT … SELECT.");
            }
            if (options.getOrDefault("topic", "").matches("(?s)(.*[;'\"\\s])?(millrace\\.|_).*")) {
                throw error(
                        "A sink that a client creates cannot write an internal topic",
                        "Choose a name that begins with neither 'millrace.' nor '_'.");
            }
        }

        private void checkTable(Action action, boolean hasColumns) {
            if (statement.kind() == StatementKind.CREATE_TABLE_AS) {
                checkSink();
                return;
            } else if (!hasColumns) {
                throw error("The columns of the table are expected here", USE_A_FILE);
            }
            int endOfColumns = tokens.get(at - 2).end();
            if (take("COMMENT")) {
                at++;
            }
            if (take("WITH") && isSymbol("(")) {
                checkTableOptions();
            } else if (action == Action.REPLACE) {
                throw error(
                        "An editable table cannot be replaced", "Use ALTER TABLE, drop it first, or edit its file.");
            } else if (isAtEnd() && !EditableSyntax.isEditable(statement)) {
                endOfKeylessColumns = endOfColumns;
            }
            if (!isAtEnd()) {
                throw error("'" + peek().text() + "' is not supported in a table that a client creates", USE_A_FILE);
            }
        }

        private void checkTableOptions() {
            checkOptions(
                    (key, value) -> (isPostgres() && options.containsKey(ProjectNames.SERVER))
                            ? ClientOptions.allowsWithServer(key, value)
                            : ClientOptions.allows(key, value, MASKED_BROKER),
                    "It may be a topic of '${BROKER}', use the connector datagen, or name a server of 'millrace up --ddl-servers'. Write any other table into a file of the project.");
        }

        private void checkOptions(BiPredicate<String, String> isAllowed, String hint) {
            Map<Token, Map.Entry<String, String>> written = new LinkedHashMap<>();
            do {
                at++;
                Token first = peek();
                String key = textUpTo("=");
                at++;
                String value = textUpTo(",", ")");
                if (options.put(key, value) != null && key.equals(ProjectNames.SERVER)) {
                    throw SqlError.in(statement, first, "A table has only one server", "Remove one.");
                }
                written.put(first, Map.entry(key, value));
            } while (isSymbol(","));
            at++;
            written.forEach((place, option) -> {
                if (!isAllowed.test(option.getKey(), option.getValue())) {
                    throw SqlError.in(statement, place, "A table that a client creates cannot have this option", hint);
                }
            });
        }

        private String textUpTo(String... symbols) {
            StringBuilder text = new StringBuilder();
            for (; !isAtEnd() && Stream.of(symbols).noneMatch(this::isSymbol); at++) {
                text.append(peek().value());
            }
            return text.toString();
        }

        /** Passes over one token, or a pair of parentheses. */
        void skip() {
            int depth = 0;
            do {
                depth += isSymbol("(") ? 1 : isSymbol(")") ? -1 : 0;
                at++;
            } while (depth > 0 && !isAtEnd());
        }

        boolean take(String... words) {
            for (int i = 0; i < words.length; i++) {
                if (at + i >= tokens.size() || !tokens.get(at + i).is(words[i])) {
                    return false;
                }
            }
            at += words.length;
            return true;
        }

        private boolean isSymbol(String symbol) {
            return !isAtEnd() && peek().is(symbol);
        }

        boolean isAtEnd() {
            return at >= tokens.size();
        }

        /** The last token at the end. */
        Token peek() {
            return tokens.get(Math.min(at, tokens.size() - 1));
        }

        private SqlError error(String reason, String hint) {
            return SqlError.in(statement, peek(), reason, hint);
        }
    }
}
