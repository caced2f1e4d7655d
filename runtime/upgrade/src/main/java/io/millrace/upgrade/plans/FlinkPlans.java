package io.millrace.upgrade.plans;

import io.millrace.plan.Plan;
import io.millrace.plan.Sink;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.engines.EarlierPlans;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.flink.types.RowKind;

/** Provides {@link LegacyPlans} to the engine. */
public final class FlinkPlans implements EarlierPlans {
    @Override
    public Plan corrected(
            Plan plan,
            Function<TableSourceScan, Set<RowKind>> sources,
            Predicate<Sink> takesUpdates,
            Map<String, String> settings) {
        return LegacyPlans.corrected(plan, sources, takesUpdates, settings);
    }
}
