package io.millrace.sql.duck;

import io.millrace.plan.postgres.PatternKernels;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Statements;
import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites what PostgreSQL's clients ask of the catalog and DuckDB does not know, or would understand differently. It works on tokens, one pair of
 * brackets at a time, so nothing inside a string or a quoted name is ever touched. It reads operands and operators in turn, and leaves
 * calls to {@link Calls} and casts to {@link Casts}.
 */
final class Dialect {
    private static final int MAX_CASTS = 100;
    private static final Set<String> CLAUSES = Set.of("select", "from", "where", "group", "having", "order");

    /** Words that are not an operand, nor the name of a function if a bracket follows. */
    private static final Set<String> KEYWORDS =
            Set.of(("select from where group having order by and or not on when then"
                            + " else case as in is between symmetric like ilike similar to distinct all any some limit offset"
                            + " join using union except intersect for placing both leading trailing qualify lateral variadic"
                            + " collate")
                    .split(" "));

    /** The same before a parenthesis or a string. Elsewhere they may be names. */
    private static final Set<String> UNRESERVED_KEYWORDS = Set.of("values", "zone", "escape");

    private static final Map<String, String> LIKES = Map.of(
            "like", "LIKE", "ilike", "ILIKE", "~~", "LIKE", "~~*", "ILIKE", "!~~", "NOT LIKE", "!~~*", "NOT ILIKE");

    private static final Set<String> RESHAPING =
            Set.of("select", "group", "order", "limit", "offset", "fetch", "union", "except", "intersect");

    private final SessionValues values;

    private final Tokens in;
    private final List<Token> out = new ArrayList<>();

    /** Where in {@link #out} each open CASE begins. */
    private final Deque<Integer> cases = new ArrayDeque<>();

    private String clause = "";

    private Dialect(List<Token> tokens, SessionValues values) {
        this.in = new Tokens(ColumnNames.added(tokens));
        this.values = values;
    }

    static DuckText translate(List<Token> query, QueryContext context) {
        SessionValues values = new SessionValues(context, query);

        return new DuckText(new Dialect(inColumnOrder(withoutSchemas(query)), values).rewritten());
    }

    /** Drivers such as Arrow's list the columns of a table without ORDER BY, and rely on PostgreSQL's storage for their order. */
    private static List<Token> inColumnOrder(List<Token> query) {
        Tokens tokens = new Tokens(query);
        boolean listsColumns = tokens.take("select", "attname")
                && tokens.rest().stream()
                                .filter(token -> token.is("pg_attribute"))
                                .count()
                        == 1
                && tokens.rest().stream().noneMatch(token -> token.isOneOf(RESHAPING));
        if (!listsColumns) {
            return query;
        }
        List<Token> sorted = new ArrayList<>(query);
        Stream.of("order", "by", "attnum").forEach(word -> sorted.add(new Token(Token.Kind.WORD, word, -1)));
        return sorted;
    }

    /** Our catalog is first on DuckDB's search path, under another name than its own. */
    private static List<Token> withoutSchemas(List<Token> query) {
        List<Token> plain = new ArrayList<>();
        for (Tokens tokens = new Tokens(query); !tokens.isAtEnd(); ) {
            Token token = tokens.next();
            String schema = token.isName() && tokens.peek().is(".") ? token.text() : "";
            if (schema.equals("pg_catalog")
                    || (schema.equals("millrace") && tokens.peek(2).is("."))) {
                tokens.next();
            } else if (token.is("operator") && tokens.peek().is("(")) {
                plain.addAll(withoutSchemas(tokens.inBrackets()));
            } else {
                plain.add(
                        schema.equals("information_schema")
                                ? new Token(Token.Kind.WORD, Catalog.INFORMATION, token.offset())
                                : token);
            }
        }
        return plain;
    }

    /** Tokens between two pieces of our own SQL, whose errors point at another token. */
    static List<Token> between(Token at, String before, List<Token> tokens, String after) {
        List<Token> all = new ArrayList<>(tokens.size() + 2);
        all.add(at.as(before));
        all.addAll(tokens);
        all.add(at.as(after));
        return all;
    }

    /** The value of a string, which may be cast to text, or of a text parameter; null for any other expression. */
    static @Nullable String constantText(List<Token> expression) {
        boolean isCast = expression.size() == 3
                && expression.get(1).is("::")
                && expression.get(2).is("text");
        if (expression.size() != 1 && !isCast) {
            return null;
        }
        Token first = expression.get(0);
        return first.kind() == Token.Kind.STRING ? first.text() : Arguments.boundText(first);
    }

    private List<Token> inner(List<Token> tokens) {
        return tokens.isEmpty() ? tokens : new Dialect(tokens, values).rewritten();
    }

    private List<Token> rewritten() {
        while (!in.isAtEnd()) {
            Token token = in.peek();
            if (token.is("as") && in.peek(1).isName()) {
                out.add(in.next());
                out.add(in.next());
            } else if (token.is("end") && !cases.isEmpty()) {
                out.add(in.next());
                postfixes(cases.pop());
            } else if (isAtOperand()) {
                operand();
            } else {
                operator(in.next());
            }
        }
        return out;
    }

    private boolean isAtOperand() {
        Token token = in.peek();
        boolean isKeyword = token.isOneOf(KEYWORDS)
                || (token.isOneOf(UNRESERVED_KEYWORDS)
                        && (in.peek(1).is("(") || in.peek(1).kind() == Token.Kind.STRING));
        return !in.isAtEnd() && (in.isAtBracket() || (token.kind() != Token.Kind.SYMBOL && !isKeyword));
    }

    private void operand() {
        int start = out.size();
        if (in.isAtBracket()) {
            brackets();
        } else if (in.peek().isName()) {
            name(in.next());
        } else {
            out.add(in.next());
            if (in.peek(-1).text().startsWith("{")
                    && CatalogRelations.isArrayOfIds(in.peek(-3).text())) {
                castOperand(
                        start, TypeName.read(new Tokens(Statements.of("int8[]").getFirst()))); // as in polroles = '{0}'
            }
        }
        postfixes(start);
    }

    private void brackets() {
        Token before = in.peek(-1);
        out.add(in.peek());
        if (in.peek().is("[") && before.isOneOf(Catalog.VECTORS)) {
            out.add(before.as("1 +"));
        }
        out.addAll(inner(in.inBrackets()));
        out.add(in.peek(-1));
    }

    private void name(Token name) {
        String value = values.ofWord(name);
        if (value != null) {
            in.take("(", ")");
            out.add(name.as(value));
        } else if (name.is("typreceive")
                && (in.peek().isOneOf(Set.of(",", "from")) || in.peek(1).is("text"))) {
            // A regproc is a name where it is shown, and a number where it is compared.
            out.add(name.as("receive_name(typreceive)"
                    + (in.peek().is("::") || !clause.equals("select") ? "" : " AS typreceive")));
        } else if (name.is("at") && !in.peek().is("time")) {
            out.add(name.as(Token.name("at"))); // DuckDB reserves it
        } else if (!in.peek().is("(")) {
            out.add(name);
        } else if (name.is("current_setting") && in.peek(1).kind() != Token.Kind.STRING) {
            call(name.as("pg_settings_value"));
        } else if (name.isOneOf(SessionValues.FUNCTIONS)) {
            out.add(name.as(values.ofCall(name, in.inBrackets())));
        } else if (name.is("exists") && in.peek(1).is("select") && in.peek(2).is("from")) {
            List<Token> query = new ArrayList<>(in.inBrackets());
            query.add(1, new Token(Token.Kind.NUMBER, "1", name.offset())); // DuckDB needs a select list
            out.addAll(between(name, "EXISTS (", inner(query), ")"));
        } else if (name.is("cast")) {
            cast(name, new Tokens(in.inBrackets()));
        } else {
            call(name);
        }
    }

    private void call(Token function) {
        boolean isTable = clause.equals("from") && in.peek(-2).isOneOf(Set.of(",", "from"));
        List<Token> inside = in.inBrackets();
        boolean isSeries = function.is("generate_series") && clause.equals("select");
        List<Token> call = new Calls(
                        isSeries ? function.as("short_series") : function, inside, callSuffix(), this::inner)
                .rewritten();
        if (isSeries) {
            out.addAll(between(function, "unnest(", call, ")"));
        } else if (function.is("string_to_array") && isTable) {
            out.addAll(between(function, "unnest([", call, "])"));
        } else {
            out.addAll(call);
        }
    }

    private List<Token> callSuffix() {
        List<Token> rest = in.rest();
        if (in.peek(2).is("(") && in.take("within", "group")) {
            in.inBrackets();
        }
        if (in.peek(1).is("(") && in.take("filter")) {
            in.inBrackets();
        }
        if (in.peek(1).is("(") && in.take("over")) {
            in.inBrackets();
        } else if (in.peek(1).isName() && in.take("over")) {
            in.next();
        }
        return rest.subList(0, rest.size() - in.rest().size());
    }

    private void cast(Token cast, Tokens inside) {
        List<Token> operand = inner(inside.until(Set.of("as")));
        if (operand.isEmpty()) {
            throw inside.unexpected();
        }
        inside.expect("as");
        List<Token> written = inside.rest();
        TypeName type = TypeName.read(inside);
        if (inside.isAtEnd()) {
            List<Token> whole = operand.size() == 1 ? operand : between(cast, "(", operand, ")");
            out.addAll(between(cast, "(", Casts.of(whole, type, nextCast()), ")"));
        } else {
            out.addAll(between(cast, "CAST(", operand, "AS"));
            out.addAll(written);
            out.add(cast.as(")"));
        }
    }

    /** Reads the fields, subscripts and casts of the operand that begins at this place of {@link #out}. */
    private void postfixes(int start) {
        int casts = 0;
        while (true) {
            if (in.peek().is(".") && in.peek(1).kind() != Token.Kind.END) {
                out.add(in.next());
                out.add(in.next());
                if (in.peek().is("(")) {
                    brackets();
                }
            } else if (in.peek().is("[")) {
                brackets();
            } else if (in.take("::")) {
                if (++casts > MAX_CASTS) {
                    throw new SqlFailure(
                            SqlState.LIMIT_EXCEEDED, "more than " + MAX_CASTS + " casts follow each other");
                }
                castOperand(start, TypeName.read(in));
            } else {
                return;
            }
        }
    }

    private void castOperand(int start, TypeName type) {
        List<Token> operand = out.subList(start, out.size());
        List<Token> cast = Casts.of(List.copyOf(operand), type, nextCast());
        operand.clear();
        out.addAll(cast);
    }

    private @Nullable TypeName nextCast() {
        return in.peek().is("::")
                ? TypeName.read(new Tokens(in.rest().subList(1, in.rest().size())))
                : null;
    }

    private void operator(Token token) {
        clause = token.isOneOf(CLAUSES) ? token.text() : clause;
        if (token.is("case")) {
            cases.push(out.size());
            out.add(token);
        } else if (token.is("collate")
                && Set.of("default", "C", "C.utf8", "POSIX", "ucs_basic")
                        .contains(in.peek().text())) {
            in.next();
        } else if (token.isOneOf(LIKES.keySet()) && isAtOperand()) {
            like(token);
        } else if (token.is("similar") && in.take("to")) {
            similarTo(token);
        } else if (isBeforeArrayText(token, "=", "any") || isBeforeArrayText(token, "<>", "all")) {
            in.next();
            String elements = Casts.elements(in.inBrackets().get(0));
            String empty = token.is("=") ? "= ANY([])" : "<> ALL([])";
            out.add(token.as(elements.isEmpty() ? empty : (token.is("=") ? "IN (" : "NOT IN (") + elements + ")"));
        } else {
            out.add(token);
        }
    }

    private boolean isBeforeArrayText(Token token, String operator, String quantifier) {
        return token.is(operator)
                && in.peek().is(quantifier)
                && in.peek(2).kind() == Token.Kind.STRING
                && in.peek(3).is(")");
    }

    /** A backslash is PostgreSQL's escape unless another one is named. */
    private void like(Token like) {
        out.add(like.as(LIKES.getOrDefault(like.text(), like.text())));
        operand();
        while (in.peek().is("||") && !in.peek(1).isOneOf(KEYWORDS)) {
            out.add(in.next());
            operand();
        }
        if (!in.peek().is("escape") && !in.peek().is("||")) {
            out.add(like.as("ESCAPE '\\'"));
        }
    }

    private void similarTo(Token similar) {
        boolean isOpen = in.peek().kind() == Token.Kind.PARAMETER;
        Token given = in.next();
        String pattern = constantText(List.of(given));
        in.take("::", "text");
        // A statement is described with NULL for its parameters.
        if ((pattern == null && !isOpen && given.kind() != Token.Kind.SQL)
                || in.peek().isOneOf(Set.of("||", "escape"))) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    "SIMILAR TO takes a string or a parameter, without ESCAPE",
                    "The operator ~ takes any regular expression.",
                    similar.offset());
        }
        out.add(similar.as("SIMILAR TO"));
        out.add(
                pattern == null
                        ? given
                        : given.as(Token.string("(?s)" + PatternKernels.similarPattern(pattern, "\\"))));
    }
}
