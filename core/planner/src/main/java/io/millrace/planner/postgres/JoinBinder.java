package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Scalars.TRUE;

import io.millrace.optimizer.build.JoinCondition;
import io.millrace.optimizer.logical.DependentJoinNode;
import io.millrace.optimizer.logical.FilterNode;
import io.millrace.optimizer.logical.JoinNode;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.spec.JoinType;
import io.millrace.planner.postgres.catalog.LostOrder;
import io.millrace.planner.postgres.syntax.Source;
import io.millrace.planner.postgres.value.Invalid;
import io.millrace.planner.postgres.value.Operators;
import io.millrace.planner.postgres.value.Value;
import java.util.Collections;
import java.util.List;

/** Binds a join of two bound sides. */
final class JoinBinder {
    private final Binding binding;
    private final Scope outer;

    JoinBinder(Binding binding, Scope outer) {
        this.binding = binding;
        this.outer = outer;
    }

    static JoinType type(Source.Join join) {
        return join.type().equals("CROSS") ? JoinType.INNER : JoinType.valueOf(join.type());
    }

    static boolean padsLeft(JoinType type) {
        return type == JoinType.RIGHT || type == JoinType.FULL;
    }

    static Invalid noLeftRow() {
        return new Invalid(
                "FOR SYSTEM_TIME AS OF needs a time attribute of the left table of a JOIN or LEFT JOIN",
                "Name a column with a WATERMARK, or proctime().");
    }

    From bind(Source.Join join, From left, From given) {
        JoinType type = type(join);
        AsofJoin asof = join.isAsof() ? new AsofJoin(binding, outer, join, left, given) : null;
        From right = asof == null ? given : asof.right();
        List<String> leftNames = map(left.columns(), Field::name);
        List<String> shared =
                join.isNatural() ? matching(leftNames, map(right.columns(), Field::name)::contains) : join.using();

        Expression condition = (asof == null ? condition(join, shared, left, right) : asof.condition()).expression();
        From first = padsLeft(type) ? left.padded(binding) : left;
        From second = type == JoinType.LEFT || type == JoinType.FULL ? right.padded(binding) : right;
        From both = first.plus(
                type == JoinType.LEFT && second.lostOrder() == LostOrder.PICKED ? second.unordered() : second);
        List<Field> merged = map(shared, name -> {
            List<Value> pair = List.of(first.only(name), second.only(name));
            return new Field(
                    name,
                    type == JoinType.FULL
                            ? binding.generic.call("coalesce", pair)
                            : binding.casts.ofOneKind(pair).get(type == JoinType.RIGHT ? 1 : 0));
        });
        return aliased(
                join,
                both.withNames(
                                both.tables(),
                                concat(merged, matching(both.columns(), column -> !shared.contains(column.name()))))
                        .withRows(() -> binding.at(join.at(), () -> node(type, first, second, condition))));
    }

    private Value condition(Source.Join join, List<String> shared, From left, From right) {
        From both = left.plus(right);
        return join.on() != null
                ? new ExpressionBinder(binding, outer.inner(both.tables(), both.columns()), "JOIN conditions", null)
                        .condition(join.on())
                : binding.operators.connected(
                        "and", map(shared, name -> binding.operators.compare("=", left.only(name), right.only(name))));
    }

    LogicalNode node(JoinType type, From left, From right, Expression condition) {
        JoinNode join = new JoinNode(type, left.rows().get(), right.rows().get(), condition);
        boolean hasSubquery = binding.hasSubquery(condition);
        boolean isLateral =
                !Collections.disjoint(join.right().outerIds(), join.left().ids());
        if (right.pairing() instanceof From.Versioned versioned) {
            if (padsLeft(type)) {
                throw noLeftRow();
            } else if (hasSubquery) {
                throw new Invalid(
                        "The ON of a join with FOR SYSTEM_TIME AS OF cannot have a subquery", "Move it to WHERE.");
            }
            return versioned
                    .join()
                    .apply(join.with(
                            join.left(),
                            join.right(),
                            Scalars.and(map(Scalars.conjuncts(condition), Operators::withoutFloatKeys))));
        } else if (isLateral && padsLeft(type)) {
            throw new Invalid(
                    "A RIGHT or FULL join cannot have a right side that depends on the left row",
                    "Use JOIN or LEFT JOIN.");
        } else if (isLateral || (right.pairing() == From.Plain.CALL && !padsLeft(type))) {
            return type == JoinType.INNER
                    ? Rows.filtered(binding, new DependentJoinNode(type, join.left(), join.right(), TRUE), condition)
                    : new DependentJoinNode(type, join.left(), Rows.filtered(binding, join.right(), condition), TRUE);
        }
        return hasSubquery ? new On(binding, condition).addTo(join.with(join.left(), join.right(), TRUE)) : join;
    }

    private record On(Binding binding, Expression condition) implements JoinCondition {
        @Override
        public FilterNode computedOver(LogicalNode input) {
            Rows rows = new Rows(binding, input);
            Expression resolved = rows.resolve(condition);
            return new FilterNode(rows.node(), resolved);
        }

        @Override
        public LogicalNode appliedTo(LogicalNode input) {
            return Rows.filtered(binding, input, condition);
        }
    }

    private static From aliased(Source.Join join, From joined) {
        String name = join.alias().name();
        if (name != null) {
            List<Field> columns = Field.renamed(joined.columns(), join.alias().columns(), join.at());
            return joined.withNames(List.of(new Scope.Table(name, columns)), columns);
        }
        return join.usingAlias() == null
                ? joined
                : joined.plus(joined.withNames(
                        List.of(new Scope.Table(
                                join.usingAlias(),
                                joined.columns().subList(0, join.using().size()))),
                        List.of()));
    }
}
