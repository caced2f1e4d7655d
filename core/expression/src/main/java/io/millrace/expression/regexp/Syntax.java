package io.millrace.expression.regexp;

import java.util.List;

/** A pattern as it is written, for those that {@link Parser} reads. Lengths are of ASCII text, in bytes. */
sealed interface Syntax {
    /** From here on a length counts as without an end. */
    int UNBOUNDED = 1 << 20;

    int leastLength();

    /** {@link #UNBOUNDED} also for what may be characters outside of ASCII. */
    int mostLength();

    /** Whether it can match only where the text starts. */
    default boolean isAnchored() {
        return false;
    }

    /** One character of a set. */
    record Characters(CharacterSet set) implements Syntax {
        @Override
        public int leastLength() {
            return 1;
        }

        @Override
        public int mostLength() {
            return set.hasOthers() ? UNBOUNDED : 1;
        }
    }

    /** All parts, one after the other. */
    record Sequence(List<Syntax> parts) implements Syntax {
        @Override
        public int leastLength() {
            return bounded(parts.stream().mapToLong(Syntax::leastLength).sum());
        }

        @Override
        public int mostLength() {
            return bounded(parts.stream().mapToLong(Syntax::mostLength).sum());
        }

        @Override
        public boolean isAnchored() {
            return !parts.isEmpty() && parts.get(0).isAnchored();
        }
    }

    /** The first alternative with which the whole matches. */
    record Choice(List<Syntax> alternatives) implements Syntax {
        @Override
        public int leastLength() {
            return alternatives.stream().mapToInt(Syntax::leastLength).min().orElse(0);
        }

        @Override
        public int mostLength() {
            return alternatives.stream().mapToInt(Syntax::mostLength).max().orElse(0);
        }

        @Override
        public boolean isAnchored() {
            return alternatives.stream().allMatch(Syntax::isAnchored);
        }
    }

    /** A capturing group; others leave no trace. */
    record Group(int number, Syntax content) implements Syntax {
        @Override
        public int leastLength() {
            return content.leastLength();
        }

        @Override
        public int mostLength() {
            return content.mostLength();
        }

        @Override
        public boolean isAnchored() {
            return content.isAnchored();
        }
    }

    /** Some of the same, as many as can be, or as few if it is lazy. */
    record Repeat(Syntax content, int least, int most, boolean isLazy) implements Syntax {
        @Override
        public int leastLength() {
            return bounded((long) content.leastLength() * least);
        }

        @Override
        public int mostLength() {
            return bounded((long) content.mostLength() * most);
        }
    }

    /** Something about a place between characters. */
    record Assertion(Place place) implements Syntax {
        @Override
        public int leastLength() {
            return 0;
        }

        @Override
        public int mostLength() {
            return 0;
        }

        @Override
        public boolean isAnchored() {
            return place == Place.START;
        }
    }

    /** What an assertion can ask for. */
    enum Place {
        START,
        /** The end, or before a line end that ends the text. */
        END,
        WORD_BOUNDARY
    }

    private static int bounded(long length) {
        return (int) Math.min(length, UNBOUNDED);
    }
}
