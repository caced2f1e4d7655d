package io.millrace.app.foreign;

import io.millrace.app.check.Diagnostic;
import io.millrace.base.RowId;
import io.millrace.base.SearchPath;
import io.millrace.connect.feed.ForeignSchema;
import io.millrace.connect.kafka.FedOptions;
import io.millrace.kafka.InternalTopics;
import io.millrace.planner.PlannerOptions;
import io.millrace.planner.SqlSession;
import io.millrace.planner.names.ProjectNames;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Clause;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementNames;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes the tables of a server as a SQL file of the project, with a line for each column so that a migration is a small difference. */
public final class SchemaFile {
    static final String DIALECT = "SET '" + SqlDialect.KEY + "' = 'postgres';\n";

    private static final String INDENT = "  ";

    private final ForeignServer server;
    private final ForeignSchema schema;
    private final PlannerOptions options;
    private final Set<String> topics = new HashSet<>();
    private @Nullable SqlSession session;
    private int trials;

    private SchemaFile(ForeignServer server, ForeignSchema schema, PlannerOptions options) {
        this.server = server;
        this.schema = schema;
        this.options = options;
    }

    /** It loads the planner only if there are generated columns. */
    public static String text(ForeignServer server, ForeignSchema schema, PlannerOptions options) {
        return escaped(new SchemaFile(server, schema, options).write());
    }

    /** Text of the database is never a variable or a secret. */
    static String escaped(String sql) {
        return sql.replace("${", "$${");
    }

    static String name(String schema, String name) {
        return (schema.equals(SearchPath.PUBLIC) ? "" : Clause.quoted(schema) + ".") + Clause.quoted(name);
    }

    private String write() {
        StringBuilder text = new StringBuilder("-- The tables of server " + server.name()
                + ". Commit this file, and do not edit it: 'millrace up' and 'millrace import' rewrite it.\n" + DIALECT
                + "\n");
        for (SqlStatement statement : definitions()) {
            if (StatementNames.subject(statement)
                    .filter(type -> server.taken().contains(type.name()))
                    .isEmpty()) {
                text.append(statement.text()).append(";\n");
            }
        }
        for (ForeignSchema.Table table : schema.tables()) {
            for (String into : server.targets(table.schema(), table.name())) {
                boolean isTaken = server.taken()
                        .contains(new StatementNames.Name(
                                StatementNames.Kind.RELATION, SearchPath.qualified(into, table.name())));
                text.append('\n')
                        .append(
                                isTaken
                                        ? comment(name(into, table.name())
                                                + " is left out, because another file defines that name.")
                                        : table(table, into));
            }
        }
        return text.toString();
    }

    private List<SqlStatement> definitions() {
        Stream<String> schemas = schema.types().stream()
                .map(ForeignSchema.Type::schema)
                .distinct()
                .filter(name -> !name.equals(SearchPath.PUBLIC))
                .map(name -> "CREATE SCHEMA IF NOT EXISTS " + Clause.quoted(name));
        return parse(Stream.concat(schemas, schema.types().stream().map(ForeignSchema.Type::statement))
                .collect(Collectors.joining(";\n")));
    }

    private List<SqlStatement> parse(String sql) {
        return Script.read(List.of(new SqlFile(server.file(), escaped(sql))), SqlDialect.POSTGRES.asVariables())
                .statements();
    }

    private String table(ForeignSchema.Table table, String into) {
        StringBuilder text = new StringBuilder("CREATE TABLE " + name(into, table.name()) + " (\n");
        for (ForeignSchema.Column column : table.columns()) {
            String obstacle = column.generated() == null ? null : whyNotComputed(table, column);
            text.append(INDENT)
                    .append(
                            obstacle == null
                                    ? column(column) + ",\n"
                                    : comment(Clause.quoted(column.name())
                                            + " is left out, because it is generated and cannot be computed here: "
                                            + obstacle));
        }
        text.append(INDENT)
                .append(
                        table.key().isEmpty()
                                ? Clause.quoted(RowId.COLUMN) + " text PRIMARY KEY"
                                : table.key().stream()
                                        .map(Clause::quoted)
                                        .collect(Collectors.joining(", ", "PRIMARY KEY (", ")")));
        text.append("\n) WITH (" + ProjectNames.SERVER + " = ").append(Token.literal(server.name()));
        Map<String, String> own = new TreeMap<>(table.options());
        own.entrySet()
                .removeIf(option -> option.getValue().equals(server.options().get(option.getKey())));
        topic(SearchPath.qualified(into, table.name())).ifPresent(topic -> own.put(FedOptions.TOPIC.key(), topic));
        own.forEach((key, value) -> text.append(", ").append(key).append(" = ").append(Token.literal(value)));
        return text.append(");\n").toString();
    }

    /** Empty if Kafka takes the usual name. It does not tell a dot from an underscore. */
    private Optional<String> topic(String table) {
        String plain = table.replaceAll("[^\\w-]", "_");
        return table.matches("[\\w.-]+") && topics.add(plain)
                ? Optional.empty()
                : Optional.of(InternalTopics.FEED_PREFIX + plain + "-" + Integer.toHexString(table.hashCode()));
    }

    private static String column(ForeignSchema.Column column) {
        return Clause.quoted(column.name()) + " " + column.type()
                + (column.generated() == null ? "" : " GENERATED ALWAYS AS (" + column.generated() + ") STORED");
    }

    private static String comment(String text) {
        return "-- " + text.replaceAll("\\R", " ") + "\n";
    }

    /** One column that the planner refuses would make its whole table unusable. */
    private @Nullable String whyNotComputed(ForeignSchema.Table table, ForeignSchema.Column generated) {
        if (session == null) {
            session = new SqlSession(options);
            definitions().forEach(session::execute);
        }
        String columns = table.columns().stream()
                .filter(column -> column.generated() == null || column.equals(generated))
                .map(SchemaFile::column)
                .collect(Collectors.joining(", "));
        try {
            parse("CREATE TABLE trial_" + ++trials + " (" + columns + ") WITH (connector = 'blackhole')")
                    .forEach(session::execute);
            return null;
        } catch (SqlError e) {
            return Diagnostic.error(e).message();
        }
    }

    /** What a project's folder has for a server; empty before the first import. */
    public static String stored(Path folder, ForeignServer server) {
        Path file = folder.resolve(server.file());
        return Files.exists(file) ? SqlFile.read(file).text() : "";
    }

    /** The lines that one text has and the other lacks, for people. Of a table that comes or goes, only its name. */
    public static List<String> changes(String before, String after) {
        List<String> changes = new ArrayList<>();
        addMissing("- ", entries(before), entries(after), changes);
        addMissing("+ ", entries(after), entries(before), changes);
        return changes;
    }

    private static void addMissing(
            String sign, Map<String, List<String>> from, Map<String, List<String>> in, List<String> changes) {
        from.forEach((head, lines) -> {
            List<String> others = in.get(head);
            if (others == null) {
                changes.add(sign + head);
            } else {
                lines.stream()
                        .filter(line -> !others.contains(line))
                        .forEach(line -> changes.add(sign + head + ": " + line));
            }
        });
    }

    private static Map<String, List<String>> entries(String text) {
        Map<String, List<String>> entries = new LinkedHashMap<>();
        List<String> lines = new ArrayList<>();
        for (String line : text.lines().toList()) {
            if (line.startsWith("CREATE ")) {
                lines = entries.computeIfAbsent(line.replaceAll("^CREATE | \\($|;$", ""), head -> new ArrayList<>());
            } else if (!line.isBlank() && !line.startsWith("--")) {
                lines.add(line.strip().replaceAll("^\\) |[,;]$", ""));
            }
        }
        return entries;
    }
}
