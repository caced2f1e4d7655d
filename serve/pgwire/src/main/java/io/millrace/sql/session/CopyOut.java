package io.millrace.sql.session;

import io.millrace.sql.table.Rows;
import io.millrace.sql.text.Lexer;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@code COPY … TO STDOUT}: the rows of a table, a query or a subscription as lines of text or CSV. */
public record CopyOut(Prepared query, boolean isCsv, boolean hasHeader, String delimiter, String nullText)
        implements Prepared {

    static CopyOut read(Tokens tokens, Session session) {
        tokens.expect("copy");
        List<Token> query = tokens.isAtBracket() ? tokens.inBrackets() : ofTable(tokens);
        if (tokens.take("from")) {
            throw SqlFailure.readOnly("COPY FROM");
        } else if (!tokens.take("to", "stdout")) {
            throw new SqlFailure(
                    SqlState.NOT_ALLOWED, "COPY writes to STDOUT only", "psql's \\copy writes a file on the client.");
        }
        tokens.take("with");
        return withOptions(
                session.query(query, List.of()), tokens.isAtBracket() ? new Tokens(tokens.inBrackets()) : tokens);
    }

    private static List<Token> ofTable(Tokens tokens) {
        List<Token> query = new ArrayList<>(Lexer.statements("SELECT * FROM").get(0));
        query.addAll(tokens.until(Set.of("(", "to", "from")));
        if (tokens.isAtBracket()) {
            query.remove(1);
            query.addAll(1, tokens.inBrackets());
        }
        return query;
    }

    private static CopyOut withOptions(Prepared query, Tokens options) {
        boolean isCsv = false;
        boolean hasHeader = false;
        Map<String, String> texts = new HashMap<>();
        while (!options.isAtEnd()) {
            String option = options.next().text().toLowerCase(Locale.ROOT);
            switch (option) {
                case "format", "," -> {}
                case "csv", "text" -> isCsv = option.equals("csv");
                case "header" -> hasHeader = options.takeAny("true", "on") || !options.takeAny("false", "off");
                case "delimiter", "null" -> {
                    options.take("as");
                    texts.put(option, options.next().text());
                }
                default ->
                    throw new SqlFailure(
                            SqlState.NOT_SUPPORTED,
                            "COPY does not support " + option,
                            "It has FORMAT text or csv, HEADER, DELIMITER and NULL.");
            }
        }
        String delimiter = texts.getOrDefault("delimiter", isCsv ? "," : "\t");
        if (!delimiter.matches("[^\\w\\\\\"\r\n]")) {
            throw new SqlFailure(SqlState.BAD_SETTING, "the delimiter of COPY is one character, such as a comma");
        }
        return new CopyOut(query, isCsv, hasHeader, delimiter, texts.getOrDefault("null", isCsv ? "" : "\\N"));
    }

    @Override
    public List<SqlType> parameterTypes() {
        return query.parameterTypes();
    }

    @Override
    public Rows run(List<@Nullable Object> arguments) {
        return query.run(arguments);
    }

    /** With its line break. */
    public String line(Stream<@Nullable String> cells) {
        return cells.map(cell -> cell == null ? nullText : isCsv ? csv(cell) : text(cell))
                .collect(Collectors.joining(delimiter, "", "\n"));
    }

    private String csv(String cell) {
        boolean needsQuotes = cell.equals(nullText)
                || cell.equals("\\.")
                || Stream.of(delimiter, "\"", "\n", "\r").anyMatch(cell::contains);
        return needsQuotes ? '"' + cell.replace("\"", "\"\"") + '"' : cell;
    }

    private String text(String cell) {
        return cell.replace("\\", "\\\\")
                .replace("\n", "\\n")
                .replace("\r", "\\r")
                .replace("\t", "\\t")
                .replace(delimiter, "\\" + delimiter);
    }
}
