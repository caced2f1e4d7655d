package io.millrace.conformance.database;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Random queries in PostgreSQL's dialect over {@link PostgresTables}. No row of one fails, and no tie decides its result. */
final class PostgresQueryMaker {
    /** {@code ROUGH} is a number whose last digits may differ, so nothing is decided by it. */
    private enum Sort {
        INT,
        NUMERIC,
        TEXT,
        BOOL,
        DATE,
        STAMP,
        ROUGH
    }

    private record Term(String sql, Sort sort) {}

    /** @param from the text after FROM */
    private record Input(String from, List<Term> columns) {}

    private record Select(String sql, List<Sort> sorts) {}

    private static final Pattern HOLE = Pattern.compile("\\{([A-Z]+)}");

    private static final Map<Sort, List<String>> CONSTANTS = Map.of(
            Sort.INT, List.of("0", "1", "2", "(-3)", "5000000000", "NULL::int"),
            Sort.NUMERIC, List.of("0.5", "2.68", "10.0", "'1.25'::numeric"),
            Sort.TEXT, List.of("'a'::text", "text 'north'", "''::text"),
            Sort.BOOL, List.of("true", "false", "NULL::boolean"),
            Sort.DATE, List.of("date '2026-01-31'"),
            Sort.STAMP, List.of("timestamp '2026-03-09 00:00'"),
            Sort.ROUGH, List.of("0.5::float8"));

    private static final Map<Sort, List<String>> FORMS = Map.of(
            Sort.INT,
                    List.of(
                            "({INT}::bigint + {INT})",
                            "({INT} % 7 * 3)",
                            "({INT} / 2)",
                            "(-{INT})",
                            "abs({INT})",
                            "length({TEXT})",
                            "{NUMERIC}::bigint",
                            "({DATE} - {DATE})",
                            "{BOOL}::int",
                            "strpos({TEXT}, 'o')",
                            "nullif({INT}, 2)",
                            "greatest({INT}, {INT})"),
            Sort.NUMERIC,
                    List.of(
                            "({NUMERIC} + {INT})",
                            "({NUMERIC} - {NUMERIC})",
                            "({NUMERIC} * 1.5)",
                            "round({NUMERIC}, 1)",
                            "round({NUMERIC} / 3, 2)",
                            "extract(dow FROM {STAMP})",
                            "extract(epoch FROM {STAMP} - {STAMP})",
                            "least({NUMERIC}, {INT})",
                            "coalesce({NUMERIC}, 0)",
                            "floor({NUMERIC})"),
            Sort.TEXT,
                    List.of(
                            "({TEXT} || {TEXT})",
                            "concat({TEXT}, '-', {INT})",
                            "upper({TEXT} COLLATE \"C.utf8\")",
                            "left({TEXT}, 2)",
                            "{INT}::text",
                            "round({NUMERIC}, 2)::text",
                            "to_char({STAMP}, 'YYYY-MM')",
                            "split_part({TEXT}, 'o', 1)",
                            "trim({TEXT})",
                            "nullif({TEXT}, '')",
                            "{DATE}::text",
                            "substring({TEXT} FROM 2)"),
            Sort.BOOL,
                    List.of(
                            "({INT} < {INT})",
                            "({INT} = {NUMERIC})",
                            "({NUMERIC} >= {NUMERIC})",
                            "({TEXT} != {TEXT})",
                            "({TEXT} > 'a')",
                            "({BOOL} AND {BOOL})",
                            "({BOOL} OR {BOOL})",
                            "(NOT {BOOL})",
                            "({TEXT} IS NULL)",
                            "({INT} IN (1, 2, 5))",
                            "({INT} NOT IN (1, NULL))",
                            "({TEXT} IN ('a', 'north'))",
                            "({NUMERIC} BETWEEN 0 AND 10)",
                            "({TEXT} ILIKE 's%')",
                            "({TEXT} ~ '^[a-n]')",
                            "({STAMP} > {DATE})",
                            "({INT} IS DISTINCT FROM {INT})",
                            "({BOOL} IS NOT TRUE)",
                            "({STAMP} - {STAMP} < interval '1 day')",
                            "({INT} = ANY (ARRAY[1, 3]))"),
            Sort.DATE, List.of("{STAMP}::date", "({DATE} + 1)", "date_trunc('month', {DATE})::date"),
            Sort.STAMP,
                    List.of(
                            "({STAMP} + interval '5 minutes')",
                            "({STAMP} - interval '1 month')",
                            "date_trunc('day', {STAMP})",
                            "date_trunc('week', {STAMP})",
                            "({DATE} + interval '1 day')"),
            Sort.ROUGH,
                    List.of(
                            "({NUMERIC} / 7)",
                            "({INT}::float8 / 3)",
                            "({NUMERIC} / nullif({NUMERIC}, 0))",
                            "sqrt(abs({INT}))",
                            "abs({ROUGH})"));

    private static final Map<Sort, List<String>> AGGREGATES = Map.of(
            Sort.INT, List.of("count(*)", "count({TEXT})", "min({INT})", "max({INT})"),
            Sort.NUMERIC, List.of("sum({NUMERIC})", "sum({INT}::bigint)", "max({NUMERIC})"),
            Sort.TEXT, List.of("min({TEXT})", "max({TEXT})"),
            Sort.BOOL, List.of("bool_and({BOOL})", "bool_or({BOOL})"),
            Sort.DATE, List.of("min({DATE})"),
            Sort.STAMP, List.of("max({STAMP})"),
            Sort.ROUGH,
                    List.of("avg({INT})", "avg({NUMERIC})", "var_samp({INT} % 1000)", "stddev_pop({NUMERIC} % 1000)"));

    private static final Map<Sort, List<String>> CLOCK_FORMS = Map.of(
            Sort.INT,
                    List.of(
                            "(current_date - {DATE})",
                            "extract(year FROM age({DATE}))::int",
                            "extract(day FROM localtimestamp - {STAMP})::int"),
            Sort.TEXT, List.of("to_char(now(), 'MM-DD')"),
            Sort.BOOL,
                    List.of(
                            "({STAMP} < now())",
                            "({DATE} = current_date)",
                            "({STAMP} > localtimestamp - interval '1 day')",
                            "(coalesce({STAMP}, localtimestamp) >= localtimestamp)"),
            Sort.DATE, List.of("current_date"),
            Sort.STAMP, List.of("date_trunc('hour', localtimestamp)"));

    private static final Map<Sort, List<String>> CALLS = Map.of(
            Sort.INT, List.of("either({INT}::bigint, {INT}::bigint)", "ratio_of(({INT} % 100)::int, ({INT} % 3)::int)"),
            Sort.NUMERIC, List.of("total(({INT} % 5)::int)::numeric(12, 2)"),
            Sort.TEXT, List.of("newest(({INT} % 5)::int)", "label({TEXT})", "label({DATE}, n => 1)"));

    private final Random random;
    private int aliases;

    /** Not in the condition of a join, or in a key that is written twice. */
    private boolean maySubquery = true;

    /** The columns of the queries around the one that is being made. */
    private List<Term> outerColumns = List.of();

    /** How many more subqueries may read a query instead of a table. */
    private int nestedQueries = 2;

    private final Map<Sort, List<String>> extraForms;

    PostgresQueryMaker(long seed) {
        this(seed, Map.of());
    }

    /** Its queries also read the clock. */
    static PostgresQueryMaker withClock(long seed) {
        return new PostgresQueryMaker(seed, CLOCK_FORMS);
    }

    /** Its queries also call {@link PostgresTables#FUNCTIONS}. */
    static PostgresQueryMaker withFunctions(long seed) {
        return new PostgresQueryMaker(seed, CALLS);
    }

    private PostgresQueryMaker(long seed, Map<Sort, List<String>> extraForms) {
        this.extraForms = extraForms;
        // The first numbers of neighboring seeds are alike.

        this.random = new Random(new Random(seed).nextLong());
    }

    String query() {
        return select(2, sorts(true)).sql;
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private boolean oneIn(int n) {
        return random.nextInt(n) == 0;
    }

    private Sort exactSort() {
        return any(List.of(Sort.INT, Sort.INT, Sort.NUMERIC, Sort.TEXT, Sort.TEXT, Sort.BOOL, Sort.DATE, Sort.STAMP));
    }

    private List<Sort> sorts(boolean mayBeRough) {
        return IntStream.range(0, 2 + random.nextInt(3))
                .mapToObj(i -> mayBeRough && oneIn(5) ? Sort.ROUGH : exactSort())
                .toList();
    }

    private String filled(String form, List<Term> columns, int depth) {
        return HOLE.matcher(form)
                .replaceAll(hole -> Matcher.quoteReplacement(term(Sort.valueOf(hole.group(1)), columns, depth)));
    }

    private String term(Sort sort, List<Term> columns, int depth) {
        List<Term> fitting =
                columns.stream().filter(column -> column.sort == sort).toList();
        if (depth == 0 || (!fitting.isEmpty() && oneIn(3))) {
            return fitting.isEmpty() || oneIn(10) ? any(CONSTANTS.get(sort)) : any(fitting).sql;
        }
        if (sort == Sort.INT && !fitting.isEmpty() && maySubquery && oneIn(40)) {
            Input other = rowsOfSubquery(columns);
            return "(SELECT " + any(List.of("count(*)", "max(" + other.columns.get(2).sql + ")")) + " FROM "
                    + other.from + " WHERE " + other.columns.get(1).sql + " = " + any(fitting).sql + ")";
        }
        if (extraForms.containsKey(sort) && oneIn(3)) {
            String form = any(extraForms.get(sort));
            if (maySubquery || !(form.startsWith("total") || form.startsWith("newest"))) {
                return filled(form, columns, depth - 1);
            }
        }
        String own = "{" + sort + "}";
        return filled(
                oneIn(6)
                        ? any(List.of(
                                "CASE WHEN {BOOL} THEN " + own + " ELSE " + own + " END",
                                "coalesce(" + own + ", " + own + ")"))
                        : any(FORMS.get(sort)),
                columns,
                depth - 1);
    }

    private String plainTerm(Sort sort, List<Term> columns) {
        maySubquery = false;
        String term = term(sort, columns, 1);
        maySubquery = true;
        return term;
    }

    private Input table() {
        String alias = "r" + ++aliases;
        List<Term> columns = new ArrayList<>();
        Map.of(
                        Sort.INT,
                        "id k n big",
                        Sort.NUMERIC,
                        "price",
                        Sort.TEXT,
                        "name",
                        Sort.BOOL,
                        "flag",
                        Sort.DATE,
                        "day",
                        Sort.STAMP,
                        "timestamp",
                        Sort.ROUGH,
                        "ratio")
                .entrySet()
                .stream()
                .sorted(Map.Entry.comparingByKey())
                .forEach(names -> Stream.of(names.getValue().split(" "))
                        .forEach(name -> columns.add(new Term(alias + "." + name, names.getKey()))));
        columns.add(new Term("(" + alias + ".doc ->> 'a')::int", Sort.INT));
        return new Input(any(List.of("t ", "public.u ", "e AS ")) + alias, columns);
    }

    private Input source(int depth) {
        if (depth == 0 || oneIn(2)) {
            return table();
        }
        return derived(select(depth - 1, sorts(false)));
    }

    /** Its first three columns are integers. */
    private Input rowsOfSubquery(List<Term> around) {
        return nestedQueries == 0 || oneIn(3) ? table() : correlated(around, List.of(Sort.INT, Sort.INT, Sort.INT));
    }

    /** Any query, which can use the columns around it. */
    private Input correlated(List<Term> around, List<Sort> sorts) {
        nestedQueries--;
        List<Term> before = outerColumns;
        outerColumns = withOuter(around);
        Input rows = derived(select(random.nextInt(2), sorts));
        outerColumns = before;
        return rows;
    }

    private List<Term> withOuter(List<Term> columns) {
        return Stream.concat(columns.stream(), outerColumns.stream()).toList();
    }

    private String correlation(List<Term> columns) {
        Sort key = any(List.of(Sort.INT, Sort.INT, Sort.TEXT));
        return oneIn(4)
                ? plainTerm(Sort.BOOL, withOuter(columns))
                : term(key, columns, 0) + " = " + term(key, outerColumns, 0);
    }

    private Input derived(Select inner) {
        String alias = "r" + ++aliases;
        List<Term> columns = IntStream.range(0, inner.sorts.size())
                .mapToObj(i -> new Term(alias + ".c" + i, inner.sorts.get(i)))
                .toList();
        return new Input("(" + inner.sql + ") " + alias, columns);
    }

    private Input input(int depth) {
        Input left = source(depth);
        if (nestedQueries > 0 && oneIn(5)) {
            Input right = correlated(left.columns, sorts(false));
            return new Input(
                    left.from + any(List.of("", " LEFT")) + " JOIN LATERAL " + right.from + " ON true",
                    Stream.concat(left.columns.stream(), right.columns.stream()).toList());
        } else if (!oneIn(3)) {
            return left;
        }
        Input right = source(depth / 2);
        List<Term> both =
                Stream.concat(left.columns.stream(), right.columns.stream()).toList();
        Sort key = any(List.of(Sort.INT, Sort.INT, Sort.TEXT, Sort.NUMERIC));
        String join = any(List.of("JOIN", "LEFT JOIN", "RIGHT OUTER JOIN", "FULL JOIN"));
        String equality = term(key, left.columns, 0) + " = " + term(key, right.columns, 0);
        String rest = oneIn(3) && !join.startsWith("FULL") ? " AND " + plainTerm(Sort.BOOL, withOuter(both)) : "";
        // PostgreSQL refuses a full join unless an equality relates its sides.
        boolean relates = equality.matches("\\(?r\\d.* = \\(?r\\d.*");
        return new Input(
                left.from + " " + (relates ? join : "JOIN") + " " + right.from + " ON " + equality + rest, both);
    }

    private String where(Input input) {
        if (!outerColumns.isEmpty() && !oneIn(3)) {
            return " WHERE " + correlation(input.columns);
        } else if (oneIn(2)) {
            return "";
        } else if (!oneIn(4)) {
            return " WHERE " + term(Sort.BOOL, input.columns, 2);
        }
        Input other = rowsOfSubquery(input.columns);
        String outer = term(Sort.INT, input.columns, 0);
        String inner = any(other.columns.subList(0, 3)).sql;
        return " WHERE "
                + any(List.of(
                        (oneIn(2) ? "NOT " : "") + "EXISTS (SELECT FROM " + other.from + " WHERE " + inner + " = "
                                + outer + ")",
                        outer + any(List.of(" IN", " NOT IN", " > ANY", " <= ALL")) + " (SELECT " + inner + " FROM "
                                + other.from + " WHERE " + term(Sort.BOOL, other.columns, 1) + ")",
                        outer + " < (SELECT avg(" + inner + ") FROM " + other.from + ")"));
    }

    private static String list(List<String> items) {
        return IntStream.range(0, items.size())
                .mapToObj(i -> items.get(i) + " AS c" + i)
                .collect(Collectors.joining(", "));
    }

    private String direction() {
        return any(List.of("", "", " DESC", " NULLS FIRST", " DESC NULLS LAST"));
    }

    /** By all columns, so that tied rows are equal. */
    private String totalOrder(int count) {
        return " ORDER BY "
                + IntStream.range(0, count)
                        .mapToObj(i -> (oneIn(2) ? "c" + i : String.valueOf(i + 1)) + direction())
                        .collect(Collectors.joining(", "));
    }

    private Select select(int depth, List<Sort> sorts) {
        boolean isExact = !sorts.contains(Sort.ROUGH);
        int form = random.nextInt(10);
        if (form == 0 && depth > 0 && isExact) {
            String operator = any(List.of("UNION", "UNION ALL", "INTERSECT", "EXCEPT", "EXCEPT ALL"));
            return new Select(
                    "(" + select(depth - 1, sorts).sql + ") " + operator + " (" + select(depth - 1, sorts).sql + ")",
                    sorts);
        } else if (form == 1 && depth > 0) {
            String name = "w" + ++aliases;
            return new Select(
                    "WITH " + name + " AS (" + select(depth - 1, sorts).sql + ") SELECT * FROM " + name, sorts);
        }
        Input input = input(depth);
        String from = " FROM " + input.from + where(input);
        String sql = form < 5 ? grouped(input, from, sorts) : form < 7 ? windowed(input, from, sorts) : null;
        if (sql == null) {
            String prefix = !isExact || oneIn(2) ? "" : oneIn(2) ? "DISTINCT " : "DISTINCT ON (1) ";
            sql = "SELECT " + prefix
                    + list(sorts.stream()
                            .map(sort -> term(sort, withOuter(input.columns), 2))
                            .toList()) + from;
            if (prefix.contains("ON")) {
                return new Select(sql + totalOrder(sorts.size()), sorts);
            }
        }
        return new Select(
                isExact && oneIn(5)
                        ? sql
                                + totalOrder(sorts.size())
                                + any(List.of(
                                                " LIMIT %d",
                                                " LIMIT %d", " LIMIT %d", " LIMIT %d OFFSET 2", " OFFSET %d"))
                                        .formatted(1 + random.nextInt(6))
                        : sql,
                sorts);
    }

    private String aggregate(Sort sort, List<Term> columns) {
        if (sort == Sort.INT && oneIn(8)) {

            return "max(12 / %s) FILTER (WHERE %1$s <> 0)"
                    .formatted(term(Sort.INT, columns, 0).replaceFirst("^0$", "1"));
        }
        String form = any(AGGREGATES.get(sort));
        String call = filled(form, columns, 1);
        return oneIn(5) ? call + " FILTER (WHERE " + term(Sort.BOOL, columns, 1) + ")" : call;
    }

    private String grouped(Input input, String from, List<Sort> sorts) {
        List<String> items = new ArrayList<>();
        List<String> keys = new ArrayList<>();
        boolean rollsUp = oneIn(8);

        for (Sort sort : sorts) {
            String key = plainTerm(sort, oneIn(3) ? withOuter(input.columns) : input.columns);
            if (sort != Sort.ROUGH
                    && keys.size() < 2
                    && oneIn(2)
                    && key.matches(".*r\\d.*")
                    && !items.contains(key)
                    // PostgreSQL 15 loses a row in an EXCEPT over the ROLLUP of a key that it folds to a constant.
                    && !(rollsUp && (!keys.isEmpty() || key.matches(".*(coalesce|CASE|NULL).*")))) {
                // A column of the input hides an alias of its name.
                keys.add(any(List.of(
                        String.valueOf(items.size() + 1), from.contains(" AS c0") ? key : "c" + items.size(), key)));
                items.add(key);
            } else if (oneIn(8) && (sort == Sort.INT || sort == Sort.TEXT)) {
                String text = term(Sort.TEXT, input.columns, 1);
                items.add(
                        sort == Sort.INT
                                ? "count(DISTINCT " + text + ")"
                                : "string_agg(" + text + ", ',' ORDER BY " + text + direction() + ")");
            } else {
                items.add(aggregate(sort, input.columns));
            }
        }
        String groups = keys.isEmpty()
                ? ""
                : " GROUP BY " + (rollsUp ? "ROLLUP (" + keys.get(0) + ")" : String.join(", ", keys));
        return "SELECT " + list(items) + from + groups
                + (oneIn(4) ? " HAVING " + aggregate(Sort.INT, input.columns) + " > 1" : "");
    }

    /** Only what is the same for peers: ranks, and aggregates over whole groups of them. */
    private String windowed(Input input, String from, List<Sort> sorts) {
        List<String> items = new ArrayList<>();
        for (Sort sort : sorts) {
            String partition = oneIn(3) ? "" : "PARTITION BY " + term(exactSort(), input.columns, 0);
            String order = " ORDER BY " + term(exactSort(), withOuter(input.columns), 1) + direction();
            if (oneIn(2)) {
                items.add(term(sort, input.columns, 1));
            } else if (sort == Sort.INT && oneIn(2)) {
                items.add(any(List.of("rank()", "dense_rank()")) + " OVER (" + partition + order + ")");
            } else {
                items.add(aggregate(sort, input.columns) + " OVER (" + partition + (oneIn(2) ? order : "") + ")");
            }
        }
        return "SELECT " + list(items) + from;
    }
}
