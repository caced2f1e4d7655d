package io.millrace.spill;

/** Walks over the entries of several runs in the order of their keys. */
final class CursorHeap {
    private final RunCursor[] cursors;
    private final long[] prefixes;

    /** A binary heap of the cursors that are at an entry. */
    private final int[] heap;

    private int size;

    /** @param cursors each before its first entry */
    CursorHeap(RunCursor[] cursors) {
        this.cursors = cursors;
        this.prefixes = new long[cursors.length];
        this.heap = new int[cursors.length];
        for (int input = 0; input < cursors.length; input++) {
            if (move(input)) {
                heap[size++] = input;
            }
        }
        for (int place = size / 2 - 1; place >= 0; place--) {
            siftDown(place);
        }
    }

    boolean isEmpty() {
        return size == 0;
    }

    /** The index of the cursor with the smallest key. */
    int first() {
        return heap[0];
    }

    void advance() {
        if (!move(heap[0])) {
            heap[0] = heap[--size];
        }
        siftDown(0);
    }

    private boolean move(int input) {
        boolean hasEntry = cursors[input].next();
        prefixes[input] = cursors[input].keyPrefix() + Long.MIN_VALUE;
        return hasEntry;
    }

    private void siftDown(int from) {
        int moved = heap[from];
        int place = from;
        for (int child = 2 * place + 1; child < size; child = 2 * place + 1) {
            int least = child + 1 < size && isBefore(heap[child + 1], heap[child]) ? child + 1 : child;
            if (!isBefore(heap[least], moved)) {
                break;
            }
            heap[place] = heap[least];
            place = least;
        }
        heap[place] = moved;
    }

    private boolean isBefore(int input, int other) {
        return prefixes[input] == prefixes[other]
                ? cursors[input].compareTo(cursors[other]) < 0
                : prefixes[input] < prefixes[other];
    }
}
