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
import io.millrace.server.image.ReadConditions;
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

/** Gives the reads of a replica the leader's points, warnings and refusals. */
final class ReplicaReads implements ReadPoints {
    /** A table that has not reached a published point by then is behind, or the point is of an earlier topic. */
    private static final Duration PUBLISHED_TIMEOUT = Duration.ofMillis(500);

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
            ReadConditions conditions = ReadConditions.await(tables, this::conditionsOf);
            if (includeAcknowledged) {
                conditions = awaitAcknowledged(tables);
            }
            Map<String, TableMoment> moments = served.moment(tables);
            if (tables.size() > 1 && !agreedVersions.contains(moments.values())) {
                boolean agrees = true;
                for (Map.Entry<LeaderState, List<ServedTable>> project :
                        byLeader(tables).entrySet()) {
                    agrees &= align(project.getKey(), project.getValue(), moments, conditions);
                }
                if (agrees && conditions.describe().isEmpty()) {
                    agreedVersions.add(moments.values());
                }
            }
            return conditions.at(moments);
        } catch (InterruptedException e) {
            throw ReadRules.interrupted(e);
        }
    }

    /** Replaces the moments of one project's tables by later ones that agree, or else notes that they do not, and returns false. */
    private boolean align(
            LeaderState leader, List<ServedTable> all, Map<String, TableMoment> moments, ReadConditions conditions)
            throws InterruptedException {
        List<ServedTable> tables =
                all.stream().filter(table -> !conditions.refuses(table)).toList();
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
            conditions.disagree(tables, ReadRules.PIPELINE_BEHIND, new ReadConditions.Disagreement());
        } catch (Leaders.NoAnswerException e) {
            conditions.disagree(tables, String.valueOf(e.getMessage()), new ReadConditions.Disagreement());
        }
        return false;
    }

    private static @Nullable Map<String, TableMoment> agreed(
            PointRead point, List<ServedTable> tables, Duration timeout) throws InterruptedException {
        try (point) {
            return point.agrees(tables) ? point.await(tables, timeout) : null;
        }
    }

    private ReadConditions awaitAcknowledged(List<ServedTable> tables) throws InterruptedException {
        return awaitAcknowledged(tables, ReadRules.ACKNOWLEDGED_TIMEOUT);
    }

    /** Returns the conditions in the leaders' answers, which are newer than the published ones. */
    private ReadConditions awaitAcknowledged(List<ServedTable> tables, Duration timeout) throws InterruptedException {
        ReadConditions conditions = new ReadConditions();
        List<ServedTable> uncertain = new ArrayList<>(tables);
        for (Map.Entry<LeaderState, List<ServedTable>> project :
                byLeader(tables).entrySet()) {
            List<ServedTable> own = project.getValue();
            ImageLog.Answer answer = askAcknowledged(project.getKey(), own, timeout);
            new TreeMap<>(answer.tables()).forEach((name, status) -> conditions.add(name, status.conditions()));
            if (own.stream().anyMatch(conditions::refuses)) {
                uncertain.removeAll(own);
                List<ServedTable> others =
                        own.stream().filter(table -> !conditions.refuses(table)).toList();
                var unused = awaitAcknowledged(others, timeout);
                continue;
            }
            try (PointRead point = new PointRead(own, answer.tables()::get)) {
                if (!answer.reached() || !point.awaitReached(timeout)) {
                    throw ReadRules.notAcknowledged(own, timeout, conditions.describe());
                }
                uncertain.removeIf(point::hasMet);
            }
        }
        if (!uncertain.isEmpty()) {
            var unused = served.present(uncertain, true);
        }
        tables.stream()
                .filter(table -> leaderOf(table.descriptor()) == null)
                .forEach(table -> conditions.warn(List.of(ReadRules.names(List.of(table))
                        + " may lack acknowledged events: no project publishes it, so there is no leader to ask.")));
        return conditions;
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
            var unusedFirst = ReadConditions.await(first, this::conditionsOf);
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
            ReadConditions atBegin = ReadConditions.of(all, this::conditionsOf);
            return new TransactionPoint(leaders, all, byLeader(all), tables -> {
                ReadConditions conditions = ReadConditions.of(
                        tables, table -> atBegin.refuses(table) ? atBegin.of(table) : conditions(table.descriptor()));
                conditions.warn(tables.stream()
                        .filter(behind::contains)
                        .map(ReadRules::notAwaited)
                        .toList());
                return conditions;
            });
        } catch (InterruptedException e) {
            throw ReadRules.interrupted(e);
        }
    }

    private List<TableCondition> conditionsOf(ServedTable table) {
        return conditions(table.descriptor());
    }

    @Override
    public boolean failsReads(ServedTable table) {
        return ReadConditions.refusalIn(conditions(table.descriptor())) != null;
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

    /** Null if no project publishes the table. */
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
