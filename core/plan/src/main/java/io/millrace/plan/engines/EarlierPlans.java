package io.millrace.plan.engines;

import io.millrace.plan.Plan;
import io.millrace.plan.Sink;
import io.millrace.plan.TableSourceScan;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.flink.types.RowKind;

/** Corrects a plan that Flink's optimizer has made for an earlier release, and that no migration has replaced, such as one in the jar of a job. */
public interface EarlierPlans {
    /**
     * @param sources the kinds of rows that a table gives
     * @param takesUpdates whether a table takes more than inserts; asked only where the planner did not see that it has to
     * @param settings those of the script
     */
    Plan corrected(
            Plan plan,
            Function<TableSourceScan, Set<RowKind>> sources,
            Predicate<Sink> takesUpdates,
            Map<String, String> settings);

    static EarlierPlans load() {
        return ServiceLoader.load(EarlierPlans.class, EarlierPlans.class.getClassLoader())
                .findFirst()
                .orElseThrow(() ->
                        new IllegalStateException("A plan of Flink's optimizer needs the library millrace-upgrade"));
    }
}
