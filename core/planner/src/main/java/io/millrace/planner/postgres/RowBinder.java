package io.millrace.planner.postgres;

import io.millrace.optimizer.build.NamedQueries;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.plan.expression.ConstantEvaluator;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.catalog.Catalog;
import io.millrace.planner.postgres.catalog.InlineFunction;
import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.syntax.SchemaParser;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.value.Invalid;
import io.millrace.planner.postgres.value.UserTypes;
import io.millrace.planner.postgres.value.Value;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/**
 * Binds an expression over single rows: a default, a constraint, or a part of a write. It does not load Flink's planner.
 *
 * @param functions the project's functions in SQL, by name
 */
public record RowBinder(UserTypes types, Map<String, Statement.CreateFunction> functions) {
    /** What the session computes, each time that an expression is evaluated. */
    public enum SessionValue {
        TRANSACTION_START,
        STATEMENT_START,
        CLOCK,
        NEXT_VALUE,
        RANDOM,
        UUID,
        UUID_V1,
        UUID_V7,
        USER
    }

    /** @param sequence empty unless it is {@link SessionValue#NEXT_VALUE} */
    public record SessionCall(Span at, SessionValue value, String sequence) {}

    /**
     * @param table empty for a parameter
     * @param type null for a string that takes the type of its place
     */
    public record Input(String table, String name, @Nullable LogicalType type) {}

    /**
     * @param generated the expressions of generated columns, by name
     * @param result the type that it is assigned to; null for a value that is the same for equal results
     */
    public record Formula(
            Expr expr,
            List<Input> inputs,
            Map<String, Expr> generated,
            @Nullable LogicalType result) {}

    /** @param types those of the inputs, followed by those of the calls */
    public record Bound(Expression expression, List<LogicalType> types, List<SessionCall> calls) {}

    /** @throws Refusal if it is wrong */
    public Bound bind(Formula formula, ZoneId zone) {
        PlanningContext context = new PlanningContext(
                new Configuration(), (one, other, settings) -> ConstantEvaluator.Comparison.UNKNOWN);
        Binding binding = new Binding(new Defined(types, functions, zone, context, new NamedQueries(context)), zone);
        Expr expr = formula.expr;
        if (ExpressionBinder.contains(expr, Expr.Subquery.class::isInstance)) {
            throw expr.at().unsupported("A subquery in a default or a constraint", null);
        }
        Inputs inputs = new Inputs(binding, formula);
        Value value = Invalid.at(expr.at(), () -> {
            Value bound = inputs.binder.bind(expr);
            return formula.result == null
                    ? binding.casts.groupable(binding.casts.sortKey(bound))
                    : binding.casts.assigned(bound, Type.of(formula.result));
        });
        return new Bound(Scalars.erased(value.expression()), inputs.types, inputs.calls);
    }

    private static final class Inputs {
        private final Binding binding;
        private final ExpressionBinder binder;
        private final Map<String, Expr> generated;
        private final Map<String, Value> parameters = new HashMap<>();
        private final List<LogicalType> types = new ArrayList<>();
        private final List<SessionCall> calls = new ArrayList<>();

        Inputs(Binding binding, Formula formula) {
            this.binding = binding;
            this.generated = formula.generated;
            binding.casts.useClock(() -> now(new Expr.Call(formula.expr.at(), "now", List.of(), Expr.Modifiers.NONE)));
            Map<String, List<Field>> rows = new LinkedHashMap<>();
            for (Input input : formula.inputs) {
                InputReference reference = add(input.type == null ? Type.TEXT.flink() : input.type.copy(true));
                Value value = input.type == null ? Value.of(reference, Type.UNKNOWN) : Value.of(reference);
                if (input.table.isEmpty()) {
                    parameters.put(input.name, value);
                } else {
                    rows.computeIfAbsent(input.table, table -> new ArrayList<>())
                            .add(new Field(input.name, value));
                }
            }
            Scope scope = Scope.EMPTY.inner(
                    rows.entrySet().stream()
                            .map(row -> new Scope.Table(row.getKey(), row.getValue()))
                            .toList(),
                    rows.values().stream().flatMap(List::stream).toList());
            this.binder = new ExpressionBinder(binding, scope, "a default or a constraint", null, this::special);
        }

        private InputReference add(LogicalType type) {
            types.add(type);
            return new InputReference(types.size() - 1, type);
        }

        private @Nullable Value special(Expr expr) {
            if (expr instanceof Expr.Name name && name.parts().size() == 1) {
                Expr column = generated.get(name.parts().get(0));
                return column == null ? parameters.get(name.parts().get(0)) : binder.bind(column);
            }
            if (!(expr instanceof Expr.Call call)) {
                return null;
            } else if (call.name().equals("nextval") && call.arguments().size() == 1) {
                return call(call, SessionValue.NEXT_VALUE, Kind.INT8);
            }
            return !call.arguments().isEmpty()
                    ? null
                    : switch (call.name()) {
                        case "now", "current_timestamp", "transaction_timestamp" -> now(call);
                        case "localtimestamp" -> binding.casts.to(now(call), Kind.TIMESTAMP);
                        case "current_date" -> binding.casts.to(now(call), Kind.DATE);
                        case "localtime", "current_time" -> binding.casts.to(now(call), Kind.TIME);
                        case "statement_timestamp" -> call(call, SessionValue.STATEMENT_START, Kind.TIMESTAMPTZ);
                        case "clock_timestamp" -> call(call, SessionValue.CLOCK, Kind.TIMESTAMPTZ);
                        case "random" -> call(call, SessionValue.RANDOM, Kind.FLOAT8);
                        case "gen_random_uuid", "uuid_generate_v4", "uuidv4" ->
                            call(call, SessionValue.UUID, Kind.UUID);
                        case "uuid_generate_v1", "uuid_generate_v1mc" -> call(call, SessionValue.UUID_V1, Kind.UUID);
                        case "uuidv7" -> call(call, SessionValue.UUID_V7, Kind.UUID);
                        case "current_user", "session_user" -> call(call, SessionValue.USER, Kind.TEXT);
                        default -> null;
                    };
        }

        private Value now(Expr.Call call) {
            return call(call, SessionValue.TRANSACTION_START, Kind.TIMESTAMPTZ);
        }

        private Value call(Expr.Call call, SessionValue value, Kind kind) {
            calls.add(new SessionCall(
                    call.at(),
                    value,
                    value == SessionValue.NEXT_VALUE ? sequence(call.arguments().get(0)) : ""));
            return Value.of(add(Type.of(kind).flink()));
        }

        private static String sequence(Expr argument) {
            if (argument instanceof Expr.Cast cast) {
                return sequence(cast.value());
            } else if (argument instanceof Expr.Literal name && name.isString()) {
                return SchemaParser.nameIn(name.text());
            }
            throw argument.at().error("The name of a sequence is expected here, as a string", null);
        }
    }

    private record Defined(
            UserTypes types,
            Map<String, Statement.CreateFunction> functions,
            ZoneId zone,
            PlanningContext context,
            NamedQueries namedQueries)
            implements Catalog {
        @Override
        public Optional<Catalog.Table> table(List<String> path) {
            return Optional.empty();
        }

        /** A function is not known within itself. */
        @Override
        public Optional<InlineFunction> inlineFunction(String name) {
            return Optional.ofNullable(functions.get(name)).map(function -> {
                Map<String, Statement.CreateFunction> others = new HashMap<>(functions);
                others.remove(name);
                return new DefinitionBinder(new Defined(types, others, zone, context, namedQueries)).function(function);
            });
        }
    }
}
