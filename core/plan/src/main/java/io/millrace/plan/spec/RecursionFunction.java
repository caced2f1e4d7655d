package io.millrace.plan.spec;

import io.millrace.plan.expression.FunctionIdentifier;
import java.io.Serializable;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One of the functions by which {@code WITH RECURSIVE} is written for Flink's validator. Plans of Flink's optimizer contain
 * its {@link #plannedName}.
 *
 * @param table the same for the functions of one recursive table; in lower case
 */
public record RecursionFunction(Role role, String table) implements Serializable {
    private static final Pattern NAME = Pattern.compile("(?is)\\$recursion:(all|distinct|rows|working):(.+)");

    public enum Role {
        /** The aggregate over both terms of a {@code UNION ALL}. */
        ALL,
        /** The same for a {@code UNION}. */
        DISTINCT,
        /** The table function that turns the value of that aggregate into the rows of the result. */
        ROWS,
        /** The table function that the recursive term reads. */
        WORKING
    }

    public String plannedName() {
        return "$recursion:" + role.name().toLowerCase(Locale.ROOT) + ":" + table;
    }

    /** Empty for any other function. */
    public static Optional<RecursionFunction> of(FunctionIdentifier function) {
        Matcher parts = NAME.matcher(function instanceof FunctionIdentifier.SystemFunction named ? named.name() : "");
        return parts.matches()
                ? Optional.of(new RecursionFunction(
                        Role.valueOf(parts.group(1).toUpperCase(Locale.ROOT)),
                        parts.group(2).toLowerCase(Locale.ROOT)))
                : Optional.empty();
    }
}
