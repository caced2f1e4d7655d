package io.millrace.planner.postgres.syntax;

import io.millrace.planner.postgres.lexer.Token;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Parses the statements that list, select and drop what a catalog has, and those that name Java code. */
final class CatalogParser {
    private static final Map<String, Statement.Kind> LISTED = Map.of(
            "tables", Statement.Kind.TABLE,
            "views", Statement.Kind.VIEW,
            "functions", Statement.Kind.FUNCTION,
            "models", Statement.Kind.MODEL,
            "databases", Statement.Kind.DATABASE,
            "catalogs", Statement.Kind.CATALOG);

    private final Tokens in;

    CatalogParser(Tokens in) {
        this.in = in;
    }

    /** Empty for any other statement. */
    Optional<Statement> statement() {
        if (in.isAny("set", "reset")) {
            var unused = in.rest();
            return Optional.of(new Statement.Setting());
        } else if (in.accept("drop")) {
            return Optional.of(drop());
        } else if (in.accept("show")) {
            return Optional.of(show());
        } else if (in.accept("describe") || in.accept("desc")) {
            return Optional.of(new Statement.Describe(in.peek().at(), relation()));
        } else if (in.accept("use", "catalog")) {
            return Optional.of(new Statement.Use(Statement.Kind.CATALOG, List.of(in.identifier())));
        } else if (in.accept("use")) {
            return Optional.of(new Statement.Use(Statement.Kind.DATABASE, in.path()));
        }
        return in.accept("add", "jar") ? Optional.of(new Statement.AddJar(in.string())) : Optional.empty();
    }

    /** Reads what follows the name. */
    Statement javaFunction(Statement.Creation creation, boolean isSystem, List<String> path) {
        in.expect("as");
        String className = in.string();
        if (in.accept("language")) {
            in.expect("java");
        }
        List<String> jars = !in.accept("using")
                ? List.of()
                : in.list(() -> {
                    in.expect("jar");
                    return in.string();
                });
        return new Statement.CreateJavaFunction(creation, isSystem, path, className, jars);
    }

    private Statement drop() {
        boolean isTemporary = in.accept("temporary");
        Statement.Kind kind = Stream.of(Statement.Kind.values())
                .filter(each -> in.accept(each.name().toLowerCase(Locale.ROOT).split("_", -1)))
                .findFirst()
                .orElseThrow(
                        () -> in.unexpected("TABLE, VIEW, MATERIALIZED VIEW, FUNCTION, MODEL, DATABASE or CATALOG"));
        boolean ifExists = in.accept("if", "exists");
        List<List<String>> paths = in.list(() -> {
            List<String> path = in.path();
            if (kind == Statement.Kind.FUNCTION && in.is("(")) {
                TypeName.skipParentheses(in);
            }
            return path;
        });
        if (kind != Statement.Kind.DATABASE) {
            in.refuse(
                    "cascade",
                    "CASCADE in a file or a session",
                    "Drop what depends on it first, or send the statement to the SQL port.");
        }
        return new Statement.Drop(kind, isTemporary, ifExists, paths, !in.accept("restrict") && in.accept("cascade"));
    }

    private Statement show() {
        if (in.accept("create", "table")
                || in.accept("create", "view")
                || in.accept("create", "materialized", "view")) {
            return new Statement.ShowCreate(in.peek().at(), relation());
        } else if (in.accept("columns", "from") || in.accept("columns", "in")) {
            return new Statement.Describe(in.peek().at(), relation());
        } else if (in.accept("user", "functions")) {
            return new Statement.Show(Statement.Kind.FUNCTION, true, List.of());
        }
        Statement.Kind kind = LISTED.get(in.peek().text());
        if (kind == null) {
            throw in.unexpected("TABLES, VIEWS, FUNCTIONS, MODELS, DATABASES, CATALOGS, COLUMNS FROM or CREATE TABLE");
        }
        var unused = in.take();
        boolean hasDatabase =
                (kind == Statement.Kind.TABLE || kind == Statement.Kind.VIEW) && (in.accept("from") || in.accept("in"));
        return new Statement.Show(kind, false, hasDatabase ? in.path() : List.of());
    }

    /** A name, or a file. */
    private List<String> relation() {
        return in.peek().kind() == Token.Kind.STRING ? List.of(in.string()) : in.path();
    }
}
