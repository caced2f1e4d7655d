package io.millrace.engine.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.engine.recovery.SimulatedDisk;
import io.millrace.engine.recovery.SimulatedDisk.Fault;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Pipelines that crash at any moment, by seed. A seed that fails is the same run again. */
@Tag("slow")
@Tag("smoke")
class SimulationTest {
    private static final long FROM = Long.getLong("simulation.from", 1);

    /** {@code -Dsimulation.seeds=N} of them, from {@code -Dsimulation.from=M} on. */
    @Test
    void everyResultOutlivesWhateverHappens() {
        long seeds = Long.getLong("simulation.seeds", 500);
        for (long seed = FROM; seed < FROM + seeds; seed++) {
            run(seed, Fault.NONE, false);
        }
    }

    private static long run(long seed, Fault fault, boolean acknowledgesEarly) {
        Simulation simulation = new Simulation(seed, fault, acknowledgesEarly);
        try {
            return simulation.run();
        } catch (Exception | AssertionError e) {
            throw new AssertionError(
                    "seed " + seed + " (" + simulation
                            + ") fails; once more: ./quick SimulationTest with QUICK_OPTIONS="
                            + "'-Dsimulation.seeds=1 -Dsimulation.from=" + seed + "': " + e.getMessage(),
                    e);
        }
    }

    @Test
    void aSeedIsTheSameRunEachTime() {
        for (long seed = FROM; seed < FROM + 50; seed++) {
            assertThat(run(seed, Fault.NONE, false)).as("seed %d", seed).isEqualTo(run(seed, Fault.NONE, false));
        }
    }

    /** What it is worth: each of these is found before long. */
    @ParameterizedTest
    @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void findsAFaultThatIsPutIn(Fault fault) {
        assertThat(isFound(fault, false)).isTrue();
    }

    @Test
    void findsThatRowsAreAcknowledgedTooEarly() {
        assertThat(isFound(SimulatedDisk.Fault.NONE, true)).isTrue();
    }

    private static boolean isFound(Fault fault, boolean acknowledgesEarly) {
        for (long seed = 1; seed < 500; seed++) {
            try {
                run(seed, fault, acknowledgesEarly);
            } catch (AssertionError e) {
                return true;
            }
        }
        return false;
    }
}
