package io.millrace.connect.avro;

import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import io.millrace.data.ColumnBuilder;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/** A {@code union}: the number of a branch, and what that one writes. */
final class UnionField extends AvroField {
    /** Where there is no union. */
    static final byte NO_BRANCH = -1;

    private static final byte SECOND = 2;

    private final AvroField[] branches;

    UnionField(AvroField[] branches) {
        this.branches = branches;
    }

    @Override
    void append(BinaryCursor in, ColumnBuilder column) throws DecodeException {
        branches[branch(in, branches.length)].append(in, column);
    }

    @Override
    @Nullable
    Object read(BinaryCursor in) throws DecodeException {
        return branches[branch(in, branches.length)].read(in);
    }

    /**
     * Of a union of null and one other, which most unions are, the byte that stands before that other: the number of its
     * branch, doubled, as all numbers are. Otherwise {@link #NO_BRANCH}.
     */
    static byte valueBranch(Schema schema) {
        if (schema.getType() != Schema.Type.UNION || schema.getTypes().size() != 2 || !schema.isNullable()) {
            return NO_BRANCH;
        }
        return schema.getTypes().get(0).getType() == Schema.Type.NULL ? SECOND : 0;
    }

    /** Whether such a value follows, and no null; steps over what says so. */
    static boolean isValue(BinaryCursor in, byte valueBranch) throws DecodeException {
        byte branch = in.next();
        if (branch != valueBranch && branch != SECOND - valueBranch) {
            throw in.fail("another branch of a union of 2");
        }
        return branch == valueBranch;
    }

    /** The number of the branch that follows. */
    static int branch(BinaryCursor in, int branches) throws DecodeException {
        long number = in.zigzag();
        if (number < 0 || number >= branches) {
            throw in.fail("branch " + number + " of a union of " + branches);
        }
        return (int) number;
    }
}
