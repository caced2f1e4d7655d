package io.millrace.flinksql;

import io.millrace.plan.spec.RecursionFunction;
import io.millrace.planner.functions.HiddenFunctions;
import io.millrace.planner.postgres.lexer.Brackets;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.result.MaintainedTables;
import io.millrace.planner.text.CommonTable;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementEdits;
import io.millrace.planner.text.StatementNames;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.functions.FunctionDefinition;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarBinaryType;
import org.apache.flink.table.types.logical.VarCharType;
import org.apache.flink.table.types.logical.utils.LogicalTypeDuplicator;
import org.apache.flink.table.types.logical.utils.LogicalTypeMerging;
import org.apache.flink.table.types.logical.utils.LogicalTypeUtils;

/**
 * Rewrites {@code WITH RECURSIVE}, which Flink cannot plan, with {@link RecursionFunction}s. {@code r AS (first UNION next)} becomes
 *
 * <pre>
 * r AS (SELECT result.* FROM (SELECT DISTINCT_OF(columns) AS link
 *                             FROM (first UNION ALL (WITH r AS (SELECT * FROM LATERAL TABLE(WORKING())) next))),
 *                            LATERAL TABLE(ROWS(link)) AS result)
 * </pre>
 *
 * Flink validates both terms as usual, and the import turns the calls into a recursion and its working table.
 */
final class RecursiveSyntax {
    private static final String FORM =
            "Write name AS (first rows UNION ALL a query that reads name once), or the same with UNION.";

    /** Types only widen, and none has that many wider ones in practice. */
    private static final int MAX_WIDENINGS = 8;

    private final HiddenFunctions module;
    private final Function<SqlStatement, RowType> typeOf;
    private final SqlStatement statement;
    private final List<Token> tokens;
    private final List<CommonTable> all;
    private final CommonTable table;
    private final Token name;

    /** The first token after a {@code WITH} clause that both terms share. */
    private final int start;

    /** The {@code UNION} between the terms, and the first token of the recursive one. */
    private int union;

    private int next;

    private RecursiveSyntax(
            HiddenFunctions module,
            Function<SqlStatement, RowType> typeOf,
            SqlStatement statement,
            List<CommonTable> all,
            CommonTable table) {
        this.module = module;
        this.typeOf = typeOf;
        this.statement = statement;
        this.tokens = statement.tokens();
        this.all = all;
        this.table = table;
        this.name = tokens.get(table.name());
        this.start = all.stream()
                .filter(inner -> inner.with() == table.open() + 1)
                .mapToInt(inner -> inner.clauseEnd() + 1)
                .findFirst()
                .orElse(table.open() + 1);
    }

    /** @param typeOf validates a query, and reports its errors */
    public static SqlStatement rewrite(
            HiddenFunctions module, Function<SqlStatement, RowType> typeOf, SqlStatement statement) {
        if (statement.tokens().stream().noneMatch(token -> token.is("RECURSIVE"))) {
            return statement;
        } else if (!statement.members().isEmpty()) {
            return statement.withMembers(statement.members().stream()
                    .map(member -> rewrite(module, typeOf, member))
                    .toList());
        }
        List<CommonTable> all = CommonTable.in(statement.tokens());
        for (CommonTable table : all) {
            RecursiveSyntax syntax = new RecursiveSyntax(module, typeOf, statement, all, table);
            if (table.isInRecursiveClause()
                    && !syntax.references(table.open() + 1, table.close()).isEmpty()) {
                return rewrite(module, typeOf, syntax.rewritten());
            }
        }
        StatementEdits edits = new StatementEdits(statement);
        all.stream()
                .filter(CommonTable::isInRecursiveClause)
                .forEach(table -> edits.blank(table.with() + 1, table.with() + 2));
        return edits.result();
    }

    /** Where some tokens read the table. */
    private List<StatementNames.Mention> references(int from, int to) {
        return from >= to
                ? List.of()
                : StatementNames.used(statement.part(from, to)).stream()
                        .filter(use ->
                                use.name().equals(new StatementNames.Name(StatementNames.Kind.RELATION, name.value())))
                        .toList();
    }

    private SqlStatement rewritten() {
        findTerms();
        RowType type = columnTypes();
        String columns = quoted(type);
        String both = declare(
                tokens.get(union + 1).is("ALL") ? RecursionFunction.Role.ALL : RecursionFunction.Role.DISTINCT, type);
        String casts = type.getFields().stream()
                .map(field -> "CAST(%1$s AS %2$s) AS %1$s"
                        .formatted(
                                SqlDialect.FLINK.quoted(field.getName()),
                                field.getType().asSerializableString()))
                .collect(Collectors.joining(", ", "SELECT ", " FROM ("));
        StatementEdits edits = new StatementEdits(statement);
        edits.insertBefore(
                start, "SELECT `$result`.* FROM (SELECT " + both + "(" + columns + ") AS `$link` FROM (" + casts);
        edits.blank(union, next);
        edits.insertBefore(
                union,
                ") AS `$first` (" + columns + ") UNION ALL " + "SELECT * FROM (" + withWorkingTable(type) + casts);
        edits.insertBefore(
                table.close(),
                ") AS `$next` (" + columns + ")) AS `$step`) AS `$terms`) AS `$both`, LATERAL TABLE("
                        + declare(RecursionFunction.Role.ROWS, type) + "(`$both`.`$link`)) AS `$result` (" + columns
                        + ")");
        return edits.result();
    }

    private String withWorkingTable(RowType type) {
        return "WITH " + name.text() + " AS (SELECT * FROM LATERAL TABLE("
                + declare(RecursionFunction.Role.WORKING, type) + "()) AS `$working` (" + quoted(type)
                + ")) ";
    }

    /** Returns the identifier to call the function by. The same table with the same columns always gets the same one. */
    private String declare(RecursionFunction.Role role, RowType columns) {
        UUID id = UUID.nameUUIDFromBytes(
                (name.value() + " " + columns.asSerializableString()).getBytes(StandardCharsets.UTF_8));
        RecursionFunction part = new RecursionFunction(role, Long.toHexString(id.getLeastSignificantBits()));
        FunctionDefinition definition = switch (role) {
            case ALL, DISTINCT -> new RecursionSignatures.BothTerms(part);
            case ROWS, WORKING -> new RecursionSignatures.Rows(part, DataTypes.of(columns));
        };
        return module.declare(part.plannedName(), () -> definition);
    }

    private static String quoted(RowType type) {
        return MaintainedTables.quoted(type.getFieldNames());
    }

    /** The recursive term begins with the first query of the union that reads the table. */
    private void findTerms() {
        for (StatementNames.Mention use : references(table.open() + 1, start)) {
            throw use.error("Recursive table '" + name.value() + "' is read outside its recursive term", FORM);
        }
        int from = start;
        for (int at = start;
                at <= table.close();
                at = tokens.get(at).is("(") ? Brackets.closing(tokens, at) + 1 : at + 1) {
            Token token = tokens.get(at);
            if (Stream.of("ORDER", "LIMIT", "OFFSET", "FETCH").anyMatch(token::is)) {
                throw SqlError.in(
                        statement,
                        token,
                        "A recursive table cannot be ordered or limited",
                        "End the recursion with a condition in WHERE, and order or limit the query that reads it.");
            } else if (at == table.close()
                    || Stream.of("UNION", "EXCEPT", "MINUS").anyMatch(token::is)) {
                addTerm(from, at);
                from = at
                        + (at < table.close()
                                        && (tokens.get(at + 1).is("ALL")
                                                || tokens.get(at + 1).is("DISTINCT"))
                                ? 2
                                : 1);
            }
        }
    }

    private void addTerm(int from, int to) {
        List<StatementNames.Mention> uses = references(from, to);
        int operator = tokens.get(from - 1).is("ALL") || tokens.get(from - 1).is("DISTINCT") ? from - 2 : from - 1;
        if (uses.size() > 1) {
            throw uses.get(1)
                    .error(
                            "Recursive table '" + name.value() + "' is read twice in one query",
                            "Join it with the table that it is built from. Each iteration sees only the rows of the one before.");
        } else if (next == 0 && !uses.isEmpty()) {
            if (from == start || !tokens.get(operator).is("UNION")) {
                throw uses.get(0)
                        .error("Recursive table '" + name.value() + "' has no first rows before a UNION", FORM);
            }
            union = operator;
            next = from;
        } else if (next > 0
                && !(tokens.get(operator).is("UNION")
                        && tokens.get(operator + 1).is("ALL")
                                == tokens.get(union + 1).is("ALL"))) {
            throw SqlError.in(
                    statement,
                    tokens.get(operator),
                    "The recursive terms of '" + name.value() + "' are combined in different ways",
                    "Use only UNION or only UNION ALL, or put the recursive term in parentheses.");
        }
    }

    /** The narrowest types that hold the first rows and whatever the recursive term makes of such rows. */
    private RowType columnTypes() {
        RowType first = typeOf.apply(query(start, union, "("));
        List<Token> declared = table.columns(tokens);
        String[] names = (declared.isEmpty()
                        ? first.getFieldNames().stream()
                        : declared.stream().map(Token::value))
                .toArray(String[]::new);
        requireColumns(names.length, first, start);
        if (Stream.of(names).distinct().count() < names.length) {
            throw SqlError.in(
                    statement,
                    name,
                    "Recursive table '" + name.value() + "' has two columns of one name",
                    "Give each its own name.");
        }
        RowType type = RowType.of(
                first.getChildren().stream().map(RecursiveSyntax::widened).toArray(LogicalType[]::new), names);
        for (int round = 0; round < MAX_WIDENINGS; round++) {
            RowType derived = typeOf.apply(query(next, table.close(), withWorkingTable(type) + "("));
            requireColumns(names.length, derived, next);
            LogicalType[] common = new LogicalType[names.length];
            for (int i = 0; i < names.length; i++) {
                common[i] = common(names[i], type.getTypeAt(i), widened(derived.getTypeAt(i)));
            }
            if (List.of(common).equals(type.getChildren())) {
                return type;
            }
            type = RowType.of(common, names);
        }
        throw SqlError.in(
                statement,
                name,
                "The column types of recursive table '" + name.value() + "' change with each iteration",
                "CAST the columns of the recursive term to fixed types.");
    }

    private void requireColumns(int count, RowType term, int place) {
        if (term.getFieldCount() != count) {
            throw SqlError.in(
                    statement,
                    tokens.get(place),
                    "Recursive table '" + name.value() + "' has " + count + " columns, but this query has "
                            + term.getFieldCount(),
                    "Select the same number of columns in each query of the UNION.");
        }
    }

    private LogicalType common(String column, LogicalType before, LogicalType derived) {
        LogicalType common = before.equals(derived)
                ? before
                : LogicalTypeMerging.findCommonType(List.of(before, derived))
                        .map(RecursiveSyntax::widened)
                        .orElseThrow(() -> SqlError.in(
                                statement,
                                tokens.get(next),
                                "Column '" + column + "' of recursive table '" + name.value() + "' is "
                                        + before.asSummaryString() + " in the first rows, but "
                                        + derived.asSummaryString() + " in this query",
                                "CAST one of them to the type of the other."));
        // A sum has one digit more than its operands, in each iteration.
        return common instanceof DecimalType decimal && !common.equals(before)
                ? new DecimalType(DecimalType.MAX_PRECISION, decimal.getScale())
                : common;
    }

    /** Nullable, without a limit on lengths, and no time attribute. */
    private static LogicalType widened(LogicalType type) {
        return LogicalTypeUtils.removeTimeAttributes(type)
                .accept(new LogicalTypeDuplicator() {
                    @Override
                    public LogicalType visit(ArrayType array) {
                        return new ArrayType(widened(array.getElementType()));
                    }

                    @Override
                    protected LogicalType defaultMethod(LogicalType other) {
                        return other.is(LogicalTypeFamily.CHARACTER_STRING)
                                ? VarCharType.STRING_TYPE
                                : other.is(LogicalTypeFamily.BINARY_STRING)
                                        ? new VarBinaryType(VarBinaryType.MAX_LENGTH)
                                        : other.copy(true);
                    }
                })
                .copy(true);
    }

    /**
     * Some tokens as a query of their own, with the common tables that they can read.
     *
     * @param prefix comes before them, and leaves a parenthesis open
     */
    private SqlStatement query(int from, int to, String prefix) {
        SortedMap<Integer, CommonTable> lastOfClause = new TreeMap<>();
        all.stream().filter(other -> other.isVisibleAt(from)).forEach(other -> lastOfClause.put(other.with(), other));
        int first = lastOfClause.isEmpty() ? from - 1 : lastOfClause.firstKey();
        StatementEdits edits = new StatementEdits(statement.part(first, to + 1));
        int kept = first;
        for (CommonTable last : lastOfClause.values()) {
            edits.blank(kept - first, last.with() - first);
            edits.insertBefore(last.close() - first, ") (");
            edits.blank(last.close() - first, last.close() + 1 - first);
            kept = last.close() + 1;
        }
        all.stream()
                .filter(other -> other.isInRecursiveClause() && other.with() >= first && other.with() < to)
                .forEach(other -> edits.blank(other.with() + 1 - first, other.with() + 2 - first));
        edits.blank(kept - first, from - first);
        edits.insertBefore(from - first, prefix);
        edits.replace(to - first, ")".repeat(1 + lastOfClause.size()));
        return edits.result();
    }
}
