package io.millrace.planner.result;

import io.millrace.plan.PlanCorrection;
import java.util.List;
import java.util.stream.Stream;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.table.api.TableConfig;

/** Collects the corrections that matter for the plan that is being made. They are kept in the environment's configuration, which all steps can reach. */
public final class AppliedCorrections {
    private static final ConfigOption<List<PlanCorrection>> APPLIED = ConfigOptions.key("millrace.internal.corrections")
            .enumType(PlanCorrection.class)
            .asList()
            .defaultValues();

    private AppliedCorrections() {}

    public static void add(TableConfig config, PlanCorrection correction) {
        config.set(
                APPLIED,
                Stream.concat(config.get(APPLIED).stream(), Stream.of(correction))
                        .distinct()
                        .toList());
    }

    /** Returns those that were added since the last call. */
    public static List<PlanCorrection> take(TableConfig config) {
        List<PlanCorrection> applied = config.get(APPLIED);
        if (!applied.isEmpty()) {
            config.set(APPLIED, List.of());
        }
        return applied;
    }
}
