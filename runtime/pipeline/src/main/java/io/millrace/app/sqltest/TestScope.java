package io.millrace.app.sqltest;

import io.millrace.app.sqltest.syntax.Name;
import io.millrace.app.sqltest.syntax.Step;
import io.millrace.app.sqltest.syntax.TestCase;
import io.millrace.data.NearestName;
import io.millrace.planner.text.SqlError;
import io.millrace.serve.table.TableDescriptor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The part of a project that one test runs: the pipelines that its expected tables depend on. A table that the test writes to is
 * replaced, so nothing depends on the pipeline that would fill it.
 */
final class TestScope {
    private final TestProject project;
    /** The locations of the tables and models that the test writes to. */
    private final Set<String> replaced = new HashSet<>();

    private final Set<PipelineTables> visited = new HashSet<>();
    private final List<PipelineTables> ordered = new ArrayList<>();

    /** By name, the tables that a user or token reads, itself or through a policy. */
    private final Map<String, TableSchema> ofReaders = new HashMap<>();

    /** By name, those of them that the test writes to. */
    private final Map<String, InputTable> given = new HashMap<>();

    TestScope(TestProject project, TestCase test, Set<Step> readByOthers) {
        this.project = project;
        List<Name> written = test.steps().stream()
                .filter(Step.Write.class::isInstance)
                .map(step -> ((Step.Write) step).table())
                .toList();
        for (Step step : test.steps()) {
            if (step instanceof Step.ExpectRows expect && readByOthers.contains(step)) {
                project.rules().involvedIn(expect.table()).forEach(table -> addOfReader(table, written));
            }
        }
        written.stream()
                .filter(name -> !given.containsKey(name.text()))
                .forEach(name -> inputs(name).forEach(table -> replaced.add(table.location())));
        ofReaders.values().stream()
                .filter(table -> !isReplaced(table))
                .forEach(table -> includeWriters(table.location()));
        for (Step step : test.steps()) {
            if (step instanceof Step.ExpectRows expect
                    && !ofReaders.containsKey(expect.table().text())) {
                includeWriters(output(expect.table()).location());
            }
        }
        if (ordered.isEmpty() && ofReaders.isEmpty()) {
            includeDownstream(replaced);
        }
        // Rows that no expected table depends on are still checked, and can still be dead letters.
        for (Name name : written) {
            if (!given.containsKey(name.text()) && ordered.stream().noneMatch(pipeline -> reads(pipeline, name))) {
                project.pipelines().stream()
                        .filter(pipeline -> reads(pipeline, name))
                        .forEach(this::include);
            }
        }
    }

    private void addOfReader(TableDescriptor table, List<Name> written) {
        TableSchema stored = ServedRules.schemaOf(table);
        if (written.stream().anyMatch(name -> name.text().equals(table.name()))) {
            replaced.add(stored.location());
            given.computeIfAbsent(table.name(), name -> new InputTable(stored));
            ofReaders.put(table.name(), stored);
        } else {
            ofReaders.put(
                    table.name(),
                    project.pipelines().stream()
                            .flatMap(pipeline -> pipeline.writes().stream())
                            .filter(each -> each.location().equals(stored.location()) && each.isNamed(table.name()))
                            .findFirst()
                            .orElse(stored));
        }
    }

    /** The table that a user or token reads, and then those that its policies read. */
    List<TableSchema> involvedIn(Name name) {
        return project.rules().involvedIn(name).stream()
                .map(table -> Objects.requireNonNull(ofReaders.get(table.name())))
                .toList();
    }

    ServedRules rules() {
        return project.rules();
    }

    boolean hasReaders() {
        return !ofReaders.isEmpty();
    }

    /** What takes the test's rows for the tables that users and tokens read. No pipeline scans these. */
    Collection<InputTable> givenToReaders() {
        return given.values();
    }

    /** The pipelines to run, each after those whose tables it reads. */
    List<PipelineTables> pipelines() {
        return ordered;
    }

    boolean isReplaced(TableSchema table) {
        return replaced.contains(table.location());
    }

    /** Whether a table gets its rows from a pipeline of this test. */
    boolean isComputed(TableSchema table) {
        return !isReplaced(table) && ordered.stream().anyMatch(pipeline -> isAt(pipeline.writes(), table.location()));
    }

    /** The table that an expectation names. */
    TableSchema output(Name name) {
        TableSchema ofReader = ofReaders.get(name.text());
        if (ofReader != null) {
            return ofReader;
        }
        List<TableSchema> found = named(name, PipelineTables::writes);
        if (found.isEmpty()) {
            throw unknown(name, "writes", PipelineTables::writes);
        } else if (found.stream().map(TableSchema::location).distinct().count() > 1) {
            throw name.place()
                    .error(
                            "Several pipelines write different tables named '" + name.text() + "'",
                            "Rename one of them.");
        } else if (isReplaced(found.get(0))) {
            throw name.place()
                    .error(
                            "This test writes to '" + name.text() + "', so the query of that table does not run",
                            "Expect a table that reads it, or insert into the tables that it reads.");
        }
        return found.get(0);
    }

    private List<TableSchema> inputs(Name name) {
        List<TableSchema> found = named(name, TestScope::inputsOf);
        if (found.isEmpty()) {
            throw unknown(name, "reads", TestScope::inputsOf);
        }
        return found;
    }

    private static Collection<TableSchema> inputsOf(PipelineTables pipeline) {
        return Stream.concat(pipeline.reads().stream(), pipeline.models().stream())
                .toList();
    }

    private static boolean reads(PipelineTables pipeline, Name name) {
        return inputsOf(pipeline).stream().anyMatch(table -> table.isNamed(name.text()));
    }

    private static boolean isAt(Collection<TableSchema> tables, String location) {
        return tables.stream().anyMatch(table -> table.location().equals(location));
    }

    private List<TableSchema> named(Name name, Function<PipelineTables, Collection<TableSchema>> tables) {
        return project.pipelines().stream()
                .flatMap(pipeline -> tables.apply(pipeline).stream())
                .filter(table -> table.isNamed(name.text()))
                .toList();
    }

    private SqlError unknown(Name name, String use, Function<PipelineTables, Collection<TableSchema>> tables) {
        List<String> known = project.pipelines().stream()
                .flatMap(pipeline -> tables.apply(pipeline).stream())
                .map(TableSchema::name)
                .distinct()
                .sorted()
                .toList();
        String hint = project.isView(name.text())
                ? "It is a view. Name a table, or make it a materialized view."
                : NearestName.hint(name.text(), known, "Check the spelling.");
        return name.place().error("No pipeline " + use + " a table '" + name.text() + "'", hint);
    }

    private void includeWriters(String location) {
        project.pipelines().stream()
                .filter(pipeline -> isAt(pipeline.writes(), location))
                .forEach(this::include);
    }

    private void include(PipelineTables pipeline) {
        if (visited.add(pipeline)) {
            pipeline.reads().stream()
                    .filter(table -> !isReplaced(table))
                    .forEach(table -> includeWriters(table.location()));
            ordered.add(pipeline);
        }
    }

    private void includeDownstream(Set<String> locations) {
        Set<String> reached = new HashSet<>(locations);
        int before = -1;
        while (reached.size() > before) {
            before = reached.size();
            for (PipelineTables pipeline : project.pipelines()) {
                if (inputsOf(pipeline).stream().anyMatch(table -> reached.contains(table.location()))) {
                    include(pipeline);
                    pipeline.writes().forEach(table -> reached.add(table.location()));
                }
            }
        }
    }
}
