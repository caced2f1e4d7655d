package io.millrace.operators.join;

import io.millrace.state.IntPages;
import io.millrace.state.KeyTable;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * By join key, the row that came last on each side of a join. Those of a key lie side by side: who has looked for a match in
 * one soon changes the other.
 */
public final class ChainHeads {
    /** The key has no row. */
    static final int NONE = -1;

    /** The key has been removed. */
    private static final int FORGOTTEN = -2;

    private final int sides;
    private final IntPages rows = new IntPages(NONE);

    public ChainHeads(int sides) {
        this.sides = sides;
    }

    /** Takes up the keys that the last batch brought. */
    public void addKeys(KeyTable keys) {
        rows.ensureCapacity(Math.multiplyExact(keys.slotLimit(), sides));
        for (int i = 0; i < keys.newSlotCount(); i++) {
            setAll(keys.newSlots()[i], NONE);
        }
    }

    /** The key, which has no rows, has been removed. */
    public void forgetKey(int key) {
        setAll(key, FORGOTTEN);
    }

    private void setAll(int key, int row) {
        for (int side = 0; side < sides; side++) {
            set(key, side, row);
        }
    }

    /** A row, {@link #NONE}, or less than that if the key has been removed. */
    int get(int key, int side) {
        return rows.get(key * sides + side);
    }

    void set(int key, int side, int row) {
        rows.set(key * sides + side, row);
    }

    public long sizeBytes() {
        return rows.sizeBytes();
    }

    public void snapshot(int keyLimit, DataOutput out) throws IOException {
        rows.write(keyLimit * sides, out);
    }

    public void restore(int keyLimit, DataInput in) throws IOException {
        rows.read(keyLimit * sides, in);
    }
}
