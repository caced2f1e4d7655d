package io.millrace.server.replica;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.serve.table.HeldPoint;
import io.millrace.serve.table.ReadPoint;
import io.millrace.serve.table.ReadPoints;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import io.millrace.server.image.AgreedVersions;
import io.millrace.server.image.ImageLog;
import io.millrace.server.image.ReadRules;
import io.millrace.server.image.TableCondition;
import io.millrace.server.image.TableStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Gives the reads of a replica the leader's points and warnings. */
final class ReplicaReads implements ReadPoints {
    /** A table that has not reached a published point by then is behind, or the point is of an earlier topic. */
    private static final Duration PUBLISHED_TIMEOUT = Duration.ofMillis(500);

    private static final TableCondition ALTERED = new TableCondition.Altered();

    private final ServedTables served;
    private final Leaders leaders;
    private final Map<String, String> projects;
    private final AgreedVersions agreedVersions = new AgreedVersions();

    /** @param projects a live view, by the names of tables */
    ReplicaReads(ServedTables served, Leaders leaders, Map<String, String> projects) {
        this.served = served;
        this.leaders = leaders;
        this.projects = projects;
    }

    @Override
    public ReadPoint read(List<ServedTable> tables, boolean includeAcknowledged) {
        try {
            List<String> warnings = includeAcknowledged ? awaitAcknowledged(tables) : warnings(tables);
            Map<String, TableMoment> moments = served.moment(tables);
            if (tables.size() > 1 && !agreedVersions.contains(moments.values())) {
                boolean agrees = true;
                for (Map.Entry<LeaderState, List<ServedTable>> project :
                        byLeader(tables).entrySet()) {
                    agrees &= align(project.getKey(), project.getValue(), moments, warnings);
                }
                if (agrees && warnings.isEmpty()) {
                    agreedVersions.add(moments.values());
                }
            }
            return new ReadPoint(moments, warnings);
        } catch (InterruptedException e) {
            throw ReadRules.interrupted(e);
        }
    }

    /** Replaces the moments of one project's tables by later ones that agree, or else adds a warning and returns false. */
    private boolean align(
            LeaderState leader, List<ServedTable> tables, Map<String, TableMoment> moments, List<String> warnings)
            throws InterruptedException {
        if (!PointRead.isNeeded(leader, tables)) {
            return true;
        }
        try {
            Map<String, TableMoment> agreed = agreed(new PointRead(tables, leader::status), tables, PUBLISHED_TIMEOUT);
            if (agreed == null) {
                agreed = agreed(
                        PointRead.request(leaders, leader, tables, ReadRules.POINT_TIMEOUT),
                        tables,
                        ReadRules.POINT_TIMEOUT);
            }
            if (agreed != null) {
                moments.putAll(agreed);
                return true;
            }
            warnings.add(ReadRules.disagreeing(tables));
        } catch (Leaders.NoAnswerException e) {
            warnings.add(ReadRules.disagreeing(tables, String.valueOf(e.getMessage())));
        }
        return false;
    }

    private static @Nullable Map<String, TableMoment> agreed(
            PointRead point, List<ServedTable> tables, Duration timeout) throws InterruptedException {
        try (point) {
            return point.agrees(tables) ? point.await(tables, timeout) : null;
        }
    }

    private List<String> awaitAcknowledged(List<ServedTable> tables) throws InterruptedException {
        return awaitAcknowledged(tables, ReadRules.ACKNOWLEDGED_TIMEOUT);
    }

    /** Returns the warnings of the leaders' answers, which are newer than the published ones. */
    private List<String> awaitAcknowledged(List<ServedTable> tables, Duration timeout) throws InterruptedException {
        List<String> warnings = new ArrayList<>();
        List<ServedTable> uncertain = new ArrayList<>(tables);
        for (Map.Entry<LeaderState, List<ServedTable>> project :
                byLeader(tables).entrySet()) {
            List<ServedTable> own = project.getValue();
            ImageLog.Answer answer = askAcknowledged(project.getKey(), own, timeout);
            new TreeMap<>(answer.tables()).forEach((name, status) -> {
                requireCommitted(name, status.conditions());
                warnings.addAll(TableCondition.warnings(name, status.conditions()));
            });
            try (PointRead point = new PointRead(own, answer.tables()::get)) {
                if (!answer.reached() || !point.awaitReached(timeout)) {
                    throw ReadRules.notAcknowledged(own, timeout, warnings);
                }
                uncertain.removeIf(point::hasMet);
            }
        }
        if (!uncertain.isEmpty()) {
            var unused = served.present(uncertain, true);
        }
        tables.stream()
                .filter(table -> leaderOf(table.descriptor()) == null)
                .forEach(
                        table -> warnings.add(
                                ReadRules.names(List.of(table))
                                        + " may lack acknowledged events: its leader runs an earlier release, which a replica cannot ask."));
        return warnings;
    }

    private ImageLog.Answer askAcknowledged(LeaderState leader, List<ServedTable> tables, Duration timeout)
            throws InterruptedException {
        try {
            return leaders.ask(leader, ImageLog.Goal.ACKNOWLEDGED, tables, timeout);
        } catch (Leaders.NoAnswerException e) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    ReadRules.names(tables) + " may lack acknowledged events, because " + e.getMessage() + ".",
                    "Read at the leader, or without waiting.",
                    e);
        }
    }

    @Override
    public HeldPoint hold(List<ServedTable> all, List<ServedTable> first, boolean includeAcknowledged) {
        try {
            Set<ServedTable> behind = new HashSet<>();
            if (includeAcknowledged) {
                var unused = awaitAcknowledged(first);
                all.stream().filter(table -> !first.contains(table)).forEach(behind::add);
                List<ServedTable> healthy = behind.stream()
                        .filter(table -> conditions(table.descriptor()).isEmpty())
                        .toList();
                try {
                    var unusedToo = awaitAcknowledged(healthy, ReadRules.UNREAD_TIMEOUT);
                    healthy.forEach(behind::remove);
                } catch (MillraceException e) {
                    // The transaction gets a warning if it reads one of them.
                }
            }
            return new TransactionPoint(leaders, all, byLeader(all), tables -> {
                List<String> warnings = warnings(tables);
                tables.stream()
                        .filter(behind::contains)
                        .map(ReadRules::notAwaited)
                        .forEach(warnings::add);
                return warnings;
            });
        } catch (InterruptedException e) {
            throw ReadRules.interrupted(e);
        }
    }

    private List<String> warnings(List<ServedTable> tables) {
        List<String> warnings = new ArrayList<>();
        for (ServedTable table : tables) {
            List<TableCondition> conditions = conditions(table.descriptor());
            requireCommitted(table.descriptor().name(), conditions);
            warnings.addAll(TableCondition.warnings(table.descriptor().name(), conditions));
        }
        return warnings;
    }

    private static void requireCommitted(String table, List<TableCondition> conditions) {
        if (conditions.contains(ALTERED)) {
            throw new MillraceException(ErrorCode.UNAVAILABLE, ALTERED.warning(table), "Try again.", null);
        }
    }

    @Override
    public List<String> staleness(TableDescriptor table) {
        return TableCondition.warnings(table.name(), conditions(table));
    }

    @Override
    public Optional<String> pendingWriter(TableDescriptor table) {
        LeaderState leader = leaderOf(table);
        TableStatus status = leader == null ? null : leader.status(table.name());
        return status != null && status.pending() ? Optional.ofNullable(status.writer()) : Optional.empty();
    }

    private List<TableCondition> conditions(TableDescriptor table) {
        LeaderState leader = leaderOf(table);
        if (leader == null) {
            return List.of();
        }
        List<TableCondition> published = leader.status(table.name()).conditions();
        if (!leader.isSilent()) {
            return published;
        }
        List<TableCondition> all = new ArrayList<>(leader.schema() == null ? List.of() : published);
        all.add(0, new TableCondition.LeaderSilent());
        return all;
    }

    /** Null if an earlier release writes the table. */
    private @Nullable LeaderState leaderOf(TableDescriptor table) {
        String project = projects.get(table.name());
        return project == null ? null : leaders.of(project);
    }

    private Map<LeaderState, List<ServedTable>> byLeader(List<ServedTable> tables) {
        Map<LeaderState, List<ServedTable>> groups = new LinkedHashMap<>();
        for (ServedTable table : tables) {
            LeaderState leader = leaderOf(table.descriptor());
            if (leader != null) {
                groups.computeIfAbsent(leader, first -> new ArrayList<>()).add(table);
            }
        }
        return groups;
    }
}
