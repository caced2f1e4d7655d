package io.millrace.planner.text;

import io.millrace.base.SearchPath;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Option;
import io.millrace.planner.postgres.syntax.Tokens;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads a {@link Directive}. */
final class DirectiveParser {
    /** Files and topics are named after schemas and servers. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_-]{0,62}");

    private final Tokens in;

    DirectiveParser(Tokens in) {
        this.in = in;
    }

    /** Null for any other statement. */
    @Nullable
    Directive directive() {
        if (in.accept("CREATE", "SCHEMA")) {
            boolean isConditional = in.accept("IF", "NOT", "EXISTS");
            return new Directive.CreateSchema(newName(), isConditional);
        } else if (in.accept("DROP", "SCHEMA")) {
            boolean isConditional = in.accept("IF", "EXISTS");
            String name = in.label();
            return new Directive.DropSchema(name, isConditional, !in.accept("RESTRICT") && in.accept("CASCADE"));
        } else if (in.accept("RESET", SearchPath.SETTING)) {
            return new Directive.SetPath(SearchPath.DEFAULT);
        } else if (in.accept("SET", SearchPath.SETTING)) {
            if (!in.accept("=")) {
                in.expect("TO");
            }
            return new Directive.SetPath(
                    in.accept("DEFAULT")
                            ? SearchPath.DEFAULT
                            : SearchPath.of(in.list(() -> in.peek().isString() ? in.string() : in.label())));
        } else if (in.accept("CREATE", "SERVER")) {
            return new Directive.CreateServer(newName(), options());
        }
        return in.accept("IMPORT") ? importSchema() : null;
    }

    private Directive importSchema() {
        in.expect("FOREIGN", "SCHEMA");
        String remote = in.label();
        boolean isLimited = in.accept("LIMIT", "TO");
        List<String> listed = isLimited || in.accept("EXCEPT") ? in.inParentheses(() -> in.list(in::label)) : List.of();
        in.expect("FROM", "SERVER");
        String server = in.label();
        in.expect("INTO");
        return new Directive.ImportSchema(remote, isLimited, listed, server, newName());
    }

    private Map<String, String> options() {
        if (!in.is("WITH", "(")) {
            throw in.unexpected("WITH ('connector' = 'postgres-cdc', 'hostname' = …)");
        }
        return Option.toMap(Option.parse(in));
    }

    private String newName() {
        Token place = in.peek();
        String name = in.label();
        if (!NAME.matcher(name).matches() || name.startsWith("pg_") || name.equals("information_schema")) {
            throw place.at()
                    .error(
                            "'" + name + "' cannot be the name of a schema or server",
                            "Use up to 63 ASCII letters, digits, underscores and hyphens. The names of PostgreSQL's system schemas are reserved.");
        }
        return name;
    }
}
