package io.millrace.app.graft;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static java.util.Objects.requireNonNull;

import io.millrace.plan.Calc;
import io.millrace.plan.DropUpdateBefore;
import io.millrace.plan.LocalGroupAggregate;
import io.millrace.plan.LocalWindowAggregate;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Sink;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.changelog.Changes;
import io.millrace.plan.changelog.KeyedChangelogs;
import io.millrace.plan.changelog.Recursions;
import io.millrace.plan.engines.SoundPlan;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.legacy.LegacyPlans;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/**
 * Replaces parts of a fresh plan by parts of a stored one that give the same rows. It works from the sinks to the sources, and takes the first
 * part that fits. It moves no state: the fingerprints of the result decide that, as for any other plan.
 */
public final class Graft {
    private final Terms terms = new Terms();
    private final Rebinding rebinding;
    private final Relations fresh;
    private final Relations stored;
    private final Function<TableSourceScan, Set<RowKind>> rowKinds;
    private final Map<String, String> settings;
    private final ChangeOrder freshOrder;
    private final ChangeOrder storedOrder;
    private final List<Offer> offers = new ArrayList<>();
    private final List<StoredSink> sinks = new ArrayList<>();

    /** Those of both plans, whose ids differ. A replacement takes the id of the node that it replaces. */
    private final Map<Integer, PlanNode> nodes = new TreeMap<>();

    /** The nodes that must emit the row before an update. */
    private final Set<Integer> retracting = new TreeSet<>();

    /**
     * All plans are given as the engine runs them.
     *
     * @param replanned this release's plan of the stored SQL; null unless it is known to give the same rows as the stored plan
     * @param settings those of the fresh script
     */
    public Graft(
            Plan stored,
            @Nullable Plan replanned,
            Plan fresh,
            Function<TableSourceScan, Set<RowKind>> rowKinds,
            Map<String, String> settings) {
        this.rowKinds = rowKinds;
        this.settings = new HashMap<>(settings);
        this.settings.remove(KeyedChangelogs.OPTION.key());
        this.rebinding = new Rebinding(stored, fresh);
        this.fresh = new Relations(Nodes.finalPlan(fresh, 1), terms);
        this.stored = new Relations(
                Nodes.finalPlan(rebinding.apply(stored), this.fresh.plan().freeId()), terms);
        this.freshOrder = order(this.fresh);
        this.storedOrder = order(this.stored);
        if (replanned != null) {
            addTables(new Relations(Nodes.finalPlan(rebinding.apply(replanned), 1), terms));
        }
        addStoredNodes();
    }

    private ChangeOrder order(Relations relations) {
        return new ChangeOrder(relations, SoundPlan.of(relations.plan(), rowKinds, sink -> true, settings), terms);
    }

    /** The stored plan, reading the tables of the fresh one. */
    public Plan rebound() {
        return stored.plan();
    }

    private static List<Sink> sinksOf(Plan plan) {
        return map(plan.roots(), Sink.class::cast);
    }

    private boolean isUsable(PlanNode node) {
        return stored.plan().upstream(node).stream().allMatch(rebinding::isCurrent);
    }

    private void addTables(Relations replanned) {
        for (Sink sink : sinksOf(replanned.plan())) {
            Predicate<Sink> isSameTable = other -> StoredSink.name(other).equals(StoredSink.name(sink));
            List<Sink> old = matching(sinksOf(stored.plan()), isSameTable);
            if (old.size() == 1
                    && matching(sinksOf(replanned.plan()), isSameTable).size() == 1
                    && isUsable(old.get(0))
                    && StoredSink.visibleColumns(old.get(0)) == StoredSink.visibleColumns(sink)) {
                sinks.add(new StoredSink(old.get(0), sink, replanned.of(sink)));
                offers.addAll(Offer.ofTable(stored.plan(), old.get(0), replanned, sink));
            }
        }
    }

    private void addStoredNodes() {
        Recursions loops = new Recursions(stored.plan());
        for (PlanNode node : matching(stored.plan().nodes(), this::isUsable)) {
            if (node instanceof Sink sink) {
                sinks.add(new StoredSink(sink, sink, stored.of(sink)));
            } else if (!loops.isInLoop(node)) {
                offers.add(Offer.of(stored, node));
            }
        }
    }

    /**
     * Call it once.
     *
     * @param isDerived whether the planner chooses the key of a table, by its name
     */
    public Plan plan(Predicate<String> isDerived) {
        Plan plan = fresh.plan();
        concat(plan.nodes(), matching(stored.plan().nodes(), node -> !(node instanceof Sink)))
                .forEach(node -> nodes.put(node.id(), node));
        Recursions loops = new Recursions(plan);
        Set<Integer> read = new HashSet<>(map(plan.roots(), PlanNode::id));
        for (int i = plan.nodes().size() - 1; i >= 0; i--) {
            PlanNode node = plan.nodes().get(i);
            if (read.contains(node.id())
                    && (loops.isInLoop(node)
                            || !(node instanceof Sink sink ? replaceSink(sink, isDerived) : replace(node)))) {
                node.inputs().forEach(input -> read.add(input.sourceId()));
            }
        }
        matching(plan.nodes(), node -> node instanceof TableSourceScan && read.contains(node.id()))
                .forEach(this::shareScan);
        Plan joined = Nodes.readBySinks(new Plan(plan.flinkVersion(), List.copyOf(nodes.values())));
        return Nodes.finalPlan(LegacyPlans.withUpdateBefore(joined, retracting, rowKinds, settings), 1);
    }

    private boolean replaceSink(Sink sink, Predicate<String> isDerived) {
        Optional<StoredSink> found = sinks.stream()
                .filter(old -> old.isLike(sink, fresh.of(sink)))
                .filter(old -> StoredSink.key(old.stored()).equals(StoredSink.key(sink))
                        || isDerived.test(
                                requireNonNull(sink.sink().table().identifier()).getObjectName()))
                .min(Comparator.comparing(old -> !StoredSink.name(old.stored()).equals(StoredSink.name(sink))));
        found.ifPresent(old -> nodes.put(sink.id(), old.as(sink)));
        return found.isPresent();
    }

    private boolean replace(PlanNode node) {
        if (Nodes.passesRowsOn(node)
                || node instanceof LocalGroupAggregate
                || node instanceof LocalWindowAggregate
                || node instanceof TableSourceScan) {
            return false;
        }
        for (Offer offer : offers) {
            Optional<Calc> adapter = offer.selection().node() instanceof TableSourceScan
                    ? Optional.empty()
                    : adapter(fresh, node, offer);
            if (adapter.isPresent() && connect(node, offer.selection().node(), adapter.get())) {
                return true;
            }
        }
        return false;
    }

    /** A projection of the offered rows that has the rows and columns of a node. */
    private static Optional<Calc> adapter(Relations relations, PlanNode node, Offer offer) {
        Relation wanted = relations.of(node);
        Selection selection = offer.selection();
        Expression condition = selection.condition();
        if (!offer.rows().equals(wanted.rows())) {
            Expression own = condition == null && node instanceof Calc calc ? calc.condition() : null;
            if (own == null
                    || !offer.rows().equals(relations.input(node).rows())
                    || !selection.canCompute(relations.input(node).term(own))) {
                return Optional.empty();
            }
            condition = selection.compute(relations.input(node).term(own));
        }
        if (!wanted.work().containsAll(offer.work())
                || !wanted.columns().stream().allMatch(selection::canCompute)) {
            return Optional.empty();
        }
        return Optional.of(Nodes.calc(
                node.id(), node.outputType(), selection.node(), map(wanted.columns(), selection::compute), condition));
    }

    /** False if the readers of the fresh node cannot take the changes of the stored one. */
    private boolean connect(PlanNode node, PlanNode source, Calc adapter) {
        Changes expected = freshOrder.changes(node);
        Changes actual = storedOrder.changes(source);
        boolean isInOrder = actual.isInsertOnly() || freshOrder.of(node) == storedOrder.of(source);
        Set<PlanNode> dependents = isInOrder ? Set.of() : freshOrder.dependents(node);
        if ((expected.isInsertOnly() && !actual.isInsertOnly())
                || !dependents.stream().allMatch(ChangeOrder::canRestore)) {
            return false;
        }
        for (PlanNode sink : dependents) {
            if (sink.equals(nodes.get(sink.id()))) {
                nodes.put(sink.id(), ChangeOrder.restoring((Sink) sink, settings));
                retracting.add(sink.inputs().get(0).sourceId());
            }
        }
        nodes.put(node.id(), adapter);
        if (expected.updateBefore()) {
            retracting.add(node.id());
        } else if (actual.updateBefore() && isInOrder) {
            PlanNode all = Nodes.moved(adapter, stored.plan().freeId() + node.id(), input -> input);
            nodes.put(all.id(), all);
            nodes.put(
                    node.id(),
                    new DropUpdateBefore(
                            Nodes.header(node.id(), "drop-update-before", node.outputType(), "DropUpdateBefore", all)));
        }
        return true;
    }

    /** A table has one position in the stored state, so the nodes of both plans must read it through one scan. */
    private void shareScan(PlanNode scan) {
        for (PlanNode old : matching(
                stored.plan().nodes(),
                node -> node instanceof TableSourceScan && isUsable(node) && node.equals(nodes.get(node.id())))) {
            Optional<Calc> adapter =
                    adapter(fresh, scan, Offer.of(stored, old)).or(() -> adapter(stored, old, Offer.of(fresh, scan)));
            if (adapter.isPresent()) {
                nodes.put(adapter.get().id(), adapter.get());
                return;
            }
        }
    }
}
