package io.millrace.serve.alert;

import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.StoredRow;
import io.millrace.serve.table.TableMoment;
import io.millrace.serve.table.TableState;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Looks at a served table and tells its book what is wrong. With a primary key the rows that are there count, not the changes that led
 * to them, so a table that is read again after a restart raises nothing anew. Without one, a stored position says which rows are new.
 */
final class TableWatch {
    /** A large table is looked at less often, and so takes a tenth of a core at most. */
    private static final long COST_FACTOR = 10;

    private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** The last row that was seen in each partition. */
    record Position(Map<Integer, Mark> partitions) {}

    /** @param newestMillis tells a topic that was made anew, whose offsets begin again */
    record Mark(long offset, long newestMillis) {}

    private final AlertRule rule;
    private final AlertBook book;
    private final Future<Void> read;

    private long sequence = -1;
    private boolean wasWhole;
    private boolean wasFull;
    private long nextLookNanos = System.nanoTime();

    /** @param read done when the table is at least as new as its stored alerts */
    TableWatch(AlertRule rule, AlertBook book, Future<Void> read) {
        this.read = read;
        this.rule = rule;
        this.book = book;
    }

    AlertRule rule() {
        return rule;
    }

    /**
     * @param isWhole false while the pipeline works through old events
     * @param position null for a table with a primary key, and for one that was never looked at
     * @return the position afterwards
     */
    @Nullable
    Position look(ServedTable table, boolean isWhole, @Nullable Position position, long nowMillis) {
        long startNanos = System.nanoTime();
        boolean isSame = table.sequence() == sequence && isWhole == wasWhole && !(wasFull && book.room() > 0);
        if (isSame || !read.isDone() || table.state().word() != TableState.Word.CURRENT) {
            return position;
        }
        if (startNanos - nextLookNanos < 0) {
            return position;
        }
        TableMoment moment = table.moment().recent();
        if (moment.state().word() != TableState.Word.CURRENT) {
            return position; // it has just been let go, and its rows with it
        }
        sequence = moment.sequence();
        wasWhole = isWhole;
        if (rule.table().appendOnly()) {
            return takeNew(moment.rows(), position, nowMillis);
        }
        book.present(problems(moment.rows()), isWhole, nowMillis);
        boolean isLarge = moment.size() > 100;
        nextLookNanos = startNanos
                + (isLarge ? Math.min(LONGEST_PAUSE_NANOS, COST_FACTOR * (System.nanoTime() - startNanos)) : 0);
        return position;
    }

    private Map<String, Problem> problems(Collection<StoredRow> rows) {
        Map<String, Problem> problems = new LinkedHashMap<>();
        int room = book.room();
        wasFull = false;
        for (StoredRow row : rows.stream()
                .sorted(Comparator.comparingLong(StoredRow::sequence))
                .toList()) {
            Problem problem = rule.problem(row.json(), row.opaqueKey());
            boolean isNew = !book.isOpen(problem) && !problems.containsKey(problem.fingerprint());
            if (isNew && room <= 0) {
                problem = tooMany();
                wasFull = true;
            } else if (isNew) {
                room--;
            }
            problems.merge(problem.fingerprint(), problem, Problem::followedBy);
        }
        return problems;
    }

    private Position takeNew(Collection<StoredRow> rows, @Nullable Position position, long nowMillis) {
        Map<Integer, Mark> before = position == null ? Map.of() : position.partitions();
        Map<Integer, Mark> after = new TreeMap<>(before);
        int taken = 0;
        for (StoredRow row : rows) {
            Mark mark = before.get(row.partition());
            boolean isSeen =
                    mark != null && row.offset() <= mark.offset() && row.timestampMillis() <= mark.newestMillis();
            if (isSeen) {
                continue;
            }
            after.merge(
                    row.partition(),
                    new Mark(row.offset(), row.timestampMillis()),
                    (old, now) -> new Mark(now.offset(), Math.max(old.newestMillis(), now.newestMillis())));
            // What a table held long before it had alerts wakes nobody.
            if (position != null
                    || nowMillis - row.timestampMillis()
                            < Math.max(TimeUnit.HOURS.toMillis(1), rule.policy().resolveAfterMillis())) {
                Problem problem = rule.problem(row.json());
                book.happened(book.room() > 0 || book.isOpen(problem) ? problem : tooMany(), nowMillis);
                taken++;
            }
        }
        if (taken >= rule.table().retainedRows()) {
            book.happened(tooMany(), nowMillis); // there may be older rows that nobody has seen
        }
        return new Position(after);
    }

    private Problem tooMany() {
        return Problem.without(
                "critical",
                "Too many alerts in " + rule.table().name(),
                "Not every row has an alert of its own. Narrow the query, or name fewer columns in 'alert.key'. All rows are in topic "
                        + rule.table().topic() + ".",
                Map.of("millrace", "too-many"));
    }
}
