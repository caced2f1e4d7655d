package io.millrace.planner.names;

import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import io.millrace.planner.text.StatementNames;
import io.millrace.planner.text.StatementNames.Written;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds the unqualified names that stand where PostgreSQL's syntax has a type. */
public final class TypePlaces {
    private final SqlStatement statement;
    private final List<Token> tokens;

    private TypePlaces(SqlStatement statement) {
        this.statement = statement;
        this.tokens = statement.tokens();
    }

    static List<Written> in(SqlStatement statement) {
        return new TypePlaces(statement).find();
    }

    private List<Written> find() {
        List<Written> found = new ArrayList<>();
        Deque<Integer> open = new ArrayDeque<>();
        for (int at = 0; at < tokens.size(); at++) {
            Token token = tokens.get(at);
            if (token.is("(")) {
                open.push(at);
            } else if (token.is(")")) {
                open.poll();
            } else if (token.isLabel() && !is(at - 1, ".") && !is(at + 1, ".") && isType(at, open)) {
                found.add(new Written(StatementNames.Kind.TYPE, List.of(token.value()), token, token));
            }
        }
        return found;
    }

    private boolean isType(int at, Deque<Integer> open) {
        if (is(at - 1, "::", "RETURNS", "COLLATE")
                || (at + 1 < tokens.size() && tokens.get(at + 1).isString())) {
            return true;
        } else if (is(at - 1, "AS")) {
            return open.isEmpty() ? statement.kind() == StatementKind.CREATE_TYPE : is(open.element() - 1, "CAST");
        } else if (statement.kind() == StatementKind.CREATE_FUNCTION) {
            boolean isInParameters = open.size() == 1 && IntStream.range(0, at).noneMatch(i -> is(i, "RETURNS"));
            return isInParameters && is(at + 1, ",", ")", "[");
        } else if (statement.kind() == StatementKind.CREATE_TABLE) {
            return open.size() == 1 && is(at - 2, "(", ",");
        }
        return statement.kind() == StatementKind.ALTER
                && (is(at - 1, "TYPE")
                        || (is(at - 2, "ADD", "COLUMN", "EXISTS") && !is(at - 1, "COLUMN", "CONSTRAINT")));
    }

    private boolean is(int at, String... texts) {
        return at >= 0
                && at < tokens.size()
                && Stream.of(texts).anyMatch(tokens.get(at).text()::equalsIgnoreCase);
    }
}
