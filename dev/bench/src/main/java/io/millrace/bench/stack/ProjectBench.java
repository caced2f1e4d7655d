package io.millrace.bench.stack;

import io.millrace.base.FileTrees;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Measures what a project of materialized views costs in {@code millrace up}: its start, steady rates of events, and a restart. */
public final class ProjectBench {
    private static final int WARM_UP_RATE = 5000;

    private final ServerSettings settings;
    private final Duration duration;
    private final Consumer<String> progress;

    /** Until new events have passed through all views. */
    public record Start(double seconds, double cpuSeconds) {
        private String line(String name) {
            return String.format(Locale.ROOT, "%s: %,.1f s, %,.1f CPU s%n", name, seconds, cpuSeconds);
        }
    }

    /**
     * @param cores of the whole process
     * @param brokerCores of the same process, for such events in a topic that nobody reads
     * @param behindSeconds from the last event until all views were seen to have it
     */
    public record Steady(int rate, double cores, double brokerCores, double behindSeconds, Delays delays) {}

    /** Each is 0 where the system does not say. */
    public record Resources(long threads, long openFiles, long memoryBytes) {}

    /** @param restart null if it was not measured */
    public record Result(
            int views,
            Start start,
            List<Steady> steady,
            Resources resources,
            @Nullable Start restart) {
        /** For people. */
        public String text() {
            StringBuilder text = new StringBuilder(start.line(views + " views, first start"));
            if (restart != null) {
                text.append(restart.line("restart"));
            }
            text.append(String.format(
                    Locale.ROOT,
                    "%10s %8s %14s %10s   %s%n",
                    "events/s",
                    "cores",
                    "broker alone",
                    "behind s",
                    "one event until a reader has it"));
            for (Steady each : steady) {
                text.append(String.format(
                        Locale.ROOT,
                        "%,10d %8.2f %14.2f %10.1f   %s%n",
                        each.rate(),
                        each.cores(),
                        each.brokerCores(),
                        each.behindSeconds(),
                        each.delays().text()));
            }
            return text
                    + String.format(
                            Locale.ROOT,
                            "%,d threads, %,d open files, %,d MB%n",
                            resources.threads(),
                            resources.openFiles(),
                            resources.memoryBytes() >> 20);
        }
    }

    /**
     * @param duration of each measurement
     * @param progress told what is going on, a line at a time
     */
    public ProjectBench(ServerSettings settings, Duration duration, Consumer<String> progress) {
        this.settings = settings;
        this.duration = duration;
        this.progress = progress;
    }

    /** Twelve views in four layers. Probes are read in the fourth. */
    public Result layers(List<Integer> rates, Duration warmUp) throws Exception {
        return run(OrderProject.layered(), rates, warmUp, false);
    }

    /**
     * Many small views, and a restart. Probes are read in the third layer.
     *
     * @param views a multiple of four
     */
    public Result views(int views, int rate) throws Exception {
        return run(OrderProject.chains(views / OrderProject.LAYERS), List.of(rate), Duration.ZERO, true);
    }

    private Result run(OrderProject project, List<Integer> rates, Duration warmUp, boolean restarts) throws Exception {
        Path folder = Files.createTempDirectory("millrace-bench");
        try (MillraceServer server = new MillraceServer(settings, folder.resolve("project"))) {
            project.writeTo(folder.resolve("project"));
            Orders orders = new Orders(Orders.TOPIC);
            List<String> options = restarts ? classArchive(folder) : List.of();
            progress.accept("starting ...");
            Start first = start(server, options, project, orders);
            List<Steady> steady = new ArrayList<>();
            Resources resources;
            try (ProjectRun run = new ProjectRun(server, project, orders)) {
                if (!warmUp.isZero()) {
                    progress.accept("warming up ...");
                    run.load(WARM_UP_RATE, warmUp);
                }
                for (int rate : rates) {
                    steady.add(measure(run, rate));
                }
                resources = run.resources();
            }
            Start again = null;
            if (restarts) {
                progress.accept("restarting ...");
                server.stop();
                again = start(server, options, project, orders);
            }
            return new Result(project.views().size(), first, steady, resources, again);
        } finally {
            FileTrees.delete(folder);
        }
    }

    /** As the launcher does: the first run leaves its classes for the next. */
    private static List<String> classArchive(Path folder) {
        return List.of("-XX:+AutoCreateSharedArchive", "-XX:SharedArchiveFile=" + folder.resolve("classes.jsa"));
    }

    private static Start start(MillraceServer server, List<String> options, OrderProject project, Orders orders)
            throws Exception {
        long startNanos = System.nanoTime();
        server.start(options);
        try (ProjectRun run = new ProjectRun(server, project, orders)) {
            run.awaitStart();
            return new Start(ProjectRun.secondsSince(startNanos), run.cpuSeconds());
        }
    }

    private Steady measure(ProjectRun run, int rate) throws Exception {
        progress.accept(String.format(Locale.ROOT, "%,d events a second ...", rate));
        double brokerCores = run.brokerCores(rate, duration);
        ProjectRun.Load load = run.load(rate, duration);
        return new Steady(rate, load.cores(), brokerCores, load.behindSeconds(), run.delays(rate, duration));
    }
}
