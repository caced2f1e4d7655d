package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.zip;

import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.catalog.SqlFunction;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.value.BuiltIns;
import io.millrace.planner.postgres.value.Casts;
import io.millrace.planner.postgres.value.CatalogValues;
import io.millrace.planner.postgres.value.Functions;
import io.millrace.planner.postgres.value.Literals;
import io.millrace.planner.postgres.value.Value;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Binds what a read takes from its client: parameters, the clock, and the functions of its session. */
final class ReadInputs {
    private static final List<Kind> NONE = List.of();
    private static final List<Kind> ONE_TEXT = List.of(Kind.TEXT);
    private static final Map<String, Signature> FUNCTIONS = new HashMap<>();

    private final List<BoundRead.Argument> arguments;
    private final boolean isGeneric;
    private final Set<Integer> constants = new HashSet<>();
    private boolean needsConstants;
    private boolean isOfView;
    private boolean isDescribed;

    private record Signature(String operator, Kind result, List<List<Kind>> forms) {}

    static {
        List<List<Kind>> lock = List.of(List.of(Kind.INT8), List.of(Kind.INT4, Kind.INT4));
        stable(
                "user current_user session_user current_role current_schema current_catalog current_database version",
                Kind.TEXT,
                List.of(NONE));
        stable("current_setting", Kind.TEXT, List.of(ONE_TEXT, List.of(Kind.TEXT, Kind.BOOL)));
        stable("pg_backend_pid", Kind.INT4, List.of(NONE));
        stable("millrace_epoch", Kind.INT8, List.of(NONE, ONE_TEXT));
        stable("statement_timestamp", Kind.TIMESTAMPTZ, List.of(NONE));
        stable("pg_get_serial_sequence", Kind.TEXT, List.of(List.of(Kind.TEXT, Kind.TEXT)));
        changing("clock_timestamp", Kind.TIMESTAMPTZ, List.of(NONE));
        changing("nextval currval", Kind.INT8, List.of(ONE_TEXT));
        changing("uuidv7 uuid_generate_v1 uuid_generate_v1mc", Kind.UUID, List.of(NONE));
        changing("lastval", Kind.INT8, List.of(NONE));
        changing("setval", Kind.INT8, List.of(List.of(Kind.TEXT, Kind.INT8), List.of(Kind.TEXT, Kind.INT8, Kind.BOOL)));
        changing("set_config", Kind.TEXT, List.of(List.of(Kind.TEXT, Kind.TEXT, Kind.BOOL)));
        changing("pg_terminate_backend pg_cancel_backend", Kind.BOOL, List.of(List.of(Kind.INT4)));
        changing("pg_advisory_unlock_all pg_stat_statements_reset", Kind.TEXT, List.of(NONE));
        changing("pg_sleep", Kind.TEXT, List.of(List.of(Kind.FLOAT8)));
        changing("pg_advisory_lock pg_advisory_xact_lock", Kind.TEXT, lock);
        changing("pg_try_advisory_lock pg_try_advisory_xact_lock pg_advisory_unlock", Kind.BOOL, lock);
    }

    /** @param isGeneric whether the plan has to serve other values of its parameters and of the clock */
    ReadInputs(List<BoundRead.Argument> arguments, boolean isGeneric) {
        this.arguments = arguments;
        this.isGeneric = isGeneric;
        this.isDescribed = arguments.stream().anyMatch(argument -> argument.text() == null);
    }

    private static void stable(String names, Kind result, List<List<Kind>> forms) {
        Stream.of(names.split(" "))
                .forEach(name -> FUNCTIONS.put(name, new Signature(BoundRead.SESSION_VALUE, result, forms)));
    }

    private static void changing(String names, Kind result, List<List<Kind>> forms) {
        Stream.of(names.split(" "))
                .forEach(name -> FUNCTIONS.put(name, new Signature(BoundRead.SESSION_CALL, result, forms)));
    }

    /** For a function within the read. */
    ReadInputs withoutArguments() {
        ReadInputs inner = new ReadInputs(List.of(), isGeneric);
        inner.isOfView = isOfView;
        inner.isDescribed = isDescribed;
        return inner;
    }

    /** For a view within the read, which has settings of its own. */
    ReadInputs ofView() {
        ReadInputs inner = withoutArguments();
        inner.isOfView = true;
        return inner;
    }

    boolean isOfView() {
        return isOfView;
    }

    /** Whether a parameter has no value, as all have while a statement is described. */
    boolean isDescribed() {
        return isDescribed;
    }

    /** The parameters whose values are a part of the plan. */
    Set<Integer> constants() {
        return constants;
    }

    /** Binds a clause that needs the values of its parameters, such as {@code LIMIT}. */
    Value withConstants(Supplier<Value> clause) {
        boolean before = needsConstants;
        needsConstants = true;
        try {
            return clause.get();
        } finally {
            needsConstants = before;
        }
    }

    /** Null unless the name is that of a parameter, such as {@code $1}. */
    @Nullable
    Value parameter(Expr.Name name, Casts casts) {
        String word = name.parts().get(0);
        if (name.parts().size() > 1 || !word.startsWith("$") || !word.matches("\\$[1-9]\\d{0,4}")) {
            return null;
        }
        int position = Integer.parseInt(word.substring(1)) - 1;
        if (position >= arguments.size()) {
            return null;
        }
        BoundRead.Argument argument = arguments.get(position);
        Type type = argument.type() != null
                ? argument.type()
                : casts.parameterTypes().get(position);
        Value value = type == null
                ? argument.literal().from(Value.Origin.PARAMETER, List.of(Literals.integer(position)))
                : casts.to(argument.literal(), type);
        if (!isGeneric || needsConstants || argument.type() == null || argument.text() == null) {
            constants.add(position);
            return value;
        }
        return BuiltIns.strict(BoundRead.PARAMETER, value.type(), Literals.integer(position));
    }

    /** A read has one value of the clock, and can call the functions whose results a view could not keep. Null for any other call. */
    @Nullable
    Value call(Expr.Call call, Binding binding, ExpressionBinder operands) {
        Casts casts = binding.casts;
        SqlFunction caller = binding.callers.isEmpty() ? null : binding.caller();
        if (caller != null && caller.isOfCatalog() && call.name().equals("internal")) {
            return CatalogValues.call(
                    caller.definition().name(),
                    casts.type(caller.definition().result()),
                    operands.bind(call.arguments()));
        }
        Signature signature = FUNCTIONS.get(call.name());
        if (signature != null) {
            List<Value> values = operands.bind(map(call.arguments(), ReadInputs::withoutRegclass));
            List<Kind> form = signature.forms.stream()
                    .filter(each -> each.size() == values.size())
                    .findFirst()
                    .orElseThrow(() -> Functions.noSuchForm(call.name(), values, List.of()));
            return casts.to(
                    sessionCall(
                            signature.operator,
                            call.name(),
                            zip(values, form, (value, kind) -> casts.to(casts.implicit(value, kind), Kind.TEXT))),
                    signature.result);
        }
        return switch (call.arguments().isEmpty() ? call.name() : "") {
            case "now", "current_timestamp", "transaction_timestamp" -> now(binding);
            case "localtimestamp" -> casts.to(now(binding), Kind.TIMESTAMP);
            case "localtime", "current_time" -> casts.to(now(binding), Kind.TIME);
            case "current_date" -> casts.to(now(binding), Kind.DATE);
            case "random" -> BuiltIns.strict("RAND", Type.FLOAT8);
            case "gen_random_uuid", "uuid_generate_v4", "uuidv4" -> BuiltIns.strict("UUID", Type.of(Kind.UUID));
            default -> null;
        };
    }

    private static Expr withoutRegclass(Expr name) {
        return name instanceof Expr.Cast cast && cast.type().name().equals("regclass") ? cast.value() : name;
    }

    static Value sessionCall(String operator, String function, List<Value> texts) {
        return BuiltIns.of(operator, Type.TEXT, true, concat(List.of(Literals.text(function)), texts));
    }

    Value now(Binding binding) {
        return isGeneric
                ? binding.casts.to(sessionCall(BoundRead.SESSION_VALUE, "now", List.of()), Kind.TIMESTAMPTZ)
                : Literals.of(
                        ChronoUnit.MICROS.between(
                                Instant.EPOCH, binding.catalog.now().orElseThrow()),
                        Type.of(Kind.TIMESTAMPTZ));
    }
}
