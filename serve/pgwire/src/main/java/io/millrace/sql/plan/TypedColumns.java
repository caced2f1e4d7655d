package io.millrace.sql.plan;

import io.millrace.plan.postgres.ClientTypes;
import io.millrace.plan.postgres.TextType;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The columns of {@linkplain TextType PostgreSQL's own types} in a query that is not bound, such as one with a function of DuckDB. DuckDB takes them for text. The
 * tokens are all that is known of such a query, so a doubtful use counts as a wrong one.
 */
public final class TypedColumns {
    private static final Set<String> BEFORE_ITEM = Set.of("select", ",", "returning");
    private static final Set<String> AFTER_ITEM = Set.of(",", "from", "as");
    private static final Set<String> SAME_FOR_TEXT = Set.of("->", "->>", "#>", "#>>", "::", "isnull", "notnull", ".");
    private static final Set<String> COMPARING_ITEMS =
            Set.of("distinct", "by", "union", "intersect", "except", "natural");

    private final List<Token> query;
    private final Map<String, TableColumn> columns = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    /** @param tables those that the query names */
    public TypedColumns(List<Token> query, List<TableDescriptor> tables) {
        this.query = query;
        tables.stream()
                .flatMap(table -> table.columns().stream())
                .filter(column -> TextType.parseElement(column.type()).isPresent())
                .forEach(column -> columns.put(column.name(), column));
    }

    private static TextType typeOf(TableColumn column) {
        return TextType.parseElement(column.type()).orElseThrow();
    }

    public boolean isEmpty() {
        return columns.isEmpty();
    }

    /** Whether a column has a type that has never been plain text. */
    public boolean hasStrictType() {
        return columns.values().stream().anyMatch(TypedColumns::isStrict);
    }

    public static boolean isStrict(TableColumn column) {
        return !typeOf(column).wasText();
    }

    /**
     * The columns whose use may give another result as text.
     *
     * @param texts those of the parameters
     */
    public List<TableColumn> misread(List<String> texts) {
        boolean comparesItems = IntStream.range(0, query.size() - 1)
                .anyMatch(i -> query.get(i).isOneOf(COMPARING_ITEMS)
                        || (i > 0 && query.get(i).is("select")));
        boolean misspellsUuid = Stream.concat(
                        texts.stream(),
                        query.stream()
                                .filter(token -> token.kind() == Token.Kind.STRING)
                                .map(Token::text))
                .anyMatch(TypedColumns::hasOtherSpelling);
        List<TableColumn> found = new ArrayList<>();
        int depth = 0;
        for (Tokens in = new Tokens(query); !in.isAtEnd(); ) {
            Token token = in.next();
            if (token.is("exclude") && in.peek(-2).is("*") && in.isAtBracket()) {
                in.inBrackets();
                continue;
            }
            depth += token.is("(") ? 1 : token.is(")") ? -1 : 0;
            TableColumn column = token.isName() ? columns.get(token.text()) : null;
            Token before = in.peek(in.peek(-2).is(".") ? -4 : -2);
            if (token.is("*") && (before.isOneOf(BEFORE_ITEM) || before.is("distinct")) && sortsByPosition()) {
                columns.values().stream().filter(TypedColumns::isStrict).forEach(found::add);
            } else if (column != null && !in.peek().isOneOf(SAME_FOR_TEXT) && !before.is("as") && !isNullTest(in)) {
                boolean isOnlySelected = depth == 0
                        && before.isOneOf(BEFORE_ITEM)
                        && in.peek().isOneOf(AFTER_ITEM)
                        && !(comparesItems && isStrict(column));
                if (typeOf(column).family() == TextType.Family.UUID ? misspellsUuid : !isOnlySelected) {
                    found.add(column);
                }
            }
        }
        return found;
    }

    private boolean sortsByPosition() {
        return query.stream().anyMatch(token -> token.isOneOf(COMPARING_ITEMS) && !token.is("by"))
                || IntStream.range(1, query.size())
                        .anyMatch(i -> query.get(i - 1).is("by")
                                && (query.get(i).kind() == Token.Kind.NUMBER
                                        || query.get(i).is("all")));
    }

    private static boolean isNullTest(Tokens in) {
        return in.peek().is("is") && (in.peek(1).is("null") || in.peek(2).is("null"));
    }

    private static boolean hasOtherSpelling(String text) {
        return Stream.of(text.split("[{},\" ]"))
                .anyMatch(part -> part.length() >= 32
                        && !TextType.of(TextType.Family.UUID)
                                .canonicalIfValid(part)
                                .equals(part));
    }

    /** DuckDB's columns, with their types for those that are plainly a table's. */
    public List<ResultColumn> forClients(List<ResultColumn> found, ClientTypes clients) {
        return found.stream()
                .map(result -> {
                    TableColumn column = columns.get(result.name());
                    return column != null
                                    && result.type().equals(SqlType.ofFlink(column.type()))
                                    && !isRedefined(result.name())
                            ? new ResultColumn(result.name(), SqlType.forClients(column.type(), clients))
                            : result;
                })
                .toList();
    }

    private boolean isRedefined(String name) {
        for (Tokens in = new Tokens(query); !in.isAtEnd(); ) {
            if (in.next().text().equalsIgnoreCase(name)
                    && ((in.peek(-2).is("as") && !in.peek(-3).text().equalsIgnoreCase(name))
                            || in.peek(-3).is("cast")
                            || in.peek().isOneOf(Set.of("::", "[")))) {
                return true;
            }
        }
        return false;
    }
}
