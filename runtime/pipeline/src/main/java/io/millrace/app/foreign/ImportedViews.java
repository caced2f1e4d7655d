package io.millrace.app.foreign;

import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.base.SearchPath;
import io.millrace.connect.feed.ForeignSchema.View;
import io.millrace.connect.feed.SchemaSource;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds the views of a project that are still those of its databases. It asks each database once. Not thread-safe. */
public final class ImportedViews {
    private final ProjectCatalog catalog;
    private final PipelineRuntime runtime;

    /** By server, and by the names that they have in a project. */
    private final Map<String, Map<String, View>> views = new HashMap<>();

    public ImportedViews(ProjectCatalog catalog, PipelineRuntime runtime) {
        this.catalog = catalog;
        this.runtime = runtime;
    }

    /**
     * The database's query of a view. Empty unless the project has the same text for it and for all views that it reads, and has imported all
     * its tables. It must not read a materialized view, whose rows are those of its last refresh.
     */
    public Optional<String> queryOf(String name) {
        for (ForeignServer server : ForeignServer.of(catalog)) {
            Map<String, View> ofServer = views.computeIfAbsent(server.name(), first -> read(server));
            View view = ofServer.get(name);
            if (view != null && isUnchanged(name, server, ofServer, new HashSet<>())) {
                return Optional.of(view.query());
            }
        }
        return Optional.empty();
    }

    private Map<String, View> read(ForeignServer server) {
        Map<String, View> found = new HashMap<>();
        try (SchemaSource.Inspector database = server.connect(runtime)) {
            database.views().views().forEach(view -> found.put(SearchPath.qualified(view.schema(), view.name()), view));
        } catch (MillraceException e) {
            if (e.code() != ErrorCode.USAGE) { // only PostgreSQL's views can be imported
                throw e;
            }
        }
        return found;
    }

    private boolean isUnchanged(String name, ForeignServer server, Map<String, View> ofServer, Set<String> seen) {
        ProjectFile file = catalog.definitions().relations().stream()
                .filter(each -> each.isInUse() && each.place().name().text().equals(name))
                .map(catalog::fileOf)
                .findFirst()
                .orElse(null);
        View view = ofServer.get(name);
        if (file == null || view == null) {
            return file != null && file.path().equals(server.file());
        }
        String statement =
                SchemaFile.escaped("VIEW " + SchemaFile.name(view.schema(), view.name()) + " AS " + view.query());
        return (seen.isEmpty() || !view.isMaterialized())
                && words(file.source().text()).contains(words(statement))
                && view.reads().stream()
                        .map(input -> input.replaceFirst("^public\\.", ""))
                        .allMatch(input -> !seen.add(input) || isUnchanged(input, server, ofServer, seen));
    }

    private static String words(String sql) {
        return sql.replaceAll("\\s+", " ");
    }
}
