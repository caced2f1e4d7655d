package io.millrace.server.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.RestartPolicy;
import io.millrace.app.pipeline.RunSummary;
import io.millrace.app.pipeline.RunningPipeline;
import io.millrace.app.pipeline.StateAccess;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.ChangedInputException;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.plan.OnChange;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.SqlFile;
import io.millrace.serve.pipeline.PipelineStatus;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a supervisor acts on, in {@link SupervisorSimulationTest}: the real version store, and pipelines that only pretend to run. Any call may
 * fail, or end the process before or after it has had its effect. Each call asserts that it is allowed at this moment.
 */
final class SimulatedPipelines implements PipelineFactory {
    static final String NAME = "shop";
    static final String BROKEN = "broken";
    static final String EMPTY = "empty";

    /** The text of a file is its plan. The first word says what it writes. */
    static final List<String> VERSIONS = List.of("table 1", "table 2", "table 3", "topic 1", "topic 2", "copy 1");

    private static final int MAX_CALLS_PER_ORDER = 100;

    private final SplittableRandom random;
    private final PipelineStates states;
    private final List<String> trace;
    private final Map<String, Verdict> verdicts = new TreeMap<>();

    double faultRate;
    int calls;

    // What a crash takes.
    @Nullable
    Run main;

    @Nullable
    Run next;

    int probes;
    private final Map<String, OnChange> choices = new HashMap<>();
    private boolean mustDecide;

    // What the store has to say, worked out without it.
    private @Nullable String current;
    private @Nullable String before;
    private @Nullable String undone;
    private @Nullable String backTo;

    /** The version whose rows readers see. */
    private @Nullable String shown;

    private enum Verdict {
        CONTINUE,
        REBUILD,
        WAIT,
        WAIT_FOR_REBUILD
    }

    /** The end of the process. */
    static final class Crash extends Error {
        private static final long serialVersionUID = 1;
    }

    SimulatedPipelines(Path folder, SplittableRandom random, List<String> trace) {
        this.states = new PipelineStates(folder, "localhost:9092");
        this.random = random;
        this.trace = trace;
    }

    /** What is to run while the file has this text. */
    String wanted(String ofFile) {
        return ofFile.equals(undone) ? backTo : ofFile;
    }

    boolean isInVersionFile(Run run) {
        return states.has(NAME, run.script)
                || (current == null && states.folderOf(NAME).isEmpty());
    }

    void requireNothingOpen(String purpose) {
        assertThat(main).as("main version at %s", purpose).isNull();
        assertThat(next).as("next version at %s", purpose).isNull();
    }

    void endProcess() {
        for (Run run : new Run[] {main, next}) {
            if (run != null) {
                run.release();
            }
        }
        probes = 0;
        choices.clear();
        mustDecide = false;
    }

    private void mayCrash() {
        if (random.nextDouble() < faultRate / 4) {
            throw new Crash();
        }
    }

    private void begin(String call) {
        trace.add("  " + call);
        assertThat(++calls).as("calls for one order").isLessThan(MAX_CALLS_PER_ORDER);
        mayCrash();
        if (random.nextDouble() < faultRate) {
            trace.add("  fails");
            throw switch (random.nextInt(4)) {
                case 0 -> new MillraceException(ErrorCode.DATA, "a lasting fault");
                case 1 -> new IllegalStateException("a defect");
                default -> new MillraceException(ErrorCode.UNAVAILABLE, "a passing fault");
            };
        }
    }

    private void mayFindChangedInput(boolean isNext) {
        if (random.nextDouble() < faultRate / 2) {
            trace.add("  finds changed input");
            mustDecide |= isNext;
            throw new ChangedInputException("the input has changed");
        }
    }

    private static RestartPolicy policy(PlannedScript script) {
        boolean isTable = script.compiled().json().startsWith("table");
        return new RestartPolicy(!script.compiled().json().startsWith("copy"), isTable, isTable);
    }

    @Override
    public @Nullable PlannedScript plan(String name, SqlFile file, boolean thoroughly) {
        begin("plan " + file.text());
        if (file.text().equals(BROKEN)) {
            throw new MillraceException(ErrorCode.SQL, "a mistake");
        }
        return file.text().equals(EMPTY)
                ? null
                : new PlannedScript(
                        file.text(), Map.of(), List.of(), List.of(), List.of(), Map.of(), List.of(), file.text());
    }

    @Override
    public void prepare(String name, PlannedScript script) {
        begin("prepare");
    }

    @Override
    public void choose(String name, PlannedScript newest, OnChange choice) {
        begin("choose " + choice);
        choices.put(states.choose(name, newest).wanted().compiled().json(), choice);
    }

    @Override
    public Versions versions(String name, PlannedScript newest) {
        mustDecide = false;
        begin("versions for " + newest.compiled().json());
        PipelineStates.Versions chosen = states.choose(name, newest);
        undone = newest.compiled().json().equals(undone) ? undone : null;
        PlannedScript now = chosen.now();
        PlannedScript wanted = chosen.wanted();
        assertThat(wanted.compiled().json())
                .as("version that the store wants")
                .isEqualTo(wanted(newest.compiled().json()));
        mayCrash();
        if (now == null) {
            return new Versions(wanted, null, chosen.isUndone());
        }
        assertThat(now.compiled().json())
                .as("version that the store says ran last")
                .isEqualTo(current);
        return switch (verdict(now.compiled().json(), wanted.compiled().json())) {
            case WAIT, WAIT_FOR_REBUILD ->
                new Versions(
                        now,
                        null,
                        false,
                        new MillraceException(ErrorCode.DATA, "waits for a decision", "Choose.", null));
            case CONTINUE -> new Versions(wanted, null, chosen.isUndone());
            case REBUILD ->
                policy(now).allowsShadow() && policy(wanted).allowsShadow()
                        ? new Versions(now, wanted, chosen.isUndone())
                        : new Versions(wanted, null, chosen.isUndone());
        };
    }

    private Verdict verdict(String now, String wanted) {
        Verdict verdict = verdicts.computeIfAbsent(
                now + " to " + wanted,
                edit -> random.nextBoolean() ? Verdict.REBUILD : Verdict.values()[random.nextInt(4)]);
        OnChange choice = choices.get(wanted);
        if (choice == OnChange.REBUILD && verdict != Verdict.CONTINUE) {
            return Verdict.REBUILD;
        }
        return choice == OnChange.KEEP_STATE && verdict == Verdict.WAIT ? Verdict.CONTINUE : verdict;
    }

    @Override
    public RunningPipeline start(String name, PlannedScript script, boolean isNext) {
        String version = script.compiled().json();
        assertThat(isNext ? next : main)
                .as("version in the place of %s", version)
                .isNull();
        assertThat(isNext && main != null && !main.isShown())
                .as("two versions are taking over")
                .isFalse();
        assertThat(isNext && mustDecide)
                .as("a version is retried although its input has changed")
                .isFalse();
        assertThat(isNext || next == null || !next.version().equals(version))
                .as("a version runs twice")
                .isTrue();
        begin((isNext ? "start next " : "start ") + version);
        mayFindChangedInput(isNext);
        Run run = new Run(script, StateAccess.open(states, name, script, policy(script), isNext));
        if (isNext) {
            next = run;
        } else {
            main = run;
            nowRuns(version, run.folder != null);
            run.mayWrite = true;
            run.pollsLeft =
                    shown == null || version.equals(shown) || !policy(script).writesVersionedTables()
                            ? 0
                            : run.pollsLeft;
            run.showIfReady();
        }
        mayCrash();
        return run;
    }

    private void nowRuns(String version, boolean hasState) {
        if (!version.equals(current) && (hasState || current != null)) {
            before = current;
            current = version;
        }
        choices.remove(version);
    }

    @Override
    public void tookOver(String name, PlannedScript script) {
        assertThat(main).as("old version at a take-over").isNull();
        assertThat(next.version()).isEqualTo(script.compiled().json());
        assertThat(next.pollsLeft == 0 || next.hasEnded).as("has caught up").isTrue();
        main = next;
        next = null;
        begin("took over " + script.compiled().json());
        states.tookOver(name, script);
        nowRuns(script.compiled().json(), true);
        mayCrash();
    }

    @Override
    public void show(String name, PlannedScript script) {
        assertThat(shown).isEqualTo(script.compiled().json());
        begin("show");
    }

    @Override
    public void rollBack(String name, PlannedScript newest) {
        begin("roll back");
        states.rollBack(name, newest);
        String ofFile = newest.compiled().json();
        backTo = ofFile.equals(current) ? before : current;
        undone = ofFile.equals(undone) || backTo == null ? null : ofFile;
        mayCrash();
    }

    @Override
    public void inputChanged(String name, String cause) {
        requireNothingOpen("the deletion of state");
        begin("delete state");
        states.delete(name);
        current = null;
        before = null;
        undone = null;
        mayCrash();
    }

    @Override
    public void clear(String name, PlannedScript script) {
        inputChanged(name, "a reset");
        shown = null;
    }

    @Override
    public DependencyProbe probe(List<PlannedTable> tables) {
        probes++;
        return new DependencyProbe() {
            @Override
            public boolean hasChanged() {
                begin("probe");
                return random.nextInt(8) == 0;
            }

            @Override
            public void close() {
                probes--;
            }
        };
    }

    @Override
    public void forget(String name) {
        requireNothingOpen("the end of the pipeline");
        begin("forget");
    }

    @Override
    public void showElsewhere(String name, List<PlannedTable> tables) {
        throw new AssertionError("not a supervisor's call");
    }

    @Override
    public void end(String name) {
        throw new AssertionError("not a supervisor's call");
    }

    final class Run implements RunningPipeline {
        private final PlannedScript script;
        private final @Nullable StateFolder folder;

        /** Until it has caught up. */
        private int pollsLeft = random.nextInt(4) == 0 ? random.nextInt(30) : random.nextInt(3);

        private boolean mayWrite;
        private boolean hasEnded;

        private Run(PlannedScript script, @Nullable StateFolder folder) {
            this.script = script;
            this.folder = folder;
        }

        String version() {
            return script.compiled().json();
        }

        private void showIfReady() {
            if (mayWrite && (pollsLeft == 0 || hasEnded)) {
                assertThat(main)
                        .as("the one version that writes what readers see")
                        .isSameAs(this);
                shown = version();
            }
        }

        @Override
        public boolean await(long timeoutMillis) {
            assertThat(this).as("a version that is polled").isIn(main, next);
            begin("poll " + version());
            mayFindChangedInput(this == next);
            pollsLeft = Math.max(0, pollsLeft - 1);
            hasEnded |= random.nextDouble() < faultRate;
            showIfReady();
            return hasEnded;
        }

        @Override
        public boolean isReadyToTakeOver() {
            return pollsLeft == 0;
        }

        @Override
        public void takeOver() {
            assertThat(states.has(NAME, script))
                    .as("the version file names it before it takes over")
                    .isTrue();
            mayWrite = true;
            pollsLeft = random.nextInt(4);
            showIfReady();
        }

        @Override
        public boolean isShown() {
            return mayWrite && version().equals(shown);
        }

        @Override
        public PipelineStatus status() {
            return PipelineStatus.notStarted(NAME).with(PipelineStatus.State.RUNNING, null);
        }

        @Override
        public RunSummary summary() {
            return new RunSummary(0, 0, 0, 0, 0, 0, 0, null, null);
        }

        @Override
        public void close() {
            trace.add("  close " + version());
            mayCrash();
            release();
            mayCrash();
        }

        private void release() {
            if (folder != null) {
                folder.close();
            }
            main = main == this ? null : main;
            next = next == this ? null : next;
        }

        @Override
        public String toString() {
            return version();
        }
    }
}
