package io.millrace.upgrade.plans;

import io.millrace.plan.Calc;
import io.millrace.plan.GlobalGroupAggregate;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.Join;
import io.millrace.plan.LocalGroupAggregate;
import io.millrace.plan.LookupJoin;
import io.millrace.plan.MultiJoin;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Rank;
import io.millrace.plan.Sink;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.spec.CatalogTable;
import io.millrace.plan.spec.RankStrategy;
import io.millrace.plan.spec.TableColumn;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/**
 * Makes the upsert keys true that Flink claims for the output of a top-N.
 *
 * <p>A top-N that {@linkplain Rank#updatesByRank updates by rank} replaces the row at a rank with a different row, so its changelog is
 * keyed by partition and rank only. Flink also passes on the keys of its input. A sink or join that upserts by such a key never
 * sees the replaced row leave, or removes a row that has only moved. Such a top-N is told to delete and insert instead.
 */
final class RankUpsertKeys {
    private final Lineage lineage;
    private final Set<Integer> deletingRanks = new HashSet<>();

    private RankUpsertKeys(Plan plan) {
        this.lineage = new Lineage(plan);
    }

    static Plan honored(Plan plan) {
        RankUpsertKeys keys = new RankUpsertKeys(plan);
        Set<Integer> readers = new HashSet<>();
        for (PlanNode node : plan.nodes()) {
            for (int input = 0; input < node.inputs().size(); input++) {
                for (int column : keyColumns(node, input)) {
                    Rank rank = keys.rankThatChanges(node, input, column);
                    if (rank != null) {
                        keys.deletingRanks.add(rank.id());
                        readers.add(node.id());
                    }
                }
            }
        }
        List<PlanNode> nodes = plan.nodes().stream()
                .map(node -> keys.edited(node, readers.contains(node.id())))
                .toList();
        return readers.isEmpty() ? plan : new Plan(plan.flinkVersion(), nodes);
    }

    /** The columns of an input that a node expects to be the same before and after an update. */
    private static List<Integer> keyColumns(PlanNode node, int input) {
        List<List<Integer>> keys = List.of();
        if (node instanceof Sink sink) {
            return sink.requireUpsertMaterialize()
                    ? Objects.requireNonNullElse(sink.inputUpsertKey(), List.of())
                    : primaryKey(sink);
        } else if (node instanceof LookupJoin join) {
            return Objects.requireNonNullElse(join.inputUpsertKey(), List.of());
        } else if (node instanceof Rank rank && rank.strategy() instanceof RankStrategy.UpdateFast update) {
            return update.primaryKeys();
        } else if (node instanceof Join join) {
            keys = input == 0 ? join.leftUpsertKeys() : join.rightUpsertKeys();
        } else if (node instanceof MultiJoin join) {
            keys = join.inputUniqueKeys().get(input);
        }
        return keys.stream().flatMap(List::stream).toList();
    }

    /** A sink's input has the table's physical columns, in their order. */
    private static List<Integer> primaryKey(Sink sink) {
        CatalogTable.Definition table = sink.sink().table().definition();
        if (table == null) {
            return List.of();
        }
        List<String> columns = table.columns().stream()
                .filter(TableColumn.Physical.class::isInstance)
                .map(TableColumn::name)
                .toList();
        return table.primaryKey().stream().map(columns::indexOf).toList();
    }

    /** The top-N whose updates change this column of a node's input; null if there is none. */
    private @Nullable Rank rankThatChanges(PlanNode reader, int input, int column) {
        for (Lineage.Place place : lineage.of(reader, input, column)) {
            PlanNode node = place.node();
            if (node instanceof Rank rank) {
                boolean isRankNumber = rank.outputRowNumber()
                        && place.column() == rank.outputType().getFieldCount() - 1;
                return rank.updatesByRank()
                                && !isRankNumber
                                && !rank.partition().contains(place.column())
                        ? rank
                        : null;
            } else if (node instanceof GroupAggregate
                    || node instanceof GlobalGroupAggregate
                    || node instanceof LocalGroupAggregate) {
                return null;
            } else if (node instanceof Calc calc
                    && calc.projection().get(place.column()) instanceof Call cast
                    && cast.calls("CAST")
                    && cast.operands().get(0) instanceof InputReference reference) {
                return rankThatChanges(calc, 0, reference.index()); // Flink keeps keys through lossless casts
            }
        }
        return null;
    }

    private PlanNode edited(PlanNode node, boolean getsDeletes) {
        if (node instanceof Rank rank && deletingRanks.contains(rank.id())) {
            return rank.withDeletesFirst();
        } else if (node instanceof Sink sink
                && getsDeletes
                && sink.inputChangelogMode().contains(RowKind.UPDATE_AFTER)) {
            ChangelogMode.Builder mode = ChangelogMode.newBuilder().addContainedKind(RowKind.DELETE);
            sink.inputChangelogMode().getContainedKinds().forEach(mode::addContainedKind);
            return sink.withInputChangelogMode(mode.build());
        }
        return node;
    }
}
