package io.millrace.app.sqltest.syntax;

import java.util.List;

/**
 * A named test.
 *
 * @param place its {@code TEST} statement
 * @param steps the setup of its file, then its own; at least one is an expectation
 */
public record TestCase(String name, Place place, List<Step> steps) {
    /** The name of the file that holds the test. */
    public String file() {
        return place.statement().file().name();
    }
}
