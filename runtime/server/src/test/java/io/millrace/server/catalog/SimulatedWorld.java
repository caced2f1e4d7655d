package io.millrace.server.catalog;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** What outlasts the processes of a simulated life, and the source of their failures. */
final class SimulatedWorld {
    final Random random;
    final Fault fault;
    final List<byte[]> log = new ArrayList<>();
    final Map<String, Topic> topics = new TreeMap<>();
    final SimulatedViews views = new SimulatedViews();
    final List<String> story = new ArrayList<>();
    int term;

    /** One in so many writes goes wrong; 0 for none. */
    int failureInterval;

    /** Lets another process take over, and run for a while. */
    Runnable pause = () -> {};

    /** A defect that the simulation has to find. */
    enum Fault {
        NONE,
        NO_FENCING,
        DELETES_BY_NAME,
        FILES_ARE_TRUSTED,
        POLICIES_STAY_LOCAL,
        STOP_IS_NOT_RECORDED,
        CONVERTS_BEFORE_COMMIT,
        DROP_IN_TWO_CHANGES,
        NO_WITNESS,
        WRITES_IGNORE_LOCKS,
        TABLES_HAVE_NO_OWNER,
        CHOICES_STAY_IN_MEMORY,
        CHOICE_FITS_ANY_VERSION,
        PLAN_IGNORES_THE_CATALOG,
        DECISIONS_NEVER_EXPIRE
    }

    /** Its identity is the topic's id. */
    static final class Topic {
        final List<String> rows = new ArrayList<>();
    }

    static final class Folder {
        final Map<String, String> files = new TreeMap<>();
        final Map<String, String> policies = new TreeMap<>();
        long revision;
    }

    /** No handler of the server catches it. */
    static final class Crash extends Error {
        private static final long serialVersionUID = 1;

        Crash() {
            super(null, null, false, false);
        }
    }

    SimulatedWorld(long seed, Fault fault) {
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.fault = fault;
    }

    List<String> rows(String topic) {
        return List.copyOf(topics.getOrDefault(topic, new Topic()).rows);
    }

    static MillraceException unavailable() {
        return new MillraceException(ErrorCode.UNAVAILABLE, "simulated");
    }

    void unreliably(Runnable write) {
        mayFail();
        write.run();
        mayFail();
    }

    private void mayFail() {
        if (failureInterval > 0 && random.nextInt(2 * failureInterval) == 0) {
            switch (random.nextInt(3)) {
                case 0 -> throw new Crash();
                case 1 -> throw unavailable();
                default -> pause.run();
            }
        }
    }
}
