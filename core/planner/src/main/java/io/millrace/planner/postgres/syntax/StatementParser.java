package io.millrace.planner.postgres.syntax;

import java.util.List;
import java.util.Map;
import java.util.Set;

/** Parses one statement. */
public final class StatementParser {
    private static final Set<String> COMMON =
            Set.of("set", "reset", "use", "show", "describe", "desc", "load", "unload", "add", "remove", "drop");

    private final List<Token> tokens;
    private final Tokens in;
    private final QueryParser queries;

    private StatementParser(List<Token> tokens) {
        this.tokens = tokens;
        this.in = new Tokens(tokens);
        this.queries = new QueryParser(in);
    }

    /**
     * @param tokens at least one, without the semicolon
     * @throws Refusal at a syntax error
     */
    public static Statement parse(List<Token> tokens) {
        StatementParser parser = new StatementParser(tokens);
        Statement statement = parser.statement();
        if (!(statement instanceof Statement.Words) && !parser.in.isAtEnd()) {
            throw parser.in.unexpected("the end of the statement");
        }
        return statement;
    }

    private Statement statement() {
        if (SchemaParser.parse(tokens).orElse(null) instanceof SchemaStatement.AlterTable alter && !isAlterOfFlink()) {
            throw alter.at()
                    .error(
                            "Table '" + alter.table() + "' is not created earlier in this file",
                            "Move the statement behind its CREATE TABLE, or send it to the SQL port.");
        }
        if (in.accept("create")) {
            return create();
        } else if (in.accept("insert")) {
            return insert();
        } else if (in.is("explain") && in.peek(1).is("insert")) {
            throw in.peek().at().unsupported("EXPLAIN INSERT", "Explain its query, or use 'millrace explain'.");
        } else if (in.accept("explain")) {
            return new Statement.Select("EXPLAIN ", queries.query());
        } else if (in.isAny("select", "with", "values", "table", "(")) {
            return new Statement.Select("", queries.query());
        } else if (COMMON.stream().anyMatch(in::is)
                || (in.is("alter")
                        && tokens.stream()
                                .noneMatch(token -> token.is("add") || token.is("modify") || token.is("as")))) {
            return new Statement.Words(tokens);
        }
        throw in.peek()
                .at()
                .unsupported(
                        "This statement",
                        "A file has CREATE TABLE, VIEW, MATERIALIZED VIEW, FUNCTION and MODEL, INSERT INTO, DROP and SET.");
    }

    /** Flink drops and renames a column without the word COLUMN. */
    private boolean isAlterOfFlink() {
        return tokens.stream().anyMatch(token -> token.is("drop") || token.is("rename"))
                && tokens.stream()
                        .skip(1)
                        .noneMatch(token -> token.is("column") || token.is("constraint") || token.is("alter"));
    }

    private Statement create() {
        boolean replaces = in.accept("or", "replace");
        String temporary = in.accept("temporary") ? "TEMPORARY " : "";
        if (in.accept("materialized", "view")) {
            return createAs(
                    "CREATE " + (replaces ? "OR REPLACE " : "") + temporary + "MATERIALIZED VIEW" + existence());
        } else if (in.accept("view")) {
            // A name has one definition in a project, so there is nothing to replace.
            return createAs("CREATE " + temporary + "VIEW" + existence());
        } else if (!replaces && (in.accept("table") || in.accept("unlogged", "table"))) {
            return table("CREATE " + temporary + "TABLE" + existence());
        } else if (in.is("system", "function") || in.isAny("catalog", "database")) {
            return new Statement.Words(tokens);
        } else if (in.accept("function")) {
            return function(replaces);
        } else if (!replaces && in.accept("model")) {
            return model("CREATE " + temporary + "MODEL" + existence());
        }

        in.refuse("source", "CREATE SOURCE", "Write CREATE TABLE name (…) WITH (connector = 'kafka', …).");
        in.refuse("sink", "CREATE SINK", "Declare a table with a connector, and write INSERT INTO name SELECT ….");

        throw in.unexpected("TABLE, VIEW, MATERIALIZED VIEW, FUNCTION or MODEL");
    }

    private String existence() {
        return in.accept("if", "not", "exists") ? " IF NOT EXISTS" : "";
    }

    private Statement createAs(String verb) {
        Span at = in.peek().at();
        List<String> path = in.path();
        List<String> columns = in.optionalNames();
        return rest(at, verb, path, columns, List.of(), TableParser.options(in));
    }

    private Statement rest(
            Span at,
            String verb,
            List<String> path,
            List<String> columns,
            List<String> key,
            Map<String, String> options) {
        in.expect("as");
        Query query = queries.query();
        // A dump fills its materialized views with a later REFRESH.
        if (!(verb.contains("MATERIALIZED") && in.accept("with", "no", "data")) && in.is("with", "no", "data")) {
            throw in.peek().at().unsupported("WITH NO DATA", "Remove it: the view is always maintained.");
        }
        in.refuse(
                "emit",
                "EMIT ON WINDOW CLOSE",
                "Remove it: a query that groups by window_start and window_end of an event time emits each window when it closes.");
        var unused = in.accept("with", "data");
        return new Statement.CreateAs(at, verb, path, columns, key, options, query);
    }

    private Statement table(String verb) {
        Span at = in.peek().at();
        Statement.CreateTable table = new TableParser(in).create(verb);
        return table.columns().isEmpty() && table.watermark() == null && in.is("as")
                ? rest(at, verb, table.path(), List.of(), table.key(), table.options())
                : table;
    }

    private Statement model(String verb) {
        return new Statement.CreateModel(
                verb, in.path(), modelColumns("input"), modelColumns("output"), TableParser.options(in));
    }

    private List<Statement.Column> modelColumns(String keyword) {
        in.expect(keyword);
        return in.inParentheses(() -> in.list(() -> new Statement.Column(
                in.peek().at(), in.identifier(), TypeName.parse(in), in.accept("not", "null"), null, "")));
    }

    private Statement insert() {
        in.expect("into");
        Span at = in.peek().at();
        List<String> path = in.path();
        List<String> columns =
                Tokens.isIdentifier(in.peek(1)) && !in.peek(1).is("values") ? in.optionalNames() : List.of();
        Query query = queries.query();
        String onConflict = "";
        if (in.accept("on", "conflict")) {
            if (!in.accept("do") || !in.isAny("deduplicate", "nothing", "error")) {
                throw in.peek()
                        .at()
                        .unsupported(
                                "This ON CONFLICT in a pipeline",
                                "Write ON CONFLICT DO DEDUPLICATE to keep the newest row of each key.");
            }
            onConflict = in.take().text();
        }
        return new Statement.Insert(at, path, columns, query, onConflict);
    }

    private Statement function(boolean replaces) {
        var unused = existence();
        Span at = in.peek().at();
        List<String> path = in.path();
        if (!in.accept("(")) {
            return new Statement.Words(tokens); // a Java class
        }
        return new FunctionParser(in).function(at, path.get(path.size() - 1), replaces);
    }
}
