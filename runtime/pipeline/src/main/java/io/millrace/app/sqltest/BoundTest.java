package io.millrace.app.sqltest;

import io.millrace.app.sqltest.syntax.TestCase;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** A test that fits its project, ready to run. */
public final class BoundTest {
    private final TestCase testCase;
    private final TestScope scope;
    private final List<CompiledPipeline> pipelines;
    private final List<Action> actions;

    BoundTest(TestCase testCase, TestScope scope, List<CompiledPipeline> pipelines, List<Action> actions) {
        this.testCase = testCase;
        this.scope = scope;
        this.pipelines = pipelines;
        this.actions = actions;
    }

    /** Runs the test in every mode. */
    public TestResult run() {
        long startNanos = System.nanoTime();
        List<TestRun.Outcome> outcomes = Stream.of(RunMode.values())
                .map(mode -> new TestRun(this, mode).run())
                .toList();
        List<Failure> failures = new Verdict(this, outcomes).failures();
        return new TestResult(testCase, failures, Duration.ofNanos(System.nanoTime() - startNanos));
    }

    TestCase testCase() {
        return testCase;
    }

    TestScope scope() {
        return scope;
    }

    /** Each after those whose tables it reads. */
    List<CompiledPipeline> pipelines() {
        return pipelines;
    }

    List<Action> actions() {
        return actions;
    }

    List<Check> checks() {
        return actions.stream()
                .filter(Action.Observe.class::isInstance)
                .map(action -> ((Action.Observe) action).check())
                .toList();
    }
}
