package io.millrace.planner;

import io.millrace.planner.flinksql.InlineFunctions;
import io.millrace.planner.postgres.Translator;
import io.millrace.planner.postgres.catalog.Catalog;
import io.millrace.planner.postgres.catalog.InlineFunction;
import io.millrace.planner.postgres.syntax.Refusal;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.value.UserTypes;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.Definitions.Definition;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import io.millrace.planner.text.StatementNames;
import io.millrace.planner.text.StatementNames.Name;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** The types, SQL functions and plain views of a project, for the queries of clients. It does not load Flink's planner. Thread-safe. */
public final class ReadDefinitions {
    public static final ReadDefinitions NONE = new ReadDefinitions(new Definitions(), Set.of());

    /** Their rows depend on watermarks, which only the engine has. */
    private static final Set<String> STREAMING =
            Set.of("tumble", "hop", "cumulate", "session", "match_recognize", "system_time", "proctime");

    private final Definitions definitions;
    private final Set<SqlFile> configured;
    private final UserTypes types;
    private final Map<Name, Definition> byName = new HashMap<>();
    private final Map<Name, Boolean> expandable = new HashMap<>();

    /** @param configured the files that set options, such as a time zone */
    public ReadDefinitions(Definitions definitions, Set<SqlFile> configured) {
        this.definitions = definitions;
        this.configured = configured;
        this.types = TypeStatements.of(definitions);
        definitions.all().stream()
                .filter(Definition::isInUse)
                .forEach(each -> byName.put(each.place().name(), each));
    }

    public UserTypes types() {
        return types;
    }

    public boolean hasFunction(String name) {
        return byName.containsKey(Name.of(StatementNames.Kind.FUNCTION, name));
    }

    public boolean isPythonFunction(String name) {
        Definition function = byName.get(Name.of(StatementNames.Kind.FUNCTION, name));
        return function != null && function.create().isPythonFunction();
    }

    public boolean isExpandableFunction(String name) {
        return Optional.ofNullable(byName.get(Name.of(StatementNames.Kind.FUNCTION, name)))
                .filter(this::isExpandable)
                .isPresent();
    }

    /** Empty unless it is written in PostgreSQL's dialect, and so are those that it calls. */
    public Optional<InlineFunction> function(String name, Catalog catalog) {
        return parsed(Name.of(StatementNames.Kind.FUNCTION, name), Statement.CreateFunction.class)
                .map(function -> new Translator(catalog).function(function));
    }

    /** Empty unless its query can take its place: one in PostgreSQL's dialect that reads only served tables. */
    public Optional<Statement.CreateAs> view(String name) {
        return parsed(Name.of(StatementNames.Kind.RELATION, name), Statement.CreateAs.class);
    }

    /** The columns of a table in PostgreSQL's dialect, with their types in Flink SQL; none unless it declares the type of each. */
    public List<Map.Entry<String, String>> declaredColumns(String name) {
        Definition table = byName.get(Name.of(StatementNames.Kind.RELATION, name));
        if (table == null || table.statements().size() > 1 || table.create().dialect() != SqlDialect.POSTGRES) {
            return List.of();
        }
        try {
            if (PostgresStatements.parse(table.create()) instanceof Statement.CreateTable create
                    && create.columns().stream().allMatch(column -> column.type() != null)) {
                return create.columns().stream()
                        .map(column -> Map.entry(
                                column.name(),
                                types.resolve(Objects.requireNonNull(column.type()))
                                                .sql()
                                        + (column.isNotNull() || create.key().contains(column.name())
                                                ? " NOT NULL"
                                                : "")))
                        .toList();
            }
        } catch (SqlError | Refusal e) {
            // The planner reports it.
        }
        return List.of();
    }

    private <T> Optional<T> parsed(Name name, Class<T> kind) {
        return Optional.ofNullable(byName.get(name))
                .filter(this::isExpandable)
                .map(found -> PostgresStatements.parse(found.create()))
                .filter(kind::isInstance)
                .map(kind::cast);
    }

    private synchronized boolean isExpandable(Definition definition) {
        Name name = definition.place().name();
        Boolean known = expandable.putIfAbsent(name, false); // which also ends a cycle
        if (known != null) {
            return known;
        }
        SqlStatement create = definition.create();
        try {
            boolean fits = create.dialect() == SqlDialect.POSTGRES
                    && definition.statements().size() == 1
                    && (InlineFunctions.isDefinition(create)
                            || (create.kind() == StatementKind.CREATE_VIEW && !configured.contains(create.file())))
                    && !(PostgresStatements.parse(create) instanceof Statement.Words)
                    && create.tokens().stream().noneMatch(token -> STREAMING.contains(token.text()))
                    && definitions.isUnambiguous(name)
                    && StatementNames.used(create).stream().allMatch(this::isAvailable);
            expandable.put(name, fits);
            return fits;
        } catch (SqlError e) {
            return false; // the planner reports it
        }
    }

    private boolean isAvailable(StatementNames.Mention use) {
        return definitions
                .resolve(use)
                .map(used -> used.equals(byName.get(use.name()))
                        && (used.isMaintained() || used.isEditable() || isExpandable(used)))
                .orElse(use.name().kind() == StatementNames.Kind.FUNCTION);
    }
}
