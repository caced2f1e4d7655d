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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Has each statement read a project's tables at one point of their sources, and warns where it cannot or a table is stale. */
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
        if (tables.size() > 1 && !includeAcknowledged) {
            ReadPoint present = served.present(tables, false);
            if (agreedVersions.contains(present.moments().values())) {
                return new ReadPoint(
                        present.moments(), warnings(tables).stream().distinct().toList());
            }
        }
        Map<String, ServedTable> byTopic = new LinkedHashMap<>();
        tables.forEach(table -> byTopic.put(table.descriptor().topic(), table));
        Read read = timeline.read(byTopic.keySet());
        try {
            Duration limit = includeAcknowledged && read.hasRemoteWriter()
                    ? ACKNOWLEDGED_TIMEOUT_OF_JOBS
                    : ReadRules.ACKNOWLEDGED_TIMEOUT;
            if (includeAcknowledged && !read.awaitAcknowledged(limit)) {
                throw ReadRules.notAcknowledged(tables, limit, warnings(tables));
            }
            List<String> warnings = warnings(tables);
            // A point is also the fastest way to learn that the tables have applied what their pipelines committed.
            boolean needsPoint = read.needsPoint();
            Map<String, TableMoment> agreed = needsPoint || includeAcknowledged ? atOnePoint(read, byTopic) : Map.of();
            if (agreed == null && needsPoint) {
                warnings.add(disagreeing(tables));
            } else if (agreed != null && tables.size() > 1) {
                agreedVersions.add(agreed.values());
            }
            Map<String, TableMoment> moments = new HashMap<>(agreed == null ? Map.of() : agreed);
            List<ServedTable> others = tables.stream()
                    .filter(table -> !moments.containsKey(table.descriptor().name()))
                    .toList();
            if (!others.isEmpty()) {
                ReadPoint present = served.present(others, includeAcknowledged);
                moments.putAll(present.moments());
                warnings.addAll(present.warnings());
            }
            warnings.addAll(betweenPoints(tables));
            return new ReadPoint(moments, warnings.stream().distinct().toList());
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    static MillraceException interrupted(InterruptedException cause) {
        return ReadRules.interrupted(cause);
    }

    static String disagreeing(List<ServedTable> tables) {
        return ReadRules.disagreeing(tables);
    }

    @Override
    public HeldPoint hold(List<ServedTable> all, List<ServedTable> first, boolean includeAcknowledged) {
        Read whole = timeline.read(ReservedPoint.topics(all));
        if (whole.hasRemoteWriter()) { // the tables of a job may pass a point before it is known
            return ReadPoints.super.hold(all, first, includeAcknowledged);
        }
        Set<ServedTable> behind = new HashSet<>();
        try {
            if (includeAcknowledged) {
                var unused = served.read(
                        all.stream()
                                .filter(table -> first.contains(table)
                                        || timeline.writerOf(table.descriptor().topic()) == null)
                                .toList(),
                        true);
                all.stream()
                        .filter(table -> !timeline.stoppedBehind(
                                        table.descriptor().topic())
                                .isEmpty())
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
        return new ReservedPoint(
                timeline,
                served,
                all,
                tables -> Stream.concat(
                                warnings(tables).stream(),
                                tables.stream().filter(behind::contains).map(ReadRules::notAwaited))
                        .toList());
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
        return TableCondition.warnings(table.name(), tableWarnings.of(table));
    }

    @Override
    public Optional<String> pendingWriter(TableDescriptor table) {
        return Optional.ofNullable(timeline.writerWithoutPoint(table.topic()));
    }

    private List<String> warnings(List<ServedTable> tables) {
        List<String> warnings = new ArrayList<>();
        tables.forEach(table -> warnings.addAll(staleness(table.descriptor())));
        warnings.addAll(betweenPoints(tables));
        return warnings;
    }

    private List<String> betweenPoints(List<ServedTable> tables) {
        List<String> warnings = new ArrayList<>();
        for (ServedTable table : tables) {
            warnings.addAll(
                    TableCondition.warnings(table.descriptor().name(), tableWarnings.ofPoint(table.descriptor())));
        }
        return warnings;
    }
}
