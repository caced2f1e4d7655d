package io.millrace.app.deploy;

import io.millrace.base.Backoff;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.SourceProblem;
import io.millrace.engine.align.Member;
import io.millrace.engine.align.Timeline;
import io.millrace.engine.job.InputCut;
import io.millrace.engine.job.InputCutter;
import io.millrace.engine.job.JobPlan;
import io.millrace.engine.job.JobStatus;
import io.millrace.engine.job.PipelineProgress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The input that the server provides to a job. A pipeline whose input fails is halted with its readers, and retried; the others continue.
 * Used by one thread, except for {@link #cutter}.
 */
final class JobInput implements AutoCloseable {
    private static final Backoff RETRIES = Backoff.exponential(Duration.ofSeconds(2), Duration.ofMinutes(1));

    /** A feed may refuse a table some time after it has started, so a retry counts only when it has lasted this long. */
    private static final long RECOVERY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final JobPlan plan;
    private final Timeline timeline;
    private final String job;
    private final Member.SchemaCheck check;

    /** By pipeline, until it has recovered. */
    private final Map<String, SourceProblem> failures = new HashMap<>();

    /** Those of them that are not being retried. */
    private final Set<String> halted = new HashSet<>();

    private volatile @Nullable InputCutter cutter;
    private boolean isCutterOutdated = true;
    private long attempts;
    private long dueNanos;

    JobInput(JobPlan plan, Timeline timeline, String job, Member.SchemaCheck check) {
        this.plan = plan;
        this.timeline = timeline;
        this.job = job;
        this.check = check;
    }

    /** Null before the first {@link #next}. */
    @Nullable
    InputCutter cutter() {
        return cutter;
    }

    /** By pipeline, why its own input has failed. */
    Map<String, SourceProblem> failures() {
        return Map.copyOf(failures);
    }

    /** The pipelines that get no input, or may not yet. */
    Set<String> halted() {
        return plan.withReaders(failures.keySet());
    }

    /** Returns the next cut; null if the last one still holds. */
    @Nullable
    InputCut next(@Nullable JobStatus status) throws Exception {
        retryIfDue();
        InputCutter previous = cutter;
        InputCutter own = previous == null || isCutterOutdated
                ? new InputCutter(plan, timeline, job, check, plan.withReaders(halted))
                : previous;
        cutter = own;
        isCutterOutdated = false;
        try {
            return own.next(index -> status == null
                    ? PipelineProgress.NOTHING
                    : status.pipelines().getOrDefault(plan.pipeline(index).name(), PipelineProgress.NOTHING));
        } catch (InputCutter.FailedInputException e) {
            e.causes().forEach(this::halt);
            dueNanos = System.nanoTime() + RETRIES.delay(++attempts).toNanos();
            isCutterOutdated = true;
            return null;
        } finally {
            if (previous != null && !previous.equals(own)) {
                previous.close(); // only now, so that the feeds which both read keep running
            }
        }
    }

    private void halt(String pipeline, Exception cause) {
        SourceProblem earlier = failures.get(pipeline);
        halted.add(pipeline);
        failures.put(
                pipeline,
                new SourceProblem(
                        String.valueOf(cause.getMessage()),
                        cause instanceof MillraceException explained ? explained.hint() : null,
                        earlier == null ? System.currentTimeMillis() : earlier.sinceMillis(),
                        false));
    }

    private void retryIfDue() {
        if (failures.isEmpty() || System.nanoTime() - dueNanos < 0) {
            return;
        } else if (halted.isEmpty()) {
            failures.clear();
            attempts = 0;
        } else {
            halted.clear();
            isCutterOutdated = true;
            dueNanos = System.nanoTime() + RECOVERY_NANOS;
        }
    }

    /** Stops the feeds. The next call of {@link #next} starts them again. */
    @Override
    public void close() {
        Optional.ofNullable(cutter).ifPresent(InputCutter::close);
        cutter = null;
    }
}
