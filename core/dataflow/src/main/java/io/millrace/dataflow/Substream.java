package io.millrace.dataflow;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.LongColumn;
import java.util.Arrays;

/**
 * Describes the rows of a split that merges several sequences, each with a watermark of its own: the partitions that a feed has copied, for
 * example. A row's <i>tag</i> is a BIGINT in a column behind those of the request; see {@link Source#tagSubstreams}. A reader may start at any
 * row, so no tag depends on an earlier one.
 *
 * <p>Feeds store tags. The low 32 bits identify the substream, the next 31 are the generation, and the sign holds the watermark.
 */
public final class Substream {
    /** Of a row without a tag. */
    public static final long NONE = 0;

    /** The name and the metadata key of the column. */
    public static final String COLUMN = "$substream";

    private Substream() {}

    /** @param generation changes whenever a substream ends; those of another generation no longer hold the watermark back */
    public static long tag(int generation, int substream) {
        return ((long) (generation & Integer.MAX_VALUE) << Integer.SIZE) | Integer.toUnsignedLong(substream);
    }

    /** The watermark does not advance after this row, because older rows may follow from a substream that has had none yet. */
    public static long holding(long tag) {
        return tag | Long.MIN_VALUE;
    }

    /** The rows with a column of tags that all {@linkplain #holding hold} the watermark. */
    public static Batch allHolding(Batch rows) {
        long[] tags = new long[rows.size()];
        Arrays.fill(tags, holding(NONE));
        Column[] columns = Arrays.copyOf(rows.columns(), rows.columnCount() + 1);
        columns[rows.columnCount()] = new LongColumn(tags, null, tags.length);
        return rows.withColumns(columns);
    }

    public static boolean holds(long tag) {
        return tag < 0;
    }

    public static int generation(long tag) {
        return (int) (tag >> Integer.SIZE) & Integer.MAX_VALUE;
    }

    public static int id(long tag) {
        return (int) tag;
    }
}
