package io.millrace.server.image;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A reason why a table may not equal its query. Replicas receive it as JSON, so the names and components are a stored format. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind", defaultImpl = TableCondition.Unknown.class)
@JsonSubTypes({
    @JsonSubTypes.Type(value = TableCondition.Stopped.class, name = "stopped"),
    @JsonSubTypes.Type(value = TableCondition.Starting.class, name = "starting"),
    @JsonSubTypes.Type(value = TableCondition.Stalled.class, name = "stalled"),
    @JsonSubTypes.Type(value = TableCondition.Behind.class, name = "behind"),
    @JsonSubTypes.Type(value = TableCondition.RowsLeftOut.class, name = "rows-left-out"),
    @JsonSubTypes.Type(value = TableCondition.DiffersFromPostgres.class, name = "differs-from-postgres"),
    @JsonSubTypes.Type(value = TableCondition.FrozenClock.class, name = "frozen-clock"),
    @JsonSubTypes.Type(value = TableCondition.Drifted.class, name = "drifted"),
    @JsonSubTypes.Type(value = TableCondition.FaultyPlan.class, name = "faulty-plan"),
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

    /** @param input the table that lacks the rows; null if it is this one */
    record RowsLeftOut(String pipeline, long rows, @Nullable String input) implements TableCondition {
        @Override
        public String warning(String table) {
            return "Table " + table + " is incomplete: a failure leaves " + rows + (rows == 1 ? " row" : " rows")
                    + " out" + (input == null ? "" : " of " + input) + ". The dead letters of pipeline " + pipeline
                    + " have the reason.";
        }
    }

    record DiffersFromPostgres(String caveat) implements TableCondition {
        @Override
        public String warning(String table) {
            return "Table " + table + " may differ from PostgreSQL's answer: " + caveat;
        }
    }

    /** @param input the table whose query reads the time; null if it is this one */
    record FrozenClock(@Nullable String input) implements TableCondition {
        @Override
        public String warning(String table) {
            return "Table " + table + " does not follow the clock: " + (input == null ? "its query" : input)
                    + " reads the time only when a row changes. See 'millrace check'.";
        }
    }

    /** The database has changed an imported view or function behind the table. */
    record Drifted(String fact, String advice) implements TableCondition {
        @Override
        public String warning(String table) {
            return "Table " + table + " may differ from the database's view: " + fact + ". " + advice;
        }
    }

    record FaultyPlan(String pipeline) implements TableCondition {
        @Override
        public String warning(String table) {
            return "Table " + table + " may have wrong rows: pipeline " + pipeline
                    + " runs a faulty plan of an earlier release. See 'millrace status'.";
        }
    }

    record BetweenPoints() implements TableCondition {
        @Override
        public String warning(String table) {
            return "Table " + table
                    + " is catching up with more input than fits into one epoch. Until it has, its rows may mix"
                    + " different points of its inputs.";
        }
    }

    record MixedPoints() implements TableCondition {
        @Override
        public String warning(String table) {
            return "Table " + table
                    + " combines a table of a Flink job with other rows from the same source, and they are"
                    + " at different points of it. Deploy all its inputs in one job to keep them at one point.";
        }
    }

    /** The leader shows the earlier rows meanwhile, but the topic has partial results. */
    record Refilling() implements TableCondition {
        @Override
        public String warning(String table) {
            return "Table " + table + " may be incomplete: its pipeline is computing its rows again.";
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
    record Altered() implements TableCondition {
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
    record Unknown() implements TableCondition {
        @Override
        public String warning(String table) {
            return "Table " + table
                    + " has a warning that this replica cannot show. Read it at the leader, and upgrade the replica.";
        }
    }
}
