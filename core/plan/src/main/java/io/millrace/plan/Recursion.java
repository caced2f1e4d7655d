package io.millrace.plan;

import io.millrace.plan.spec.RecursionFunction;
import java.util.List;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;

/**
 * A table of {@code WITH RECURSIVE}. Its input is the union of the first rows and of the recursive term, which reads the
 * {@link WorkingTable} of the same name. In Flink's plan it is an aggregate and a table function; see {@link RecursionFunction}.
 *
 * @param table pairs it with its working table
 * @param keepsDuplicates {@code UNION ALL}, as opposed to {@code UNION}
 * @param columns the input columns that make a row
 */
public record Recursion(NodeHeader header, String table, boolean keepsDuplicates, List<Integer> columns)
        implements PlanNode {
    public static final ConfigOption<Integer> MAX_ITERATIONS =
            ConfigOptions.key("millrace.recursion.max-iterations").intType().defaultValue(1_000);

    public static final ConfigOption<Long> MAX_ROWS =
            ConfigOptions.key("millrace.recursion.max-rows").longType().defaultValue(10_000_000L);

    public Recursion {
        columns = List.copyOf(columns);
    }
}
