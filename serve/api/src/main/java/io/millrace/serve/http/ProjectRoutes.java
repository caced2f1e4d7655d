package io.millrace.serve.http;

import io.javalin.http.Context;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.serve.project.Dashboard;
import io.millrace.serve.project.DashboardFolder;
import io.millrace.serve.project.ProjectOutline;
import io.millrace.serve.project.ShownProject;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The project's graph and its dashboards. The page runs a dashboard's queries through {@link SqlRoutes}, with the viewer's rights. */
final class ProjectRoutes {
    private final Supplier<ShownProject> project;
    private final TopicRights rights;

    /** @param operator whether the caller gets the SQL, and may ask for a plan */
    record Graph(List<ProjectOutline.Node> nodes, List<ProjectOutline.Edge> edges, boolean operator) {}

    /** @param readOnly why the caller may not add panels; null if they may */
    record DashboardList(
            List<Dashboard> dashboards, @Nullable String readOnly) {}

    ProjectRoutes(Supplier<ShownProject> project, TopicRights rights) {
        this.project = project;
        this.rights = rights;
    }

    List<Route> routes() {
        return List.of(
                Route.get("/api/project", this::graph),
                Route.get("/api/dashboards", this::dashboards),
                Route.post("/api/dashboards/{name}/panels", this::addPanel));
    }

    /** SQL can hold addresses and keys that masking does not recognize, so it is for operators. */
    private void graph(Context context) {
        boolean isOperator = isOperator(context);
        boolean hasViews = "true".equals(context.queryParam("views"));
        ProjectOutline whole = rights.hiddenFrom(rights.of(context))
                .removeFrom(project.get().outline().get());
        // The page asks every second, and the graph of a large project has hundreds of kilobytes.
        String tag = '"' + Integer.toHexString(Objects.hash(whole, isOperator, hasViews)) + '"';
        context.header("ETag", tag).header("Cache-Control", "no-store");
        if (tag.equals(context.header("If-None-Match"))) {
            context.status(304);
            return;
        }
        ProjectOutline outline = hasViews ? whole : whole.withoutViews();
        JsonResponses.answer(
                context,
                new Graph((isOperator ? outline : outline.withoutStatements()).nodes(), outline.edges(), isOperator));
    }

    private void dashboards(Context context) {
        DashboardFolder folder = project.get().dashboards();
        DashboardList all = new DashboardList(folder == null ? List.of() : folder.list(), readOnly(context));
        JsonResponses.answer(context, rights.withholdNames(rights.of(context), all));
    }

    private void addPanel(Context context) throws IOException {
        String refusal = readOnly(context);
        if (refusal != null) {
            throw new ApiException(403, "not_allowed", refusal, "Edit the file in the project's dashboards folder.");
        }
        Map<String, Object> panel = panel(Arguments.ofBody(context, "title", "type", "x", "y", "series", "sql"));
        try {
            DashboardFolder folder = Objects.requireNonNull(project.get().dashboards());
            JsonResponses.answer(context, folder.add(context.pathParam("name"), panel));
        } catch (MillraceException e) {
            boolean isOfRequest = e.code() == ErrorCode.OPTION;
            throw new ApiException(
                    isOfRequest ? 400 : 409,
                    isOfRequest ? "bad_request" : "not_possible",
                    String.valueOf(e.getMessage()),
                    Objects.requireNonNullElse(e.hint(), ""));
        }
    }

    private static Map<String, Object> panel(Arguments body) {
        Map<String, Object> panel = new LinkedHashMap<>();
        for (String key : List.of("title", "type", "x", "y", "series", "sql")) {
            String value = key.equals("sql") ? body.longText(key) : body.text(key);
            if (value != null) {
                panel.put(key, value);
            }
        }
        return panel;
    }

    private boolean isOperator(Context context) {
        return rights.of(context).isOperator() && ControlGuard.allows(context);
    }

    /** The same rule as for CREATE MATERIALIZED VIEW on the SQL port, and without a login only from this machine. */
    private @Nullable String readOnly(Context context) {
        ShownProject.Writers writers = project.get().writers();
        if (writers == ShownProject.Writers.NOBODY) {
            return "Only 'millrace up' saves dashboards.";
        } else if (Caller.of(context).user() == null && writers == ShownProject.Writers.OPERATORS) {
            return "Saving changes the project's files, which needs a login with the role operate, or 'millrace up --allow-ddl'.";
        }
        return isOperator(context)
                ? null
                : "Saving changes the project's files, which needs the role operate or, without a login, a client on the server's machine.";
    }
}
