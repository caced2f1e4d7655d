package io.millrace.sql.exec;

import static io.millrace.optimizer.logical.Lists.matching;

import io.millrace.plan.postgres.TextType;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.planner.postgres.syntax.Source;
import io.millrace.serve.store.ValueType;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The queries that mean the same in PostgreSQL's dialect and in DuckDB's: they select and count the columns of tables, compare them with constants, join, sort and limit.
 * So the binder can plan them in either dialect.
 */
public final class NeutralSyntax {
    private static final Set<String> OPERATORS = Set.of(
            "and",
            "or",
            "not",
            "in",
            "is null",
            "is not null",
            "is true",
            "is false",
            "is distinct from",
            "=",
            "<>",
            "<",
            "<=",
            ">",
            ">=");
    private static final Pattern TYPES =
            Pattern.compile("int[248]?|integer|smallint|bigint|text|varchar|uuid|date|timestamp(tz)?|bool(ean)?");

    /** Any other function may be an aggregate, or return rows. */
    private static final Set<String> SCALAR_FUNCTIONS = Set.of("abs", "coalesce", "lower", "round", "to_char", "upper");

    /** The columns that the dialects compare differently. */
    private final Set<String> incomparable;

    private final List<TableDescriptor> tables;

    /** @param tables the served tables that the query names */
    public NeutralSyntax(List<TableDescriptor> tables) {
        this.tables = tables;
        this.incomparable = columns()
                .filter(column -> Set.of(ValueType.Kind.FLOAT, ValueType.Kind.JSON)
                                .contains(ValueType.of(column.type()).kind())
                        || column.textType().filter(TextType::isJson).isPresent())
                .map(TableColumn::name)
                .collect(Collectors.toSet());
    }

    private Stream<TableColumn> columns() {
        return tables.stream().flatMap(table -> table.columns().stream());
    }

    /** With the names of tables and columns in their own case, since DuckDB ignores that. Empty if a name is then in doubt. */
    public Optional<List<Token>> respelled(List<Token> query) {
        Map<String, Set<String>> names = Stream.concat(
                        tables.stream().map(TableDescriptor::name), columns().map(TableColumn::name))
                .collect(Collectors.groupingBy(name -> name.toLowerCase(Locale.ROOT), Collectors.toSet()));
        List<Token> all = new ArrayList<>();
        for (Tokens in = new Tokens(query); !in.isAtEnd(); ) {
            Token token = in.next();
            Set<String> spellings = token.isName() && !in.peek().is("(")
                    ? names.get(token.text().toLowerCase(Locale.ROOT))
                    : null;
            String name =
                    spellings == null ? token.text() : spellings.iterator().next();
            if ((spellings != null && spellings.size() > 1)
                    || (!name.equals(token.text()) && in.peek(-2).is("as"))) {
                return Optional.empty();
            }
            boolean needsQuotes = spellings != null
                    && (name.equals("user")
                            || !name.equals(token.text())
                            || !name.equals(name.toLowerCase(Locale.ROOT)));
            all.add(needsQuotes ? new Token(Token.Kind.QUOTED_NAME, name, token.offset()) : token);
        }
        return Optional.of(all);
    }

    public boolean isNeutral(Query query) {
        if (query instanceof Query.Sorted sorted) {
            return hasNeutralOrder(sorted) && isNeutral(sorted.query());
        }
        return query instanceof Query.Select select
                && isRowByRow(select)
                && !select.from().isEmpty()
                && !select.items().isEmpty()
                && select.from().stream()
                        .allMatch(source -> isPlain(
                                source, select.items().stream().anyMatch(item -> item.value() instanceof Expr.Star)))
                && select.items().stream().allMatch(item -> isPlainItem(item.value()))
                && conditions(select.where()).allMatch(this::isPlain);
    }

    private static boolean isRowByRow(Query.Select select) {
        return !select.isDistinct()
                && select.distinctOn().isEmpty()
                && select.groupingSets().isEmpty()
                && select.having() == null
                && select.windows().isEmpty();
    }

    private static boolean isPlainItem(Expr item) {
        return isColumn(item)
                || item instanceof Expr.Star
                || (item instanceof Expr.Call call
                        && call.name().equals("count")
                        && call.children().isEmpty()
                        && call.modifiers().over() == null);
    }

    private boolean hasNeutralOrder(Query.Sorted sorted) {
        return !sorted.keepsTies()
                && sorted.order().stream().allMatch(key -> key.value() instanceof Expr.Name && isPlain(key.value()))
                && Stream.concat(Stream.ofNullable(sorted.limit()), Stream.ofNullable(sorted.offset()))
                        .allMatch(NeutralSyntax::isConstant);
    }

    /** @param selectsAll the dialects put the columns of {@code USING} in different places */
    private boolean isPlain(Source source, boolean selectsAll) {
        if (source instanceof Source.Join join) {
            return !join.isAsof()
                    && !join.isNatural()
                    && (join.using().isEmpty() || !selectsAll)
                    && conditions(join.on()).allMatch(this::isPlain)
                    && isPlain(join.left(), selectsAll)
                    && isPlain(join.right(), selectsAll);
        }
        return source instanceof Source.Table table
                && table.asOf() == null
                && table.alias().columns().isEmpty();
    }

    private boolean isPlain(Expr value) {
        if (value instanceof Expr.Name name) {
            return !incomparable.contains(name.parts().get(name.parts().size() - 1));
        } else if (value instanceof Expr.Call call) {
            return Set.of("lower", "upper").contains(call.name())
                    && call.children().stream().allMatch(this::isPlain);
        }
        return isConstant(value)
                || (value instanceof Expr.Operator call
                        && OPERATORS.contains(call.symbol())
                        && call.children().stream().allMatch(this::isPlain));
    }

    private static boolean isColumn(Expr value) {
        return value instanceof Expr.Name && !isConstant(value);
    }

    private static boolean isConstant(Expr value) {
        if (value instanceof Expr.Cast cast) {
            return cast.type().modifiers().isEmpty()
                    && TYPES.matcher(cast.type().name()).matches()
                    && isConstant(cast.value());
        } else if (value instanceof Expr.Operator sign) {
            return sign.symbol().equals("-")
                    && sign.children().size() == 1
                    && isConstant(sign.children().get(0));
        }
        return value instanceof Expr.Literal
                || (value instanceof Expr.Name name && name.parts().get(0).matches("\\$\\d+"));
    }

    private static Stream<Expr> conditions(@Nullable Expr where) {
        return where instanceof Expr.Operator all && all.symbol().equals("and")
                ? all.children().stream().flatMap(NeutralSyntax::conditions)
                : Stream.ofNullable(where);
    }

    /** Whether a neutral query compares columns only for equality with constants. */
    public static boolean isLookup(Query query) {
        if (query instanceof Query.Sorted sorted) {
            return sorted.order().isEmpty() && isLookup(sorted.query());
        }
        return query instanceof Query.Select select
                && select.from().get(0) instanceof Source.Table
                && conditions(select.where())
                        .allMatch(each -> each instanceof Expr.Operator test
                                && test.symbol().equals("=")
                                && isColumn(test.children().get(0))
                                && isConstant(test.children().get(1)));
    }

    /** For any query of one table: a neutral one that has all the rows which matter to it. */
    public Optional<Query> rowsNeededBy(Query query) {
        Query.Sorted sorted = query instanceof Query.Sorted outer ? outer : null;
        if (!((sorted == null ? query : sorted.query()) instanceof Query.Select select)
                || select.from().size() != 1
                || !(select.from().get(0) instanceof Source.Table table)
                || !isPlain(table, true)) {
            return Optional.empty();
        }
        List<Expr> all = conditions(select.where()).toList();
        List<Expr> kept = matching(
                all,
                each -> isPlain(each)
                        || (each instanceof Expr.Quantified any
                                && any.symbol().equals("=")
                                && !any.isAll()
                                && isPlain(any.left())
                                && isConstant(any.right())));
        Query rows = new Query.Select(
                select.at(),
                false,
                List.of(),
                List.of(new Query.Item(new Expr.Star(select.at(), List.of()), null)),
                select.from(),
                kept.isEmpty() ? null : new Expr.Operator(select.at(), "and", kept),
                List.of(),
                false,
                null,
                Map.of());
        boolean keepsTop = sorted != null
                && kept.size() == all.size()
                && hasNeutralOrder(sorted)
                && isRowByRow(select)
                && select.items().stream().allMatch(item -> isScalar(item.value()) && !hidesSortKey(item, sorted));
        return Optional.of(
                keepsTop && sorted != null
                        ? new Query.Sorted(sorted.at(), rows, sorted.order(), sorted.limit(), sorted.offset(), false)
                        : rows);
    }

    private static boolean isScalar(Expr value) {
        return (!(value instanceof Expr.Call call) || SCALAR_FUNCTIONS.contains(call.name()))
                && value.children().stream().allMatch(NeutralSyntax::isScalar);
    }

    /** In {@code ORDER BY}, the name of a result column takes precedence over that of a table's column. */
    private static boolean hidesSortKey(Query.Item item, Query.Sorted sorted) {
        return sorted.order().stream()
                .flatMap(key -> key.value().names())
                .map(name -> String.join(".", name.parts()))
                .anyMatch(name -> item.alias() != null
                        ? name.equalsIgnoreCase(item.alias())
                        : !isColumn(item.value())
                                && (SCALAR_FUNCTIONS.contains(name)
                                        || item.value()
                                                .names()
                                                .anyMatch(used -> used.parts().contains(name))));
    }
}
