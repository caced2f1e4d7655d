package io.millrace.app.sqltest;

import io.millrace.app.check.Diagnostic;
import io.millrace.app.check.Workspace;
import io.millrace.app.sqltest.syntax.TestCase;
import io.millrace.app.sqltest.syntax.TestFile;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.catalog.ProjectFiles;
import io.millrace.planner.text.SqlError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The tests of a project: the SQL files in its folder {@code tests} and below. */
public final class TestSuite {
    private final List<TestCase> tests = new ArrayList<>();
    private final Set<Diagnostic> errors = new LinkedHashSet<>();

    /** @param filter selects the tests whose name or file contains it, in upper or lower case */
    public TestSuite(Workspace workspace, Path project, Map<String, String> variables, String filter) {
        String wanted = filter.toLowerCase(Locale.ROOT);
        Path folder = workspace.resolve(project);
        for (Path found : files(folder.resolve(ProjectFiles.TESTS))) {
            Path path = project.resolve(folder.relativize(found));
            try {
                TestFile file = TestFile.parse(workspace.read(path.normalize()), variables);
                file.errors().forEach(error -> errors.add(Diagnostic.error(error)));
                String fileName = ProjectFiles.relative(project, path);
                file.tests().stream()
                        .filter(test -> Stream.of(test.name(), fileName)
                                .anyMatch(name -> name.toLowerCase(Locale.ROOT).contains(wanted)))
                        .forEach(tests::add);
            } catch (MillraceException e) {
                errors.add(
                        Diagnostic.error(e, Diagnostic.startOf(path.normalize().toString())));
            }
        }
    }

    private static List<Path> files(Path folder) {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> all = Files.walk(folder, FileVisitOption.FOLLOW_LINKS)) {
            return all.filter(file -> file.toString().endsWith(ProjectFiles.ENDING) && !Files.isDirectory(file))
                    .filter(file -> !("/" + ProjectFiles.relative(folder, file)).contains("/."))
                    .sorted()
                    .toList();
        } catch (IOException | UncheckedIOException e) {
            throw new MillraceException(ErrorCode.IO, "Folder " + folder + " cannot be read: " + e, null, e);
        }
    }

    /** Whether it has neither a test nor an error. */
    public boolean isEmpty() {
        return tests.isEmpty() && errors.isEmpty();
    }

    /** Returns the tests that fit the project, and adds an error for each of the others. */
    public List<BoundTest> bind(TestProject project) {
        List<BoundTest> bound = new ArrayList<>();
        for (TestCase test : tests) {
            try {
                bound.add(project.bind(test));
            } catch (SqlError e) {
                errors.add(Diagnostic.error(e));
            }
        }
        return bound;
    }

    public List<Diagnostic> errors() {
        return errors.stream().sorted(Diagnostic.ORDER).toList();
    }
}
