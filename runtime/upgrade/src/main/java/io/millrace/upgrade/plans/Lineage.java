package io.millrace.upgrade.plans;

import io.millrace.plan.Calc;
import io.millrace.plan.ChangelogNormalize;
import io.millrace.plan.Correlate;
import io.millrace.plan.Deduplicate;
import io.millrace.plan.DropUpdateBefore;
import io.millrace.plan.Exchange;
import io.millrace.plan.GlobalGroupAggregate;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.IntervalJoin;
import io.millrace.plan.Join;
import io.millrace.plan.LocalGroupAggregate;
import io.millrace.plan.LookupJoin;
import io.millrace.plan.MiniBatchAssigner;
import io.millrace.plan.OverAggregate;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Rank;
import io.millrace.plan.Sort;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.TemporalJoin;
import io.millrace.plan.TemporalSort;
import io.millrace.plan.WatermarkAssigner;
import io.millrace.plan.WindowDeduplicate;
import io.millrace.plan.WindowJoin;
import io.millrace.plan.WindowRank;
import io.millrace.plan.WindowTableFunction;
import io.millrace.plan.expression.InputReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.jspecify.annotations.Nullable;

/** Where the columns of a plan come from. */
final class Lineage {
    /** What these put out begins with the columns of their inputs; after some joins there are only those of the left one. */
    private static final Set<Class<? extends PlanNode>> KEEPS_COLUMNS = Set.of(
            Exchange.class,
            MiniBatchAssigner.class,
            WatermarkAssigner.class,
            DropUpdateBefore.class,
            ChangelogNormalize.class,
            Join.class,
            IntervalJoin.class,
            TemporalJoin.class,
            WindowJoin.class,
            LookupJoin.class,
            Correlate.class,
            Rank.class,
            WindowRank.class,
            Deduplicate.class,
            WindowDeduplicate.class,
            OverAggregate.class,
            WindowTableFunction.class,
            Sort.class,
            TemporalSort.class);

    private final Plan plan;

    Lineage(Plan plan) {
        this.plan = plan;
    }

    /** A column of what a node puts out. */
    record Place(PlanNode node, int column) {
        boolean isSame(Place other) {
            return (node.id() == other.node.id() && column == other.column)
                    || (table() != null && table().equals(other.table()) && name().equals(other.name()));
        }

        /** Of a scan; there may be several of a table, which read different columns. */
        private @Nullable ObjectIdentifier table() {
            return node instanceof TableSourceScan scan ? scan.source().table().identifier() : null;
        }

        String name() {
            return node.outputType().getFieldNames().get(column);
        }
    }

    /** Where a column of an input comes from, unchanged, the nearest first. */
    List<Place> of(PlanNode reader, int input, int column) {
        List<Place> places = new ArrayList<>();
        Place place = new Place(plan.node(reader.inputs().get(input).sourceId()), column);
        while (place != null) {
            places.add(place);
            place = before(place.node(), place.column());
        }
        return places;
    }

    private @Nullable Place before(PlanNode node, int column) {
        if (node instanceof Calc calc) {
            return calc.projection().get(column) instanceof InputReference reference
                    ? input(node, 0, reference.index())
                    : null;
        } else if (node instanceof GroupAggregate aggregate) {
            return grouped(node, aggregate.grouping(), column);
        } else if (node instanceof GlobalGroupAggregate aggregate) {
            return grouped(node, aggregate.grouping(), column);
        } else if (node instanceof LocalGroupAggregate aggregate) {
            return grouped(node, aggregate.grouping(), column);
        }
        return KEEPS_COLUMNS.contains(node.getClass()) ? kept(node, column) : null;
    }

    private @Nullable Place kept(PlanNode node, int column) {
        int before = 0;
        for (int input = 0; input < node.inputs().size(); input++) {
            Place place = input(node, input, column - before);
            int columns = place.node().outputType().getFieldCount();
            if (column - before < columns) {
                return place;
            }
            before += columns;
        }
        return null;
    }

    private @Nullable Place grouped(PlanNode node, List<Integer> grouping, int column) {
        return column < grouping.size() ? input(node, 0, grouping.get(column)) : null;
    }

    private Place input(PlanNode node, int input, int column) {
        return new Place(plan.node(node.inputs().get(input).sourceId()), column);
    }
}
