package io.millrace.app.foreign;

import io.millrace.base.SearchPath;
import io.millrace.connect.feed.ForeignSchema;
import io.millrace.connect.feed.ForeignSchema.Routine;
import io.millrace.connect.feed.ForeignSchema.View;
import io.millrace.planner.postgres.lexer.Lexer;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Clause;
import io.millrace.planner.postgres.value.ViewSettings;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementNames;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The text of an imported view, as a materialized or a plain one. */
final class ViewFiles {
    private final ForeignSchema.Views database;
    private final DatabaseDefinitions definitions;
    private final PolicyInputs inputs;
    private final Map<String, ForeignSchema.Table> tables = new HashMap<>();

    ViewFiles(ViewImport.Found found, DatabaseDefinitions definitions, PolicyInputs inputs) {
        this.database = found.views();
        this.definitions = definitions;
        this.inputs = inputs;
        found.schema().tables().forEach(table -> tables.put(SearchPath.qualified(table.schema(), table.name()), table));
    }

    /** The words and strings of a view and of the functions that it calls, in lower case. */
    Set<String> words(View view) {
        Set<String> words = new HashSet<>();
        for (String text : Stream.concat(
                        Stream.of(view.query()),
                        definitions.calledBy(view, any -> true).stream()
                                .filter(Routine::isSql)
                                .map(Routine::body))
                .toList()) {
            try {
                Lexer.message(text).forEach(token -> words.add(token.value().toLowerCase(Locale.ROOT)));
            } catch (Refusal e) {
                // The planner reports it.
            }
        }
        return words;
    }

    /** Only the settings that it names, since others may be secrets. */
    private Stream<String> options(View view) {
        Set<String> words = words(view);
        return Stream.concat(
                Stream.of(option(ViewSettings.ZONE, database.zone())),
                database.settings().entrySet().stream()
                        .filter(each -> words.contains(each.getKey()))
                        .map(each -> option(ViewSettings.PREFIX + each.getKey(), each.getValue())));
    }

    static String option(String key, String value) {
        return Token.literal(key) + " = " + Token.literal(value);
    }

    String materialized(View view) {
        return options(view).map(option -> "SET " + option + ";\n").collect(Collectors.joining())
                + "\nCREATE MATERIALIZED VIEW " + SchemaFile.name(view.schema(), view.name()) + " AS\n" + view.query()
                + "\n"
                + view.indexes().stream().map(index -> index + ";\n").collect(Collectors.joining());
    }

    /** A read can compute a plain view only from stored tables. So each table of the database gets a copy, under its own name in another schema. */
    String plain(View view) {
        Set<String> words = words(view);
        Set<String> read = new TreeSet<>(DatabaseDefinitions.inputsOf(view));
        read.addAll(inputs.readByCalls(new PrintedSql(view.query())));
        StringBuilder text =
                new StringBuilder("\n-- Its values change continuously, so they are computed when it is read.\n");
        Set<String> schemas = new TreeSet<>();
        for (ForeignSchema.Table table : read.stream()
                .flatMap(name -> Stream.ofNullable(tables.get(name)))
                .toList()) {
            List<String> all =
                    table.columns().stream().map(ForeignSchema.Column::name).toList();
            List<String> columns = all.stream()
                    .filter(column -> view.query().contains(".*")
                            || words.contains(column.toLowerCase(Locale.ROOT))
                            || table.key().contains(column))
                    .toList();
            String copy = copyOf(view, table);
            text.append(
                            schemas.add(schemaOfCopy(view, table))
                                    ? "CREATE SCHEMA IF NOT EXISTS " + Clause.quoted(schemaOfCopy(view, table)) + ";\n"
                                    : "")
                    .append("CREATE MATERIALIZED VIEW " + copy + " AS\n  SELECT ")
                    .append((columns.isEmpty() ? all.stream().limit(1) : columns.stream())
                            .map(Clause::quoted)
                            .collect(Collectors.joining(", ")))
                    .append(" FROM " + SchemaFile.name(table.schema(), table.name()) + ";\n");
        }
        return text + "\nCREATE VIEW " + SchemaFile.name(view.schema(), view.name()) + " WITH ("
                + options(view).collect(Collectors.joining(", ")) + ") AS\n" + overCopies(view) + "\n";
    }

    private static String schemaOfCopy(View view, ForeignSchema.Table table) {
        return DatabaseDefinitions.nameOf(view).replace('.', '_') + "_inputs"
                + (table.schema().equals(view.schema()) ? "" : "_" + table.schema());
    }

    private static String copyOf(View view, ForeignSchema.Table table) {
        return SchemaFile.name(schemaOfCopy(view, table), table.name());
    }

    private String overCopies(View view) {
        SqlStatement query = Script.split(new SqlFile(view.name(), view.query()), SqlDialect.POSTGRES.asVariables())
                .get(0);
        StringBuilder text = new StringBuilder(view.query());
        StatementNames.writtenUses(query).stream()
                .filter(use -> use.kind() == StatementNames.Kind.RELATION)
                .sorted(Comparator.comparingInt(use -> -use.first().start()))
                .forEach(use -> Optional.ofNullable(tables.get(String.join(".", use.path())))
                        .ifPresent(table ->
                                text.replace(use.first().start(), use.last().end(), copyOf(view, table))));
        return text.toString();
    }
}
