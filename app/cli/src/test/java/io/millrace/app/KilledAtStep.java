package io.millrace.app;

import io.millrace.dataflow.Steps;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs a command until it has done one of the {@link Steps} a number of times; then the process is gone, as after a SIGKILL. */
final class KilledAtStep {
    /** System properties: the step, and how often it is done. */
    private static final String STEP = "end.at";

    private static final String TIMES = "end.times";

    /** Those by which an epoch and a snapshot become lasting. */
    static final List<String> STEPS = List.of(
            "epoch recorded",
            "epoch handed over",
            "transaction begun",
            "transaction filled",
            "transaction committed",
            "commit appended",
            "commits exported",
            "arrival recorded",
            "part written",
            "snapshot written",
            "snapshot renamed",
            "folder tidied up");

    private KilledAtStep() {}

    /** Starts a command that ends at one of the steps, or, in half of the cases, has to be killed. */
    static CommandProcess start(Path folder, Random random, String... arguments) throws IOException {
        return start(folder, random, List.of(), arguments);
    }

    /** @param options for the JVM */
    static CommandProcess start(Path folder, Random random, List<String> options, String... arguments)
            throws IOException {
        int step = random.nextInt(2 * STEPS.size());
        int times = 1 + random.nextInt(random.nextBoolean() ? 5 : 500);
        return step >= STEPS.size()
                ? CommandProcess.start(folder, Main.class, options, arguments)
                : start(folder, options, STEPS.get(step), times, arguments);
    }

    /** Starts a command that ends when a step was done so often. */
    static CommandProcess start(Path folder, String step, int times, String... arguments) throws IOException {
        return start(folder, List.of(), step, times, arguments);
    }

    /** @param options for the JVM */
    static CommandProcess start(Path folder, List<String> options, String step, int times, String... arguments)
            throws IOException {
        List<String> all = new ArrayList<>(options);
        all.add("-D" + STEP + "=" + step);
        all.add("-D" + TIMES + "=" + times);
        return CommandProcess.start(folder, KilledAtStep.class, all, arguments);
    }

    public static void main(String[] arguments) {
        String last = System.getProperty(STEP);
        AtomicInteger left = new AtomicInteger(Integer.getInteger(TIMES));
        Steps.watch(step -> {
            if (step.equals(last) && left.decrementAndGet() == 0) {
                Runtime.getRuntime().halt(137);
            }
        });
        Main.main(arguments);
    }
}
