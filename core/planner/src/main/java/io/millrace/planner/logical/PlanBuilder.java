package io.millrace.planner.logical;

import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.optimizer.build.NamedQueries;
import io.millrace.optimizer.build.Relation;
import io.millrace.optimizer.logical.LogicalPlan;
import io.millrace.optimizer.logical.PlanningContext;
import java.util.List;
import java.util.function.Predicate;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.operations.ModifyOperation;
import org.apache.flink.table.operations.QueryOperation;
import org.jspecify.annotations.Nullable;

/** What the front ends of both dialects share while they build one logical plan. */
public final class PlanBuilder {
    private final TableEnvironment flink;
    private final PlanningContext context;
    private final NamedQueries namedQueries;
    private final Tables tables;
    private @Nullable Importer importer;

    public PlanBuilder(TableEnvironment flink, PlanningContext context) {
        this.flink = flink;
        this.context = context;
        this.namedQueries = new NamedQueries(context);
        this.tables = new Tables(context, this::importer);
    }

    public PlanningContext context() {
        return context;
    }

    public NamedQueries namedQueries() {
        return namedQueries;
    }

    public Tables tables() {
        return tables;
    }

    /** Loads Flink's planner. */
    public Importer importer() {
        if (importer == null) {
            importer = Rewrites.of(flink).importer(flink, this);
        }
        return importer;
    }

    public Relation query(QueryOperation query) {
        return query instanceof BoundOperation bound
                ? bound.rows(this)
                : importer().query(query);
    }

    /** @param isMaintained the tables that must equal their query as time passes */
    public LogicalPlan build(List<ModifyOperation> inserts, Predicate<ObjectIdentifier> isMaintained) {
        LogicalPlan plan = new LogicalPlan(map(
                inserts,
                insert -> SinkTables.write(this, insert, isMaintained)
                        .orElseGet(() -> importer().insert(insert, isMaintained))));
        tables.requireScans(plan);
        return plan;
    }
}
