package io.millrace.table;

import io.millrace.data.Limits;

/** The number of a table's rows at some position, and the sum of their fingerprints. */
record RowSum(long rows, long checksum) {
    static final RowSum EMPTY = new RowSum(0, 0);

    /**
     * The sum after further versions. Called under the lock of the log.
     *
     * @param baseRow versions that were replaced before this one do not count
     */
    RowSum after(RowLog log, int from, int to, int baseRow) {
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
