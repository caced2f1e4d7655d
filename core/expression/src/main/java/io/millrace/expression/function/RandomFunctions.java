package io.millrace.expression.function;

import io.millrace.expression.code.CallSite;
import io.millrace.expression.code.Code;
import io.millrace.plan.expression.Literal;

/** Functions of chance. Without a seed they draw from the epoch's random numbers, so that an epoch run again gives the same. */
final class RandomFunctions {
    /** A version 4 UUID, as {@link java.util.UUID#randomUUID} makes it. */
    private static final String UUID = "new java.util.UUID(random.nextLong() & 0xffffffffffff0fffL | 0x4000L,"
            + " random.nextLong() & 0x3fffffffffffffffL | Long.MIN_VALUE).toString()";

    private RandomFunctions() {}

    static void addTo(FunctionTable table) {
        table.add("RAND", site -> number(site, 0, "nextDouble()"));
        table.add("RAND_INTEGER", site -> number(site, 1, "nextInt($" + (site.size() - 1) + ")"));
        table.add("UUID", site -> {
            site.generator().computeAgain();
            return site.strictString(UUID);
        });
    }

    /**
     * A number of the epoch, or the first of a generator that is made with the row's seed.
     *
     * @param operands how many there are if there is no seed
     */
    private static Code number(CallSite site, int operands, String next) {
        if (site.size() == operands) {
            site.generator().computeAgain();
            return site.strict("random." + next);
        } else if (site.operand(0) instanceof Literal) {
            throw site.refuse("with one seed for all rows, whose sequence would not come again with the epoch");
        }
        return site.strict("new java.util.Random((long) $0)." + next);
    }
}
