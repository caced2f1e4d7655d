package io.millrace.bench.run;

import java.util.ArrayList;
import java.util.List;

/** Looks at a job again and again while it runs, to know afterwards what it took from some row of its input on. */
public final class Looks {
    /** Between two looks. */
    public static final long INTERVAL_MILLIS = 50;

    private record Look(long rows, long nanos, long cpuNanos) {}

    /**
     * Between two looks.
     *
     * @param rows rows that were read in it
     */
    public record Part(long rows, long wallMillis, long cpuMillis) {}

    private final List<Look> looks = new ArrayList<>();

    public void look(long rows) {
        looks.add(new Look(rows, System.nanoTime(), ProcessUsage.cpuNanos()));
    }

    /** Rows read at the last look. */
    long rows() {
        return looks.get(looks.size() - 1).rows();
    }

    /** The part from the first look at which at least so many rows were read to the last look. */
    public Part from(long rows) {
        return between(rows, rows());
    }

    /** The part from the first look at which at least {@code from} rows were read to the first at which {@code to} were. */
    Part between(long from, long to) {
        Look first = firstAt(from);
        Look last = firstAt(to);
        return new Part(
                last.rows() - first.rows(),
                (last.nanos() - first.nanos()) / 1_000_000,
                (last.cpuNanos() - first.cpuNanos()) / 1_000_000);
    }

    private Look firstAt(long rows) {
        for (Look look : looks) {
            if (look.rows() >= rows) {
                return look;
            }
        }
        throw new IllegalArgumentException(rows() + " rows were read, not " + rows);
    }
}
