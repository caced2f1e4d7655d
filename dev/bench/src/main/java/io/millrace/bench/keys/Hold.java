package io.millrace.bench.keys;

import java.util.concurrent.TimeUnit;

/**
 * Keeps the tables of keys in this process from going on, so that somebody can look at the state that they have led to.
 * Thread-safe.
 */
public final class Hold {
    private static final long LOOK_MILLIS = 1;
    private static final long END = Long.MAX_VALUE - 1;

    private static volatile long held = Long.MAX_VALUE;

    private Hold() {}

    /** From now on a table waits when it has given so many rows, or a few more. */
    public static void at(long rows) {
        held = rows;
    }

    /** From now on tables wait before they end. */
    public static void atEnd() {
        held = END;
    }

    /** Lets them go on to their end. */
    public static void off() {
        held = Long.MAX_VALUE;
    }

    /** Waits while the row with this number may not be given. */
    static void await(long row) throws InterruptedException {
        while (row >= held) {
            TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
        }
    }

    /** Waits while tables may not end. */
    static void awaitEnd() throws InterruptedException {
        await(END);
    }
}
