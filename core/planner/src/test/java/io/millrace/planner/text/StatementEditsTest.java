package io.millrace.planner.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StatementEditsTest {
    private static SqlStatement last(String text) {
        List<SqlStatement> all = Script.split(new SqlFile("a.sql", text), Map.of("X", "one + two"));
        return all.get(all.size() - 1);
    }

    private static List<String> originals(SqlStatement statement) {
        return statement.tokens().stream()
                .map(token -> statement
                        .file()
                        .text()
                        .substring(statement.position(token).offset(), statement.endOffset(token)))
                .toList();
    }

    @Test
    void tokensLeadBackThroughVariablesAndEarlierEdits() {
        SqlStatement once = new StatementEdits(last("SELECT 1;\nSELECT ${X}, a FROM t"))
                .replace(1, "(1 * 1)")
                .replace(7, "`s`.t")
                .result();
        SqlStatement twice =
                new StatementEdits(once).blank(2, 4).replace(9, "long_name").result();

        assertThat(twice.words()).isEqualTo("SELECT ( 1 ) + two , long_name FROM `s` . t");
        assertThat(originals(twice))
                .containsExactly("SELECT", "${X}", "${X}", "${X}", "${X}", "${X}", ",", "a", "FROM", "t", "t", "t");
    }

    @Test
    void theMembersOfASetGetItsEdits() {
        SqlStatement set = last("EXECUTE STATEMENT SET BEGIN INSERT INTO a SELECT 1; INSERT INTO b SELECT 2; END");

        SqlStatement edited = new StatementEdits(set)
                .replace(6, "first")
                .insertBefore(14, "1 + ")
                .result();

        assertThat(edited.members())
                .extracting(SqlStatement::text)
                .containsExactly("INSERT INTO first SELECT 1", "INSERT INTO b SELECT 1 + 2");
    }
}
