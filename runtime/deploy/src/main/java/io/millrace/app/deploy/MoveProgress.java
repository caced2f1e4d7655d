package io.millrace.app.deploy;

import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Tells the user now and then how far a long step of a move has come. */
final class MoveProgress {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long LOOK_MILLIS = 100;
    private static final double MEGABYTE = 1e6;

    private final JobSite site;
    private final Consumer<String> notices;
    private final long startNanos;
    private long saidNanos;
    private long bytes;

    MoveProgress(JobSite site, Consumer<String> notices) {
        this.site = site;
        this.startNanos = site.nanoTime();
        this.saidNanos = startNanos;
        this.notices = notices;
    }

    /** @param step such as "Uploading the state of totals" */
    void moved(String step, long moreBytes) {
        bytes += moreBytes;
        say(String.format(Locale.ROOT, "%s: %,.0f MB so far.", step, bytes / MEGABYTE));
    }

    /** Pauses before the next look at something. */
    void waitFor(String what) throws InterruptedException {
        say("Waiting for " + what + ".");
        site.pause(LOOK_MILLIS);
    }

    boolean hasTaken(Duration time) {
        return site.nanoTime() - startNanos > time.toNanos();
    }

    private void say(String text) {
        if (site.nanoTime() - saidNanos > INTERVAL_NANOS) {
            saidNanos = site.nanoTime();
            notices.accept(text);
        }
    }
}
