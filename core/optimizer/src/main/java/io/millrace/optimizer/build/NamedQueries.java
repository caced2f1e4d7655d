package io.millrace.optimizer.build;

import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.optimizer.logical.SharedNode;
import io.millrace.optimizer.logical.WorkingTableNode;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Supplier;

/**
 * Reads views and the queries of {@code WITH}. Each reader gets a copy, which is optimized for it. The readers of a large query share one result
 * instead, so that a plan does not double with each level of nesting.
 */
public final class NamedQueries {
    /** The most tables and named queries that a copy may read. */
    private static final int MAX_COPIED_READS = 24;

    private record Shared(SharedNode.Definition definition, List<Column> columns) {}

    private final PlanningContext context;
    private final IdentityHashMap<Object, Shared> shared = new IdentityHashMap<>();
    private int reads;

    private final int maxCopiedReads;

    public NamedQueries(PlanningContext context) {
        this(context, MAX_COPIED_READS);
    }

    /** All readers of a query share one result, as they must if it can be random. */
    public static NamedQueries withoutCopies(PlanningContext context) {
        return new NamedQueries(context, -1);
    }

    private NamedQueries(PlanningContext context, int maxCopiedReads) {
        this.maxCopiedReads = maxCopiedReads;
        this.context = context;
    }

    /** @param query identifies what is read */
    public Relation read(Object query, Supplier<Relation> copy) {
        int before = ++reads;
        Shared known = shared.get(query);
        if (known == null) {
            Relation rows = copy.get();
            if (reads - before <= maxCopiedReads
                    || !rows.node().outerIds().isEmpty()
                    || readsWorkingTable(rows.node())) {
                return rows;
            }
            known = new Shared(new SharedNode.Definition(rows.node()), rows.columns());
            shared.put(query, known);
        }
        return Relation.reading(context, known.definition, known.columns);
    }

    private static boolean readsWorkingTable(LogicalNode node) {
        return node instanceof WorkingTableNode || node.inputs().stream().anyMatch(NamedQueries::readsWorkingTable);
    }
}
