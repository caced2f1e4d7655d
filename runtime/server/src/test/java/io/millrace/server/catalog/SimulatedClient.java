package io.millrace.server.catalog;

import io.millrace.data.MillraceException;
import io.millrace.server.catalog.SimulatedWorld.Fault;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs random statements on tables of its own, one step at a time, in the order in which the server's DDL takes its steps. It knows which states it
 * may find: the acknowledged one, and those of operations whose outcome is unknown.
 */
final class SimulatedClient {
    private final SimulatedWorld world;
    private final List<String> tables;
    private Set<Map<String, String>> possible = new LinkedHashSet<>();
    private @Nullable Operation operation;
    private int counter;

    SimulatedClient(SimulatedWorld world, String name) {
        this.world = world;
        this.tables = List.of(name + 0, name + 1, name + 2);
        possible.add(Map.of(name + "0.sql", "original"));
    }

    /** Each table's file, rows, policies and stop. */
    private Map<String, String> observe(SimulatedMachine machine) {
        Map<String, String> state = new TreeMap<>();
        for (String table : tables) {
            state.compute(table + ".sql", (key, none) -> machine.read(key));
            state.compute(table + ".policy", (key, none) -> machine.folder.policies.get(table));
            world.rows(table).forEach(row -> state.merge(table, row + " ", String::concat));
            if (machine.store.has(table, PipelineOrders.Flag.STOPPED)) {
                state.put(table + ".stop", "");
            }
        }
        return state;
    }

    /** Ends its operation without a word, as a lost connection does, and checks the project. */
    void reconnect(SimulatedMachine machine) {
        operation = null;
        Map<String, String> state = observe(machine);
        if (!possible.contains(state)) {
            throw new AssertionError("the project has " + state + ", but should have one of " + possible);
        }
        possible = new LinkedHashSet<>(List.of(state));
    }

    boolean isIdle() {
        return operation == null;
    }

    void step(SimulatedMachine machine) {
        if (operation != null) {
            operation.step();
        } else if (machine.store.isDurable()
                && machine.controller.await(machine.store.image().revision()).isDone()) {
            reconnect(machine);
            operation = new Operation(machine);
        } else {
            insertDuringChange(machine);
        }
    }

    private void insertDuringChange(SimulatedMachine machine) {
        String table = anyTable();
        if (possible.stream().allMatch(state -> state.containsKey(table + ".sql"))
                && (!machine.store.locks(table) || world.fault == Fault.WRITES_IGNORE_LOCKS)) {
            String row = "r" + ++counter;
            append(table, row);
            Set<Map<String, String>> next = new LinkedHashSet<>();
            for (Map<String, String> before : possible) {
                Map<String, String> state = new TreeMap<>(before);
                state.merge(table, row + " ", String::concat);
                next.add(state);
            }
            possible = next;
        }
    }

    private void append(String table, String row) {
        world.topics
                .computeIfAbsent(table, first -> new SimulatedWorld.Topic())
                .rows
                .add(row);
    }

    private String anyTable() {
        return tables.get(world.random.nextInt(tables.size()));
    }

    /** A transaction or a command. */
    private final class Operation {
        private final SimulatedMachine machine;
        private final CatalogTransaction transaction;
        private final Set<Map<String, String>> outcomes = possible;

        /** Each returns the revision to wait for. */
        private final Queue<LongSupplier> steps = new ArrayDeque<>();

        private Map<String, String> state = new TreeMap<>(possible.iterator().next());
        private CompletableFuture<Void> awaited = CompletableFuture.completedFuture(null);

        Operation(SimulatedMachine machine) {
            this.machine = machine;
            this.transaction = new CatalogTransaction(machine.store, tables.get(0) + "-" + ++counter);
            String table = anyTable();
            switch (state.containsKey(table + ".sql") ? world.random.nextInt(9) : -1) {
                case 0 -> drop(table);
                case 1 -> rename(table, anyTable());
                case 2 -> stopOrStart(table);
                case 3 -> dropPolicy(table);
                default -> migrate();
            }
        }

        void step() {
            try {
                if (!awaited.isDone()) {
                    return;
                }
                awaited.join();
                if (!steps.isEmpty()) {
                    awaited = machine.controller.await(steps.remove().getAsLong());
                    return;
                } else if (outcomes.contains(state)) { // it is acknowledged
                    outcomes.retainAll(Set.of(state));
                }
            } catch (MillraceException | CompletionException e) {
                transaction.rollBack();
            }
            operation = equals(operation) ? null : operation;
        }

        private void then(Runnable action) {
            steps.add(() -> {
                action.run();
                return 0;
            });
        }

        /** From here on, the operation may have happened. */
        private void decide(LongSupplier step) {
            steps.add(() -> {
                outcomes.add(state);
                return step.getAsLong();
            });
        }

        private Step.FileEdit edit(String table, @Nullable String text) {
            Step.FileEdit edit = new Step.FileEdit(table + ".sql", state.get(table + ".sql"), text);
            state.compute(table + ".sql", (same, old) -> text);
            return edit;
        }

        private long commit(Step... all) {
            return transaction.decide(List.of(all), null);
        }

        /** Creates or alters some tables, and perhaps writes a row to another one. */
        private void migrate() {
            String written = anyTable();
            List<Step> all = new ArrayList<>();
            tables.stream()
                    .filter(table -> !table.equals(written) && world.random.nextBoolean())
                    .forEach(table -> all.addAll(createOrAlter(table)));
            if (world.random.nextInt(5) == 0) {
                steps.add(transaction::rollBack);
                return; // its validation fails
            } else if (state.containsKey(written + ".sql")) {
                String row = "r" + ++counter;
                state.merge(written, row + " ", String::concat);
                steps.add(() -> transaction.decide(
                        all,
                        new OpenTransaction.Witness(
                                written, row, world.rows(written).size())));
                decide(() -> 0);
                then(() -> machine.fenced(() -> append(written, row)));
            } else {
                decide(() -> transaction.decide(all, null));
            }
            decide(transaction::commit);
        }

        private List<Step> createOrAlter(String table) {
            Step files = new Step.WriteFiles(List.of(edit(table, "version " + ++counter)));
            state.computeIfPresent(table, (same, rows) -> rows.replace(" ", "' "));
            if (world.fault == Fault.CONVERTS_BEFORE_COMMIT) {
                then(() -> machine.copy(table, table, "'"));
                return List.of(files);
            }
            String copy = "copy-" + table + "-" + counter;
            steps.add(() -> transaction.deleteUnlessCommitted(new Step.DeleteTopic(copy)));
            then(() -> machine.copy(table, copy, "'"));
            return List.of(files, new Step.WriteRows(table, copy), new Step.DeleteTopic(copy));
        }

        private void drop(String table) {
            Step files = new Step.WriteFiles(List.of(edit(table, null)));
            state.remove(table);
            if (world.fault == Fault.DROP_IN_TWO_CHANGES) {
                decide(() -> commit(files));
            }
            decide(() -> commit(files, new Step.DeleteTable(table, null)));
        }

        private void rename(String from, String to) {
            if (!state.containsKey(to + ".sql")) {
                Step files = new Step.WriteFiles(List.of(edit(to, state.get(from + ".sql")), edit(from, null)));
                Optional.ofNullable(state.remove(from)).ifPresent(rows -> state.put(to, rows));
                steps.add(() -> transaction.deleteUnlessCommitted(new Step.DeleteTopic(to)));
                then(() -> machine.copy(from, to, ""));
                decide(() -> commit(files, new Step.DeleteTable(from, null)));
            }
        }

        private void stopOrStart(String table) {
            boolean stops = state.compute(table + ".stop", (same, old) -> old == null ? "" : null) != null;
            decide(() -> {
                List<byte[]> before = List.copyOf(world.log);
                machine.store.set(table, PipelineOrders.Flag.STOPPED, stops);
                if (world.fault == Fault.STOP_IS_NOT_RECORDED) {
                    world.log.retainAll(before);
                }
                return machine.store.image().revision();
            });
        }

        private void dropPolicy(String table) {
            String policy = "p" + ++counter;
            state.put(table + ".policy", "without " + policy);
            decide(() -> commit(new Step.DropPolicy(table, policy)));
        }
    }
}
