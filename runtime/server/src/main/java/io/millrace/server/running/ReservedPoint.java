package io.millrace.server.running;

import static java.util.Objects.requireNonNull;

import io.millrace.engine.align.Read;
import io.millrace.engine.align.Timeline;
import io.millrace.serve.table.HeldPoint;
import io.millrace.serve.table.ReadPoint;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableMoment;
import io.millrace.server.image.ReadConditions;
import io.millrace.server.image.ReadRules;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A point that every table keeps for a transaction when it gets there. The transaction waits only for those that it reads. */
final class ReservedPoint implements HeldPoint {
    private final Timeline timeline;
    private final Read read;
    private final Map<String, ServedTable> byName = new HashMap<>();
    private final Map<String, CompletableFuture<TableMoment>> reserved = new ConcurrentHashMap<>();
    private final Map<String, TableMoment> moments;
    private final Function<List<ServedTable>, ReadConditions> conditions;
    private final ReadConditions.Disagreement disagreement = new ReadConditions.Disagreement();
    private final Set<ServedTable> asked = new LinkedHashSet<>();
    private boolean isConsistent = true;

    ReservedPoint(
            Timeline timeline,
            ServedTables served,
            List<ServedTable> all,
            Function<List<ServedTable>, ReadConditions> conditions) {
        this.timeline = timeline;
        this.conditions = conditions;
        Map<String, ServedTable> byTopic = new HashMap<>();
        for (ServedTable table : all) {
            byName.put(table.descriptor().name(), table);
            byTopic.put(table.descriptor().topic(), table);
        }
        this.moments = served.moment(all);
        this.read = timeline.read(byTopic.keySet());
        read.reserve((topic, ends) ->
                reserved.put(topic, requireNonNull(byTopic.get(topic)).momentAt(ProjectReads.byPartition(ends))));
    }

    static Set<String> topics(Collection<ServedTable> tables) {
        return tables.stream().map(table -> table.descriptor().topic()).collect(Collectors.toSet());
    }

    @Override
    public ReadPoint read(Set<String> names) {
        List<ServedTable> named = names.stream()
                .flatMap(name -> Stream.ofNullable(byName.get(name)))
                .toList();
        ReadConditions found = conditions.apply(named);
        List<ServedTable> earlier = List.copyOf(asked);
        List<ServedTable> added = named.stream()
                .filter(table -> !asked.contains(table) && !found.refuses(table))
                .toList();
        if (asked.addAll(added)) {
            try {
                isConsistent &= await(added);
            } catch (InterruptedException e) {
                throw ProjectReads.interrupted(e);
            }
        }
        if (!isConsistent()) {
            earlier.forEach(table -> disagreement.read(table.descriptor().name()));
            found.disagree(List.copyOf(asked), ReadRules.PIPELINE_BEHIND, disagreement);
        }
        return found.at(moments);
    }

    /** A table that does not get there is read as it was when the transaction began. */
    private boolean await(List<ServedTable> added) throws InterruptedException {
        long deadline = System.nanoTime() + ProjectReads.POINT_TIMEOUT.toNanos();
        boolean agrees = read.awaitReserved(topics(isConsistent ? asked : added), ProjectReads.POINT_TIMEOUT);
        for (ServedTable table : added) {
            CompletableFuture<TableMoment> moment =
                    reserved.get(table.descriptor().topic());
            try {
                if (moment != null) {
                    moments.put(
                            table.descriptor().name(), moment.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS));
                }
            } catch (ExecutionException | java.util.concurrent.TimeoutException e) {
                agrees = false;
            }
        }
        return agrees;
    }

    @Override
    public boolean isConsistent() {
        return isConsistent || !timeline.read(topics(asked)).needsPoint();
    }

    @Override
    public void close() {
        read.release();
        reserved.values().forEach(moment -> moment.cancel(false));
    }
}
