package io.millrace.app.sqltest;

import io.millrace.app.sqltest.syntax.TestCase;
import java.time.Duration;
import java.util.List;

/** How a test went; it has passed if there is no failure. */
public record TestResult(TestCase test, List<Failure> failures, Duration duration) {}
