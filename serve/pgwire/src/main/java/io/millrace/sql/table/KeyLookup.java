package io.millrace.sql.table;

import io.millrace.serve.store.UnreadableRowsException;
import io.millrace.serve.table.ReadPoint;
import io.millrace.serve.table.RowCondition;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.JsonValues;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextValues;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A query for one row by its whole primary key, answered from the table's own index. Whatever is not exactly of this form is left to
 * DuckDB:
 *
 * <pre>SELECT * | column [AS name], … FROM table [[AS] t] WHERE key = constant or parameter [AND …] [LIMIT n]</pre>
 */
public final class KeyLookup {
    private final SqlTable table;
    private final List<String> key;
    private final @Nullable Token[] keyValues;
    private final SqlType[] keyTypes;
    private final List<ResultColumn> columns = new ArrayList<>();
    private int[] selected = {};
    private String alias;

    private KeyLookup(SqlTable table) {
        this.table = table;
        this.key = table.served().descriptor().visibleKey();
        this.alias = table.served().descriptor().name();
        this.keyValues = new Token[key.size()];
        this.keyTypes = new SqlType[key.size()];
    }

    /** Null if the query is not such a look-up. */
    public static @Nullable KeyLookup of(List<Token> query, SqlTables tables) {
        Tokens tokens = new Tokens(query);
        if (!tokens.take("select")) {
            return null;
        }
        Tokens items = new Tokens(tokens.until(Set.of("from")));
        SqlTable table = tokens.take("from") ? tables.read(tokens) : null;
        if (table == null) {
            return null;
        }
        KeyLookup lookup = new KeyLookup(table);
        tokens.take("as");
        if (tokens.peek().isName() && tokens.peek(1).is("where")) {
            lookup.alias = tokens.name();
        }
        boolean fits = tokens.take("where") && lookup.readConditions(tokens) && lookup.readItems(items);
        if (tokens.peek().is("limit") && tokens.peek(1).sql().matches("[1-9]\\d{0,8}")) {
            tokens.next();
            tokens.next();
        }
        return fits && tokens.isAtEnd() ? lookup : null;
    }

    /** For {@link #select}. Null unless the query is {@code SELECT columns FROM table AS t}. */
    public static @Nullable KeyLookup ofItems(List<Token> query, SqlTables tables) {
        Tokens tokens = new Tokens(query.subList(1, query.size()));
        Tokens items = new Tokens(tokens.until(Set.of("from")));
        SqlTable table = tokens.take("from") ? tables.read(tokens) : null;
        if (table == null || !tokens.take("as")) {
            return null;
        }
        KeyLookup lookup = new KeyLookup(table);
        lookup.alias = tokens.name();
        return tokens.isAtEnd() && lookup.readItems(items) ? lookup : null;
    }

    /** The selected values of a row's JSON. */
    public @Nullable Object[] select(byte[] row) {
        return table.values(row, selected);
    }

    /** Whether one of these moments is of its table, with the same columns. */
    public boolean isOf(Map<String, TableMoment> moments) {
        TableMoment moment = moments.get(table.served().descriptor().name());
        return moment != null && moment.descriptor().equals(table.served().descriptor());
    }

    private boolean readConditions(Tokens tokens) {
        do {
            int column = readColumn(tokens);
            int part = column < 0 ? -1 : key.indexOf(table.columns().get(column).name());
            if (part < 0 || keyValues[part] != null || !tokens.take("=") || tokens.isAtEnd()) {
                return false;
            }
            keyTypes[part] = table.columns().get(column).type();
            Token value = tokens.next();
            if (tokens.peek(-1).is("-") && tokens.peek().kind() == Token.Kind.NUMBER) {
                value = new Token(Token.Kind.NUMBER, "-" + tokens.next().text(), value.offset());
            }
            boolean isNumber =
                    value.kind() == Token.Kind.NUMBER && keyTypes[part].base().isWholeNumber();
            if (keyTypes[part].isArray()
                    || table.textType(column)
                            .filter(type -> type.hasSpellings() || type.isJson())
                            .isPresent()
                    || !(isNumber || value.kind() == Token.Kind.STRING || value.kind() == Token.Kind.PARAMETER)) {
                return false;
            }
            keyValues[part] = value;
        } while (tokens.take("and"));
        return !Arrays.asList(keyValues).contains(null);
    }

    private boolean readItems(Tokens tokens) {
        IntStream.Builder indexes = IntStream.builder();
        do {
            if (tokens.take("*") || tokens.take(alias, ".", "*")) {
                columns.addAll(table.columns());
                IntStream.range(0, table.columns().size()).forEach(indexes);
                continue;
            }
            int index = readColumn(tokens);
            if (index < 0) {
                return false;
            }
            ResultColumn column = table.columns().get(index);
            columns.add(
                    tokens.peek(1).isName() && tokens.take("as")
                            ? new ResultColumn(tokens.name(), column.type())
                            : column);
            indexes.add(index);
        } while (tokens.take(","));
        selected = indexes.build().toArray();
        return tokens.isAtEnd();
    }

    private int readColumn(Tokens tokens) {
        if (tokens.peek().text().equalsIgnoreCase(alias) && tokens.peek(1).is(".")) {
            tokens.next();
            tokens.next();
        }
        return tokens.peek().isName() ? table.indexOf(tokens.name()) : -1;
    }

    /** Whether its table has been replaced or removed. */
    public boolean isStale() {
        return table.served().hasEnded();
    }

    public List<ResultColumn> columns() {
        return columns;
    }

    /** The type of the column that a parameter is compared with. */
    public SqlType typeOf(int parameter) {
        for (int part = 0; part < keyValues.length; part++) {
            if (keyValues[part].kind() == Token.Kind.PARAMETER && keyValues[part].parameter() == parameter) {
                return keyTypes[part].base().single();
            }
        }
        return BaseType.TEXT.single();
    }

    /** The row or none; null if the index cannot tell, and the table has to be searched. */
    public @Nullable Rows run(
            ReadPoint point,
            List<SqlType> types,
            List<@Nullable Object> arguments,
            ZoneId zone,
            BiFunction<TableMoment, List<String>, byte @Nullable []> rowOf) {
        List<String> texts = new ArrayList<>();
        boolean hasOneSpelling = true;
        for (int part = 0; part < keyValues.length; part++) {
            BaseType type = keyTypes[part].base();
            Token given = keyValues[part];
            Object value = given.kind() != Token.Kind.PARAMETER
                    ? constant(given, type, zone)
                    : isComparable(types.get(given.parameter()), type) ? arguments.get(given.parameter()) : null;
            if (value == null) {
                return null;
            }
            String text = JsonValues.text(value);
            try {
                texts.add(table.textType(table.indexOf(key.get(part)))
                        .map(own -> own.canonical(text))
                        .orElse(text));
            } catch (IllegalArgumentException e) {
                return null;
            }

            hasOneSpelling &= type == BaseType.UUID
                    || type.isText()
                    || type.isWholeNumber()
                    || type == BaseType.DATE
                    || type == BaseType.BOOL;
        }
        TableDescriptor descriptor = table.served().descriptor();
        TableMoment moment = point.moments().get(descriptor.name());
        if (moment == null || !moment.descriptor().equals(descriptor)) {
            return null;
        }
        RowCondition visible = table.visibleRows();
        SqlTable.requireReadable(descriptor.name(), moment.state(), moment.isSettled());
        byte[] row;
        try {
            row = rowOf.apply(moment, texts);
        } catch (UnreadableRowsException e) {
            throw SqlTable.unreadable(e);
        }
        if (row == null || !visible.matcher(table.served().types()).test(row)) {
            return hasOneSpelling ? Rows.of(columns, List.of()) : null;
        }
        return Rows.of(columns, Collections.singletonList(select(row)));
    }

    private static boolean isComparable(SqlType given, BaseType column) {
        BaseType base = given.base();
        return !given.isArray()
                && (base == column
                        || (base.isText() && (column.isText() || column == BaseType.UUID))
                        || (base == BaseType.UUID && column.isText())
                        || (base.isWholeNumber() && column.isWholeNumber()));
    }

    private static @Nullable Object constant(Token given, BaseType type, ZoneId zone) {
        try {
            return TextValues.read(given.text(), type.single(), zone);
        } catch (SqlFailure e) {
            return null; // such as 1.0 for a whole number
        }
    }
}
