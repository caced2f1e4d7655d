package io.millrace.engine.run;

import io.millrace.data.Limits;
import java.util.Iterator;
import java.util.stream.IntStream;

/**
 * A range of lanes. A lane is one shard and the splits that are assigned to it; it is the unit in which a cluster places state.
 *
 * @param last inclusive
 */
public record Lanes(int first, int last) implements Iterable<Integer> {
    public static final int COUNT = Limits.SHARDS;
    public static final Lanes ALL = new Lanes(0, COUNT - 1);

    public Lanes {
        if (first < 0 || first > last || last >= COUNT) {
            throw new IllegalArgumentException("there are no lanes from " + first + " to " + last);
        }
    }

    /** The lane of the n-th of some things. Tasks get ranges, so consecutive numbers go to lanes that are far apart. */
    public static int spread(int number) {
        return Integer.reverse(number) >>> (Integer.SIZE - Integer.numberOfTrailingZeros(COUNT));
    }

    public boolean contains(int lane) {
        return lane >= first && lane <= last;
    }

    public int count() {
        return last - first + 1;
    }

    @Override
    public Iterator<Integer> iterator() {
        return IntStream.rangeClosed(first, last).iterator();
    }
}
