package io.millrace.app.sqltest;

import io.millrace.app.sqltest.syntax.TestCase;
import io.millrace.dataflow.Connectors;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.SqlError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The planned pipelines of a project, ready for tests. Each is compiled when a test first needs it. Not thread-safe. */
public final class TestProject {
    private final List<PipelineTables> pipelines = new ArrayList<>();
    private final Map<PipelineTables, CompiledPipeline> compiled = new HashMap<>();
    private final Connectors connectors;

    /**
     * @param plans by the name of the pipeline
     * @param connectors the real ones, for options and formats; nothing is opened with them
     * @param userClasses finds the user's functions
     */
    public TestProject(Map<String, PlannedScript> plans, Connectors connectors, ClassLoader userClasses) {
        this.connectors = connectors;
        plans.forEach((name, script) -> pipelines.add(new PipelineTables(name, script, userClasses)));
    }

    /**
     * Resolves the names of a test and converts its values, without running it.
     *
     * @throws SqlError at the first step that does not fit the project
     */
    public BoundTest bind(TestCase test) {
        return new TestBinder(this, test).bind();
    }

    List<PipelineTables> pipelines() {
        return pipelines;
    }

    Connectors connectors() {
        return connectors;
    }

    boolean isView(String name) {
        return pipelines.stream()
                .flatMap(pipeline -> pipeline.script().tables().stream())
                .filter(PlannedTable::isView)
                .anyMatch(view -> view.name().equals(name));
    }

    CompiledPipeline compile(PipelineTables pipeline) {
        return compiled.computeIfAbsent(pipeline, tables -> new CompiledPipeline(tables, connectors));
    }
}
