package io.millrace.sql.exec;

import io.millrace.optimizer.logical.Scalars;
import io.millrace.plan.postgres.ConversionKernels;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.BoundRead;
import io.millrace.planner.postgres.value.Casts;
import io.millrace.planner.postgres.value.Invalid;
import io.millrace.planner.postgres.value.UserTypes;
import io.millrace.planner.postgres.value.Value;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of one run of a generic plan.
 *
 * @param types with the precisions that the values need; {@link Type#UNKNOWN} for one that has to be a constant of the plan
 * @param values as kernels take them
 */
public record Parameters(List<Type> types, List<@Nullable Object> values) {

    /** Null if a value does not fit its type. The binder then says why, and where. */
    public static @Nullable Parameters of(List<BoundRead.Argument> arguments, ZoneId zone, UserTypes known) {
        Parameters all = new Parameters(new ArrayList<>(), new ArrayList<>());
        try {
            arguments.forEach(argument -> all.add(argument, zone, known));
            return all;
        } catch (Invalid | NotDirectException | ArithmeticException | IllegalArgumentException | DateTimeException e) {
            return null;
        }
    }

    private void add(BoundRead.Argument argument, ZoneId zone, UserTypes known) {
        Type type = argument.type();
        String text = argument.text();
        if (type == null || text == null) {
            types.add(Type.UNKNOWN);
            values.add(null);
            return;
        }
        // The usual types of keys have no precision, and are read without the binder.
        Object value = switch (type.kind()) {
            case TEXT -> text;
            case INT4 -> Integer.valueOf(text);
            case INT8 -> Long.valueOf(text);
            case UUID -> ConversionKernels.parseValue(text, "uuid", "");
            default -> null;
        };
        if (value == null) {
            Value constant = new Casts(zone, known).to(argument.literal(), type);
            TermCompiler terms = new TermCompiler();
            type = constant.type();
            value = constant.isConstant()
                    ? constant.value()
                    : terms.compile(Scalars.erased(constant.expression()))
                            .of(new Frame(terms.registers(), ReadEnvironment.NONE));
        }
        types.add(type);
        values.add(value);
    }
}
