package io.millrace.optimizer.logical;

import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A valid query that cannot be planned. */
public final class PlanningException extends RuntimeException {
    /** The part of a query that an error is about, and the keywords that begin it. */
    public enum Clause {
        QUERY("SELECT"),
        SUBQUERY("EXISTS", "IN", "LATERAL", "SELECT"),
        JOIN("JOIN"),
        TEMPORAL_JOIN("SYSTEM_TIME"),
        OVER("OVER"),
        ORDER_BY("ORDER", "LIMIT"),
        TIME_WINDOW("TUMBLE", "HOP", "CUMULATE", "SESSION"),
        MATCH("MATCH_RECOGNIZE"),
        TABLE_FUNCTION("ML_PREDICT", "VECTOR_SEARCH", "LATERAL", "UNNEST", "FROM"),
        INSERT("INSERT"),
        WINDOW_SIZE("INTERVAL"),
        MONTHS("MONTH", "YEAR"),
        ALL_ROWS("ALL"),
        COUNT("COUNT"),
        SAMPLE("TABLESAMPLE"),
        COLLECTION("ARRAY", "MAP", "MULTISET"),
        NEIGHBOR("LAG", "LEAD");

        private final String keywords;

        Clause(String... keywords) {
            this.keywords = String.join(" ", keywords);
        }

        public Set<String> keywords() {
            return Set.of(keywords.split(" "));
        }
    }

    private final Clause clause;
    private final String hint;
    private transient @Nullable Place place;
    private final @Nullable String column;

    public PlanningException(Clause clause, String reason, String hint) {
        this(clause, null, reason, hint);
    }

    /** @param column the name of the column that it is about */
    public PlanningException(Clause clause, @Nullable String column, String reason, String hint) {
        super(reason);
        this.column = column;
        this.clause = clause;
        this.hint = hint;
    }

    public Clause clause() {
        return clause;
    }

    public String hint() {
        return hint;
    }

    public Optional<String> column() {
        return Optional.ofNullable(column);
    }

    /** Where it is known; otherwise the error is shown at a keyword of its clause. */
    public Optional<Place> place() {
        return Optional.ofNullable(place);
    }

    /** Whether another one says the same, wherever it points. */
    public boolean isSameAs(PlanningException other) {
        return clause == other.clause && Objects.equals(getMessage(), other.getMessage());
    }

    /** Gives it a place, unless it has one. */
    PlanningException at(Place enclosing) {
        place = place == null ? enclosing : place;
        return this;
    }

    /** Gives it the place of the topmost node of a tree that has its clause, unless it has one. */
    public PlanningException in(LogicalNode tree, PlanningContext context) {
        boolean hasClause = switch (clause) {
            case OVER, NEIGHBOR -> tree instanceof WindowNode;
            case TIME_WINDOW -> tree instanceof TimeWindowNode;
            case MATCH -> tree instanceof MatchNode;
            case TABLE_FUNCTION -> tree instanceof TableFunctionNode;
            case JOIN -> tree instanceof JoinNode;
            case TEMPORAL_JOIN -> tree instanceof TemporalJoinNode || tree instanceof LookupJoinNode;
            default -> clause == Clause.SUBQUERY;
        };
        if (place == null && hasClause) {
            place = context.placeOf(tree).orElse(null);
        } else if (place == null && tree.inputs().size() == 1) {
            return in(tree.inputs().get(0), context);
        }
        return this;
    }
}
