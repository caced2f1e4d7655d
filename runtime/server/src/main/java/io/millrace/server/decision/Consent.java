package io.millrace.server.decision;

import io.millrace.plan.OnChange;
import io.millrace.planner.result.PlannedScript;
import io.millrace.server.catalog.PipelineOrders;
import java.util.function.Function;
import org.apache.flink.configuration.Configuration;
import org.jspecify.annotations.Nullable;

/**
 * What the user has allowed for one version of a pipeline.
 *
 * @param command the choice of {@code millrace apply}; {@link OnChange#WAIT} only lets an edit through that needs no decision
 * @param orders those of the pipeline, whichever version it has
 * @param needsCommand whether every edit waits for {@code millrace apply}
 */
public record Consent(@Nullable OnChange command, OnChange inSql, PipelineOrders orders, boolean needsCommand) {
    /** @param version gives the id of the script */
    public static Consent of(
            PipelineOrders orders,
            PlannedScript script,
            Function<PlannedScript, String> version,
            boolean needsCommand) {
        PipelineOrders.Choice given = orders.choice();
        return new Consent(
                given != null && given.version().equals(version.apply(script)) ? given.onChange() : null,
                Configuration.fromMap(script.configuration()).get(OnChange.OPTION),
                orders,
                needsCommand);
    }

    /** By command, or else in the SQL. */
    public OnChange choice() {
        return command == null || command == OnChange.WAIT ? inSql : command;
    }

    boolean mayRestart() {
        return orders.has(PipelineOrders.Flag.MAY_RESTART) || choice() == OnChange.REBUILD;
    }

    public boolean startsEmpty() {
        return orders.has(PipelineOrders.Flag.STARTS_EMPTY);
    }

    /** Whether a start without state may replace what its tables have. */
    public boolean acceptsEmptyStart() {
        return orders.has(PipelineOrders.Flag.RESTARTS) || choice() == OnChange.REBUILD;
    }
}
