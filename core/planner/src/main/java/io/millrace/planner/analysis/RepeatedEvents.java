package io.millrace.planner.analysis;

import io.millrace.plan.ChangelogNormalize;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.changelog.KeyedChangelogs;
import io.millrace.planner.text.QueryText;
import io.millrace.planner.text.SqlWarning;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.flink.table.catalog.ObjectIdentifier;

/** Decides which plans get {@link KeyedChangelogs}, and warns where repeated events still count twice. */
public final class RepeatedEvents {
    private static final String OPTION = KeyedChangelogs.OPTION.key();

    /** Scripts that were written for Flink may set it, like its other options. */
    private static final String FLINKS_OPTION = "table.exec.source.cdc-events-duplicate";

    private RepeatedEvents() {}

    /** Whether these settings say how repeats are treated. */
    public static boolean isDecided(Map<String, String> settings) {
        return settings.containsKey(OPTION) || settings.containsKey(FLINKS_OPTION);
    }

    /** @param showsRows whether the plan is a query or writes a served table */
    public static boolean matterIn(Plan plan, boolean showsRows) {
        return plan.nodes().stream().anyMatch(node -> KeyedChangelogs.canNormalize(plan, node))
                && (showsRows || !KeyedChangelogs.isCopy(plan));
    }

    /** Without a key, a second snapshot counts twice, and a delete that has only the key retracts a row of NULLs. */
    static void requireKey(PlanNode node, QueryText text) {
        if (!KeyedChangelogs.lacksKey(node)) {
            return;
        }
        ObjectIdentifier table = ((TableSourceScan) node).source().table().identifier();
        String name = table == null ? "" : table.getObjectName();
        throw text.error(
                text.find(Set.of(name.toUpperCase(Locale.ROOT)), List.of()),
                "Table '" + name + "' has change events, so it needs a PRIMARY KEY",
                "Declare the key that the table has in its database. If it has none, no event is ever repeated and each has the"
                        + " whole row, give its Kafka table '" + KeyedChangelogs.EXACT_EVENTS + "' = 'true'.",
                null);
    }

    /** For a scan of a keyed changelog that is not normalized, unless the script says so. */
    static Optional<SqlWarning> warning(Plan plan, PlanNode node, Map<String, String> settings, QueryText text) {
        if (!KeyedChangelogs.isRead(node) || settings.containsKey(FLINKS_OPTION)) {
            return Optional.empty();
        }
        boolean canNormalize = KeyedChangelogs.canNormalize(plan, node);
        boolean isPlanned = KeyedChangelogs.isCopy(plan)
                || plan.nodes().stream()
                        .anyMatch(other -> other instanceof ChangelogNormalize
                                && plan.upstream(other).contains(node));
        if (KeyedChangelogs.isOn(settings) ? canNormalize || isPlanned : settings.containsKey(OPTION)) {
            return Optional.empty();
        }
        String hint = canNormalize
                        || KeyedChangelogs.isOutsideKafka(Objects.requireNonNull(
                                ((TableSourceScan) node).source().table().definition()))
                ? "Write SET '" + OPTION
                        + "' = 'true'; before the query to keep one row for each key, or 'false' if no event is ever repeated."
                : "A temporal join tolerates that. Move the table's other uses into a materialized view, and write SET '"
                        + OPTION + "' = 'false'; here.";
        return Optional.ofNullable(((TableSourceScan) node).source().table().identifier())
                .map(ObjectIdentifier::getObjectName)
                .map(source -> new SqlWarning(
                        SqlWarning.Kind.REPEATED_EVENTS,
                        text.find(Set.of(source.toUpperCase(Locale.ROOT)), List.of()),
                        "Table '" + source
                                + "' has a key, but an event that is repeated, as in a second snapshot, counts twice",
                        hint));
    }
}
