package io.millrace.operators.aggregate;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/** The distinct values of one set of columns in all groups, in the form that the node's input and use allow. */
abstract sealed class DistinctState permits DistinctValues, DistinctFlags {
    /** Makes the groups {@code [0, groupSlots)} usable. */
    abstract void ensureCapacity(int groupSlots);

    /** Forgets the values of a group. */
    abstract void reset(int group);

    abstract long sizeBytes();

    /** Writes the values of the groups {@code [0, groupLimit)}. */
    abstract void snapshot(int groupLimit, DataOutput out) throws IOException;

    /** Reads what {@link #snapshot} wrote, into an instance that was not used. */
    abstract void restore(int groupLimit, DataInput in) throws IOException;
}
