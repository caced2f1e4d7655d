package io.millrace.table;

import io.millrace.data.Limits;

/** The number of a table's rows at some position, and the sum of their fingerprints. */
record RowSum(long rows, long checksum) {
    static final RowSum EMPTY = new RowSum(0, 0);

    /** A log keeps the sum before every so many rows, so that its cursors need not each add them up. */
    static final int STEP_ROWS = 256;

    /**
     * The sum after further versions. Called under the lock of the log.
     *
     * @param baseRow versions that were replaced before this one do not count
     */
    RowSum after(RowLog log, int from, int to, int baseRow) {
        // From the first row on, it makes no difference whether a replaced version has counted for a while.
        int base = from == 0 && to >= baseRow ? 0 : baseRow;
        int firstStep = (int) ((Math.max(from, base) + STEP_ROWS - 1L) / STEP_ROWS);
        int lastStep = to / STEP_ROWS;
        if (firstStep >= lastStep) {
            return afterEach(log, from, to, base);
        }
        RowSum head = afterEach(log, from, firstStep * STEP_ROWS, base);
        RowSum first = log.sumBefore(firstStep);
        RowSum last = log.sumBefore(lastStep);
        return new RowSum(head.rows + last.rows - first.rows, head.checksum + last.checksum - first.checksum)
                .afterEach(log, lastStep * STEP_ROWS, to, base);
    }

    /** The same without the sums that the log keeps. */
    RowSum afterEach(RowLog log, int from, int to, int baseRow) {
        RowSum sum = this;
        for (long first = from; first < to; first += Limits.BATCH_ROWS) {
            sum = sum.after(log, RowNumbers.range((int) first, (int) Math.min(to, first + Limits.BATCH_ROWS)), baseRow);
        }
        return sum;
    }

    private RowSum after(RowLog log, RowNumbers versions, int baseRow) {
        long[] fingerprints = log.fingerprints(versions);
        int[] previous = log.previous(versions);
        RowNumbers replaced = new RowNumbers(log.hasReplacedRows() ? previous.length : 0);
        long count = rows;
        long sum = checksum;
        for (int i = 0; i < fingerprints.length; i++) {
            int row = versions.get(i);
            if (row >= baseRow && previous[i] != RowLog.NONE && log.state(previous[i]) != RowLog.DELETED) {
                replaced.add(previous[i]);
            }
            if ((row >= baseRow || log.next(row) >= baseRow) && log.state(row) != RowLog.DELETED) {
                count++;
                sum += fingerprints[i];
            }
        }
        for (long fingerprint : log.fingerprints(replaced)) {
            sum -= fingerprint;
        }
        return new RowSum(count - replaced.count(), sum);
    }
}
