package io.millrace.server.image;

import io.millrace.base.Backoff;
import io.millrace.data.MillraceException;
import io.millrace.serve.table.ReadPoint;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.TableMoment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What one read knows about its tables, on a leader or a replica. It turns that into warnings and refusals. For one thread. */
public final class ReadConditions {
    private static final Backoff RETRIES = Backoff.exponential(Duration.ofMillis(20), Duration.ofMillis(100));

    private final Map<String, List<TableCondition>> byTable = new LinkedHashMap<>();
    private final Set<String> warnings = new LinkedHashSet<>();
    private final Map<String, Runnable> disagreements = new HashMap<>();

    /** The present conditions of some tables. */
    public static ReadConditions of(
            Collection<ServedTable> tables, Function<ServedTable, List<TableCondition>> conditions) {
        ReadConditions found = new ReadConditions();
        tables.forEach(table -> found.add(table.descriptor().name(), conditions.apply(table)));
        return found;
    }

    /** The same after a wait for the refusals that end by themselves. */
    public static ReadConditions await(
            Collection<ServedTable> tables, Function<ServedTable, List<TableCondition>> conditions)
            throws InterruptedException {
        long deadline = System.nanoTime() + ReadRules.ACKNOWLEDGED_TIMEOUT.toNanos();
        ReadConditions found = of(tables, conditions);
        long attempts = 0;
        while (found.isWorthWaiting()
                && System.nanoTime() - deadline < 0
                && tables.stream().noneMatch(ServedTable::hasEnded)) {
            Thread.sleep(RETRIES.delay(++attempts));
            found = of(tables, conditions);
        }
        return found;
    }

    private boolean isWorthWaiting() {
        for (List<TableCondition> conditions : byTable.values()) {
            TableCondition.Refusal refusal = refusalIn(conditions);
            if (refusal != null && refusal.passes()) {
                return true;
            }
        }
        return false;
    }

    /** The most telling one: a failing row explains why a table is not populated. */
    public static TableCondition.@Nullable Refusal refusalIn(List<TableCondition> conditions) {
        TableCondition.Refusal found = null;
        for (TableCondition condition : conditions) {
            if (condition instanceof TableCondition.RowsLeftOut failure) {
                return failure;
            } else if (condition instanceof TableCondition.Refusal refusal && (found == null || found.passes())) {
                found = refusal;
            }
        }
        return found;
    }

    public void add(String table, List<TableCondition> conditions) {
        byTable.computeIfAbsent(table, added -> new ArrayList<>()).addAll(conditions);
    }

    public void warn(Collection<String> more) {
        warnings.addAll(more);
    }

    public List<TableCondition> of(ServedTable table) {
        return byTable.getOrDefault(table.descriptor().name(), List.of());
    }

    /** Whether a table has rows that fail, which the events that a read waits for may correct. */
    public boolean hasFailingRows(ServedTable table) {
        return refusalIn(of(table)) instanceof TableCondition.RowsLeftOut;
    }

    public boolean refuses(ServedTable table) {
        return refusalIn(of(table)) != null;
    }

    /** Tables that share a source and are at different points of it. Each can be read, but no two together. */
    public static final class Disagreement {
        private final AtomicReference<@Nullable String> firstRead = new AtomicReference<>();

        /** Notes a table that was read while the tables still agreed. */
        public void read(String table) {
            firstRead.compareAndSet(null, table);
        }

        private boolean isSecond(String table) {
            read(table);
            return !table.equals(firstRead.get());
        }
    }

    /** @param reason completes "because" */
    public void disagree(List<ServedTable> tables, String reason, Disagreement disagreement) {
        for (ServedTable table : tables) {
            String name = table.descriptor().name();
            disagreements.put(name, () -> {
                if (disagreement.isSecond(name)) {
                    throw tables.stream()
                            .map(each -> failure(each.descriptor().name()))
                            .filter(Objects::nonNull)
                            .findFirst()
                            .orElseGet(() -> ReadRules.disagreeing(tables, reason));
                }
            });
        }
    }

    private @Nullable MillraceException failure(String table) {
        List<TableCondition> conditions = byTable.getOrDefault(table, List.of());
        TableCondition.Refusal refusal = refusalIn(conditions);
        if (refusal instanceof TableCondition.Unpopulated) { // the others say which pipeline is at fault
            MillraceException own = refusal.failure(table);
            List<String> all = new ArrayList<>(List.of(refusal.warning(table)));
            conditions.stream()
                    .filter(each -> !(each instanceof TableCondition.Refusal))
                    .forEach(each -> all.add(each.warning(table)));
            return new MillraceException(own.code(), String.join(" ", all), own.hint(), null);
        }
        return refusal == null ? null : refusal.failure(table);
    }

    /** All that it knows, as text. */
    public List<String> describe() {
        Set<String> all = new LinkedHashSet<>();
        byTable.forEach((table, conditions) -> all.addAll(TableCondition.warnings(table, conditions)));
        all.addAll(warnings);
        return List.copyOf(all);
    }

    /** The point of a read of these moments, by table name. */
    public ReadPoint at(Map<String, TableMoment> moments) {
        Map<String, TableMoment> checked = new LinkedHashMap<>(moments);
        Set<String> all = new LinkedHashSet<>();
        byTable.forEach((table, conditions) -> {
            MillraceException failure = conditions.isEmpty() ? null : failure(table);
            if (failure == null) {
                all.addAll(TableCondition.warnings(table, conditions));
            } else {
                checked.computeIfPresent(
                        table,
                        (same, moment) -> moment.checkedBy(() -> {
                            throw failure;
                        }));
            }
        });
        disagreements.forEach(
                (table, check) -> checked.computeIfPresent(table, (same, moment) -> moment.checkedBy(check)));
        all.addAll(warnings);
        return new ReadPoint(checked, List.copyOf(all));
    }
}
