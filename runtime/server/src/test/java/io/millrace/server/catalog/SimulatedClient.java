package io.millrace.server.catalog;

import io.millrace.data.MillraceException;
import io.millrace.server.catalog.OpenTransaction.Undo;
import io.millrace.server.catalog.SimulatedWorld.Fault;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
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
        } else if (possible.size() == 1) {
            insertDuringRollback(machine);
        }
    }

    private void insertDuringRollback(SimulatedMachine machine) {
        String table = anyTable();
        Map<String, String> state = new TreeMap<>(possible.iterator().next());
        if (state.containsKey(table + ".sql")
                && (!machine.store.locks(table) || world.fault == Fault.WRITES_IGNORE_LOCKS)) {
            String row = "r" + ++counter;
            append(table, row);
            state.merge(table, row + " ", String::concat);
            possible = new LinkedHashSet<>(List.of(state));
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
                transaction.rollBackTo(0);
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

        private void migrate() {
            for (int left = world.random.nextInt(3); left >= 0; left--) {
                Map<String, String> before = new TreeMap<>(state);
                AtomicInteger savepoint = new AtomicInteger();
                then(() -> savepoint.set(transaction.depth()));
                createOrAlter(anyTable());
                if (world.random.nextInt(5) == 0) {
                    steps.add(() -> transaction.rollBackTo(savepoint.get()));
                    state = before;
                }
            }
            String table = anyTable();
            if (world.random.nextInt(5) == 0) {
                steps.add(() -> transaction.rollBackTo(0));
                return;
            } else if (state.containsKey(table + ".sql")) {
                String row = "r" + ++counter;
                state.merge(table, row + " ", String::concat);
                steps.add(() -> transaction.prepare(new OpenTransaction.Witness(
                        table, row, world.rows(table).size())));
                decide(() -> 0);
                then(() -> machine.fenced(() -> append(table, row)));
            }
            decide(transaction::commit);
        }

        private void createOrAlter(String table) {
            boolean exists = state.containsKey(table + ".sql");
            Step.WriteFiles files = new Step.WriteFiles(List.of(edit(table, "version " + ++counter)));
            if (!exists) {
                steps.add(() -> transaction.change(
                        List.of(files), new Undo(files.inverse(), new Step.DeleteTable(table, null))));
                return;
            }
            String copy = "undo-" + table + "-" + counter;
            List<Step> cleanup = List.of(new Step.DeleteTopic(copy));
            steps.add(() -> transaction.change(List.of(), new Undo(cleanup, cleanup)));
            then(() -> machine.copy(table, copy, ""));
            if (world.fault != Fault.NO_UNDO_OF_ROWS) {
                steps.add(() -> transaction.change(List.of(), new Undo(new Step.RestoreRows(table, copy, "", ""))));
            }
            then(() -> machine.copy(table, table, "'"));
            state.computeIfPresent(table, (same, rows) -> rows.replace(" ", "' "));
            steps.add(() -> transaction.change(List.of(files), new Undo(files.inverse())));
        }

        private void drop(String table) {
            Step files = new Step.WriteFiles(List.of(edit(table, null)));
            state.remove(table);
            if (world.fault == Fault.DROP_IN_TWO_CHANGES) {
                decide(() -> transaction.commitWith(List.of(files)));
            }
            decide(() -> transaction.commitWith(List.of(files, new Step.DeleteTable(table, null))));
        }

        private void rename(String from, String to) {
            if (!state.containsKey(to + ".sql")) {
                Step files = new Step.WriteFiles(List.of(edit(to, state.get(from + ".sql")), edit(from, null)));
                Optional.ofNullable(state.remove(from)).ifPresent(rows -> state.put(to, rows));
                steps.add(() -> transaction.change(List.of(), new Undo(new Step.DeleteTopic(to))));
                then(() -> machine.copy(from, to, ""));
                decide(() -> transaction.commitWith(List.of(files, new Step.DeleteTable(from, null))));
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
            decide(() -> transaction.commitWith(List.of(new Step.DropPolicy(table, policy))));
        }
    }
}
