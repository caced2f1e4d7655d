package io.millrace.app.service;

import io.millrace.app.pipeline.RunningPipeline;
import io.millrace.planner.PlannedScript;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.pipeline.PipelineStatus.Problem;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A version of a pipeline that works through its input while the one before runs on. If it fails, that one does not notice.
 *
 * <p>Of the supervisor's thread, but for {@link #status}.
 */
final class NextVersion implements AutoCloseable {
    private final String name;
    private final Notices notices;
    private final Function<PlannedScript, RunningPipeline> starter;
    private final RestartBackoff backoff = new RestartBackoff();
    private volatile @Nullable View view;
    private long startedNanos;
    private long retryNanos;

    /** What others see. */
    private record View(
            PlannedScript script,
            long sinceMillis,
            @Nullable RunningPipeline run,
            @Nullable Problem problem) {}

    /** @param starter starts a version beside the one that runs */
    NextVersion(String name, Notices notices, Function<PlannedScript, RunningPipeline> starter) {
        this.name = name;
        this.notices = notices;
        this.starter = starter;
    }

    /** This is to take over; null: nothing is. */
    void want(@Nullable PlannedScript script) {
        close();
        backoff.reset();
        retryNanos = System.nanoTime();
        view = script == null ? null : new View(script, System.currentTimeMillis(), null, null);
    }

    /** What is to take over; null if nothing is. */
    @Nullable
    PlannedScript script() {
        View now = view;
        return now == null ? null : now.script();
    }

    /**
     * Starts it if that is due, and sees how it does.
     *
     * @return what can take over now; null if nothing can yet
     */
    @Nullable
    RunningPipeline look() throws InterruptedException {
        View now = view;
        if (now == null) {
            return null;
        }
        try {
            RunningPipeline run = now.run();
            if (run == null) {
                if ((now.problem() != null && now.problem().retryAtMillis() == null)
                        || System.nanoTime() - retryNanos < 0) {
                    return null;
                }
                startedNanos = System.nanoTime();
                run = starter.apply(now.script());
                view = new View(now.script(), now.sinceMillis(), run, null);
            }
            return run.await(1) || run.isReadyToTakeOver() ? run : null;
        } catch (RuntimeException e) {
            fail(e);
            return null;
        }
    }

    /** It ends, since it has failed or stands in the way of what runs. */
    void fail(RuntimeException failure) {
        View now = view;
        if (now == null) {
            return;
        }
        close();
        long time = System.currentTimeMillis();
        Long retryAt = null;
        if (Failures.isRetriable(failure)) {
            long pause = backoff.nextMillis(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNanos));
            retryAt = time + pause;
            retryNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(pause);
        }
        Problem problem = Failures.problem(name, failure, time, retryAt);
        boolean isKnown = now.problem() != null && now.problem().message().equals(problem.message());
        if (!isKnown) {
            notices.say(
                    name,
                    "error: the new version of " + name + ": " + problem.message()
                            + (problem.hint() == null ? "" : "\nhint: " + problem.hint())
                            + "\nThe version before goes on; the new one is tried again "
                            + (retryAt == null ? "when its file is saved." : "until it runs."));
        }
        view = new View(now.script(), now.sinceMillis(), null, problem);
    }

    /** It has taken over: it is somebody else's to look after. */
    void forget() {
        view = null;
    }

    /** How far it is; null if nothing is to take over. From any thread. */
    PipelineStatus.@Nullable Next status() {
        View now = view;
        if (now == null) {
            return null;
        }
        RunningPipeline run = now.run();
        if (run == null) {
            return new PipelineStatus.Next(now.sinceMillis(), 0, null, now.problem());
        }
        PipelineStatus status = run.status();
        long rowsIn = status.nodes().stream()
                .filter(node -> node.kind() == PipelineStatus.Kind.SOURCE)
                .mapToLong(PipelineStatus.Node::rowsOut)
                .sum();
        boolean isKnown = status.sources().stream().allMatch(split -> split.lag() != null);
        Long left = isKnown
                ? status.sources().stream().mapToLong(PipelineStatus.Split::lag).sum()
                : null;
        return new PipelineStatus.Next(now.sinceMillis(), rowsIn, left, null);
    }

    @Override
    public void close() {
        View now = view;
        if (now != null && now.run() != null) {
            now.run().close();
            view = new View(now.script(), now.sinceMillis(), null, now.problem());
        }
    }
}
