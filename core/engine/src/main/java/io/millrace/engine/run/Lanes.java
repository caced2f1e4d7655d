package io.millrace.engine.run;

import java.util.Iterator;
import java.util.stream.IntStream;

/**
 * A range of the lanes of a job. A lane has at most one shard of each pipeline, and the splits that are assigned to it; it is the unit in which a
 * cluster places state.
 *
 * @param last inclusive
 * @param total how many lanes the job has; a power of two
 */
public record Lanes(int first, int last, int total) implements Iterable<Integer> {
    public Lanes {
        if (first < 0 || first > last || last >= total || Integer.bitCount(total) != 1) {
            throw new IllegalArgumentException("there are no lanes from " + first + " to " + last + " of " + total);
        }
    }

    public static Lanes all(int total) {
        return new Lanes(0, total - 1, total);
    }

    public Lanes only(int lane) {
        return new Lanes(lane, lane, total);
    }

    /** The lane of the n-th of some things. Tasks get ranges, so consecutive numbers go to lanes that are far apart. */
    public int spread(int number) {
        return Integer.reverse(number) >>> (Integer.SIZE - Integer.numberOfTrailingZeros(total));
    }

    /** @param shards how many its pipeline has; at most as many as there are lanes */
    public int ofShard(int shard, int shards) {
        return shard * (total / shards);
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
