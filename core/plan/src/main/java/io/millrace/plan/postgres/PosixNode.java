package io.millrace.plan.postgres;

import java.util.BitSet;
import java.util.List;
import java.util.regex.Pattern;

/** A part of a regular expression. It tells all the places at which it can end, where Java's matcher tells only the first that it tries. */
sealed interface PosixNode {
    /** Whether a part takes as much of the text as it can, or as little. */
    enum Greed {
        NONE,
        LONGEST,
        SHORTEST
    }

    /** A text, with places that count from the start of a match so that sets of them stay small. */
    record Input(String text, int start) {
        int end() {
            return text.length() - start;
        }
    }

    /** Where it can end if it starts at one of some places. */
    BitSet ends(Input input, BitSet starts);

    default Greed greed() {
        return Greed.NONE;
    }

    default boolean captures() {
        return parts().stream().anyMatch(PosixNode::captures);
    }

    /** The nodes that it consists of. */
    default List<PosixNode> parts() {
        return List.of();
    }

    /** One character of a set. */
    final class Characters implements PosixNode {
        private static final int CACHED = 128;

        private final Pattern pattern;
        private final BitSet ascii = new BitSet(CACHED);

        Characters(Pattern pattern) {
            this.pattern = pattern;
            for (int character = 0; character < CACHED; character++) {
                ascii.set(character, matches(character));
            }
        }

        private boolean matches(int character) {
            return pattern.matcher(Character.toString(character)).matches();
        }

        /** The place after the character at a place; -1 if that is not one of the set. */
        int after(Input input, int at) {
            if (at == input.end()) {
                return -1;
            }
            int character = input.text().codePointAt(input.start() + at);
            return (character < CACHED ? ascii.get(character) : matches(character))
                    ? at + Character.charCount(character)
                    : -1;
        }

        @Override
        public BitSet ends(Input input, BitSet starts) {
            BitSet ends = new BitSet();
            for (int at = starts.nextSetBit(0); at >= 0; at = starts.nextSetBit(at + 1)) {
                int end = after(input, at);
                if (end >= 0) {
                    ends.set(end);
                }
            }
            return ends;
        }
    }

    /** An anchor, a word's boundary or a lookaround, which takes no character. */
    record Constraint(Pattern pattern) implements PosixNode {
        @Override
        public BitSet ends(Input input, BitSet starts) {
            var matcher =
                    pattern.matcher(input.text()).useTransparentBounds(true).useAnchoringBounds(false);
            BitSet ends = new BitSet();
            for (int at = starts.nextSetBit(0); at >= 0; at = starts.nextSetBit(at + 1)) {
                ends.set(
                        at,
                        matcher.region(input.start() + at, input.text().length())
                                .lookingAt());
            }
            return ends;
        }
    }

    /** @param number counted from 1 */
    record Group(int number, PosixNode body) implements PosixNode {
        @Override
        public List<PosixNode> parts() {
            return List.of(body);
        }

        @Override
        public BitSet ends(Input input, BitSet starts) {
            return body.ends(input, starts);
        }

        @Override
        public Greed greed() {
            return body.greed();
        }

        @Override
        public boolean captures() {
            return true;
        }
    }

    record Sequence(List<PosixNode> parts) implements PosixNode {
        @Override
        public BitSet ends(Input input, BitSet starts) {
            BitSet ends = starts;
            for (int i = 0; i < parts.size() && !ends.isEmpty(); i++) {
                ends = parts.get(i).ends(input, ends);
            }
            return ends;
        }

        @Override
        public Greed greed() {
            for (PosixNode part : parts) {
                if (part.greed() != Greed.NONE) {
                    return part.greed();
                }
            }
            return Greed.NONE;
        }
    }

    record Choice(List<PosixNode> parts) implements PosixNode {
        @Override
        public BitSet ends(Input input, BitSet starts) {
            BitSet ends = new BitSet();
            parts.forEach(branch -> ends.or(branch.ends(input, starts)));
            return ends;
        }

        @Override
        public Greed greed() {
            return Greed.LONGEST;
        }
    }

    /** @param most {@link #UNLIMITED} for no limit */
    record Repeat(PosixNode body, int least, int most, Greed greed) implements PosixNode {
        static final int UNLIMITED = Integer.MAX_VALUE;

        @Override
        public List<PosixNode> parts() {
            return List.of(body);
        }

        @Override
        public BitSet ends(Input input, BitSet starts) {
            BitSet newest = starts;
            for (int count = 0; count < least && !newest.isEmpty(); count++) {
                newest = body.ends(input, newest);
            }
            BitSet ends = (BitSet) newest.clone();
            if (most == UNLIMITED && body instanceof Characters set) {
                for (int at = ends.nextSetBit(0); at >= 0; at = ends.nextSetBit(at + 1)) {
                    ends.set(Math.max(at, set.after(input, at)));
                }
                return ends;
            }
            for (int count = least; count < most && !newest.isEmpty(); count++) {
                newest = (BitSet) body.ends(input, newest).clone();
                newest.andNot(ends);
                ends.or(newest);
            }
            return ends;
        }

        /** What remains after one repetition. */
        Repeat rest() {
            return new Repeat(body, Math.max(0, least - 1), most == UNLIMITED ? most : most - 1, greed);
        }
    }
}
