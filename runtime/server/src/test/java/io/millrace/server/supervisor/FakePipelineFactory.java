package io.millrace.server.supervisor;

import io.millrace.app.pipeline.RunSummary;
import io.millrace.app.pipeline.RunningPipeline;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.run.Resumed;
import io.millrace.plan.OnChange;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.SqlFile;
import io.millrace.serve.pipeline.PipelineStatus;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Pipelines that do what a test says. The plan of a file is its text. */
final class FakePipelineFactory implements PipelineFactory {
    /** What was done, such as {@code start retail: SELECT 1}. */
    final List<String> log = new CopyOnWriteArrayList<>();

    /** How long a start takes. */
    volatile long startMillis;

    /** Where pipelines go on; null if they begin. */
    volatile @Nullable Resumed resumed;

    /** What keeps pipelines from starting; null if nothing does. */
    volatile @Nullable MillraceException obstacle;

    /** What {@link #versions} throws; null if it answers. */
    volatile @Nullable MillraceException undecidable;

    /** Whether a new version can run beside the one before. */
    volatile boolean isSideBySide;
    /** Whether a version that starts alone finds rows of another in its tables, and has to take them over first. */
    volatile boolean startsUnseen;

    private final List<PlannedScript> took = new CopyOnWriteArrayList<>();
    private volatile boolean isUndone;
    /** How often a supervisor has begun to watch its dependencies, which it does after each failure that it will retry. */
    final AtomicInteger probes = new AtomicInteger();

    private final AtomicInteger world = new AtomicInteger();
    private volatile @Nullable Run newest;

    Run newest() {
        Run run = newest;
        if (run == null) {
            throw new AssertionError("Nothing was started: " + log);
        }
        return run;
    }

    /** Something changes that a waiting pipeline may wait for. */
    void changeWorld() {
        world.incrementAndGet();
    }

    @Override
    public @Nullable PlannedScript plan(String name, SqlFile file, boolean thoroughly) {
        if (file.text().startsWith("CREATE ")) {
            return null;
        }
        if (file.text().contains("SELEC ")) {
            throw new MillraceException(ErrorCode.SQL, file.name() + ":1:1: no statement begins with SELEC");
        }
        if (file.text().contains("INTO taken")) {
            throw new MillraceException(ErrorCode.IN_USE, "Another pipeline writes the table");
        }
        return new PlannedScript(
                file.text().strip(), Map.of(), List.of(), List.of(), List.of(), Map.of(), List.of(), "");
    }

    @Override
    public void prepare(String name, PlannedScript script) {
        log.add("prepare " + name);
    }

    @Override
    public Versions versions(String name, PlannedScript newest) {
        MillraceException failure = undecidable;
        if (failure != null) {
            throw failure;
        }
        PlannedScript now = took.isEmpty() ? null : took.get(took.size() - 1);
        PlannedScript wanted = isUndone ? took.get(took.size() - 2) : newest;
        return !isSideBySide || now == null || now.equals(wanted)
                ? new Versions(wanted, null, isUndone)
                : new Versions(now, wanted, isUndone);
    }

    @Override
    public void choose(String name, PlannedScript newest, OnChange choice) {
        log.add("choose " + choice + " for " + name);
    }

    @Override
    public void tookOver(String name, PlannedScript script) {
        took.add(script);
        log.add("took over " + name + ": " + script.compiled().json());
    }

    @Override
    public void show(String name, PlannedScript script) {
        log.add("show " + name + ": " + script.compiled().json());
    }

    @Override
    public void rollBack(String name, PlannedScript newest) {
        if (took.size() < 2) {
            throw new MillraceException(ErrorCode.NOT_FOUND, "There is no version before");
        }
        isUndone = !isUndone;
    }

    @Override
    public RunningPipeline start(String name, PlannedScript script, boolean isNext) {
        MillraceException inTheWay = obstacle;
        if (inTheWay != null) {
            log.add("refuse " + name);
            throw inTheWay;
        }
        try {
            Thread.sleep(startMillis);
        } catch (InterruptedException e) {
            throw new MillraceException(ErrorCode.UNAVAILABLE, "interrupted", null, e);
        }
        log.add((isNext ? "start next " : "start ") + name + ": "
                + script.compiled().json());
        if (!isNext) {
            took.add(script);
        }
        Run run = new Run(name, !isNext && !startsUnseen);
        newest = run;
        return run;
    }

    @Override
    public void invalidate(String name, PlannedScript script) {
        log.add("invalidate next " + name);
    }

    @Override
    public void inputChanged(String name, String cause) {
        log.add(name + " has other input: " + cause);
        obstacle = null;
    }

    @Override
    public DependencyProbe probe(List<PlannedTable> tables) {
        int first = world.get();
        probes.incrementAndGet();
        return new DependencyProbe() {
            private int seen = first;

            @Override
            public boolean hasChanged() {
                boolean changed = seen != world.get();
                seen = world.get();
                return changed;
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void clear(String name, PlannedScript script) {
        log.add("clear " + name);
    }

    @Override
    public void showElsewhere(String name, List<PlannedTable> tables) {}

    @Override
    public void end(String name) {
        log.add("end " + name);
    }

    @Override
    public void forget(String name) {
        log.add("forget " + name);
    }

    /** A pipeline that runs until a test says otherwise. */
    final class Run implements RunningPipeline {
        private final String name;
        volatile @Nullable MillraceException failure;
        final AtomicInteger polls = new AtomicInteger();
        volatile boolean hasEnded;
        volatile boolean hasCaughtUp;
        volatile boolean isShown;

        private Run(String name, boolean isShown) {
            this.name = name;
            this.isShown = isShown;
        }

        @Override
        public PipelineStatus status() {
            return new PipelineStatus(
                    name,
                    PipelineStatus.Engine.NATIVE,
                    PipelineStatus.State.RUNNING,
                    null,
                    5,
                    List.of(),
                    List.of(),
                    List.of(),
                    null,
                    null,
                    3,
                    0,
                    0);
        }

        @Override
        public boolean isReadyToTakeOver() {
            return hasCaughtUp;
        }

        @Override
        public void takeOver() {
            log.add("take over " + name);
            isShown = true;
        }

        @Override
        public boolean isShown() {
            return isShown;
        }

        @Override
        public @Nullable Resumed resumed() {
            return resumed;
        }

        @Override
        public RunSummary summary() {
            return new RunSummary(7, 6, 1, 0, 5, 5, 3, null, null);
        }

        @Override
        public boolean await(long timeoutMillis) throws InterruptedException {
            polls.incrementAndGet();
            MillraceException known = failure;
            if (known != null) {
                throw known;
            }
            Thread.sleep(timeoutMillis);
            return hasEnded;
        }

        @Override
        public void close() {
            log.add("close " + name);
        }
    }
}
