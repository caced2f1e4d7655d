package io.millrace.optimizer.physical;

import static io.millrace.optimizer.logical.Lists.append;
import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.range;
import static io.millrace.optimizer.logical.Lists.zip;
import static io.millrace.optimizer.logical.Scalars.TRUE;
import static io.millrace.optimizer.logical.Scalars.and;
import static io.millrace.optimizer.logical.Scalars.bigint;
import static io.millrace.optimizer.logical.Scalars.check;
import static io.millrace.optimizer.logical.Scalars.conjuncts;
import static io.millrace.optimizer.logical.Scalars.references;
import static io.millrace.optimizer.logical.Scalars.substitute;

import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.Effects;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.plan.AsyncCalc;
import io.millrace.plan.Calc;
import io.millrace.plan.changelog.Fallibility;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.ExpressionText;
import io.millrace.plan.expression.InputReference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** Projections and filters. Adjacent ones become one operator, and each asynchronous call gets its own. */
final class Calcs {
    private final PlanningContext context;
    private final Effects effects;
    private final Drafts drafts;

    Calcs(PlanningContext context, Drafts drafts) {
        this.context = context;
        this.effects = context.effects();
        this.drafts = drafts;
    }

    /** A column for rows that need none. */
    Assignment placeholder() {
        return context.assign("$f0", bigint(0));
    }

    RowStream extend(RowStream input, List<Assignment> added) {
        return project(input, concat(Assignment.identities(input.columns()), added));
    }

    /** Some columns of the input as other columns. */
    RowStream select(RowStream input, List<Column> sources, List<Column> columns) {
        return project(input, zip(columns, sources, (column, source) -> new Assignment(column, source.reference())));
    }

    /** Makes ordinary timestamps of some time attributes. */
    RowStream ordinary(RowStream input, Predicate<Column> which) {
        return project(
                input,
                map(
                        input.columns(),
                        column -> new Assignment(
                                column,
                                which.test(column)
                                        ? TimeAttributes.ordinary(column.reference(), input)
                                        : column.reference())));
    }

    RowStream project(RowStream given, List<Assignment> assignments) {
        CallExtraction calls = new CallExtraction(context);
        List<Assignment> computed =
                assignments.isEmpty() ? List.of(placeholder()) : map(assignments, each -> each.rewrite(calls::extract));
        RowStream input = withAsync(given, calls);
        List<Expression> projection = map(computed, each -> TimeAttributes.bind(each.value(), input.columns()));
        return calc(
                input,
                zip(computed, projection, (each, value) -> each.column().withType(value.type())),
                projection,
                TRUE,
                input.traits().projected(computed));
    }

    RowStream filter(RowStream input, Expression condition) {
        List<Expression> parts = conjuncts(condition);
        if (effects.hasAsyncCall(condition)) {
            RowStream rows = input;
            for (Expression part : parts) {
                CallExtraction calls = new CallExtraction(context);
                Expression rest = calls.extract(part);
                rows = filter(withAsync(rows, calls), rest);
            }
            return select(rows, input.columns(), input.columns());
        }
        StreamTraits traits = input.traits();
        boolean keepsUpdates = traits.keeps(references(condition)) && effects.isImmutable(condition);
        return calc(
                input,
                input.columns(),
                map(input.columns(), column -> TimeAttributes.bind(column.reference(), input.columns())),
                TimeAttributes.bind(condition, input.columns()),
                keepsUpdates ? traits : traits.retracting(traits.upsertKeys()).withWindows(traits.windows()));
    }

    /** Its expressions read positions. */
    RowStream calc(
            RowStream input,
            List<Column> columns,
            List<Expression> projection,
            Expression condition,
            StreamTraits traits) {
        RowType inputType = input.operator().prototype.outputType();
        if (condition.equals(TRUE) && isIdentity(projection, columns, inputType)) {
            return new RowStream(input.operator(), columns, traits);
        }
        Draft.Edge edge = new Draft.Edge(input.operator(), null, traits.cheapest(), true);
        List<Expression> values = projection;
        Expression test = condition;
        if (input.operator().prototype instanceof Calc lower) {
            Map<Integer, Expression> below = new HashMap<>();
            lower.projection().forEach(value -> below.put(below.size(), value));
            Expression first = Objects.requireNonNullElse(lower.condition(), TRUE);
            // The lower one may have other readers, which must see the same values, and for which a user's function
            // should not run again.
            if (append(lower.projection(), first).stream()
                            .noneMatch(value -> effects.isVolatile(value) || Effects.callsUserCode(value))
                    && effects.canInline(below, append(projection, condition))) {
                edge = new Draft.Edge(input.operator().inputs.get(0).from(), null, traits.cheapest(), true);
                values = map(projection, value -> substitute(value, below));
                test = and(first, substitute(condition, below));
            }
        }
        return create(edge, columns, map(values, InLists::asSearches), executable(test), traits);
    }

    private static boolean isIdentity(List<Expression> projection, List<Column> columns, RowType input) {
        return projection.size() == input.getFieldCount()
                && range(projection.size()).stream()
                        .allMatch(i -> projection.get(i) instanceof InputReference reference
                                && reference.index() == i
                                && TimeAttributes.kind(columns.get(i).type())
                                        == TimeAttributes.kind(input.getTypeAt(i)));
    }

    private RowStream create(
            Draft.Edge edge,
            List<Column> columns,
            List<Expression> projection,
            @Nullable Expression condition,
            StreamTraits traits) {
        List<String> names = edge.from().prototype.outputType().getFieldNames();
        Drafts.Builder calc = drafts.create("stream-exec-calc", columns)
                .edge(edge)
                .describe("select", selectList(columns, projection, names))
                .reusable(projection.stream().noneMatch(effects::isVolatile)
                        && (condition == null || !effects.isVolatile(condition)));
        if (condition != null) {
            calc.describe("where", ExpressionText.of(condition, names));
        }
        return calc.build(traits, header -> new Calc(header, projection, condition));
    }

    private static List<String> selectList(List<Column> columns, List<Expression> projection, List<String> inputNames) {
        return zip(columns, projection, (column, value) -> {
            String text = ExpressionText.of(value, inputNames);
            return text.equals(column.name()) ? text : text + " AS " + column.name();
        });
    }

    /** A logical condition for an operator; null if it always holds. */
    static @Nullable Expression condition(Expression logical, List<Column> columns) {
        return executable(TimeAttributes.bind(logical, columns));
    }

    /** {@code AND} goes on after a NULL, so the conjuncts before one that can fail must be true or false. */
    private static @Nullable Expression executable(Expression condition) {
        List<Expression> parts = new ArrayList<>(conjuncts(InLists.asSearches(condition)));
        boolean guards = false;
        for (int i = parts.size() - 1; i >= 0; i--) {
            Expression part = parts.get(i);
            parts.set(i, guards && part.type().isNullable() ? check("IS TRUE", part) : part);
            guards |= Fallibility.canFail(part);
        }
        return parts.isEmpty() ? null : and(parts);
    }

    RowStream withAsync(RowStream given, CallExtraction calls) {
        RowStream rows = given;
        for (Assignment call : calls.steps()) {
            if (!effects.hasAsyncCall(call.value())) {
                rows = extend(rows, List.of(call));
                continue;
            }
            List<Column> before = rows.columns();
            List<Column> columns = append(before, call.column());
            List<Expression> projection = map(
                    append(map(before, Column::reference), call.value()), value -> TimeAttributes.bind(value, before));
            rows = drafts.create("stream-exec-async-calc", columns)
                    .reading(rows)
                    .describe("select", selectList(columns, projection, Drafts.names(before)))
                    .build(
                            rows.traits()
                                    .retracting(rows.traits().upsertKeys())
                                    .withWindows(rows.traits().windows()),
                            header -> new AsyncCalc(header, projection));
        }
        return rows;
    }
}
