package io.millrace.state;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A flag a slot, as a bit; all are off at first. Keeps how many are on, so that asking costs little where none is. */
final class SlotBits {
    private long[] words = {};
    private int count;

    boolean get(int slot) {
        return count != 0 && (words[slot >> 6] & (1L << slot)) != 0;
    }

    /** Makes the slots {@code [0, slots)} usable. */
    void ensureCapacity(int slots) {
        int needed = (slots + Long.SIZE - 1) / Long.SIZE;
        if (needed > words.length) {
            words = Arrays.copyOf(words, Math.max(needed, words.length + (words.length >> 1)));
        }
    }

    void on(int slot) {
        long word = words[slot >> 6];
        long bit = 1L << slot;
        if ((word & bit) == 0) {
            words[slot >> 6] = word | bit;
            count++;
        }
    }

    void off(int slot) {
        if (get(slot)) {
            words[slot >> 6] &= ~(1L << slot);
            count--;
        }
    }

    /** The first flag from {@code slot} on that is on; Integer.MAX_VALUE if none is. */
    int next(int slot) {
        if (count == 0) {
            return Integer.MAX_VALUE;
        }
        int index = slot >> 6;
        long word = index < words.length ? words[index] & (-1L << slot) : 0;
        while (word == 0) {
            if (++index >= words.length) {
                return Integer.MAX_VALUE;
            }
            word = words[index];
        }
        return (index << 6) + Long.numberOfTrailingZeros(word);
    }

    /** The flags that are on in either, of the slots {@code [0, slots)}. */
    SlotBits or(SlotBits other, int slots) {
        if (count == 0 || other.count == 0) {
            return count == 0 ? other : this;
        }
        SlotBits both = new SlotBits();
        both.ensureCapacity(slots);
        for (SlotBits each : List.of(this, other)) {
            for (int slot = each.next(0); slot < slots; slot = each.next(slot + 1)) {
                both.on(slot);
            }
        }
        return both;
    }

    boolean isAnyOn() {
        return count != 0;
    }

    /** The flags of {@code slots[0..flags)}; null if all are off. */
    boolean @Nullable [] gather(int[] slots, int flags) {
        if (count == 0) {
            return null;
        }
        long[] from = words;
        boolean[] gathered = new boolean[flags];
        boolean any = false;
        for (int i = 0; i < flags; i++) {
            boolean isOn = (from[slots[i] >> 6] & (1L << slots[i])) != 0;
            gathered[i] = isOn;
            any |= isOn;
        }
        return any ? gathered : null;
    }

    long sizeBytes() {
        return (long) words.length * Long.BYTES;
    }
}
