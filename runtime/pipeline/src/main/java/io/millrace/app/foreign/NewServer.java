package io.millrace.app.foreign;

import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.connect.feed.ForeignSchema;
import io.millrace.connect.feed.SchemaSource;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NearestName;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Clause;
import io.millrace.planner.text.Directive;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The server of a new project, from a URL. */
public final class NewServer {
    private final Map<String, String> options;
    private final String variable;
    private final PipelineRuntime runtime;

    public NewServer(String url, PipelineRuntime runtime) {
        this.runtime = runtime;
        this.options = ForeignServer.optionsOf(url, runtime.connectors());
        this.variable = ForeignServer.source(options, runtime.connectors()).passwordVariable();
    }

    public SchemaSource.Inspector connect() {
        return ForeignServer.connect(options, runtime);
    }

    /** The environment variable that the project takes its password from; empty if the database has asked for none. */
    public Optional<String> passwordVariable() {
        return options.getOrDefault(ForeignServer.PASSWORD, "").isEmpty() ? Optional.empty() : Optional.of(variable);
    }

    /**
     * Decides what is imported.
     *
     * @param schemas empty for all
     * @param tables each with its schema or without; empty for all
     */
    public ForeignServer importing(SchemaSource.Inspector database, List<String> schemas, List<String> tables) {
        String name = options.getOrDefault("database-name", "")
                .toLowerCase(Locale.ROOT)
                .replaceAll("\\W", "_")
                .replaceFirst("^(?=\\d|pg_)", "db_");
        Map<String, String> usual = database.schemas();
        Map<String, String> chosen = new TreeMap<>(schemas.isEmpty() ? usual : Map.of());
        schemas.forEach(schema -> chosen.put(schema, usual.getOrDefault(schema, schema)));
        List<ForeignSchema.Table> all = database.describe(chosen).tables();
        requireAll(
                "schema",
                schemas,
                Stream.concat(usual.keySet().stream(), all.stream().map(ForeignSchema.Table::schema))
                        .toList());
        requireAll("table", tables, all.stream().flatMap(NewServer::names).toList());
        List<Directive.ImportSchema> imports = new ArrayList<>();
        chosen.forEach((remote, into) -> {
            List<String> listed = all.stream()
                    .filter(table ->
                            table.schema().equals(remote) && names(table).anyMatch(tables::contains))
                    .map(ForeignSchema.Table::name)
                    .toList();
            if (tables.isEmpty() || !listed.isEmpty()) {
                imports.add(new Directive.ImportSchema(
                        remote, !listed.isEmpty(), listed, name, into.replaceAll("[^\\w-]|^(?=[\\d-])", "_")));
            }
        });
        if (all.isEmpty()) {
            throw new MillraceException(
                    ErrorCode.NOT_FOUND,
                    "The database has no table that this user can see",
                    "Check its name, and the user's privileges.",
                    null);
        }
        return new ForeignServer(name, options, imports, Set.of());
    }

    private static Stream<String> names(ForeignSchema.Table table) {
        return Stream.of(table.name(), table.schema() + "." + table.name());
    }

    private static void requireAll(String kind, List<String> wanted, List<String> existing) {
        for (String name : wanted) {
            if (!existing.contains(name)) {
                throw new MillraceException(
                        ErrorCode.USAGE,
                        "The database has no " + kind + " '" + name + "' to import",
                        NearestName.hint(name, existing, "Check its name."),
                        null);
            }
        }
    }

    /** The statements that declare the server and its imports. They never have the password itself. */
    public String declaration(ForeignServer server) {
        StringJoiner text =
                new StringJoiner(",\n  ", "CREATE SERVER " + Clause.quoted(server.name()) + " WITH (\n  ", "\n);\n\n");
        options.forEach((key, value) -> text.add(key + " = "
                + Token.literal(
                        key.equals(ForeignServer.PASSWORD)
                                ? passwordVariable()
                                        .map(name -> "${env:" + name + "}")
                                        .orElse("")
                                : SchemaFile.escaped(value))));
        return text + "-- The tables are stored in " + server.file() + ". One is copied only while a view reads it.\n"
                + SchemaFile.escaped(
                        server.imports().stream().map(NewServer::statement).collect(Collectors.joining()));
    }

    private static String statement(Directive.ImportSchema schema) {
        String limit = schema.isLimited()
                ? schema.listed().stream().map(Clause::quoted).collect(Collectors.joining(", ", " LIMIT TO (", ")"))
                : "";
        return "IMPORT FOREIGN SCHEMA " + Clause.quoted(schema.remote()) + limit + " FROM SERVER "
                + Clause.quoted(schema.server()) + " INTO " + Clause.quoted(schema.into()) + ";\n";
    }
}
