package io.millrace.planner.postgres.syntax;

import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.lexer.Token;
import java.util.List;
import java.util.Map;

/** Parses one statement. */
public final class StatementParser {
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
        parser.in.expectEnd();
        return statement;
    }

    private Statement statement() {
        if (SchemaParser.parse(tokens).orElse(null) instanceof SchemaStatement.AlterTable alter) {
            throw alter.at()
                    .error(
                            "Table '" + alter.table() + "' is not created earlier in this file",
                            "Move the statement behind its CREATE TABLE, or send it to the SQL port.");
        }
        if (in.isAny("create", "alter") && in.peek(1).isAny("type", "domain", "collation")) {
            return new Statement.DefineType(TypeParser.parse(in.rest()));
        } else if (in.accept("create")) {
            return create();
        } else if (in.accept("insert")) {
            return insert();
        } else if (in.is("explain") && in.peek(1).is("insert")) {
            throw in.peek().at().unsupported("EXPLAIN INSERT", "Explain its query, or use 'millrace explain'.");
        } else if (in.accept("explain")) {
            return new Statement.Select(true, queries.query());
        } else if (in.isAny("select", "with", "values", "table", "(")) {
            return new Statement.Select(false, queries.query());
        }
        return new CatalogParser(in)
                .statement()
                .orElseThrow(
                        () -> in.peek()
                                .at()
                                .unsupported(
                                        "This statement",
                                        "A file has CREATE TABLE, VIEW, MATERIALIZED VIEW, FUNCTION and MODEL, INSERT INTO, DROP and SET."));
    }

    private Statement create() {
        boolean replaces = in.accept("or", "replace");
        Span modifier = in.peek().at();
        boolean isTemporary = in.accept("temporary");
        if (in.accept("materialized", "view")) {
            Span condition = in.peek().at();
            Statement.Creation creation = creation(replaces, false);
            if (isTemporary) {
                throw modifier.error("A materialized view cannot be TEMPORARY", "Remove this word.");
            } else if (replaces && creation.ifNotExists()) {
                throw condition.error("IF NOT EXISTS contradicts OR REPLACE", "Remove one of them.");
            }
            return createAs(Statement.Kind.MATERIALIZED_VIEW, creation);
        } else if (in.accept("view")) {
            return createAs(Statement.Kind.VIEW, creation(replaces, isTemporary));
        } else if (!replaces && (in.accept("table") || in.accept("unlogged", "table"))) {
            return table(creation(false, isTemporary));
        } else if (isTemporary && in.accept("system", "function")) {
            return new CatalogParser(in).javaFunction(creation(replaces, true), true, in.path());
        } else if (in.accept("function")) {
            return function(creation(replaces, isTemporary));
        } else if (!replaces && in.accept("model")) {
            return model(creation(false, isTemporary));
        } else if (!replaces && !isTemporary && in.accept("catalog")) {
            return new Statement.CreateCatalog(creation(false, false), in.identifier(), TableParser.options(in));
        } else if (!replaces && !isTemporary && in.accept("database")) {
            return new Statement.CreateDatabase(creation(false, false), in.path(), TableParser.options(in));
        }

        in.refuse("source", "CREATE SOURCE", "Write CREATE TABLE name (…) WITH (connector = 'kafka', …).");
        in.refuse("sink", "CREATE SINK", "Declare a table with a connector, and write INSERT INTO name SELECT ….");

        throw in.unexpected("TABLE, VIEW, MATERIALIZED VIEW, FUNCTION or MODEL");
    }

    private Statement.Creation creation(boolean replaces, boolean isTemporary) {
        return new Statement.Creation(replaces, isTemporary, in.accept("if", "not", "exists"));
    }

    private Statement createAs(Statement.Kind kind, Statement.Creation creation) {
        Span at = in.peek().at();
        List<String> path = in.path();
        List<String> columns = in.optionalNames();
        return rest(at, kind, creation, path, columns, List.of(), TableParser.options(in));
    }

    private Statement rest(
            Span at,
            Statement.Kind kind,
            Statement.Creation creation,
            List<String> path,
            List<String> columns,
            List<String> key,
            Map<String, String> options) {
        in.expect("as");
        Query query = queries.query();
        // A dump fills its materialized views with a later REFRESH.
        if (!(kind == Statement.Kind.MATERIALIZED_VIEW && in.accept("with", "no", "data"))
                && in.is("with", "no", "data")) {
            throw in.peek().at().unsupported("WITH NO DATA", "Remove it: the view is always maintained.");
        }
        in.refuse(
                "emit",
                "EMIT ON WINDOW CLOSE",
                "Remove it: a query that groups by window_start and window_end of an event time emits each window when it closes.");
        var unused = in.accept("with", "data");
        return new Statement.CreateAs(at, kind, creation, path, columns, key, options, query);
    }

    private Statement table(Statement.Creation creation) {
        Statement.CreateTable table = new TableParser(in).create(creation);
        return table.columns().isEmpty() && table.watermark() == null && in.is("as")
                ? rest(
                        table.at(),
                        Statement.Kind.TABLE,
                        creation,
                        table.path(),
                        List.of(),
                        table.key(),
                        table.options())
                : table;
    }

    private Statement model(Statement.Creation creation) {
        return new Statement.CreateModel(
                creation, in.path(), modelColumns("input"), modelColumns("output"), TableParser.options(in));
    }

    private List<Statement.Column> modelColumns(String keyword) {
        in.expect(keyword);
        return in.inParentheses(() -> in.list(() ->
                new Statement.Column(in.peek().at(), in.identifier(), TypeName.parse(in), in.accept("not", "null"))));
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

    private Statement function(Statement.Creation creation) {
        Span at = in.peek().at();
        List<String> path = in.path();
        if (!in.accept("(")) {
            return new CatalogParser(in).javaFunction(creation, false, path);
        }
        return new FunctionParser(in).function(at, path.get(path.size() - 1), creation.replaces());
    }
}
