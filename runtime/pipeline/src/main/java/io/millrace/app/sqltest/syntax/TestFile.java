package io.millrace.app.sqltest.syntax;

import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlPosition;
import io.millrace.planner.text.SqlStatement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A parsed test file. Each {@code TEST 'name'} begins a test; the steps before the first one are the setup of all.
 *
 * @param tests those that have no error
 * @param errors one for each statement or test that is wrong
 */
public record TestFile(List<TestCase> tests, List<SqlError> errors) {
    private static final String TEST_HINT = "Begin each test with TEST 'its name';";

    /** @param variables the values for {@code ${NAME}} */
    public static TestFile parse(SqlFile file, Map<String, String> variables) {
        List<SqlStatement> statements;
        try {
            statements = Script.split(file, variables);
        } catch (SqlError e) {
            return new TestFile(List.of(), List.of(e));
        }
        int first = nextTest(statements, 0);
        if (first == statements.size()) {
            SqlPosition start = new SqlPosition(file.name(), 0, 1, 1, 1);
            return new TestFile(List.of(), List.of(SqlError.at(file, start, "This file has no test", TEST_HINT)));
        }
        List<SqlError> errors = new ArrayList<>();
        List<Step> setup = steps(statements.subList(0, first), errors);
        setup.stream()
                .filter(Step.Expectation.class::isInstance)
                .forEach(step -> errors.add(step.place().error("This expectation belongs to no test", TEST_HINT)));
        boolean hasSetup = errors.isEmpty();
        List<TestCase> tests = new ArrayList<>();
        Set<String> names = new HashSet<>();
        for (int start = first; start < statements.size(); start = nextTest(statements, start + 1)) {
            int errorsBefore = errors.size();
            TestCase test = test(statements.subList(start, nextTest(statements, start + 1)), setup, errors);
            if (errors.size() == errorsBefore && !names.add(test.name())) {
                errors.add(test.place().error("An earlier test of this file has the same name", "Rename one."));
            }
            if (hasSetup && errors.size() == errorsBefore) {
                tests.add(test);
            }
        }
        return new TestFile(tests, errors);
    }

    private static int nextTest(List<SqlStatement> statements, int from) {
        int index = from;
        while (index < statements.size()
                && !statements.get(index).tokens().get(0).is("TEST")) {
            index++;
        }
        return index;
    }

    private static TestCase test(List<SqlStatement> statements, List<Step> setup, List<SqlError> errors) {
        int errorsBefore = errors.size();
        Place place = new Place(statements.get(0), statements.get(0).tokens().get(0));
        String name = "";
        try {
            name = StepParser.testName(statements.get(0));
        } catch (SqlError e) {
            errors.add(e);
        }
        List<Step> steps = new ArrayList<>(setup);
        steps.addAll(steps(statements.subList(1, statements.size()), errors));
        if (errors.size() == errorsBefore && steps.stream().noneMatch(Step.Expectation.class::isInstance)) {
            errors.add(place.error(
                    "Test '" + name + "' expects nothing",
                    "Add EXPECT table; and let 'millrace test --record' fill in its rows."));
        }
        return new TestCase(name, place, steps);
    }

    private static List<Step> steps(List<SqlStatement> statements, List<SqlError> errors) {
        List<Step> steps = new ArrayList<>();
        for (SqlStatement statement : statements) {
            try {
                steps.add(StepParser.parse(statement));
            } catch (SqlError e) {
                errors.add(e);
            }
        }
        return steps;
    }
}
