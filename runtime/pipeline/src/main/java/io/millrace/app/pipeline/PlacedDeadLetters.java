package io.millrace.app.pipeline;

import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.DeadLetters;
import io.millrace.planner.text.ExpressionPlaces;
import io.millrace.planner.text.SqlFile;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Adds to the reason of a dead letter where in the SQL the expression stands that failed for it. */
final class PlacedDeadLetters implements DeadLetters {
    private static final String FAILED = " failed: ";

    private final DeadLetters letters;
    private final ExpressionPlaces places;
    /** By expression, of which a script has few. */
    private final Map<String, String> found = new HashMap<>();

    PlacedDeadLetters(DeadLetters letters, List<SqlFile> files) {
        this.letters = letters;
        this.places = new ExpressionPlaces(files);
    }

    @Override
    public void accept(List<DeadLetter> added) throws Exception {
        letters.accept(added.stream().map(this::placed).toList());
    }

    private DeadLetter placed(DeadLetter letter) {
        int end = letter.reason().indexOf(FAILED);
        String place = end < 0 ? "" : found.computeIfAbsent(letter.reason().substring(0, end), this::place);
        return place.isEmpty() ? letter : letter.withReason(letter.reason() + place);
    }

    private String place(String expression) {
        return places.find(expression).map(position -> " (" + position + ")").orElse("");
    }

    @Override
    public void close() {
        letters.close();
    }
}
