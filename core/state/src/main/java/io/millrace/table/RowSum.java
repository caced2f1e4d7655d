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
        long count = rows;
        long sum = checksum;
        for (int i = 0; i < fingerprints.length; i++) {
            int row = versions.get(i);
            int replaced = row >= baseRow ? log.previous(row) : RowLog.NONE;
            if (replaced != RowLog.NONE && log.state(replaced) != RowLog.DELETED) {
                count--;
                sum -= log.fingerprint(replaced);
            }
            if ((row >= baseRow || log.next(row) >= baseRow) && log.state(row) != RowLog.DELETED) {
                count++;
                sum += fingerprints[i];
            }
        }
        return new RowSum(count, sum);
    }
}
