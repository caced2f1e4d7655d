package io.millrace.app.foreign;

import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.base.SearchPath;
import io.millrace.connect.Connector;
import io.millrace.connect.ConnectorRegistry;
import io.millrace.connect.OptionalLibraries;
import io.millrace.connect.feed.ForeignSchema;
import io.millrace.connect.feed.SchemaSource;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.Secrets;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.text.Directive;
import io.millrace.planner.text.StatementNames;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.flink.util.TemporaryClassLoaderContext;

/**
 * A server of a project, and what is imported from it.
 *
 * @param options with references in place of secrets
 * @param taken the names that the project defines outside the server's {@link #file}
 */
public record ForeignServer(
        String name,
        Map<String, String> options,
        List<Directive.ImportSchema> imports,
        Set<StatementNames.Name> taken) {
    static final String CONNECTOR = "connector";
    static final String PASSWORD = "password";

    /** The servers that a project imports from. */
    public static List<ForeignServer> of(ProjectCatalog catalog) {
        Map<String, List<Directive.ImportSchema>> byServer = new TreeMap<>();
        catalog.imports()
                .values()
                .forEach(each -> byServer.computeIfAbsent(each.server(), name -> new ArrayList<>())
                        .add(each));
        return byServer.entrySet().stream()
                .map(server -> new ForeignServer(
                        server.getKey(),
                        catalog.names().servers().getOrDefault(server.getKey(), Map.of()),
                        server.getValue(),
                        catalog.definedOutside(server.getValue().get(0).file())))
                .toList();
    }

    /** The options for a URL. Without a password, they refer to the variable of the database's own clients if that is set. */
    public static Map<String, String> optionsOf(String url, ConnectorRegistry connectors) {
        try {
            for (Connector connector : connectors.all()) {
                Map<String, String> found = connector instanceof SchemaSource source
                        ? source.serverOptions(new URI(url)).orElse(null)
                        : null;
                if (found != null) {
                    Map<String, String> options = new LinkedHashMap<>(found);
                    String variable = ((SchemaSource) connector).passwordVariable();
                    options.putIfAbsent(PASSWORD, System.getenv(variable) == null ? "" : "${env:" + variable + "}");
                    return options;
                }
            }
        } catch (URISyntaxException e) {
            // Its message would show the password.
        }
        throw new MillraceException(
                ErrorCode.USAGE,
                "This is not the URL of a database that Millrace can read",
                "Write postgresql://USER@HOST:PORT/DATABASE, or the same with mysql or mariadb. Percent-encode special characters.",
                null);
    }

    static SchemaSource source(Map<String, String> options, ConnectorRegistry connectors) {
        String identifier = options.getOrDefault(CONNECTOR, "");
        OptionalLibraries.ofThisProcess().check(identifier, "of a server");
        if (connectors.find(identifier) instanceof SchemaSource source) {
            return source;
        }
        throw new MillraceException(
                ErrorCode.OPTION,
                "Connector '" + identifier + "' cannot import a schema",
                "Declare its tables with CREATE TABLE.",
                null);
    }

    @SuppressWarnings("try")
    static SchemaSource.Inspector connect(Map<String, String> options, PipelineRuntime runtime) {
        // MySQL's driver is among the user's jars.
        try (TemporaryClassLoaderContext unused = TemporaryClassLoaderContext.of(runtime.userClasses())) {
            return source(options, runtime.connectors()).connect(Secrets.resolve(options));
        }
    }

    public SchemaSource.Inspector connect(PipelineRuntime runtime) {
        return connect(options, runtime);
    }

    /** The path in the project where its tables are stored. */
    public String file() {
        return imports.get(0).file();
    }

    /**
     * The tables that are imported.
     *
     * @throws MillraceException if there are none, as while the database is being restored
     */
    public ForeignSchema describe(SchemaSource.Inspector database) {
        Map<String, String> schemas = new TreeMap<>();
        imports.forEach(each -> schemas.putIfAbsent(each.remote(), each.into()));
        ForeignSchema all = database.describe(schemas);
        List<ForeignSchema.Table> tables = all.tables().stream()
                .filter(table -> !targets(table.schema(), table.name()).isEmpty())
                .toList();
        if (tables.isEmpty()) {
            throw new MillraceException(
                    ErrorCode.NOT_FOUND,
                    "Server '" + name + "' has no table to import in " + String.join(", ", schemas.keySet()),
                    "Check the names in IMPORT FOREIGN SCHEMA, and the user's privileges.",
                    null);
        }
        return new ForeignSchema(all.types(), tables);
    }

    boolean defines(StatementNames.Kind kind, String schema, String name) {
        return taken.contains(StatementNames.Name.of(kind, SearchPath.qualified(schema, name)));
    }

    /** The schemas of the project that get a table of the database. */
    List<String> targets(String schema, String table) {
        return imports.stream()
                .filter(each -> each.remote().equals(schema) && each.includes(table))
                .map(Directive.ImportSchema::into)
                .distinct()
                .toList();
    }
}
