package io.millrace.plan.postgres;

import io.millrace.plan.postgres.PosixNode.Choice;
import io.millrace.plan.postgres.PosixNode.Greed;
import io.millrace.plan.postgres.PosixNode.Group;
import io.millrace.plan.postgres.PosixNode.Input;
import io.millrace.plan.postgres.PosixNode.Repeat;
import io.millrace.plan.postgres.PosixNode.Sequence;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.regex.Matcher;
import org.jspecify.annotations.Nullable;

/**
 * Finds the matches of a regular expression in one text, by PostgreSQL's rules. Java's matcher finds where a match starts. The expression's
 * greed then decides its length, and only after that do its parts, from the left, divide it among them.
 */
final class PosixMatch {
    private final String text;
    private final Matcher java;

    /** Null if Java's match is PostgreSQL's. */
    private final @Nullable PosixNode root;

    /** The start and the end of each group; -1 if it has not matched. */
    private final int[] bounds;

    private int next;
    private Input input;

    PosixMatch(PosixPattern.Compiled pattern, String text) {
        this.text = text;
        this.java = pattern.java().matcher(text);
        this.root = pattern.root();
        this.bounds = new int[2 * (java.groupCount() + 1)];
        this.input = new Input(text, 0);
    }

    /** Whether the text has any match. */
    static boolean exists(PosixPattern.Compiled pattern, String text) {
        return find(pattern.java().matcher(text), text, 0);
    }

    /** Java may try the place between the two halves of a character. */
    private static boolean find(Matcher java, String text, int from) {
        try {
            boolean isFound = from <= text.length() && java.find(from);
            if (isFound && java.start() < text.length() && Character.isLowSurrogate(text.charAt(java.start()))) {
                return find(java, text, java.start() + 1);
            }
            return isFound;
        } catch (StackOverflowError e) {
            throw new IllegalArgumentException("the regular expression is too complex for this text", e);
        }
    }

    /** Moves to the next match; returns false if there is none. */
    boolean find() {
        if (!find(java, text, next)) {
            return false;
        }
        if (root == null) {
            Arrays.setAll(bounds, i -> i % 2 == 0 ? java.start(i / 2) : java.end(i / 2));
        } else {
            Arrays.fill(bounds, -1);
            input = new Input(text, java.start());
            BitSet ends = root.ends(input, only(0));
            divide(new Group(0, root), 0, root.greed() == Greed.SHORTEST ? ends.nextSetBit(0) : ends.length() - 1);
        }
        next = end() == start() ? end() + 1 : end();
        return true;
    }

    int start() {
        return bounds[0];
    }

    int end() {
        return bounds[1];
    }

    int groupCount() {
        return java.groupCount();
    }

    /** @param number 0 for the whole match */
    @Nullable
    String group(int number) {
        return bounds[2 * number] < 0 ? null : text.substring(bounds[2 * number], bounds[2 * number + 1]);
    }

    private static BitSet only(int place) {
        BitSet places = new BitSet();
        places.set(place);
        return places;
    }

    private boolean matches(PosixNode node, int from, int to) {
        return node.ends(input, only(from)).get(to);
    }

    /** Sets the groups in a node that is known to match a range. */
    private void divide(PosixNode node, int from, int to) {
        if (!node.captures()) {
            return;
        }
        if (node instanceof Group group) {
            bounds[2 * group.number()] = input.start() + from;
            bounds[2 * group.number() + 1] = input.start() + to;
            divide(group.body(), from, to);
        } else if (node instanceof Choice choice) {
            choice.parts().stream()
                    .filter(branch -> matches(branch, from, to))
                    .findFirst()
                    .ifPresent(branch -> divide(branch, from, to));
        } else if (node instanceof Sequence sequence) {
            divide(sequence.parts(), from, to);
        } else if (node instanceof Repeat repeat) {
            divide(repeat, from, to);
        }
    }

    /** Neighbors that have no groups and agree in their greed take their share together. */
    private void divide(List<PosixNode> parts, int from, int to) {
        int count = 0;
        while (count < parts.size() && isPlain(new Sequence(parts.subList(0, count + 1)))) {
            count++;
        }
        PosixNode first = count == 0 ? parts.get(0) : new Sequence(parts.subList(0, count));
        Sequence rest = new Sequence(parts.subList(Math.max(1, count), parts.size()));
        int middle = middle(first, rest, from, from, to);
        divide(first, from, middle);
        divide(rest, middle, to);
    }

    private static boolean isPlain(PosixNode node) {
        return !node.captures() && !(has(node, Greed.LONGEST) && has(node, Greed.SHORTEST));
    }

    private static boolean has(PosixNode node, Greed greed) {
        return node.greed() == greed || node.parts().stream().anyMatch(part -> has(part, greed));
    }

    /** Only the last repetition sets groups. If one is required, the others go first; else each takes what the repeated part prefers. */
    private void divide(Repeat repeat, int from, int to) {
        PosixNode body = repeat.body();
        if (repeat.least() > 0) {
            divide(body, middle(repeat.rest(), body, from, from, to), to);
        } else if (from < to) {
            int last = from;
            Repeat rest = repeat.rest();
            for (int end = middle(body, rest, last, last + 1, to);
                    end < to;
                    end = middle(body, rest, last, last + 1, to)) {
                last = end;
                rest = rest.rest();
            }
            divide(body, last, to);
        } else if (repeat.most() > 0 && body.greed() != Greed.SHORTEST && matches(body, from, to)) {
            divide(body, from, to);
        }
    }

    /** Where the first of two nodes ends: at the place that it prefers, among those from {@code least} on that leave the second a match. */
    private int middle(PosixNode first, PosixNode second, int from, int least, int to) {
        BitSet ends = first.ends(input, only(from));
        boolean isShortest = first.greed() == Greed.SHORTEST;
        int middle = isShortest ? ends.nextSetBit(least) : ends.previousSetBit(to);
        while (!matches(second, middle, to)) {
            middle = isShortest ? ends.nextSetBit(middle + 1) : ends.previousSetBit(middle - 1);
        }
        return middle;
    }
}
