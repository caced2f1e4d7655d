package io.millrace.sql.table;

import io.millrace.plan.postgres.TextType;
import io.millrace.serve.store.Selection;
import io.millrace.serve.store.SortKey;
import io.millrace.serve.store.UnreadableRowsException;
import io.millrace.serve.store.ValueType;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.JsonValues;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import java.math.BigDecimal;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Uses the indexes of a table for a query of this form, where the table is read once and nowhere else:
 *
 * <pre>SELECT … FROM table [[AS] t] [WHERE column = constant or parameter AND …] [GROUP BY …] [ORDER BY columns LIMIT n [OFFSET m]]</pre>
 *
 * <p>DuckDB still runs the whole query; the index only keeps rows from it that cannot matter. Whatever is not recognized here keeps
 * none.
 */
public final class IndexScan {
    private static final int MAX_LIMIT = 100_000;
    private static final Set<String> CLAUSES =
            Set.of("where", "group", "having", "window", "order", "limit", "offset", "fetch");
    private static final Set<String> REFUSED = Set.of(
            "select",
            "table",
            "with",
            "union",
            "except",
            "intersect",
            "pivot",
            "unpivot",
            "pivot_wider",
            "pivot_longer",
            "qualify",
            "using",
            "tablesample");

    /** What makes a result row depend on other rows, or gives a name another meaning. */
    private static final Set<String> NOT_ROW_BY_ROW = Set.of("distinct", "over", "replace", "rename", ":");

    private static final Set<String> SCALAR_FUNCTIONS =
            Set.of("abs", "cast", "coalesce", "decimal", "lower", "numeric", "round", "to_char", "upper");
    private static final Pattern PLAIN_NUMBER = Pattern.compile("-?\\d{1,19}(\\.\\d{1,18})?");
    private static final Pattern PLAIN_TIME =
            Pattern.compile("\\d{4}-\\d\\d-\\d\\d([ T]\\d\\d:\\d\\d(:\\d\\d(\\.\\d{1,6})?)?)?");

    private final List<Token> query;
    private final List<SqlType> types;
    private final List<@Nullable Object> arguments;
    private final ZoneId zone;

    public IndexScan(List<Token> query, List<SqlType> types, List<@Nullable Object> arguments, ZoneId zone) {
        this.query = query;
        this.types = types;
        this.arguments = arguments;
        this.zone = zone;
    }

    /** The same tables, with fewer rows in the one that the query reads if an index serves it. */
    public Map<String, TableMoment> narrow(Map<String, TableMoment> tables) {
        Tokens tokens = new Tokens(query);
        if (tokens.take("explain") && !tokens.take("analyze")) {
            return tables;
        }
        if (!tokens.take("select") || !readsOneTable(tokens.rest())) {
            return tables;
        }
        List<Token> items = tokens.until(Set.of("from"));
        // The FROM of IS DISTINCT FROM does not name a table.
        if (tokens.peek(-1).is("distinct") || !tokens.take("from")) {
            return tables;
        }
        tokens.take("public", ".");
        Token name = tokens.peek();
        TableMoment table = tables.values().stream()
                .filter(one -> SqlTables.isNamed(one.descriptor().name(), List.of(name)))
                .findFirst()
                .orElse(null);
        if (table == null || table.descriptor().indexes().isEmpty()) {
            return tables;
        }
        Selection selection = new Clauses(table, tokens).read(items);
        if (selection == null) {
            return tables;
        }
        try {
            Map<String, TableMoment> narrowed = new LinkedHashMap<>(tables);
            narrowed.put(table.descriptor().name(), table.narrowedTo(selection));
            return narrowed;
        } catch (UnreadableRowsException e) {
            throw SqlTable.unreadable(e);
        }
    }

    private static boolean readsOneTable(List<Token> tokens) {
        for (int i = 0; i < tokens.size(); i++) {
            if (tokens.get(i).isOneOf(REFUSED)
                    || (i > 0 && tokens.get(i).is("from") && tokens.get(i - 1).is("("))) {
                return false;
            }
        }
        return true;
    }

    /** Reads a query from its table's name on. */
    private final class Clauses {
        private final TableMoment table;
        private final List<ResultColumn> columns;
        private final Tokens tokens;
        private final Map<Integer, Object> equalities = new HashMap<>();
        private String alias;

        Clauses(TableMoment table, Tokens tokens) {
            this.table = table;
            this.columns = SqlTable.columns(table.descriptor());
            this.tokens = tokens;
            this.alias = tokens.name();
        }

        @Nullable
        Selection read(List<Token> items) {
            tokens.take("as");
            if (tokens.peek().isName() && !tokens.peek().isOneOf(CLAUSES)) {
                alias = tokens.name();
            }
            if (!tokens.isAtEnd() && !tokens.peek().isOneOf(CLAUSES)) {
                return null;
            }
            boolean hasOnlyEqualities = !tokens.take("where") || readConditions(tokens.until(CLAUSES));
            Selection top =
                    hasOnlyEqualities && isRowByRow(items) && tokens.take("order", "by") ? readTop(items) : null;
            return top != null ? top : new Selection(equalities, List.of(), List.of(), Integer.MAX_VALUE);
        }

        /** Notes the equalities that must hold; whether there is no other condition. */
        private boolean readConditions(List<Token> where) {
            if (new Tokens(where).until(Set.of("or", "case", "->", "lambda")).size() < where.size()) {
                return false;
            }
            Tokens conditions = new Tokens(where);
            boolean hasOnlyEqualities = true;
            do {
                List<Token> condition = conditions.until(Set.of("and", "between"));
                if (conditions.take("between")) {
                    conditions.until(Set.of("and"));
                    conditions.take("and");
                    conditions.until(Set.of("and", "between"));
                    hasOnlyEqualities = false;
                } else {
                    hasOnlyEqualities &= readEquality(condition);
                }
            } while (conditions.take("and"));
            return hasOnlyEqualities;
        }

        private boolean readEquality(List<Token> condition) {
            Tokens sides = new Tokens(condition);
            List<Token> left = sides.until(Set.of("="));
            if (!sides.take("=")) {
                return false;
            }
            List<Token> right = sides.rest();
            boolean isColumnFirst = column(left) >= 0;
            int column = column(isColumnFirst ? left : right);
            Object cell = column < 0
                            || !(isComparable(column)
                                    || textType(column)
                                            .filter(own -> own.family() == TextType.Family.ENUM)
                                            .isPresent())
                    ? null
                    : cell(column, isColumnFirst ? right : left);
            return cell != null && equalities.putIfAbsent(column, cell) == null;
        }

        /** The column that is all of an expression; -1 if it is anything else. */
        private int column(List<Token> expression) {
            boolean isQualified = expression.size() == 3
                    && expression.get(0).isName()
                    && expression.get(0).text().equalsIgnoreCase(alias)
                    && expression.get(1).is(".");
            if (!isQualified && expression.size() != 1) {
                return -1;
            }
            Token name = expression.get(expression.size() - 1);
            boolean isKeyword = !isQualified
                    && name.kind() == Token.Kind.WORD
                    && name.text().matches("true|false|null|all|(session_)?user|current_\\w+|localtime(stamp)?");
            return !name.isName() || isKeyword
                    ? -1
                    : IntStream.range(0, columns.size())
                            .filter(i -> columns.get(i).name().equalsIgnoreCase(name.text()))
                            .findFirst()
                            .orElse(-1);
        }

        private Optional<TextType> textType(int column) {
            return table.descriptor().columns().get(column).textType();
        }

        private ValueType type(int column) {
            return table.columns().layout().types().get(column);
        }

        /** Whether DuckDB compares its values as the index does. It sees bytes decoded, and timestamps to the microsecond. */
        private boolean isComparable(int column) {
            SqlType type = columns.get(column).type();
            return !type.isArray()
                    && textType(column)
                            .map(own -> own.family() == TextType.Family.UUID)
                            .orElse(true)
                    && switch (type.base()) {
                        case JSON, BYTEA -> false;
                        case TIMESTAMP, TIMESTAMPTZ -> !type(column).hasBytes();
                        default -> true;
                    };
        }

        /** The cell that a constant or parameter equals; null if that takes more than reading it. */
        private @Nullable Object cell(int column, List<Token> value) {
            BaseType base = columns.get(column).type().base();
            String text = value.size() == 1 && value.get(0).kind() == Token.Kind.PARAMETER
                    ? argument(value.get(0).parameter(), base)
                    : constant(value, base);
            Object cell = text == null
                            || textType(column)
                                    .filter(own -> !own.canonicalIfValid(text).equals(text))
                                    .isPresent()
                    ? null
                    : type(column).parse(text);
            if (text != null && cell != null && isExactNumber(base)) {
                return new BigDecimal(type(column).text(cell)).compareTo(new BigDecimal(text)) == 0 ? cell : null;
            }
            return cell;
        }

        private @Nullable String argument(int parameter, BaseType column) {
            Object value = arguments.get(parameter);
            BaseType given = types.get(parameter).base();
            boolean fits = (given == column && column != BaseType.FLOAT4 && column != BaseType.FLOAT8)
                    || ((given.isText() || given == BaseType.UUID) && column.isText())
                    || (isExactNumber(given) && isExactNumber(column));
            return value != null && fits && !types.get(parameter).isArray() ? JsonValues.text(value) : null;
        }

        private @Nullable String constant(List<Token> value, BaseType column) {
            if (value.isEmpty() || value.size() > 2) {
                return null;
            }
            Token last = value.get(value.size() - 1);
            boolean isAlone = value.size() == 1;
            boolean isString = last.kind() == Token.Kind.STRING;
            if (isExactNumber(column)) {
                String text = (isAlone ? "" : "-") + last.text();
                boolean isNumber = last.kind() == Token.Kind.NUMBER
                        ? isAlone || value.get(0).is("-")
                        : isString && isAlone;
                return isNumber && PLAIN_NUMBER.matcher(text).matches() ? text : null;
            }
            boolean isTime = isString && PLAIN_TIME.matcher(last.text()).matches();
            boolean fits =
                    switch (column) {
                        case TEXT -> isString && isAlone;
                        case BOOL -> isAlone && (last.is("true") || last.is("false"));
                        case DATE ->
                            isTime
                                    && last.text().length() == "2000-01-01".length()
                                    && (isAlone || value.get(0).is("date"));
                        case TIMESTAMP -> isTime && (isAlone || value.get(0).is("timestamp"));
                        case TIMESTAMPTZ ->
                            isTime && isAlone && zone.normalized().equals(ZoneOffset.UTC);
                        default -> false;
                    };
            return fits ? last.text() : null;
        }

        private @Nullable Selection readTop(List<Token> items) {
            List<SortKey> order = new ArrayList<>();
            do {
                List<Token> term = tokens.until(Set.of(",", "asc", "desc", "nulls", "limit", "offset", "fetch"));
                int column = column(term);
                if (column < 0 || !isComparable(column) || (term.size() == 1 && isAlias(term.get(0), items))) {
                    return null;
                }
                boolean descending = !tokens.take("asc") && tokens.take("desc");
                boolean nullsFirst = tokens.take("nulls", "first") || (!tokens.take("nulls", "last") && descending);
                order.add(new SortKey(column, descending, nullsFirst));
            } while (tokens.take(","));
            long limit = tokens.take("limit") ? count() : -1;
            long offset = tokens.take("offset") ? count() : 0;
            return limit > 0 && offset >= 0 && limit + offset <= MAX_LIMIT && tokens.isAtEnd()
                    ? new Selection(equalities, List.of(), order, (int) (limit + offset))
                    : null;
        }

        /** -1 if no plain number comes next. */
        private long count() {
            Token token = tokens.isAtEnd() ? tokens.peek() : tokens.next();
            String text =
                    token.kind() == Token.Kind.PARAMETER ? argument(token.parameter(), BaseType.INT8) : token.sql();
            return text != null && text.matches("\\d{1,9}") ? Long.parseLong(text) : -1;
        }

        /** In ORDER BY, the name of a result column takes precedence over that of a table's column. */
        private boolean isAlias(Token name, List<Token> items) {
            Tokens list = new Tokens(items);
            do {
                List<Token> item = list.until(Set.of(","));
                boolean hasName = item.stream().anyMatch(token -> token.text().equalsIgnoreCase(name.text()));
                boolean isNamedOtherwise = item.size() > 2
                        && item.get(item.size() - 2).is("as")
                        && !item.get(item.size() - 1).text().equalsIgnoreCase(name.text());
                if (hasName && column(item) < 0 && !isNamedOtherwise) {
                    return true;
                }
            } while (list.take(","));
            return false;
        }
    }

    private static boolean isExactNumber(BaseType type) {
        return type.isWholeNumber() || type == BaseType.NUMERIC;
    }

    /** Whether each row of the table gives one row of the result. An unknown function may be an aggregate. */
    private static boolean isRowByRow(List<Token> items) {
        for (int i = 0; i < items.size(); i++) {
            boolean isCall = i > 0 && items.get(i).is("(") && items.get(i - 1).isName();
            if (items.get(i).isOneOf(NOT_ROW_BY_ROW)
                    || (isCall && !items.get(i - 1).isOneOf(SCALAR_FUNCTIONS))) {
                return false;
            }
        }
        return true;
    }
}
