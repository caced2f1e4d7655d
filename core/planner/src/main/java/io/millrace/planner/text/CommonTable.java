package io.millrace.planner.text;

import io.millrace.planner.postgres.lexer.Brackets;
import io.millrace.planner.postgres.lexer.Token;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * One table of a {@code WITH} clause. All numbers are indexes of tokens.
 *
 * @param with the word {@code WITH} of its clause
 * @param open the parenthesis before its query
 * @param close the one after it
 * @param clauseEnd the parenthesis after the query of the clause's last table
 * @param scopeEnd the first token after the query that the clause belongs to
 */
public record CommonTable(
        int with, boolean isInRecursiveClause, int name, int open, int close, int clauseEnd, int scopeEnd) {
    /** Those of a statement, each after all that it can read. */
    public static List<CommonTable> in(List<Token> tokens) {
        List<CommonTable> tables = new ArrayList<>();
        for (int with = 0; with + 1 < tokens.size(); with++) {
            if (tokens.get(with).is("WITH")) {
                addClause(tokens, with, tables);
            }
        }
        tables.sort(Comparator.comparingInt(CommonTable::close));
        return tables;
    }

    private static void addClause(List<Token> tokens, int with, List<CommonTable> tables) {
        boolean isRecursive = tokens.get(with + 1).is("RECURSIVE");
        List<int[]> found = new ArrayList<>();
        for (int name = with + (isRecursive ? 2 : 1);
                name + 3 < tokens.size() && tokens.get(name).isLabel(); ) {
            int as = tokens.get(name + 1).is("(") ? Brackets.closing(tokens, name + 1) + 1 : name + 1;
            if (as + 1 >= tokens.size()
                    || !tokens.get(as).is("AS")
                    || !tokens.get(as + 1).is("(")) {
                break;
            }
            int close = Brackets.closing(tokens, as + 1);
            if (close + 1 >= tokens.size()) {
                break;
            }
            found.add(new int[] {name, as + 1, close});
            name = tokens.get(close + 1).is(",") ? close + 2 : tokens.size();
        }
        for (int[] table : found) {
            tables.add(new CommonTable(
                    with,
                    isRecursive,
                    table[0],
                    table[1],
                    table[2],
                    found.get(found.size() - 1)[2],
                    Brackets.find(tokens, with)));
        }
    }

    /** The names in parentheses after its own; empty if there are none. */
    public List<Token> columns(List<Token> tokens) {
        return tokens.subList(name + 1, open - 1).stream()
                .filter(Token::isLabel)
                .toList();
    }

    public boolean isVisibleAt(int token) {
        return close < token && token < scopeEnd;
    }
}
