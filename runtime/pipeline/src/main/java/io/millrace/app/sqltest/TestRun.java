package io.millrace.app.sqltest;

import io.millrace.app.sqltest.syntax.Step;
import io.millrace.data.Batch;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.plan.OnError;
import io.millrace.planner.postgres.lexer.Token;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the actions of a test once, in one mode. Each action is processed completely before the next one begins. */
final class TestRun {
    private static final Logger LOG = LoggerFactory.getLogger(TestRun.class);

    /** The clock stops at so many timers on its way, and then jumps, as it does after downtime. */
    private static final int MAX_TIMER_STOPS = 1_000;

    /** Pipelines that still have input after so many epochs feed each other without end. */
    private static final int MAX_ROUNDS = 1_000;

    private final BoundTest test;
    private final RunMode mode;
    private final Random random;

    private final List<SteppedPipeline> pipelines = new ArrayList<>();
    private final Map<InputTable, SteppedPipeline> readers = new HashMap<>();
    private final List<TableLink> links = new ArrayList<>();
    private final Map<String, TableSchema> expectedTables = new HashMap<>();
    private final WrittenTables tables = new WrittenTables();
    private final List<Letter> letters = new ArrayList<>();
    private final List<Observation> observations = new ArrayList<>();
    private Step step;
    private long clockMillis;

    /** A dead letter, with the step that caused it. */
    record Letter(Step step, DeadLetter letter) {}

    /**
     * What a run saw at an expectation.
     *
     * @param lateRows how many rows had been dropped as late by then
     */
    record Observation(List<String> lines, long lateRows) {}

    /** A failure that ended a run. */
    record Crash(Step step, Exception cause) {}

    /**
     * @param observations one for each expectation that was reached
     * @param unexpected the dead letters after the last expectation of dead letters
     */
    record Outcome(
            RunMode mode,
            List<Observation> observations,
            List<Letter> unexpected,
            @Nullable Crash crash) {}

    TestRun(BoundTest test, RunMode mode) {
        this.test = test;
        this.mode = mode;
        this.random =
                new Random(test.testCase().name().hashCode() * 31L + mode.name().hashCode());
        this.step = test.actions().get(0).step();
    }

    Outcome run() {
        try {
            start();
            for (Action action : test.actions()) {
                step = action.step();
                perform(action);
            }
            return new Outcome(mode, observations, letters, null);
        } catch (Exception e) {
            LOG.info("Test '{}' failed with {}", test.testCase().name(), mode.description(), e);
            return new Outcome(mode, observations, letters, new Crash(step, e));
        } finally {
            pipelines.forEach(SteppedPipeline::close);
        }
    }

    private void start() throws Exception {
        for (CompiledPipeline compiled : test.pipelines()) {
            compiled.models().forEach(model -> model.clear(test.scope().isReplaced(model.schema())));
            SteppedPipeline pipeline = new SteppedPipeline(compiled);
            pipelines.add(pipeline);
            pipeline.open();
            for (InputTable input : compiled.inputs()) {
                readers.put(input, pipeline);
                if (test.scope().isComputed(input.schema())) {
                    links.add(new TableLink(input, pipeline));
                }
            }
        }
        for (Check check : test.checks()) {
            if (check instanceof Check.Rows rows) {
                expectedTables.put(rows.table().location(), rows.table());
                Stream.ofNullable(rows.reading())
                        .flatMap(reading -> reading.tables().stream())
                        .forEach(table -> expectedTables.putIfAbsent(table.location(), table));
            }
        }
        if (test.actions().get(0) instanceof Action.AdvanceClock first && step instanceof Step.AdvanceClockTo) {
            clockMillis = first.millis();
        }
        settle();
    }

    private void perform(Action action) {
        if (action instanceof Action.Feed feed) {
            List<Action.Event> events = feed.events();
            int from = 0;
            while (from < events.size()) {
                int to = from + mode.epochSize(events.size() - from, random);
                events.subList(from, to).forEach(this::add);
                settleAndRestart();
                from = to;
            }
        } else if (action instanceof Action.Answer answer) {
            answer.answers().forEach((model, answers) -> answers.forEach(model::add));
        } else if (action instanceof Action.AdvanceWatermark advance) {
            advance.millis().forEach((table, millis) -> reader(table).advanceWatermark(table, millis));
            settleAndRestart();
        } else if (action instanceof Action.AdvanceClock advance) {
            advanceClock(advance.millis());
        } else {
            observe(((Action.Observe) action).check());
        }
    }

    private SteppedPipeline reader(InputTable table) {
        return Objects.requireNonNull(readers.get(table));
    }

    private void add(Action.Event event) {
        for (Action.Change change : event.changes()) {
            if (readers.containsKey(change.table())) {
                reader(change.table()).add(change.table(), change.row());
            } else {
                tables.apply(change.table().schema(), change.row());
            }
        }
        Set<InputTable> refused = new HashSet<>();
        for (Action.Decoded decoded : event.decoded()) {
            SteppedPipeline reader = reader(decoded.table());
            Batch rows = decoded.batch().rows();
            if (rows != null) {
                reader.add(decoded.scan(), rows);
            }
            for (DeadLetter letter : decoded.batch().deadLetters()) {
                if (reader.compiled().graph().onError() == OnError.FAIL) {
                    throw new MillraceException(ErrorCode.DATA, "An event cannot be decoded: " + letter.reason());
                } else if (refused.add(decoded.table())) {
                    letters.add(new Letter(step, letter));
                }
            }
        }
    }

    private void advanceClock(long targetMillis) {
        for (int stop = 0; stop < MAX_TIMER_STOPS && dueMillis() < targetMillis; stop++) {
            clockMillis = Math.max(clockMillis, dueMillis());
            settle();
        }
        clockMillis = targetMillis;
        settleAndRestart();
    }

    private long dueMillis() {
        return pipelines.stream().mapToLong(SteppedPipeline::dueMillis).min().orElse(Long.MAX_VALUE);
    }

    private void settleAndRestart() {
        settle();
        if (mode == RunMode.RESTARTED) {
            pipelines.forEach(SteppedPipeline::restart);
        }
    }

    /** Runs epochs, upstream first, until no pipeline has input or a timer that is due. */
    private void settle() {
        for (int round = 0; dueMillis() <= clockMillis; round++) {
            if (round == MAX_ROUNDS) {
                throw new MillraceException(
                        ErrorCode.SQL,
                        "The pipelines still produce rows after " + MAX_ROUNDS + " epochs",
                        "Look for a table that is written by a query which reads it.",
                        null);
            }
            for (SteppedPipeline pipeline : pipelines) {
                if (pipeline.dueMillis() <= clockMillis) {
                    deliver(pipeline.runEpoch(clockMillis));
                }
            }
        }
    }

    private void deliver(SteppedPipeline.Result result) {
        result.deadLetters().forEach(letter -> letters.add(new Letter(step, letter)));
        for (SteppedPipeline.Written written : result.written()) {
            TableSchema expected = expectedTables.get(written.table().location());
            if (expected != null) {
                tables.apply(written, expected);
            }
            links.forEach(link -> link.forward(written));
        }
        links.forEach(link -> link.forwardWatermark(pipelines));
    }

    private void observe(Check check) {
        List<String> lines;
        if (check instanceof Check.Rows rows) {
            Check.Reading reading = rows.reading();
            lines = tables.observe(
                    rows,
                    reading == null
                            ? tables.rows(rows.table())
                            : test.scope()
                                    .rules()
                                    .visibleRows(
                                            reading.tables(),
                                            tables::rows,
                                            reading.reader(),
                                            Instant.ofEpochMilli(clockMillis)));
        } else {
            lines = reasons(letters);
            letters.clear();
        }
        long lateRows = pipelines.stream().mapToLong(SteppedPipeline::lateRows).sum();
        observations.add(new Observation(lines, lateRows));
    }

    /** The reasons of dead letters as sorted lines. */
    static List<String> reasons(List<Letter> letters) {
        return letters.stream()
                .map(each -> Token.literal(each.letter().reason()))
                .sorted()
                .toList();
    }
}
