package io.millrace.server.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.server.catalog.SimulatedWorld.Fault;
import io.millrace.server.catalog.SimulatedWorld.Folder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Random lives of a project, with concurrent clients, edits and commands, and a crash, an error or a pause before or after any write. Nothing acknowledged is lost, a change
 * is whole, a table has one writer, no history is lost without consent, {@code plan} predicts {@code up}, a process that has lost the lead changes nothing, and every operation ends.
 * {@code -Dcatalog.from=N -Dcatalog.seeds=N} select the lives.
 */
class CatalogSimulationTest {
    @Test
    void changesAreWholeAndDurable() {
        long from = Long.getLong("catalog.from", 0);
        for (long seed = from; seed < from + Integer.getInteger("catalog.seeds", 300); seed++) {
            Life life = new Life(seed, Fault.NONE);
            try {
                life.live();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(
                        "with -Dcatalog.from=" + seed + ": " + e.getMessage() + ", after " + life.world.story, e);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void findsAPlantedFault(Fault fault) {
        assertThatThrownBy(() -> LongStream.range(0, 3_000).forEach(seed -> new Life(seed, fault).live()))
                .isInstanceOf(AssertionError.class);
    }

    private static final class Life {
        private static final List<String> CLIENTS = List.of("a", "b");
        private static final int STEPS = 400;

        private final SimulatedWorld world;
        private final List<SimulatedClient> clients;
        private final SimulatedEditor editor;

        /** Those on which no paused process remains. */
        private final List<Folder> folders = new ArrayList<>();

        private SimulatedMachine leader;
        private boolean needsStart = true;
        private boolean isPaused;

        /** The log and the topics when a paused process woke up. */
        private @Nullable List<Object> atWakeUp;

        Life(long seed, Fault fault) {
            world = new SimulatedWorld(seed, fault);
            world.failureInterval = 4 + world.random.nextInt(60);
            world.pause = this::pause;
            editor = new SimulatedEditor(world);
            clients = CLIENTS.stream()
                    .map(name -> new SimulatedClient(world, name))
                    .toList();
            leader = new SimulatedMachine(world, anyFolder());
        }

        /** An earlier machine's, or a new checkout. */
        private Folder anyFolder() {
            if (folders.isEmpty() || world.random.nextInt(6) == 0) {
                Folder checkout = new Folder();
                CLIENTS.forEach(name -> checkout.files.put(name + "0.sql", "original"));
                folders.add(checkout);
                return checkout;
            }
            return folders.get(world.random.nextInt(folders.size()));
        }

        void live() {
            for (int i = 0; i < STEPS; i++) {
                step();
                if (atWakeUp != null) {
                    assertThat(shared())
                            .as("after a paused process has continued")
                            .isEqualTo(atWakeUp);
                    atWakeUp = null;
                    isPaused = false;
                }
            }
            world.failureInterval = 0;
            step();
            for (int i = 0; i < STEPS; i++) {
                clients.stream().filter(client -> !client.isIdle()).forEach(client -> client.step(leader));
                leader.controller.advance();
            }
            assertThat(clients).as("every operation ends").allMatch(SimulatedClient::isIdle);
            assertThat(leader.store.image().transactions()).isEmpty();
            assertThat(world.topics.keySet()).noneMatch(topic -> topic.startsWith("copy-"));
            clients.forEach(client -> client.reconnect(leader));
            for (int round = 0; round < 3; round++) {
                planAndStart();
                editor.edit();
            }
        }

        private void planAndStart() {
            Map<String, Boolean> plan = editor.plan();
            needsStart = true;
            step();
            for (int i = 0; i < 20; i++) {
                leader.engine.step();
            }
            editor.requireOutcome(plan, leader);
        }

        private void step() {
            SimulatedMachine machine = needsStart ? new SimulatedMachine(world, anyFolder()) : leader;
            leader = machine;
            try {
                if (needsStart) {
                    machine.store.open(machine);
                    machine.controller.recover(Set.of());
                    if (machine.equals(leader)) {
                        clients.forEach(client -> client.reconnect(machine));
                        needsStart = false;
                    }
                } else if (world.random.nextInt(3) == 0) {
                    machine.controller.advance();
                } else if (world.random.nextInt(3) == 0) {
                    editor.step(machine);
                } else {
                    clients.get(world.random.nextInt(clients.size())).step(machine);
                }
            } catch (SimulatedWorld.Crash e) {
                needsStart |= machine.equals(leader);
            } catch (MillraceException e) {
                assertThat(e.code()).as(e.getMessage()).isEqualTo(ErrorCode.UNAVAILABLE);
            }
        }

        private void pause() {
            if (isPaused) {
                return;
            }
            isPaused = true;
            Folder locked = leader.folder;
            folders.remove(locked);
            needsStart = true;
            for (int left = world.random.nextInt(STEPS / 4); left > 0 || needsStart; left--) {
                step();
            }
            folders.add(locked);
            atWakeUp = shared();
        }

        private List<Object> shared() {
            return List.of(
                    List.copyOf(world.log),
                    Map.copyOf(world.views.states),
                    world.topics.keySet().stream()
                            .map(topic -> topic + world.rows(topic))
                            .toList());
        }
    }
}
