package io.millrace.planner.analysis;

import io.millrace.data.MillraceException;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanException;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.changelog.RetainedResults;
import io.millrace.plan.changelog.StructuredKeys;
import io.millrace.plan.engines.SoundPlan;
import io.millrace.plan.json.PlanDocument;
import io.millrace.plan.spec.CatalogTable;
import io.millrace.planner.logical.FlinkEnvironment;
import io.millrace.planner.tables.ServedCatalog;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.flink.table.catalog.ContextResolvedTable;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.connector.source.ScanTableSource;
import org.apache.flink.table.runtime.connector.source.ScanRuntimeProviderContext;
import org.apache.flink.types.RowKind;

/** Reads a plan as the engine will run it, and asks Flink's sources what the plan does not say about them. */
public final class PlanAnalysis {
    private final FlinkEnvironment flink;
    private final ServedCatalog catalog;
    private final Supplier<ClassLoader> classLoader;

    /** A script has several plans, and each is analyzed several times. */
    private final Map<CatalogTable, Set<RowKind>> rowKinds = new HashMap<>();

    /** @param classLoader sees the jars that the script has added so far */
    public PlanAnalysis(FlinkEnvironment flink, ServedCatalog catalog, Supplier<ClassLoader> classLoader) {
        this.flink = flink;
        this.catalog = catalog;
        this.classLoader = classLoader;
    }

    public Plan read(PlanDocument document) {
        return document.plan(classLoader.get());
    }

    /** The plan with the engine's corrections; empty if the native engine cannot run it. */
    public Optional<Plan> asRun(Plan plan) {
        return sound(plan).map(SoundPlan::plan);
    }

    /** Adds the settings by which the engine runs a new plan differently from a stored one, where they matter. */
    public void addEngineSettings(Plan plan, Map<String, String> settings) {
        if (StructuredKeys.matterIn(plan)) {
            settings.put(StructuredKeys.EVERYWHERE.key(), "true");
        }
        if (retainsResults(plan)) {
            settings.put(RetainedResults.OPTION.key(), "true");
        }
    }

    /** Whether {@link RetainedResults#OPTION} makes a difference. */
    private boolean retainsResults(Plan plan) {
        return plan.nodes().stream().anyMatch(RetainedResults::isExternalCall)
                && sound(plan)
                        .filter(sound -> sound.plan().nodes().stream().anyMatch(sound::retainsResults))
                        .isPresent();
    }

    /** Empty if the native engine refuses the plan, which it reports itself. */
    Optional<SoundPlan> sound(Plan plan) {

        Map<String, String> settings =
                new HashMap<>(flink.getConfig().getConfiguration().toMap());

        try {
            return Optional.of(SoundPlan.of(plan, this::rowKinds, sink -> true, settings));
        } catch (PlanException | MillraceException e) {
            return Optional.empty();
        }
    }

    Set<RowKind> rowKinds(TableSourceScan scan) {
        CatalogTable table = scan.source().table();
        Set<RowKind> known = rowKinds.get(table);
        if (known != null) {
            return known;
        }
        Optional<Set<RowKind>> asked =
                ask(scan, source -> source.getChangelogMode().getContainedKinds());
        if (asked.isPresent() && table.definition() != null) {
            rowKinds.put(table, asked.get());
        }
        return asked.orElse(Set.of(RowKind.INSERT));
    }

    /** False also if the source cannot say it here. */
    boolean isBounded(TableSourceScan scan) {
        return ask(
                        scan,
                        source -> source.getScanRuntimeProvider(ScanRuntimeProviderContext.INSTANCE)
                                .isBounded())
                .orElse(false);
    }

    private <T> Optional<T> ask(TableSourceScan scan, Function<ScanTableSource, T> question) {
        ObjectIdentifier identifier = scan.source().table().identifier();
        CatalogTable.Definition definition = scan.source().table().definition();
        ContextResolvedTable table =
                identifier == null ? null : catalog.table(identifier).orElse(null);
        if (table == null || !(table.getResolvedTable() instanceof ResolvedCatalogTable resolved)) {
            return Optional.empty();
        }
        try {
            DynamicTableSource source = flink.source(
                    table, definition == null ? resolved : resolved.copy(definition.options()), classLoader.get());
            return source instanceof ScanTableSource scanned ? Optional.of(question.apply(scanned)) : Optional.empty();
        } catch (RuntimeException | LinkageError e) { // Some sources cannot run on Flink, or not in this process.
            return Optional.empty();
        }
    }
}
