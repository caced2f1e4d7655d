package io.millrace.planner.postgres.value;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Tells whether it can matter that a regular expression takes the first of its alternatives, and not the longest. */
final class Alternatives {
    private static final String SPECIAL = "\\[().*+?{^$";
    private static final String OPTIONAL = "*?{";

    private Alternatives() {}

    /** False if, in each group, an alternative begins differently from all later ones, or is a word that none of them can exceed. */
    static boolean mayOverlap(String pattern) {
        Deque<List<String>> groups = new ArrayDeque<>(List.of(new ArrayList<>()));
        Deque<Integer> starts = new ArrayDeque<>(List.of(0));
        for (int at = 0; at < pattern.length(); at++) {
            char next = pattern.charAt(at);
            if (next == '\\') {
                at++;
            } else if (next == '[') {
                at = Math.max(at, pattern.indexOf(']', at + 2));
            } else if (next == '(') {
                groups.push(new ArrayList<>());
                starts.push(at + (pattern.startsWith("?:", at + 1) ? 3 : 1));
            } else if (next == '|' || (next == ')' && groups.size() > 1)) {
                groups.element().add(pattern.substring(starts.pop(), at));
                if (next == '|') {
                    starts.push(at + 1);
                } else if (mayOverlap(groups.pop())) {
                    return true;
                }
            }
        }
        groups.element().add(pattern.substring(Math.min(starts.pop(), pattern.length())));
        return mayOverlap(groups.pop());
    }

    private static boolean mayOverlap(List<String> alternatives) {
        for (int i = 0; i < alternatives.size(); i++) {
            String start = literalStart(alternatives.get(i));
            for (String later : alternatives.subList(i + 1, alternatives.size())) {
                String other = literalStart(later);
                boolean isNeverLonger = other.equals(later) && start.startsWith(other);
                if (!isNeverLonger && (start.startsWith(other) || other.startsWith(start))) {
                    return true;
                }
            }
        }
        return false;
    }

    /** The characters with which each of its matches begins. */
    private static String literalStart(String alternative) {
        for (int at = 0; at < alternative.length(); at++) {
            char next = alternative.charAt(at);
            if (SPECIAL.indexOf(next) >= 0) {
                return alternative.substring(0, Math.max(0, OPTIONAL.indexOf(next) >= 0 ? at - 1 : at));
            }
        }
        return alternative;
    }
}
