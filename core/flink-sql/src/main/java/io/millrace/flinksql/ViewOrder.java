package io.millrace.flinksql;

import io.millrace.planner.postgres.lexer.Brackets;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.result.MaintainedTables;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementEdits;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** The {@code ORDER BY} without a limit that ends the query of a maintained table. It selects no rows; it is the order in which they are shown. */
final class ViewOrder {

    private final SqlStatement statement;
    private final List<Token> query;
    private final List<Token> clause;

    private ViewOrder(SqlStatement statement, List<Token> query, List<Token> clause) {
        this.statement = statement;
        this.query = query;
        this.clause = clause;
    }

    public static Optional<ViewOrder> of(SqlStatement statement) {
        List<Token> tokens = statement.tokens();
        tokens = tokens.subList(Math.min(tokens.size(), Brackets.find(tokens, 0, "AS") + 1), tokens.size());
        while (tokens.size() > 2 && tokens.get(0).is("(") && Brackets.closing(tokens, 0) == tokens.size() - 1) {
            tokens = tokens.subList(1, tokens.size() - 1);
        }
        int order = Brackets.find(tokens, 0, "ORDER");
        List<Token> clause = tokens.subList(order, tokens.size());
        return clause.size() < 3 || Brackets.find(clause, 0, "LIMIT", "OFFSET", "FETCH") < clause.size()
                ? Optional.empty()
                : Optional.of(new ViewOrder(statement, tokens.subList(0, order), clause));
    }

    /** The statement with blanks in place of the clause. */
    public SqlStatement withoutClause() {
        return new StatementEdits(statement)
                .replace(clause.get(0).at().to(clause.get(clause.size() - 1).at()), " ")
                .result();
    }

    /**
     * The value of the option {@value MaintainedTables#ORDER}: the terms up to the first that is not a column of the table.
     *
     * @param selected the names of the query's columns
     * @param names those of the table
     */
    public String option(List<String> selected, List<String> names) {
        List<String> terms = new ArrayList<>();
        for (List<Token> term : Brackets.split(clause.subList(2, clause.size()))) {
            int end = Brackets.find(term, 0, "ASC", "DESC", "NULLS");
            int column = column(term.subList(0, end), selected);
            if (column < 0 || column >= names.size() || !names.get(column).matches("[^-,$\\s]([^,]*[^,\\s])?")) {
                break;
            }
            terms.add((end < term.size() && term.get(end).is("DESC") ? "-" : "") + names.get(column));
        }
        return String.join(",", terms);
    }

    /** The position of a term among the selected columns; -1 if it is not one. */
    private int column(List<Token> term, List<String> selected) {
        if (term.size() == 1 && term.get(0).text().matches("\\d{1,9}")) {
            return Integer.parseInt(term.get(0).text()) - 1;
        } else if (term.size() == 1 && selected.contains(term.get(0).value())) {
            return selected.indexOf(term.get(0).value());
        }
        List<List<Token>> items = selectList();
        if (items.stream()
                .anyMatch(item -> item.isEmpty() || item.get(item.size() - 1).is("*"))) {
            boolean isQualified = term.size() == 3 && term.get(1).is(".");
            return isQualified ? selected.indexOf(term.get(2).value()) : -1;
        }
        return IntStream.range(0, items.size())
                .filter(i -> isSelectedBy(items.get(i), term))
                .findFirst()
                .orElse(-1);
    }

    private List<List<Token>> selectList() {
        int from = Math.min(query.size(), Brackets.find(query, 0, "SELECT") + 1);
        from += from < query.size() && query.get(from).is("DISTINCT") ? 1 : 0;
        List<Token> rest = query.subList(from, query.size());
        return Brackets.split(rest.subList(0, Brackets.find(rest, 0, "FROM")));
    }

    /** Whether an item of the select list is the expression, with or without an alias. */
    private static boolean isSelectedBy(List<Token> item, List<Token> expression) {
        int rest = item.size() - expression.size();
        boolean isAlias = (rest == 1 && item.get(item.size() - 1).isLabel())
                || (rest == 2 && item.get(expression.size()).is("AS"));
        return (rest == 0 || isAlias)
                && IntStream.range(0, expression.size())
                        .allMatch(i -> item.get(i)
                                .value()
                                .equalsIgnoreCase(expression.get(i).value()));
    }
}
