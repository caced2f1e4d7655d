package io.millrace.data;

import java.util.Collection;
import java.util.Locale;
import java.util.Optional;
import org.apache.commons.text.similarity.DamerauLevenshteinDistance;

/** The valid name that a wrong one was probably meant to be, by edit distance without regard to case. */
public final class NearestName {
    private static final int MAX_NAMES_LISTED = 12;

    /** Swapping two neighbors is one edit. */
    private static final DamerauLevenshteinDistance DISTANCE = new DamerauLevenshteinDistance();

    private NearestName() {}

    /** The hint for an unknown name: the nearest name, or all names if there are few, or else {@code fallback}. */
    public static String hint(String wrong, Collection<String> valid, String fallback) {
        Optional<String> nearest = of(wrong, valid);
        if (nearest.isPresent()) {
            return "Did you mean '" + nearest.get() + "'?";
        }
        boolean isListed = !valid.isEmpty() && valid.size() <= MAX_NAMES_LISTED;
        return isListed ? "There are: " + String.join(", ", valid) + "." : fallback;
    }

    /** {@code Did you mean 'name'?}, led by a space to follow another sentence; empty where no name is near. */
    public static String sentence(String wrong, Collection<String> valid) {
        return of(wrong, valid).map(name -> " Did you mean '" + name + "'?").orElse("");
    }

    /**
     * The nearest of the valid names within a third of the letters (one at least); of equally near ones the first in the
     * alphabet, so that a message is the same on every run.
     */
    public static Optional<String> of(String wrong, Collection<String> valid) {
        String lower = wrong.toLowerCase(Locale.ROOT);
        String nearest = null;
        int smallest = Math.max(1, (lower.length() + 1) / 3) + 1;
        for (String candidate : valid) {
            int distance = DISTANCE.apply(lower, candidate.toLowerCase(Locale.ROOT));
            if (distance < smallest || (nearest != null && distance == smallest && candidate.compareTo(nearest) < 0)) {
                nearest = candidate;
                smallest = distance;
            }
        }
        return Optional.ofNullable(nearest);
    }
}
