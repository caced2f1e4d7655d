package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.range;
import static io.millrace.optimizer.logical.Lists.zip;
import static io.millrace.optimizer.logical.Scalars.FALSE;
import static io.millrace.optimizer.logical.Scalars.TRUE;

import io.millrace.optimizer.build.Relation;
import io.millrace.optimizer.logical.MatchNode;
import io.millrace.optimizer.logical.SortKey;
import io.millrace.optimizer.logical.ValuesNode;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.Symbol;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.syntax.MatchClause;
import io.millrace.planner.postgres.syntax.RowPattern;
import io.millrace.planner.postgres.syntax.Source;
import io.millrace.planner.postgres.value.BuiltIns;
import io.millrace.planner.postgres.value.FlinkText;
import io.millrace.planner.postgres.value.Invalid;
import io.millrace.planner.postgres.value.Literals;
import io.millrace.planner.postgres.value.TimeOperators;
import io.millrace.planner.postgres.value.Value;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.apache.flink.table.types.logical.NullType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.SymbolType;
import org.jspecify.annotations.Nullable;

/** Binds {@code MATCH_RECOGNIZE}. */
final class MatchBinder {
    private final Binding binding;
    private final MatchClause clause;
    private final From from;
    private final ExpressionBinder expressions;
    private final Set<String> variables = new LinkedHashSet<>();

    MatchBinder(Binding binding, Scope outer, Source.Match match) {
        this.binding = binding;
        this.clause = match.clause();
        this.from = new FromBinder(binding, outer, false).bind(List.of(match.input()));
        this.expressions = new ExpressionBinder(
                binding, Scope.EMPTY.inner(from.tables(), from.columns()), "MATCH_RECOGNIZE", null);
    }

    Block bind() {
        if (clause.allRows() != null) {
            throw clause.allRows()
                    .unsupported("ALL ROWS PER MATCH", "Use ONE ROW PER MATCH, with array_agg among the measures.");
        }
        Expression pattern = pattern(clause.pattern());
        Set<String> primary = Set.copyOf(variables);
        Map<String, List<String>> subsets = subsets(primary);
        List<Block.Order> order = order();
        // The columns of the table, to which keys and a marker are added.
        List<Field> input = new ArrayList<>(from.columns());
        Map<Integer, Field> keys = new LinkedHashMap<>();
        for (Expr.Name name : clause.partition()) {
            Value key = Invalid.at(name.at(), () -> binding.casts.groupable(expressions.bind(name)));
            if (key.type().scalar().isCollated() && key.type().hasSpellings()) {
                throw name.at()
                        .unsupported(
                                "PARTITION BY a column with a nondeterministic collation",
                                "Select lower(…) COLLATE \"default\" in a subquery, and partition by that.");
            }
            keys.put(Field.position(input, key), new Field(Field.nameOf(name), Value.of(key.expression())));
        }
        List<Integer> sorted = map(order, key -> Field.position(input, key.value()));
        MatchExpressions.Input matched = new MatchExpressions.Input(
                from.columns(), variables, order.get(0).value(), value -> Field.position(input, value));
        List<Field> measures = map(
                clause.measures(),
                item -> new Field(
                        Field.nameOf(item), new MatchExpressions(binding, matched, null).measure(item.value())));
        if (keys.isEmpty() && measures.isEmpty()) {
            throw new Invalid("MATCH_RECOGNIZE needs MEASURES or PARTITION BY", null);
        }
        Block result = new Block(ValuesNode.ONE_ROW, concat(keys.values(), measures));
        List<String> names = FlinkText.unique(result.names());
        Map<String, Expression> computed = new LinkedHashMap<>();
        range(measures.size())
                .forEach(i -> computed.put(
                        names.get(keys.size() + i), measures.get(i).value().expression()));
        MatchNode.Clauses clauses = new MatchNode.Clauses(
                pattern, definitions(matched, primary), computed, skip(), subsets, false, within());
        Rows operands = new Rows(binding, from.rows().get());
        List<Field> resolved = Field.mapped(input, operands::resolve);
        Relation rows = new Block(operands.node(), resolved).project(binding.context);
        return result.reading(
                binding,
                new Relation(new MatchNode(
                        rows.node(),
                        rows.columns(),
                        rows.at(List.copyOf(keys.keySet())),
                        zip(
                                order,
                                rows.at(sorted),
                                (key, column) -> new SortKey(column, !key.isDescending(), !key.isNullFirst())),
                        clauses,
                        zip(
                                names,
                                result.values(),
                                (name, value) -> binding.context.column(
                                        name, value.expression().type())),
                        new RowType(zip(
                                names,
                                result.values(),
                                (name, value) -> new RowType.RowField(name, value.declaredType()))))));
    }

    private List<Block.Order> order() {
        Expr.SortKey first = clause.order().get(0);
        Value time = expressions.bind(first.value());
        if (!time.isTime() || first.isDescending()) {
            throw first.value()
                    .at()
                    .error(
                            "MATCH_RECOGNIZE must be ordered by an event time or a processing time first, ascending",
                            "Name a column that has a WATERMARK. In other tables, compare neighbors with lag and lead.");
        }
        return concat(
                List.of(new Block.Order(time, -1, false, true)),
                expressions.order(clause.order().subList(1, clause.order().size())));
    }

    /** Also collects the variables. */
    private Expression pattern(RowPattern pattern) {
        if (pattern instanceof RowPattern.Variable variable) {
            variables.add(variable.name());
            return Literals.word(variable.name()).expression();
        } else if (pattern instanceof RowPattern.Sequence sequence) {
            return chain("PATTERN_CONCAT", sequence.parts());
        } else if (pattern instanceof RowPattern.Alternation alternation) {
            return chain("|", alternation.parts());
        } else if (pattern instanceof RowPattern.Permutation permutation) {
            return part("PATTERN_PERMUTE", map(permutation.parts(), this::pattern));
        } else if (pattern instanceof RowPattern.Repetition repeated) {
            return part(
                    "PATTERN_QUANTIFIER",
                    List.of(
                            pattern(repeated.part()),
                            Literals.integer(repeated.least()).expression(),
                            Literals.integer(Objects.requireNonNullElse(repeated.most(), -1))
                                    .expression(),
                            repeated.isReluctant() ? TRUE : FALSE));
        } else if (pattern instanceof RowPattern.Exclusion exclusion) {
            // It has no effect on one row per match.
            return pattern(exclusion.part());
        }
        throw ((RowPattern.Anchor) pattern).at().unsupported("An anchor in a pattern", null);
    }

    private Expression chain(String operator, List<RowPattern> parts) {
        return map(parts, this::pattern).stream()
                .reduce((left, right) -> part(operator, List.of(left, right)))
                .orElseThrow(() -> Invalid.unsupported("An empty pattern", null));
    }

    private static Expression part(String operator, List<Expression> operands) {
        return BuiltIns.call(operator, new NullType(), operands);
    }

    private @Nullable Expression within() {
        Expr within = clause.within();
        return within == null
                ? null
                : Invalid.at(within.at(), () -> {
                    long micros = TimeOperators.fixedLength(binding.casts, expressions.bind(within), "WITHIN");
                    Value interval = Literals.dayTime(micros);
                    if (micros == 0 || interval == null) {
                        throw new Invalid("WITHIN takes from 1 millisecond to 999 days", null);
                    }
                    return interval.expression();
                });
    }

    private Map<String, List<String>> subsets(Set<String> primary) {
        Map<String, List<String>> subsets = new LinkedHashMap<>();
        for (MatchClause.Subset subset : clause.subsets()) {
            requireNew(subset.union(), variables);
            subsets.put(
                    subset.union().name(),
                    List.copyOf(new TreeSet<>(map(subset.members(), member -> known(member, primary)))));
        }
        return subsets;
    }

    private Expression skip() {
        MatchClause.Skip skip = clause.skip();

        String target = "SKIP_" + (skip == null ? MatchClause.Skip.Target.PAST_LAST_ROW : skip.target());
        return skip == null || skip.variable() == null
                ? new Symbol("MATCH_RECOGNIZE_AFTER_OPTION", target, new SymbolType<>(false))
                : part(
                        target.replace('_', ' '),
                        List.of(Literals.word(known(skip.variable(), variables)).expression()));
    }

    private Map<String, Expression> definitions(MatchExpressions.Input matched, Set<String> primary) {
        Set<String> defined = new HashSet<>();
        Map<String, Expression> conditions = new LinkedHashMap<>();
        for (MatchClause.Definition definition : clause.definitions()) {
            requireNew(definition.variable(), defined);
            String variable = known(definition.variable(), primary);
            conditions.put(
                    variable,
                    new MatchExpressions(binding, matched, variable)
                            .condition(definition.condition())
                            .expression());
        }
        return conditions;
    }

    private static void requireNew(RowPattern.Variable variable, Set<String> defined) {
        if (!defined.add(variable.name())) {
            throw variable.at().error("Variable '" + variable.name() + "' is defined twice", null);
        }
    }

    /** The name of a variable, which must be one of the given ones. */
    static String known(RowPattern.Variable variable, Set<String> names) {
        if (!names.contains(variable.name())) {
            throw variable.at()
                    .error(
                            "The pattern has no variable '" + variable.name() + "'",
                            Binding.hintFor(variable.name(), new TreeSet<>(names)));
        }
        return variable.name();
    }
}
