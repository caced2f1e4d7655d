package io.millrace.server.replica;

import io.millrace.serve.table.HeldPoint;
import io.millrace.serve.table.ReadPoint;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.TableMoment;
import io.millrace.server.image.ReadConditions;
import io.millrace.server.image.ReadRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** The point of a transaction with repeatable reads on a replica. A table that does not reach it is read as it was when the transaction began. */
final class TransactionPoint implements HeldPoint {
    /** All tables pause while the leader waits, also for pipelines that the transaction never reads. */
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(1);

    private final List<ServedTable> all;
    private final Function<List<ServedTable>, ReadConditions> conditions;
    private final ReadConditions.Disagreement disagreement = new ReadConditions.Disagreement();
    private final Map<String, TableMoment> moments;
    private final List<Project> projects = new ArrayList<>();
    private final Set<ServedTable> asked = new LinkedHashSet<>();
    private final Set<ServedTable> missed = new HashSet<>();

    private record Project(LeaderState leader, List<ServedTable> tables, PointRead point) {}

    TransactionPoint(
            Leaders leaders,
            List<ServedTable> all,
            Map<LeaderState, List<ServedTable>> byLeader,
            Function<List<ServedTable>, ReadConditions> conditions)
            throws InterruptedException {
        this.all = all;
        this.conditions = conditions;
        this.moments = ServedTable.moments(all);
        try {
            for (Map.Entry<LeaderState, List<ServedTable>> project : byLeader.entrySet()) {
                if (PointRead.isNeeded(project.getKey(), project.getValue())) {
                    projects.add(new Project(
                            project.getKey(),
                            project.getValue(),
                            reserve(leaders, project.getKey(), project.getValue())));
                }
            }
        } catch (InterruptedException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private static PointRead reserve(Leaders leaders, LeaderState leader, List<ServedTable> tables)
            throws InterruptedException {
        try {
            return PointRead.request(leaders, leader, tables, LEADER_TIMEOUT);
        } catch (Leaders.NoAnswerException e) {
            return new PointRead(tables, leader::status);
        }
    }

    @Override
    public ReadPoint read(Set<String> names) {
        List<ServedTable> named = all.stream()
                .filter(table -> names.contains(table.descriptor().name()))
                .toList();
        ReadConditions found = conditions.apply(named);
        List<ServedTable> earlier = List.copyOf(asked);
        List<ServedTable> readable =
                named.stream().filter(table -> !found.refuses(table)).toList();
        for (Project project : projects) {
            await(
                    project.point(),
                    readable.stream()
                            .filter(table ->
                                    !asked.contains(table) && project.tables().contains(table))
                            .toList());
        }
        asked.addAll(readable);
        if (!isConsistent()) {
            earlier.forEach(table -> disagreement.read(table.descriptor().name()));
            found.disagree(List.copyOf(asked), ReadRules.PIPELINE_BEHIND, disagreement);
        }
        return found.at(moments);
    }

    private void await(PointRead point, List<ServedTable> tables) {
        try {
            Map<String, TableMoment> reached = point.await(tables, ReadRules.POINT_TIMEOUT);
            if (reached == null) {
                missed.addAll(tables);
            } else {
                moments.putAll(reached);
            }
        } catch (InterruptedException e) {
            throw ReadRules.interrupted(e);
        }
    }

    @Override
    public boolean isConsistent() {
        return projects.stream().allMatch(project -> {
            List<ServedTable> read =
                    project.tables().stream().filter(asked::contains).toList();
            return (Collections.disjoint(read, missed) && project.point().agrees(read))
                    || !PointRead.isNeeded(project.leader(), read);
        });
    }

    @Override
    public void close() {
        projects.forEach(project -> project.point().close());
    }
}
