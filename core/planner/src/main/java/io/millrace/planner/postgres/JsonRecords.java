package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.zip;
import static io.millrace.planner.postgres.value.Value.kernel;

import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.syntax.Source;
import io.millrace.planner.postgres.value.Casts;
import io.millrace.planner.postgres.value.Invalid;
import io.millrace.planner.postgres.value.Literals;
import io.millrace.planner.postgres.value.Value;
import java.util.List;
import java.util.Set;

/** {@code jsonb_to_recordset} and its relatives, whose columns the FROM clause declares. */
final class JsonRecords {
    static final Set<String> FUNCTIONS =
            Set.of("json_to_record", "jsonb_to_record", "json_to_recordset", "jsonb_to_recordset");

    private JsonRecords() {}

    /** The objects of a call, as an array. */
    static Value objects(Casts casts, String function, Value argument) {
        Value json = casts.implicit(argument, function.startsWith("jsonb") ? Kind.JSONB : Kind.JSON);
        return function.endsWith("set") ? elements(json, json.type()) : casts.array(List.of(json));
    }

    private static Value elements(Value json, Type element) {
        return kernel(
                "jsonElements",
                element.array(),
                json,
                Literals.bool(json.kind() == Kind.JSONB),
                Literals.bool(!element.kind().isJson()));
    }

    static List<Field> columns(Casts casts, Source.Alias alias, Value object) {
        if (alias.types().isEmpty()) {
            throw new Invalid(
                    "This function needs a list of columns with their types",
                    "For example: AS item(id integer, name text).");
        }
        return zip(alias.columns(), alias.types(), (name, declared) -> {
            Type type = casts.type(declared);
            boolean isNested = type.kind().isJson() || type.kind() == Kind.ARRAY;
            Value member = kernel(
                    "jsonField",
                    isNested ? object.type() : Type.TEXT,
                    object,
                    Literals.text(name),
                    Literals.bool(object.kind() == Kind.JSONB),
                    Literals.bool(!isNested));
            Value value = type.kind() != Kind.ARRAY
                    ? member
                    : elements(member, type.element().kind().isJson() ? object.type() : Type.TEXT);
            return new Field(
                    name, type.kind().convertsTo(Kind.TEXT) ? casts.assigned(value, type) : casts.exactly(value, type));
        });
    }
}
