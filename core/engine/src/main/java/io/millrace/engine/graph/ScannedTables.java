package io.millrace.engine.graph;

import io.millrace.dataflow.TableDefinition;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.TableSourceScan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The tables that a plan scans, each without the columns that nothing reads. */
public final class ScannedTables {
    private ScannedTables() {}

    /** @param isWanted takes the options of a table */
    public static List<TableDefinition> of(Plan plan, Predicate<Map<String, String>> isWanted) {
        ColumnUse use = new ColumnUse(plan);
        List<TableDefinition> tables = new ArrayList<>();
        for (PlanNode node : plan.nodes()) {
            if (node instanceof TableSourceScan scan
                    && isWanted.test(Tables.definition(scan.source().table()).options())) {
                tables.add(ScanPlan.of(scan, use.neededWithPushedDown(scan))
                        .request()
                        .tableAsRead());
            }
        }
        return tables;
    }
}
