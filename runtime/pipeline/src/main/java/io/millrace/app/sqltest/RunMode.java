package io.millrace.app.sqltest;

import java.util.random.RandomGenerator;

/** How a run cuts the rows of each statement into epochs. In production that depends on timing, so results must not. */
enum RunMode {
    BY_STATEMENT("one epoch for each statement"),
    BY_ROW("one epoch for each row"),
    UNEVEN("epochs of random size"),
    RESTARTED("epochs of random size, with a restart after each");

    private final String description;

    RunMode(String description) {
        this.description = description;
    }

    /** How many of the remaining events of a statement the next epoch takes. */
    int epochSize(int remaining, RandomGenerator random) {
        return switch (this) {
            case BY_STATEMENT -> remaining;
            case BY_ROW -> 1;
            case UNEVEN, RESTARTED -> 1 + random.nextInt(Math.max(Math.min(remaining, 2), remaining / 2));
        };
    }

    String description() {
        return description;
    }
}
