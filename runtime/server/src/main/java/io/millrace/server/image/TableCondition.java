package io.millrace.server.image;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Why a table is not current, or has no answer to give. Replicas receive it as JSON, so the names and components are a stored format. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind", defaultImpl = TableCondition.Unknown.class)
@JsonSubTypes({
    @JsonSubTypes.Type(value = TableCondition.Stopped.class, name = "stopped"),
    @JsonSubTypes.Type(value = TableCondition.Starting.class, name = "starting"),
    @JsonSubTypes.Type(value = TableCondition.Stalled.class, name = "stalled"),
    @JsonSubTypes.Type(value = TableCondition.Behind.class, name = "behind"),
    @JsonSubTypes.Type(value = TableCondition.RowsLeftOut.class, name = "rows-left-out"),
    @JsonSubTypes.Type(value = TableCondition.DiffersFromPostgres.class, name = "differs-from-postgres"),
    @JsonSubTypes.Type(value = TableCondition.Reshaped.class, name = "reshaped"),
    @JsonSubTypes.Type(value = TableCondition.Drifted.class, name = "drifted"),
    @JsonSubTypes.Type(value = TableCondition.FaultyPlan.class, name = "faulty-plan"),
    @JsonSubTypes.Type(value = TableCondition.EventsLost.class, name = "events-lost"),
    @JsonSubTypes.Type(value = TableCondition.Unpopulated.class, name = "unpopulated"),
    @JsonSubTypes.Type(value = TableCondition.BetweenPoints.class, name = "between-points"),
    @JsonSubTypes.Type(value = TableCondition.MixedPoints.class, name = "mixed-points"),
    @JsonSubTypes.Type(value = TableCondition.Refilling.class, name = "refilling"),
    @JsonSubTypes.Type(value = TableCondition.EarlierPolicies.class, name = "earlier-policies"),
    @JsonSubTypes.Type(value = TableCondition.Altered.class, name = "altered"),
    @JsonSubTypes.Type(value = TableCondition.NotMaintained.class, name = "not-maintained"),
    @JsonSubTypes.Type(value = TableCondition.LeaderSilent.class, name = "leader-silent"),
    @JsonSubTypes.Type(value = TableCondition.Unknown.class, name = "unknown")
})
public sealed interface TableCondition {
    /** What the readers of the table are told. */
    String warning(String table);

    /** The rows are not the query's answer, so a read fails with the {@link #warning}. The other conditions only inform. */
    sealed interface Refusal extends TableCondition {
        /** Whether it ends by itself, so that a read waits for a while first. */
        default boolean passes() {
            return true;
        }

        default MillraceException failure(String table) {
            return new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    warning(table),
                    passes() ? "Try again. 'millrace status' shows the progress." : "See 'millrace status'.",
                    null);
        }
    }

    static List<String> warnings(String table, List<TableCondition> conditions) {
        return conditions.isEmpty()
                ? List.of()
                : conditions.stream().map(condition -> condition.warning(table)).toList();
    }

    private static String stale(String table, String reason, long sinceMillis) {
        return "Table " + table + " is stale: pipeline " + reason + " since "
                + Instant.ofEpochMilli(sinceMillis).truncatedTo(ChronoUnit.SECONDS) + ".";
    }

    /** A pipeline behind the table was stopped, or has failed. */
    record Stopped(String pipeline, long sinceMillis) implements TableCondition {
        @Override
        public String warning(String table) {
            return stale(table, pipeline + " has not run", sinceMillis);
        }
    }

    record Starting(String pipeline, long sinceMillis) implements TableCondition {
        @Override
        public String warning(String table) {
            return stale(table, pipeline + " is starting or being rebuilt, and has delivered no result", sinceMillis);
        }
    }

    record Stalled(String pipeline, long sinceMillis) implements TableCondition {
        @Override
        public String warning(String table) {
            return stale(table, pipeline + " has been stalled", sinceMillis);
        }
    }

    record Behind(String pipeline, long sinceMillis) implements TableCondition {
        @Override
        public String warning(String table) {
            return stale(table, pipeline + " is behind, and lacks input that has arrived", sinceMillis);
        }
    }

    /**
     * @param input the table in which they fail; null if it is this one
     * @param reason null if it is not known, or may show a value that a row policy hides
     */
    record RowsLeftOut(
            String pipeline,
            long rows,
            @Nullable String input,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String reason)
            implements Refusal {
        @Override
        public String warning(String table) {
            return "Table " + table + " has no result, because " + (rows == 1 ? "1 row fails" : rows + " rows fail")
                    + (input == null ? "" : " in " + input) + (reason == null ? "." : ": " + reason);
        }

        @Override
        public boolean passes() {
            return false;
        }

        @Override
        public MillraceException failure(String table) {
            return new MillraceException(
                    ErrorCode.DATA,
                    warning(table),
                    "Correct or delete " + (rows == 1 ? "the row" : "the rows")
                            + ", or change the query. The dead letters of pipeline " + pipeline + " show "
                            + (rows == 1 ? "it." : "them."),
                    null);
        }
    }

    /** @param input the table that lacks the events; null if it is this one */
    record EventsLost(
            String pipeline, long events, @Nullable String input) implements TableCondition {
        @Override
        public String warning(String table) {
            return "Table " + table + " lacks " + (events == 1 ? "1 event" : events + " events")
                    + (input == null ? "" : " of " + input) + ": see the dead letters of pipeline " + pipeline + ".";
        }
    }

    /** @param isRunning whether the pipelines that have to compute its rows are running, or about to */
    record Unpopulated(boolean isRunning) implements Refusal {
        @Override
        public String warning(String table) {
            return "Table " + table + " has not been populated: "
                    + (isRunning ? "its input is still being read." : "a pipeline that it depends on does not run.");
        }

        @Override
        public boolean passes() {
            return isRunning;
        }
    }

    record DiffersFromPostgres(String caveat) implements TableCondition {
        @Override
        public String warning(String table) {
            return "Table " + table + " may differ from PostgreSQL's answer: " + caveat;
        }
    }

    /** The database has changed an imported view or function behind the table. */
    record Drifted(String fact, String advice) implements TableCondition {
        @Override
        public String warning(String table) {
            return "Table " + table + " may differ from the database's view: " + fact + ". " + advice;
        }
    }

    record FaultyPlan(String pipeline) implements Refusal {
        @Override
        public boolean passes() {
            return false;
        }

        @Override
        public String warning(String table) {
            return "Table " + table + " may have wrong rows: pipeline " + pipeline
                    + " runs an outdated plan of an earlier release.";
        }
    }

    record BetweenPoints() implements Refusal {
        @Override
        public String warning(String table) {
            return "Table " + table
                    + " is taking more input than fits into one epoch, and has only a part of the resulting rows.";
        }
    }

    /** Its rows are those of a new version, which its columns do not describe yet. */
    record Reshaped() implements Refusal {
        @Override
        public String warning(String table) {
            return "Table " + table + " is getting the columns of its new version.";
        }
    }

    record MixedPoints() implements Refusal {
        @Override
        public String warning(String table) {
            return "Table " + table
                    + " combines a table of a Flink job with other rows from the same source, and they are"
                    + " at different points of it. Deploy all its inputs in one job to keep them at one point.";
        }
    }

    /** The leader shows the earlier rows meanwhile, but the topic has partial results. */
    record Refilling() implements Refusal {
        @Override
        public String warning(String table) {
            return "Table " + table + " is incomplete: its pipeline is computing its rows again.";
        }
    }

    record EarlierPolicies() implements TableCondition {
        @Override
        public String warning(String table) {
            return "The earlier policies of table " + table
                    + " also apply, until the edit that has changed them has taken effect.";
        }
    }

    /** A commit is replacing the topic's rows, so a replica refuses reads. */
    record Altered() implements Refusal {
        @Override
        public boolean passes() {
            return false;
        }

        @Override
        public MillraceException failure(String table) {
            return new MillraceException(ErrorCode.UNAVAILABLE, warning(table), "Try again.", null);
        }

        @Override
        public String warning(String table) {
            return "Table " + table + " is being rewritten by DDL.";
        }
    }

    /** The leader does not serve the table, as when its pipeline cannot be planned. */
    record NotMaintained() implements TableCondition {
        @Override
        public String warning(String table) {
            return "Table " + table + " may be stale: the leader does not maintain it now. See 'millrace status'.";
        }
    }

    /** Found by a replica itself. */
    record LeaderSilent() implements TableCondition {
        @Override
        public String warning(String table) {
            return "Table " + table
                    + " may be stale: this replica gets no heartbeat from the 'millrace up' that writes it.";
        }
    }

    /** A condition of a later release. */
    record Unknown() implements Refusal {
        @Override
        public boolean passes() {
            return false;
        }

        @Override
        public String warning(String table) {
            return "Table " + table
                    + " has a condition that this replica does not know. Read it at the leader, and upgrade the replica.";
        }
    }
}
