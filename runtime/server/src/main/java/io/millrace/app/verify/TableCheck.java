package io.millrace.app.verify;

import io.millrace.serve.pipeline.VerifyControl.Kind;
import io.millrace.serve.pipeline.VerifyControl.Method;
import io.millrace.serve.pipeline.VerifyControl.Outcome;
import io.millrace.serve.pipeline.VerifyControl.Result;
import io.millrace.verify.Differences;
import io.millrace.verify.RowPace;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How one table is verified.
 *
 * @param advice what to do if it differs, as a sentence
 * @param repair null if there is none
 * @param inputs the tables that it is computed from, directly or not
 */
public record TableCheck(
        String table,
        Kind kind,
        Comparison comparison,
        String advice,
        @Nullable Repair repair,
        Set<String> inputs) {
    /** Compares the table as it is now. Any exception means that this attempt has failed. */
    public interface Comparison {
        Finding compare(RowPace pace) throws Exception;
    }

    /** Starts a correction, which the next comparison waits for. */
    public interface Repair {
        void start() throws InterruptedException;
    }

    /**
     * What one comparison has found.
     *
     * @param rows null if there is nothing to compare the table with
     * @param doubt why that is so, or why differences need not be errors; a clause
     */
    public record Finding(
            @Nullable Differences rows,
            @Nullable String doubt,
            @Nullable Method method,
            long lateRows) {
        public Finding(@Nullable Differences rows, @Nullable String doubt, @Nullable Method method) {
            this(rows, doubt, method, 0);
        }

        public Finding(@Nullable Differences rows, @Nullable String doubt) {
            this(rows, doubt, null);
        }

        public Finding withLateRows(long atLeast) {
            return new Finding(rows, doubt, method, Math.max(lateRows, atLeast));
        }

        public static Finding unverifiable(String reason) {
            return new Finding(null, reason);
        }
    }

    /** A difference counts only if a second comparison finds it too, so that a race with a writer or with compaction raises no alarm. */
    Result run(boolean repairs, RowPace pace) throws Exception {
        Result result = judge(comparison.compare(pace));
        Differences first = result.rows();
        if (result.outcome() != Outcome.DIFFERENT || first == null) {
            return result;
        }
        result = judge(comparison.compare(pace));
        Differences second = result.rows();
        if (result.outcome() != Outcome.DIFFERENT || second == null) {
            return result;
        } else if (!second.confirms(first)) {
            return result(Outcome.FAILED, "two comparisons found differences, but not in the same rows", second);
        }
        return repairs && repair != null ? repair(repair, second, pace) : result;
    }

    private Result repair(Repair correction, Differences before, RowPace pace) throws InterruptedException {
        try {
            correction.start();
            Result after = judge(comparison.compare(pace));
            if (after.outcome() == Outcome.EQUAL) {
                return result(Outcome.REPAIRED, null, before);
            }
            return after.outcome() == Outcome.DIFFERENT
                    ? result(Outcome.DIFFERENT, "It differs even after it was copied again.", after.rows())
                    : result(Outcome.DIFFERENT, "Its repair was not confirmed: " + after.reason() + ".", before);
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            return result(Outcome.DIFFERENT, "Its repair was not confirmed: " + e.getMessage() + ".", before);
        }
    }

    private Result judge(Finding finding) {
        Result result = judgeRows(finding);
        return new Result(
                table, kind, result.outcome(), result.reason(), result.rows(), finding.method(), finding.lateRows());
    }

    private Result judgeRows(Finding finding) {
        Differences rows = finding.rows();
        if (rows == null || (rows.count() > 0 && finding.doubt() != null)) {
            return result(Outcome.UNVERIFIABLE, finding.doubt(), rows);
        } else if (rows.count() > 0) {
            return result(
                    Outcome.DIFFERENT,
                    finding.method() == Method.DATABASE
                            ? "The database's own view has other rows. Read the table for its warnings, and compare the time zone in its file, its functions and its collations with the database's."
                            : advice,
                    rows);
        }
        return rows.equal() == 0 && rows.skipped() > 0
                ? result(Outcome.FAILED, "all its rows were written during the comparison", rows)
                : result(Outcome.EQUAL, null, rows);
    }

    Result result(Outcome outcome, @Nullable String reason, @Nullable Differences rows) {
        return new Result(table, kind, outcome, reason, rows, null, 0);
    }
}
