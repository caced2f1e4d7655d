package io.millrace.app.graft;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;

import io.millrace.optimizer.logical.Scalars;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Rank;
import io.millrace.plan.Sink;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.spec.SortField;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Rows that a stored plan can give to a fresh one.
 *
 * @param rows see {@link Relation#rows}
 * @param work what the fresh plan must still ask for; otherwise a call that an edit has removed would go on, and could fail
 */
record Offer(String rows, Selection selection, Set<String> work) {
    /** What a stored node is known to compute from the stored plan alone. */
    static Offer of(Relations stored, PlanNode node) {
        Selection selection = Selection.of(node, stored.of(node).columns()).lowered(stored.plan());
        return new Offer(
                stored.of(node).rows(),
                selection,
                stored.of(selection.node()).withWorkOf(selection.condition()).work());
    }

    /**
     * What follows from the fact that two plans of the same SQL give a table the same rows, however they compute them. Where both end with the
     * same top-N or {@code HAVING}, the rows before that are the same too.
     */
    static List<Offer> ofTable(Plan stored, Sink storedSink, Relations replanned, Sink sink) {
        Plan plan = replanned.plan();
        List<Expression> terms = replanned.of(sink).columns().subList(0, StoredSink.visibleColumns(sink));
        Selection theirs = Selection.of(storedSink, terms).lowered(stored);
        Selection ours = Selection.of(sink, terms).lowered(plan);
        String rows = replanned.of(sink).rows();
        List<Offer> offers = new ArrayList<>();
        while (true) {
            offers.add(new Offer(
                    rows,
                    theirs,
                    replanned.of(ours.node()).withWorkOf(ours.condition()).work()));
            Optional<Selection> groups = beforeHaving(theirs, ours, replanned.of(ours.node()));
            if (groups.isPresent()) {
                rows = replanned.of(ours.node()).rows();
                theirs = groups.get();
                ours = new Selection(ours.node(), null, ours.values());
            } else if (topN(stored, theirs).isPresent() && topN(stored, theirs).equals(topN(plan, ours))) {
                rows = replanned.input(ours.node()).rows();
                theirs = theirs.below(stored, Nodes.columns(Nodes.input(stored, theirs.node())), null);
                ours = ours.below(plan, Nodes.columns(Nodes.input(plan, ours.node())), null);
            } else {
                return offers;
            }
        }
    }

    private static Optional<List<Object>> topN(Plan plan, Selection rows) {
        return rows.condition() == null
                        && rows.node() instanceof Rank rank
                        && !rank.orderBy().isEmpty()
                ? Optional.of(List.of(
                        rank.range(),
                        rank.partition().size(),
                        map(rank.orderBy(), SortField::isAscending),
                        plan.upstream(rank).stream()
                                .filter(Rank.class::isInstance)
                                .count()))
                : Optional.empty();
    }

    /** The conditions may read one column each that the table lacks. */
    private static Optional<Selection> beforeHaving(Selection theirs, Selection ours, Relation groups) {
        Expression stored = theirs.condition();
        Expression own = ours.condition();
        if (stored == null
                || own == null
                || !(theirs.node() instanceof GroupAggregate && ours.node() instanceof GroupAggregate)) {
            return Optional.empty();
        }
        List<Expression> unknown =
                matching(groups.select(List.copyOf(Scalars.references(own))), term -> !theirs.canCompute(term));
        List<Expression> unnamed = matching(
                map(Scalars.references(stored), Nodes.columns(theirs.node())::get),
                column -> !theirs.values().containsValue(column));
        Map<String, Expression> values = new LinkedHashMap<>(theirs.values());
        if (unknown.size() == 1
                && unnamed.size() == 1
                && Scalars.isSameType(unknown.get(0).type(), unnamed.get(0).type())) {
            values.put(Terms.text(unknown.get(0)), unnamed.get(0));
        }
        return Optional.of(new Selection(theirs.node(), null, values))
                .filter(all -> all.canCompute(groups.term(own))
                        && Terms.conjuncts(all.compute(groups.term(own))).equals(Terms.conjuncts(stored)));
    }
}
