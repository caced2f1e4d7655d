package io.millrace.app.sqltest;

import io.millrace.app.check.OfflineProject;
import io.millrace.app.sqltest.syntax.TestCase;
import io.millrace.dataflow.Connectors;
import io.millrace.planner.ReadDefinitions;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.SqlError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The planned pipelines of a project, ready for tests. Each is compiled when a test first needs it. Not thread-safe. */
public final class TestProject {
    private final List<PipelineTables> pipelines = new ArrayList<>();
    private final Map<PipelineTables, CompiledPipeline> compiled = new HashMap<>();
    private final Connectors connectors;
    private final OfflineProject project;
    private @Nullable ServedRules rules;

    /**
     * @param project is planned
     * @param connectors the real ones, for options and formats; nothing is opened with them
     * @param userClasses finds the user's functions
     */
    public TestProject(OfflineProject project, Connectors connectors, ClassLoader userClasses) {
        this.project = project;
        this.connectors = connectors;
        project.plans().forEach((name, script) -> pipelines.add(new PipelineTables(name, script, userClasses)));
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

    ReadDefinitions definitions() {
        return project.readPolicies().definitions();
    }

    ServedRules rules() {
        if (rules == null) {
            rules = new ServedRules(project.servedTables(), project.readPolicies());
        }
        return rules;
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
