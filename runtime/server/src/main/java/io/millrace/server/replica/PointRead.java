package io.millrace.server.replica;

import io.millrace.engine.align.Frontiers;
import io.millrace.engine.align.TablePoint;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.TableMoment;
import io.millrace.server.image.ImageLog;
import io.millrace.server.image.TableStatus;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Some tables of one project at the points that its leader has named. They are kept as the replica gets there, until this is closed. For one thread. */
final class PointRead implements AutoCloseable {
    private final Map<ServedTable, TableStatus> statuses = new HashMap<>();
    private final Map<ServedTable, CompletableFuture<TableMoment>> moments = new HashMap<>();

    /** @param statusOf by name; null for a table that the leader has said nothing about */
    PointRead(List<ServedTable> tables, Function<String, @Nullable TableStatus> statusOf) {
        for (ServedTable table : tables) {
            TableStatus status = statusOf.apply(table.descriptor().name());
            if (status != null) {
                statuses.put(table, status);
                TablePoint point = status.point();
                if (point != null) {
                    moments.put(table, table.momentAt(point.ends()));
                }
            }
        }
    }

    /** Asks the leader for a new point. Rows travel faster than the answer, so the tables pause until it has come. */
    static PointRead request(Leaders leaders, LeaderState leader, List<ServedTable> tables, Duration timeout)
            throws Leaders.NoAnswerException, InterruptedException {
        List<Runnable> pauses = tables.stream().map(ServedTable::pauseChanges).toList();
        try {
            return new PointRead(
                    tables,
                    leaders.ask(leader, ImageLog.Goal.POINT, tables, timeout).tables()::get);
        } finally {
            pauses.forEach(Runnable::run);
        }
    }

    /** Whether several pipelines write these tables, and may have a source in common. */
    static boolean isNeeded(LeaderState leader, List<ServedTable> tables) {
        List<TableStatus> all = tables.stream()
                .map(table -> leader.status(table.descriptor().name()))
                .toList();
        return all.stream()
                                .flatMap(status -> Stream.ofNullable(status.writer()))
                                .distinct()
                                .count()
                        > 1
                && frontiers(all).map(Frontiers::overlap).orElse(true);
    }

    /** One for each point; empty if a table lacks its point. */
    private static Optional<Collection<Map<String, Long>>> frontiers(List<TableStatus> all) {
        Map<List<Object>, Map<String, Long>> frontiers = new HashMap<>();
        for (TableStatus status : all) {
            TablePoint point = status.point();
            if (point != null) {
                frontiers.put(List.of(String.valueOf(status.writer()), point.frontier()), point.frontier());
            } else if (status.writer() != null) {
                return Optional.empty();
            }
        }
        return Optional.of(frontiers.values());
    }

    boolean agrees(List<ServedTable> tables) {
        return statuses.keySet().containsAll(tables)
                && frontiers(tables.stream()
                                .map(table -> Objects.requireNonNull(statuses.get(table)))
                                .toList())
                        .filter(Frontiers::agree)
                        .isPresent();
    }

    /** By name, those of the tables that have points; null if one is past its point, or does not reach it in time. */
    @Nullable
    Map<String, TableMoment> await(List<ServedTable> tables, Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        Map<String, TableMoment> found = new HashMap<>();
        try {
            for (ServedTable table : tables) {
                CompletableFuture<TableMoment> moment = moments.get(table);
                if (moment != null) {
                    found.put(
                            table.descriptor().name(), moment.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS));
                }
            }
            return found;
        } catch (ExecutionException | TimeoutException e) {
            return null;
        }
    }

    /** Waits until each table is at its point or past it, or has been replaced; whether that was in time. */
    boolean awaitReached(Duration timeout) throws InterruptedException {
        try {
            CompletableFuture.allOf(moments.values().toArray(CompletableFuture<?>[]::new))
                    .get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (ExecutionException e) {
            return true;
        } catch (TimeoutException e) {
            return false;
        }
    }

    /** Whether the table has been exactly at its point. */
    boolean hasMet(ServedTable table) {
        CompletableFuture<TableMoment> moment = moments.get(table);
        return moment != null && moment.isDone() && !moment.isCompletedExceptionally();
    }

    @Override
    public void close() {
        moments.values().forEach(moment -> moment.cancel(false));
    }
}
