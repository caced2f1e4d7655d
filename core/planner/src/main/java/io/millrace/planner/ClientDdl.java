package io.millrace.planner;

import static io.millrace.optimizer.logical.Lists.append;
import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.data.SecretOptions;
import io.millrace.planner.names.ProjectNames;
import io.millrace.planner.postgres.lexer.Brackets;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Option;
import io.millrace.planner.postgres.syntax.TableDefinition;
import io.millrace.planner.postgres.syntax.Tokens;
import io.millrace.planner.text.EditableSyntax;
import io.millrace.planner.text.FileName;
import io.millrace.planner.text.MaterializedSyntax;
import io.millrace.planner.text.SourceText;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementHead;
import io.millrace.planner.text.StatementKind;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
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

    /** The one variable that a client may use. */
    private static final String BROKER = "${BROKER}";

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
        return kindOf(statement.head()) == Kind.MATERIALIZED_VIEW;
    }

    private static @Nullable Kind kindOf(StatementHead head) {
        String words = String.join(" ", append(head.modifiers(), head.noun()));
        return Stream.of(Kind.values())
                .filter(kind ->
                        words.equals(kind.words()) || (head.creates() && words.equals("OR REPLACE " + kind.words())))
                .findFirst()
                .orElse(null);
    }

    /**
     * @param statement from {@link ClientText#read}
     * @throws SqlError if it is not such a statement, or uses what a client may not
     */
    public static ClientDdl of(SqlStatement statement) {
        SqlFile file = statement.file();
        // The mask has the length of the variable, so that places hold.
        requirePlain(
                new SqlFile(file.name(), file.text().replaceFirst(Pattern.quote("'" + BROKER + "'"), "'#{BROKER}'")));
        Kind kind = kindOf(statement.head());
        if (kind == null) {
            throw ClientText.notOne(file);
        }
        ClientDdl ddl = statement.placed(new Reader(statement, kind)::read);
        if (!ddl.options.containsKey(ClientOptions.BROKERS)) {
            requirePlain(file);
        }
        return ddl;
    }

    /** Whether the file of some statements has nothing else, not even a comment around them. */
    public static boolean isAlone(SqlStatement... own) {
        String text = own[0].file().text();
        int from = 0;
        for (SqlStatement statement : own) {
            if (!text.substring(from, statement.position().offset()).matches("[\\s;]*")) {
                return false;
            }
            from = statement.endOffset();
        }
        return text.substring(from).matches("[\\s;]*");
    }

    /** The text after the AS of a view or a maintained table; empty for other statements. */
    public static String queryOf(SqlStatement create) {
        int first = Brackets.find(create.tokens(), 0, "AS") + 1;
        boolean hasQuery = create.kind() == StatementKind.CREATE_VIEW || create.kind() == StatementKind.CREATE_TABLE_AS;
        return hasQuery && first < create.tokens().size()
                ? SecretOptions.hideInHints(
                        create.part(first, create.tokens().size()).textInFile())
                : "";
    }

    /** A client's materialized view as a plain view with the same columns, without its options and its key. */
    public static String asPlainView(SqlStatement create) {
        StatementHead head = create.head();
        Tokens in = create.afterName();
        int end = head.length()
                + (in.is("(", "PRIMARY") ? 0 : in.until(Set.of("AS", "WITH")).size());
        return "CREATE VIEW "
                + create.part(create.tokens().indexOf(head.name().get(0)), end).textInFile() + " AS " + queryOf(create)
                + ";";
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

    /** Reads a statement from its name on. */
    private static final class Reader {
        private final SqlStatement statement;
        private final StatementHead head;
        private final Kind kind;
        private final Tokens in;
        private Map<String, String> options = Map.of();

        /** The offset after the last column of a table that has neither a key nor a connector, and so gets a hidden key; otherwise -1. */
        private int endOfKeylessColumns = -1;

        Reader(SqlStatement statement, Kind kind) {
            this.statement = statement;
            this.head = statement.head();
            this.kind = kind;
            this.in = statement.afterName();
        }

        ClientDdl read() {
            Token name = name(head.name(), head.creates());
            if (!head.creates()) {
                Token newName = restOfChange();
                return new ClientDdl(
                        newName == null ? Action.DROP : Action.RENAME,
                        kind,
                        name.value(),
                        head.isConditional(),
                        "",
                        newName == null ? "" : newName.value(),
                        newName == null ? "" : newName.text(),
                        0,
                        Map.of());
            }
            checkDefinition();
            String create = "CREATE " + kind.words() + " ";
            StringBuilder rest = new StringBuilder(statement.source().text().substring(name.start(), statement.end()));
            if (endOfKeylessColumns >= 0) {
                rest.insert(
                        endOfKeylessColumns - name.start(),
                        ", " + statement.dialect().quoted(TableDefinition.HIDDEN_KEY) + " bigint PRIMARY KEY");
            }
            return new ClientDdl(
                    head.has("REPLACE") ? Action.REPLACE : Action.CREATE,
                    kind,
                    name.value(),
                    head.isConditional(),
                    create + rest,
                    "",
                    name.text(),
                    statement.position(name).offset() - create.length(),
                    options);
        }

        /**
         * The project's name for a written one.
         *
         * @param isNew whether a file and a topic are going to be named after it
         */
        private Token name(List<Token> written, boolean isNew) {
            List<Token> parts = written;
            for (String prefix : List.of("millrace", "public")) {
                parts = parts.size() > 1 && parts.get(0).value().equalsIgnoreCase(prefix)
                        ? parts.subList(1, parts.size())
                        : parts;
            }
            Token wrong = parts.isEmpty()
                    ? in.current()
                    : parts.stream()
                            .filter(part -> isNew && !NAME.matcher(part.value()).matches())
                            .findFirst()
                            .orElse(null);
            if (wrong != null) {
                throw wrong.at()
                        .error(
                                "A name of at most 100 ASCII letters, digits and underscores is expected here",
                                wrong.is("\"")
                                        ? "Flink's dialect quotes names with backticks. For PostgreSQL's, put 'dialect: postgres' into millrace.yaml."
                                        : "Its file and topic are named after it.");
            }
            return parts.size() == 1
                    ? parts.get(0)
                    : new Token(
                            Token.Kind.QUOTED_IDENTIFIER,
                            statement.dialect().quoted(String.join(".", map(parts, Token::value))),
                            parts.get(0).start());
        }

        /** Returns the new name of a RENAME. */
        private @Nullable Token restOfChange() {
            if (kind == Kind.FUNCTION && in.is("(")) {
                var unused = in.inBrackets(); // a name has only one function
            }
            Token newName = null;
            if (head.verb().equals("DROP")) {
                var unused =
                        in.acceptAny("RESTRICT", "CASCADE"); // either way, it is refused while anything depends on it
            } else if (in.accept("RENAME", "TO")) {
                newName = name(StatementHead.name(in), true);
            } else {
                throw error(
                        "ALTER can only RENAME TO here",
                        "Edit the file that has the definition. In PostgreSQL's dialect, ALTER TABLE also changes the columns and constraints of an editable table.");
            }
            if (!in.isAtEnd()) {
                throw error("'" + in.peek().text() + "' is not supported here", "Name one at a time, readers first.");
            }
            return newName;
        }

        private void checkDefinition() {
            if (head.has("REPLACE") && head.isConditional()) {
                throw statement
                        .identifier("IF")
                        .orElseThrow()
                        .at()
                        .error("IF NOT EXISTS contradicts OR REPLACE", "Remove one of them.");
            } else if (kind == Kind.MATERIALIZED_VIEW) {
                var unused = MaterializedSyntax.of(statement);
            }
            boolean hasList = in.is("(");
            if (hasList) {
                var unused = in.inBrackets();
            }
            if (kind == Kind.MATERIALIZED_VIEW && isPostgres()) {
                checkOptions(
                        (key, value) -> ClientOptions.OF_VIEWS.contains(key),
                        "A materialized view may have " + String.join(", ", ClientOptions.OF_VIEWS)
                                + ". For others, use a file of the project.");
            }
            if (kind == Kind.TABLE) {
                checkTable(hasList);
            } else if (kind == Kind.FUNCTION) {
                if (!hasList) {
                    throw error(
                            "A function that a client creates has a list of parameters and RETURN with an expression",
                            "Declare a Java function in a file of the project.");
                }
            } else if (!in.accept("AS")) {
                throw error(
                        "AS is expected here: a view that a client creates has a plain name and no options",
                        USE_A_FILE);
            }
            List<FileName> files = FileName.in(statement.tokens());
            if (!files.isEmpty()) {
                throw files.get(0)
                        .literal()
                        .at()
                        .error(
                                "What a client creates cannot read files",
                                "Declare the file as a table in the project, and read that table.");
            }
        }

        /** Flink's parser may read other options than these tokens show, so its dialect has fewer forms. */
        private boolean isPostgres() {
            return statement.dialect() == SqlDialect.POSTGRES;
        }

        private void checkSink() {
            if (isPostgres()) {
                checkTableOptions();
            }
            if (!(options.containsKey("connector") || options.containsKey(ProjectNames.SERVER)) || !in.accept("AS")) {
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

        private void checkTable(boolean hasColumns) {
            if (statement.kind() == StatementKind.CREATE_TABLE_AS) {
                checkSink();
                return;
            } else if (!hasColumns) {
                throw error("The columns of the table are expected here", USE_A_FILE);
            }
            int endOfColumns = in.peek(-2).end();
            if (in.accept("COMMENT")) {
                var unused = in.string();
            }
            if (in.is("WITH", "(")) {
                checkTableOptions();
            } else if (head.has("REPLACE")) {
                throw error(
                        "An editable table cannot be replaced", "Use ALTER TABLE, drop it first, or edit its file.");
            } else if (in.isAtEnd() && !EditableSyntax.isEditable(statement)) {
                endOfKeylessColumns = endOfColumns;
            }
            if (!in.isAtEnd()) {
                throw error("'" + in.peek().text() + "' is not supported in a table that a client creates", USE_A_FILE);
            }
        }

        private void checkTableOptions() {
            checkOptions(
                    (key, value) -> (isPostgres() && options.containsKey(ProjectNames.SERVER))
                            ? ClientOptions.allowsWithServer(key, value)
                            : ClientOptions.allows(key, value, BROKER),
                    "It may be a topic of '${BROKER}', use the connector datagen, or name a server of 'millrace up --ddl-servers'. Write any other table into a file of the project.");
        }

        /** Reads a WITH clause, if one is next. It refuses a key that is given twice. */
        private void checkOptions(BiPredicate<String, String> isAllowed, String hint) {
            List<Option> written = Option.parse(in);
            options = Map.copyOf(Option.toMap(written));
            for (Option option : written) {
                if (!isAllowed.test(option.key().value(), option.value().value())) {
                    throw option.key().at().error("A table that a client creates cannot have this option", hint);
                }
            }
        }

        private Refusal error(String reason, String hint) {
            return in.current().at().error(reason, hint);
        }
    }
}
