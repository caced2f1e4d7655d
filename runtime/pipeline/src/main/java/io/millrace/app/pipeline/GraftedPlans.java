package io.millrace.app.pipeline;

import io.millrace.app.graft.Graft;
import io.millrace.data.MillraceException;
import io.millrace.engine.change.StateMapping;
import io.millrace.engine.graph.GraphCompiler;
import io.millrace.plan.Plan;
import io.millrace.plan.Sink;
import io.millrace.plan.SinkMarker;
import io.millrace.plan.changelog.RetainedResults;
import io.millrace.plan.changelog.StructuredKeys;
import io.millrace.plan.json.PlanWriter;
import io.millrace.plan.legacy.RisingRows;
import io.millrace.plan.spec.CatalogTable;
import io.millrace.planner.PlanCorrections;
import io.millrace.planner.result.PlanDocument;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.result.PlannerRevision;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.StatementKind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.WeakHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Plans an edit of a pipeline whose state belongs to a plan of an earlier optimizer. The fresh plan may have another shape even where the SQL is
 * the same, so it gets the stored nodes there; see {@link Graft}. Thread-safe.
 */
public final class GraftedPlans {
    private static final Logger LOG = LoggerFactory.getLogger(GraftedPlans.class);

    /** In the configuration of a script whose plan has nodes of an earlier optimizer, so that the next edit keeps them too. */
    private static final String GRAFTED = "millrace.internal.grafted";

    private final PipelineRuntime runtime;
    private final PipelineStarter starter;

    /** By fresh script, and then by stored script; empty for the fresh one itself. */
    private final Map<PlannedScript, Map<PlannedScript, Optional<PlannedScript>>> known = new WeakHashMap<>();

    GraftedPlans(PipelineRuntime runtime, PipelineStarter starter) {
        this.runtime = runtime;
        this.starter = starter;
    }

    static boolean hasEarlierNodes(PlannedScript script) {
        return script.configuration().containsKey(GRAFTED)
                || script.revision().number() < PlannerRevision.RESHAPED
                || !script.planJson().contains('"' + SinkMarker.FINAL_PLAN.key() + '"');
    }

    /** The version to run for a fresh script after a stored one. It is the fresh script itself unless another plan keeps more state. */
    public synchronized PlannedScript after(PlannedScript stored, PlannedScript fresh) {
        boolean hasOtherCode = !stored.changedFunctions(fresh).isEmpty()
                || stored.functions().entrySet().stream()
                        .anyMatch(old -> !fresh.functions()
                                .getOrDefault(old.getKey(), old.getValue())
                                .equals(old.getValue()));
        if (!hasEarlierNodes(stored) || hasEarlierNodes(fresh) || hasOtherCode) {
            return fresh;
        }
        return known.computeIfAbsent(fresh, key -> new HashMap<>())
                .computeIfAbsent(stored, key -> {
                    try {
                        return graft(stored, fresh);
                    } catch (MillraceException | IllegalArgumentException e) {
                        LOG.debug("The nodes of a stored plan cannot be compiled or written again.", e);
                        return Optional.empty();
                    }
                })
                .orElse(fresh);
    }

    /** The same if the fresh script computes the tables of the stored one under other names; otherwise empty. */
    Optional<PlannedScript> renamed(PlannedScript stored, PlannedScript fresh) {
        PlannedScript next = after(stored, fresh);
        StateMapping mapping = next.equals(fresh) ? null : runtime.map(stored, next);
        return mapping != null && next.sinks().stream().allMatch(table -> mapping.formerName(table.name()) != null)
                ? Optional.of(next)
                : Optional.empty();
    }

    private Optional<PlannedScript> graft(PlannedScript stored, PlannedScript fresh) {
        PlannedScript replanned = replanned(stored, fresh);
        if (replanned != null
                && replanned.planJson().equals(fresh.planJson())
                && replanned.configuration().equals(fresh.configuration())
                && stored.jars().equals(fresh.jars())) {
            return Optional.of(new StoredPlan(stored, true).in(fresh));
        }
        StateMapping plain = runtime.map(stored, fresh);
        if (plain == null || (plain.isExact(table -> false) && !plain.dropsState())) {
            return Optional.empty();
        }
        Map<String, String> checked = new TreeMap<>(stored.configuration());
        checked.put(RisingRows.OPTION.key(), "true");
        GraphCompiler old = starter.compiled(with(stored, stored.planJson(), checked, stored.tables()));
        Graft graft = new Graft(
                old.plan(),
                replanned == null ? null : starter.compiled(replanned).plan(),
                plain.to().plan(),
                old::rowKinds,
                fresh.configuration());
        Plan plan = graft.plan(table -> !declaresKey(fresh, table));
        Map<String, String> settings = new TreeMap<>(fresh.configuration());
        settings.put(GRAFTED, "true");
        Stream.of(StructuredKeys.EVERYWHERE.key(), RetainedResults.OPTION.key())
                .filter(stored.configuration()::containsKey)
                .forEach(key -> settings.put(key, "true"));
        PlannedScript grafted = with(
                fresh,
                PlanWriter.write(plan),
                settings,
                fresh.tables().stream()
                        .map(table -> asWritten(table, plan, plain.to().plan()))
                        .toList());
        // Both are compared with a plan that reads renamed tables under their new names already.
        PlannedScript rebound =
                with(stored, PlanWriter.write(graft.rebound()), stored.configuration(), stored.tables());
        return retained(rebound, grafted) > retained(rebound, fresh) ? Optional.of(grafted) : Optional.empty();
    }

    private long retained(PlannedScript old, PlannedScript next) {
        StateMapping mapping = runtime.map(old, next);
        return mapping == null ? 0 : mapping.retained();
    }

    /** This release's plan of the stored SQL; null if there is none, or if it corrects the stored plan. */
    private @Nullable PlannedScript replanned(PlannedScript stored, PlannedScript fresh) {
        try {
            PlannedScript script = stored.sql().equals(fresh.sql())
                    ? fresh
                    : runtime.replan(stored, InputDeclarations.sqlWithThoseOf(stored, stored));
            return !hasEarlierNodes(script)
                            && PlanCorrections.between(stored, script).isEmpty()
                    ? script
                    : null;
        } catch (MillraceException e) {
            LOG.debug("The SQL of a stored version cannot be planned.", e);
            return null;
        }
    }

    private static boolean declaresKey(PlannedScript script, String table) {
        return Script.of("a new version", script.sql()).statements().stream()
                .filter(statement -> statement.definedName().equals(Optional.of(table)))
                .anyMatch(statement -> statement.kind() != StatementKind.CREATE_TABLE_AS
                        || statement.tokens().stream().anyMatch(token -> token.isWord("PRIMARY")));
    }

    /** A materialized view keeps the key and the hidden columns that the stored nodes write. */
    private static PlannedTable asWritten(PlannedTable table, Plan plan, Plan fresh) {
        return sink(plan, table)
                .filter(written -> !sink(fresh, table).equals(Optional.of(written)))
                .map(written -> new PlannedTable(
                        table.identifier(),
                        table.name(),
                        false,
                        written.columns().stream()
                                .map(column -> new PlannedTable.Column(
                                        column.name(),
                                        column.type().asSummaryString(),
                                        PlannedTable.Kind.PHYSICAL,
                                        null))
                                .toList(),
                        written.primaryKey(),
                        written.options(),
                        table.isSource(),
                        true,
                        table.eventTime()))
                .orElse(table);
    }

    private static Optional<CatalogTable.Definition> sink(Plan plan, PlannedTable table) {
        return plan.roots().stream()
                .map(root -> ((Sink) root).sink().table())
                .filter(written -> written.displayName().equals(table.identifier()))
                .findFirst()
                .map(CatalogTable::definition);
    }

    private static PlannedScript with(
            PlannedScript script, String planJson, Map<String, String> settings, List<PlannedTable> tables) {
        return new PlannedScript(
                new PlanDocument(planJson),
                settings,
                tables,
                script.inserts(),
                script.jars(),
                script.functions(),
                script.files(),
                script.sql(),
                script.warnings(),
                script.code(),
                script.revision());
    }
}
