package io.millrace.engine.recovery;

import java.util.SplittableRandom;

/** All that a simulation leaves to chance, drawn from its seed: the same seed is the same run. */
public final class Chance {
    private final SplittableRandom random;
    private int momentsLeft = Integer.MAX_VALUE;
    private boolean isOver;

    /** The process ends here. Not an exception, so that nobody who waits for one takes it for a fault that can be dealt with. */
    public static final class Crash extends Error {
        private static final long serialVersionUID = 1;

        private Crash() {
            super("the process ends here", null, false, false);
        }
    }

    public Chance(long seed) {
        random = new SplittableRandom(seed);
    }

    public int below(int bound) {
        return random.nextInt(bound);
    }

    public boolean oneIn(int bound) {
        return random.nextInt(bound) == 0;
    }

    /** A process begins, and ends when so many moments have passed. */
    public void begin(int moments) {
        momentsLeft = moments;
        isOver = false;
    }

    /** Whether the process has ended. */
    public boolean isOver() {
        return isOver;
    }

    /** Something outside the process is about to change. Whether it ends in the middle of that: then {@link #crash} follows. */
    public boolean endsNow() {
        if (isOver) {
            throw crash();
        }
        momentsLeft--;
        isOver = momentsLeft <= 0;
        return isOver;
    }

    /** The same, for one of very many changes of the kind. */
    public boolean endsNowAmongMany() {
        return (isOver || oneIn(16)) && endsNow();
    }

    /** The same, for what cannot be done by half. */
    public void moment() {
        if (endsNow()) {
            throw crash();
        }
    }

    public Crash crash() {
        isOver = true;
        return new Crash();
    }
}
