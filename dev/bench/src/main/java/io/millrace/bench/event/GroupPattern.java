package io.millrace.bench.event;

import java.util.Arrays;

/**
 * What repeats from group to group: which events are people, auctions and bids. Blocks that start at the same place of a
 * group share it.
 */
final class GroupPattern {
    private static final EventKind[] KINDS = EventKind.values();

    private final int[] types;
    private final long[] people;
    private final long[] auctions;
    private final boolean[][] nulls = new boolean[KINDS.length][];
    private final int[][] rows = new int[KINDS.length][];

    /** @param place where in its group the first of {@code size} events is */
    GroupPattern(EventSettings.Proportions proportions, int place, int size) {
        types = new int[size];
        people = new long[size];
        auctions = new long[size];
        for (int row = 0; row < size; row++) {
            int group = (place + row) / proportions.group();
            int placeInGroup = (place + row) % proportions.group();
            int auctionsOfGroup = placeInGroup + 1 - proportions.people();
            EventKind kind = auctionsOfGroup <= 0
                    ? EventKind.PERSON
                    : auctionsOfGroup <= proportions.auctions() ? EventKind.AUCTION : EventKind.BID;
            types[row] = kind.number();
            people[row] = (long) group * proportions.people() + Math.min(placeInGroup + 1, proportions.people());
            auctions[row] = (long) group * proportions.auctions()
                    + Math.min(Math.max(auctionsOfGroup, 0), proportions.auctions());
        }
        for (EventKind kind : KINDS) {
            boolean[] flags = new boolean[size];
            int[] found = new int[size];
            int count = 0;
            for (int row = 0; row < size; row++) {
                flags[row] = types[row] != kind.number();
                if (!flags[row]) {
                    found[count++] = row;
                }
            }
            nulls[kind.number()] = flags;
            rows[kind.number()] = Arrays.copyOf(found, count);
        }
    }

    /** By row, the number of the event's kind. */
    int[] types() {
        return types;
    }

    /** By row, how many people have come since the first row's group began, the row itself included. */
    long[] people() {
        return people;
    }

    /** By row, how many auctions have come since the first row's group began, the row itself included. */
    long[] auctions() {
        return auctions;
    }

    /** Flags of the rows that are not of a kind. */
    boolean[] nullsBut(EventKind kind) {
        return nulls[kind.number()];
    }

    /** Those of the first {@code size} rows that are of a kind, ascending. */
    int[] rowsOf(EventKind kind, int size) {
        int[] found = rows[kind.number()];
        if (size == types.length) {
            return found;
        }
        int index = Arrays.binarySearch(found, size);
        return Arrays.copyOf(found, index < 0 ? -index - 1 : index);
    }
}
