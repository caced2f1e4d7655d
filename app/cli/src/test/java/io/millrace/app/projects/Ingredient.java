package io.millrace.app.projects;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/** What a life of {@link RandomRefactoringsTest} can be made of. The property {@code oracle.kinds} selects among these. */
enum Ingredient {
    // Sources. Every life can have plain topics.
    PATTERN,
    COMPACTED_TOPIC,
    FOLDER,
    SLOW_JDBC,

    // Circumstances of a step.
    /** Before it, a source loses events that have been read. */
    EXPIRY,
    /** The files change while the server is stopped. */
    STOPPED,

    // Steps.
    /** Another query over the same tables. */
    EDIT,
    /** Another query over any tables. */
    EDIT_INPUTS,
    RENAME_VIEW,
    /** Renames any subset of the tables in one edit. */
    RENAME_VIEWS,
    RENAME_COLUMN,
    RENAME_FILE,
    /** Moves a statement to another file, splits a file, or joins two. */
    MOVE,
    /** Removes a file, and restores it. */
    FILE_AWAY,
    ADD_LAYER,
    REMOVE_LAYER,
    RESET,
    /** An edit that is rolled back, and stays in its file. */
    ROLLBACK,
    REWIND;

    /** Those that need no database server. */
    private static final Set<Ingredient> DEFAULT = EnumSet.complementOf(EnumSet.of(SLOW_JDBC));

    boolean isStep() {
        return compareTo(EDIT) >= 0;
    }

    /** @param list such as {@code all}, {@code edit,expiry}, {@code default,move} or {@code all,-slow-jdbc} */
    static Set<Ingredient> parse(String list) {
        Set<Ingredient> chosen = EnumSet.noneOf(Ingredient.class);
        for (String word : list.toUpperCase(Locale.ROOT).split(",", -1)) {
            if (word.equals("ALL")) {
                chosen.addAll(EnumSet.allOf(Ingredient.class));
            } else if (word.equals("DEFAULT")) {
                chosen.addAll(DEFAULT);
            } else if (word.startsWith("-")) {
                chosen.remove(valueOf(word.substring(1).replace('-', '_')));
            } else {
                chosen.add(valueOf(word.replace('-', '_')));
            }
        }
        if (chosen.stream().noneMatch(Ingredient::isStep)) {
            throw new IllegalArgumentException("oracle.kinds names no kind of step: " + list);
        }
        return chosen;
    }
}
