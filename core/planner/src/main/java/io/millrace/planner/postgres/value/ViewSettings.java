package io.millrace.planner.postgres.value;

import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a view has in place of a session: a time zone, and the values of {@code current_setting}.
 *
 * @param own the options of a plain view, which hold whoever reads it
 * @param ofScript those that {@code SET} has given
 */
public record ViewSettings(ZoneId zone, Map<String, String> own, Map<String, String> ofScript) {
    public static final String ZONE = "table.local-time-zone";

    /** Before the name of a setting. Other options are not shown, since they can hold secrets. */
    public static final String PREFIX = "postgres.setting.";

    /** Those of a plain view with some options. */
    public ViewSettings with(Map<String, String> options) {
        if (options.keySet().stream().anyMatch(key -> !key.equals(ZONE) && !key.startsWith(PREFIX))) {
            throw new Invalid(
                    "A plain view has no options, except for '" + ZONE + "' and '" + PREFIX + "NAME'",
                    "Remove the others, or create a materialized view.");
        }
        return new ViewSettings(options.containsKey(ZONE) ? ZoneId.of(options.get(ZONE)) : zone, options, ofScript);
    }

    /** The call of a function that depends on the session or on chance; null for any other. */
    public @Nullable Value call(Casts casts, String name, Supplier<List<Value>> arguments, boolean hasArguments) {
        if (name.equals("current_setting")) {
            return setting(casts, arguments.get());
        }
        return switch (hasArguments ? "" : name) {
            case "transaction_timestamp", "statement_timestamp", "clock_timestamp" -> now(casts);
            case "localtime", "current_time" -> casts.to(now(casts), Kind.TIME);
            // The engine's own have the zone of the whole plan.
            case "localtimestamp" -> own.containsKey(ZONE) ? casts.to(now(casts), Kind.TIMESTAMP) : null;
            case "current_date" -> own.containsKey(ZONE) ? casts.to(now(casts), Kind.DATE) : null;
            case "random" -> BuiltIns.strict("RAND", Type.FLOAT8);
            case "gen_random_uuid", "uuid_generate_v4", "uuidv4" -> BuiltIns.strict("UUID", Type.of(Kind.UUID));
            default -> null;
        };
    }

    private static Value now(Casts casts) {
        return Functions.call(casts, "now", List.of());
    }

    public Value setting(Casts casts, List<Value> arguments) {
        if (arguments.isEmpty() || arguments.size() > 2) {
            throw Functions.noSuchForm("current_setting", arguments, List.of());
        }
        if (!(casts.implicit(arguments.get(0), Kind.TEXT).value() instanceof String written)) {
            throw Invalid.unsupported("A setting whose name is not a constant", null);
        }
        String name = written.toLowerCase(Locale.ROOT);
        if (name.equals("timezone")) {
            // PostgreSQL writes an offset as POSIX does, and so do the kernels.
            return zone.getId().contains("/") ? Literals.text(zone.getId()) : casts.zone();
        }
        String value = own.getOrDefault(PREFIX + name, ofScript.get(PREFIX + name));
        if (value == null) {
            throw Invalid.unsupported(
                    "Reading the setting '" + name + "' from the session of a view's reader",
                    "If it has one value for all readers, write SET '" + PREFIX + name
                            + "' = '…' before the view. To give each reader its own rows, write a row policy.");
        }
        return Literals.text(value);
    }
}
