package io.millrace.server.running;

import io.millrace.data.MillraceException;
import io.millrace.dataflow.LogEnds;
import io.millrace.engine.align.Read;
import io.millrace.engine.align.TablePoint;
import io.millrace.engine.align.Timeline;
import io.millrace.serve.table.HeldPoint;
import io.millrace.serve.table.ReadPoint;
import io.millrace.serve.table.ReadPoints;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import io.millrace.server.image.AgreedVersions;
import io.millrace.server.image.ReadConditions;
import io.millrace.server.image.ReadRules;
import io.millrace.server.image.TableCondition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Has each statement read a project's tables at one point of their sources, fails it where that is not possible, and warns where a table is stale. */
public final class ProjectReads implements ReadPoints {
    static final Duration POINT_TIMEOUT = ReadRules.POINT_TIMEOUT;

    /** A job delivers only at its checkpoints. */
    private static final Duration ACKNOWLEDGED_TIMEOUT_OF_JOBS = Duration.ofSeconds(30);

    private static final long RETRY_MILLIS = 20;

    private final Timeline timeline;
    private final ServedTables served;
    private final TableWarnings tableWarnings;
    private final AgreedVersions agreedVersions = new AgreedVersions();

    ProjectReads(Timeline timeline, ServedTables served, TableWarnings tableWarnings) {
        this.tableWarnings = tableWarnings;
        this.timeline = timeline;
        this.served = served;
    }

    @Override
    public ReadPoint read(List<ServedTable> tables, boolean includeAcknowledged) {
        try {
            ReadConditions conditions = ReadConditions.await(tables, this::conditions);
            if (includeAcknowledged) {
                conditions = awaitAcknowledged(tables, conditions);
            } else if (tables.size() > 1) {
                Map<String, TableMoment> present = served.moment(tables);
                if (agreedVersions.contains(present.values())) {
                    return conditions.at(present);
                }
            }
            return atOnePoint(tables, includeAcknowledged, conditions);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    /** Returns the conditions afterwards. A table whose reads fail is not waited for any longer than it takes to know that. */
    private ReadConditions awaitAcknowledged(List<ServedTable> tables, ReadConditions before)
            throws InterruptedException {
        Map<ServedTable, List<TableCondition>> refused = new HashMap<>();
        tables.stream()
                .filter(table -> before.refuses(table) && !before.hasFailingRows(table))
                .forEach(table -> refused.put(table, before.of(table)));
        while (true) {
            List<ServedTable> awaited =
                    tables.stream().filter(table -> !refused.containsKey(table)).toList();
            Read read = timeline.read(ReservedPoint.topics(awaited));
            Duration limit = read.hasRemoteWriter() ? ACKNOWLEDGED_TIMEOUT_OF_JOBS : ReadRules.ACKNOWLEDGED_TIMEOUT;
            boolean isReached = read.awaitAcknowledged(limit);
            ReadConditions after = ReadConditions.of(
                    tables, table -> refused.containsKey(table) ? refused.get(table) : conditions(table));
            if (isReached) {
                return after;
            } else if (awaited.stream().noneMatch(after::hasFailingRows)) {
                throw ReadRules.notAcknowledged(awaited, limit, after.describe());
            }
            awaited.stream().filter(after::hasFailingRows).forEach(table -> refused.put(table, after.of(table)));
        }
    }

    private ReadPoint atOnePoint(List<ServedTable> tables, boolean includeAcknowledged, ReadConditions conditions)
            throws InterruptedException {
        List<ServedTable> readable =
                tables.stream().filter(table -> !conditions.refuses(table)).toList();
        Map<String, ServedTable> byTopic = new LinkedHashMap<>();
        readable.forEach(table -> byTopic.put(table.descriptor().topic(), table));
        Read read = timeline.read(byTopic.keySet());
        // A point is also the fastest way to learn that the tables have applied what their pipelines committed.
        boolean needsPoint = read.needsPoint();
        Map<String, TableMoment> agreed = needsPoint || includeAcknowledged ? atOnePoint(read, byTopic) : Map.of();
        if (agreed == null && needsPoint) {
            conditions.disagree(readable, ReadRules.PIPELINE_BEHIND, new ReadConditions.Disagreement());
        } else if (agreed != null && tables.size() > 1) {
            agreedVersions.add(agreed.values());
        }
        Map<String, TableMoment> moments = new HashMap<>(agreed == null ? Map.of() : agreed);
        List<ServedTable> others = tables.stream()
                .filter(table -> !moments.containsKey(table.descriptor().name()))
                .toList();
        if (!others.isEmpty()) {
            moments.putAll(served.present(others, includeAcknowledged).moments());
            others.forEach(table -> conditions.add(table.descriptor().name(), tableWarnings.ofRows(table)));
        }
        return conditions.at(moments);
    }

    static MillraceException interrupted(InterruptedException cause) {
        return ReadRules.interrupted(cause);
    }

    @Override
    public HeldPoint hold(List<ServedTable> all, List<ServedTable> first, boolean includeAcknowledged) {
        Read whole = timeline.read(ReservedPoint.topics(all));
        if (whole.hasRemoteWriter()) { // the tables of a job may pass a point before it is known
            return ReadPoints.super.hold(all, first, includeAcknowledged);
        }
        Set<ServedTable> behind = new HashSet<>();
        try {
            var unusedToo = ReadConditions.await(first, this::conditions);
            if (includeAcknowledged) {
                var unused = served.read(
                        all.stream()
                                .filter(table -> first.contains(table)
                                        || timeline.writerOf(table.descriptor().topic()) == null)
                                .toList(),
                        true);
                all.stream()
                        .filter(table ->
                                !timeline.stoppedBehind(table.descriptor().topic())
                                                .isEmpty()
                                        || failsReads(table))
                        .forEach(behind::add);
                List<ServedTable> others = all.stream()
                        .filter(table -> !first.contains(table) && !behind.contains(table))
                        .toList();
                boolean areCurrent =
                        timeline.read(ReservedPoint.topics(others)).awaitAcknowledged(ReadRules.UNREAD_TIMEOUT);
                for (ServedTable table : areCurrent ? List.<ServedTable>of() : others) {
                    if (!timeline.read(Set.of(table.descriptor().topic())).awaitAcknowledged(Duration.ZERO)) {
                        behind.add(table);
                    }
                }
            }
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
        ReadConditions atBegin = ReadConditions.of(all, tableWarnings::ofRows);
        return new ReservedPoint(timeline, served, all, tables -> {
            ReadConditions conditions = ReadConditions.of(tables, table -> ofPipelines(table.descriptor()));
            tables.forEach(table -> conditions.add(table.descriptor().name(), atBegin.of(table)));
            conditions.warn(tables.stream()
                    .filter(behind::contains)
                    .map(ReadRules::notAwaited)
                    .toList());
            return conditions;
        });
    }

    /** By table name; null if there is no such point in time. */
    public static @Nullable Map<String, TableMoment> atOnePoint(Read read, Map<String, ServedTable> byTopic)
            throws InterruptedException {
        long deadline = System.nanoTime() + POINT_TIMEOUT.toNanos();
        while (true) {
            try {
                return atNextPoint(read, byTopic, deadline);
            } catch (ExecutionException e) {
                // The rows of a job arrive before the point that includes them, so a table may have passed the last
                // one.
                if (!read.hasRemoteWriter() || System.nanoTime() - deadline > 0) {
                    return null;
                }
                TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
            }
        }
    }

    private static @Nullable Map<String, TableMoment> atNextPoint(
            Read read, Map<String, ServedTable> byTopic, long deadline)
            throws InterruptedException, ExecutionException {
        Map<String, CompletableFuture<TableMoment>> pending = new HashMap<>();
        try {
            boolean agrees = read.awaitPoint(
                    (topic, ends) -> {
                        ServedTable table = byTopic.get(topic);
                        if (table != null) {
                            pending.put(table.descriptor().name(), table.momentAt(byPartition(ends)));
                        }
                    },
                    POINT_TIMEOUT);
            if (!agrees) {
                return null;
            }
            Map<String, TableMoment> moments = new HashMap<>();
            for (Map.Entry<String, CompletableFuture<TableMoment>> moment : pending.entrySet()) {
                moments.put(moment.getKey(), moment.getValue().get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS));
            }
            return moments;
        } catch (TimeoutException e) {
            return null;
        } finally {
            pending.values().forEach(moment -> moment.cancel(false));
        }
    }

    public static Map<Integer, Long> byPartition(LogEnds ends) {
        return TablePoint.byPartition(ends);
    }

    @Override
    public List<String> staleness(TableDescriptor table) {
        return TableCondition.warnings(table.name(), ofPipelines(table));
    }

    @Override
    public Optional<String> pendingWriter(TableDescriptor table) {
        return Optional.ofNullable(timeline.writerWithoutPoint(table.topic()));
    }

    @Override
    public boolean failsReads(ServedTable table) {
        return ReadConditions.refusalIn(conditions(table)) != null;
    }

    private List<TableCondition> ofPipelines(TableDescriptor table) {
        return tableWarnings.of(table, served.policies().byTable().containsKey(table.name()));
    }

    private List<TableCondition> conditions(ServedTable table) {
        List<TableCondition> all = new ArrayList<>(ofPipelines(table.descriptor()));
        all.addAll(tableWarnings.ofRows(table));
        return all;
    }
}
