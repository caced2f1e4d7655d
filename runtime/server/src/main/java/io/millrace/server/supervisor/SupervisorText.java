package io.millrace.server.supervisor;

import io.millrace.app.pipeline.RunSummary;
import io.millrace.serve.pipeline.PipelineStatus.Problem;
import java.util.Locale;

/** What is said about a pipeline, in sentences. */
public final class SupervisorText {
    private SupervisorText() {}

    public static String of(String name, Problem problem) {
        return "error: " + name + ": " + problem.message()
                + (problem.hint() == null ? "" : "\nhint: " + problem.hint());
    }

    /** The problem of a version that is to take over. */
    static String ofNext(String name, Problem problem) {
        return of("the new version of " + name, problem)
                + "\nThe previous version keeps running; the new one is retried "
                + (problem.retryAtMillis() == null ? "when its file is saved." : "until it runs.");
    }

    static String runsVersionBefore(String name) {
        return name + " runs its previous version until the one in " + name + ".sql has caught up.";
    }

    static String end(String name, RunSummary summary) {
        return String.format(
                Locale.ROOT,
                "%s has read all its input: %,d rows in, %,d out, %,d dead letters.%s",
                name,
                summary.rowsIn(),
                summary.rowsOut(),
                summary.deadLetters(),
                late(summary.lateRows()));
    }

    /** Nothing else tells that a window has counted too few. */
    private static String late(long rows) {
        return rows == 0
                ? ""
                : String.format(
                        Locale.ROOT,
                        "%n%,d rows, or groups of rows, were late and were dropped: they are older than the WATERMARK of their table"
                                + " allows.",
                        rows);
    }

    /** @param isBack whether it is the version before what is in the file */
    static String takenOver(String name, boolean isBack) {
        return isBack
                ? name + " is back at the previous version. " + wayForward(name)
                : "The new version of " + name + " has taken over; 'millrace rollback " + name + "' goes back.";
    }

    static String onItsWay(String name) {
        return "A new version of " + name + " is catching up; the current version keeps running until then.";
    }

    static String rolledBack(String name) {
        return "The version in " + name + ".sql was rolled back: the previous version runs. " + wayForward(name);
    }

    private static String wayForward(String name) {
        return "'millrace rollback " + name + "' goes forward again, and so does saving other SQL.";
    }
}
