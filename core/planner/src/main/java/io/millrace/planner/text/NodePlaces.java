package io.millrace.planner.text;

import io.millrace.plan.GlobalGroupAggregate;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.PlanNode;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** What a node of a plan is called in SQL, and where a script says it. */
public final class NodePlaces {
    /** @param type matches part of a node's type */
    private record Clause(Pattern type, String name, Set<String> words) {}

    /** The first match counts. */
    private static final List<Clause> CLAUSES = List.of(
            clause("recursion", "WITH RECURSIVE", "RECURSIVE"),
            clause("match", "MATCH_RECOGNIZE", "MATCH_RECOGNIZE"),
            clause("over-aggregate", "an OVER window", "OVER"),
            clause("window-(rank|deduplicate)", "a top-N within time windows", "ROW_NUMBER RANK DENSE_RANK"),
            clause("rank|deduplicate", "a top-N", "ROW_NUMBER RANK DENSE_RANK LIMIT"),
            clause("sort|limit", "ORDER BY or LIMIT", "ORDER LIMIT"),
            clause("temporal-join|lookup-join", "a join with FOR SYSTEM_TIME AS OF", "SYSTEM_TIME"),
            clause("join", "a join", "JOIN EXISTS IN INTERSECT EXCEPT"),
            clause("window", "a time window", "TUMBLE HOP CUMULATE SESSION"),
            clause("aggregate|expand", "an aggregate", "GROUP DISTINCT"),
            clause("correlate", "a table function", "UNNEST LATERAL"),
            clause("watermark", "a watermark", "WATERMARK"),
            clause("", "an expression", "SELECT"));

    private static final Pattern CAPITALS = Pattern.compile("\\b[A-Z][A-Z0-9_]{2,}\\b");

    /** Words of reasons that are found all over a script. */
    private static final Set<String> COMMON =
            Set.of("WITH", "NOT", "NULL", "INT", "STRING", "GROUP", "ORDER", "OVER", "RECURSIVE", "ROW", "ALL");

    private NodePlaces() {}

    /** Where a node is that has no clause of its own: a join of a list of tables or of a subquery, or an aggregate without groups. */
    private static Set<String> otherWords(PlanNode node) {
        return node.inputs().size() > 1
                ? Set.of("WHERE", "HAVING", "FROM")
                : node instanceof GroupAggregate || node instanceof GlobalGroupAggregate ? Set.of("SELECT") : Set.of();
    }

    private static Clause clause(String type, String name, String words) {
        return new Clause(Pattern.compile(type), name, Set.of(words.split(" ")));
    }

    private static Clause clause(PlanNode node) {
        return CLAUSES.stream()
                .filter(clause -> clause.type().matcher(node.header().type()).find())
                .findFirst()
                .orElseThrow();
    }

    /** Such as {@code an OVER window}. */
    public static String name(PlanNode node) {
        return clause(node).name();
    }

    /**
     * The place of a node that cannot run: that of a function which the reason names, or else of its clause.
     *
     * @param queries the statements that the plan was made for
     * @param definitions those that they may use
     */
    public static SqlPosition find(
            PlanNode node, String reason, List<SqlStatement> queries, List<SqlStatement> definitions) {
        Set<String> named = CAPITALS.matcher(reason)
                .results()
                .map(MatchResult::group)
                .filter(word -> !COMMON.contains(word))
                .collect(Collectors.toSet());
        List<String> names = List.of(node.description().split("\\W+"));
        boolean isAboutFunction = reason.contains("function ");
        for (Set<String> words : isAboutFunction
                ? List.of(named, clause(node).words())
                : List.of(clause(node).words(), named, otherWords(node))) {
            for (SqlStatement query : queries) {
                SqlPosition place = new QueryText(query, definitions).find(words, names);
                if (!place.equals(query.position())) {
                    return place;
                }
            }
        }
        return queries.get(0).position();
    }

    /** The statements of a file as it is written, without the values of variables; none if it cannot be read so. */
    public static List<SqlStatement> statementsOf(SqlFile file, SqlDialect dialect) {
        try {
            return Script.asWritten(file, dialect);
        } catch (SqlError e) {
            return List.of();
        }
    }
}
