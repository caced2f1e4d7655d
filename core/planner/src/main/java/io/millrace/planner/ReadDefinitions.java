package io.millrace.planner;

import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.planner.postgres.catalog.SqlFunction;
import io.millrace.planner.postgres.lexer.Refusal;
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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The types, SQL functions and plain views of a project, for the queries of clients. It does not load Flink's planner. Thread-safe. */
public final class ReadDefinitions {

    /** Their rows depend on watermarks, which only the engine has. */
    private static final Set<String> STREAMING =
            Set.of("tumble", "hop", "cumulate", "session", "match_recognize", "system_time", "proctime");

    public static final ReadDefinitions NONE = PortableDefinitions.NONE.parse();

    private final Definitions definitions;
    private final Set<SqlFile> configured;
    private final UserTypes types;

    /** The names of all functions, if another process has published the definitions. They then lack the tables. */
    private final @Nullable Set<String> publishedFunctions;

    private final Map<Name, Definition> byName = new HashMap<>();
    private final Map<Name, Boolean> expandable = new HashMap<>();
    private final Map<Name, List<Statement.CreateFunction>> overloads = new HashMap<>();

    /** @param configured the files that set options, such as a time zone */
    public ReadDefinitions(Definitions definitions, Set<SqlFile> configured) {
        this(definitions, configured, null);
    }

    ReadDefinitions(Definitions definitions, Set<SqlFile> configured, @Nullable Set<String> publishedFunctions) {
        this.publishedFunctions = publishedFunctions;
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
        Name function = Name.of(StatementNames.Kind.FUNCTION, name);
        return publishedFunctions == null ? byName.containsKey(function) : publishedFunctions.contains(function.text());
    }

    public boolean isExpandableFunction(String name) {
        return Optional.ofNullable(byName.get(Name.of(StatementNames.Kind.FUNCTION, name)))
                .filter(this::isExpandable)
                .isPresent();
    }

    /** The overloads of a function; none unless it is written in PostgreSQL's dialect. */
    public List<Statement.CreateFunction> overloads(String name) {
        Definition function = byName.get(Name.of(StatementNames.Kind.FUNCTION, name));
        return function == null ? List.of() : overloads(function);
    }

    /** A row policy can call these even if they are not expandable, and then reports what they need. */
    private synchronized List<Statement.CreateFunction> overloads(Definition function) {
        return overloads.computeIfAbsent(function.place().name(), name -> {
            List<SqlFunction> all = List.of();
            for (SqlStatement statement : function.statements()) {
                Statement.CreateFunction parsed =
                        statement.syntaxAs(Statement.CreateFunction.class).orElse(null);
                if (parsed == null || !definitions.isUnambiguous(name)) {
                    return List.of();
                }
                all = SqlFunction.of(parsed).addedTo(all);
            }
            return map(all, SqlFunction::definition);
        });
    }

    /** Empty unless its query can take its place: one in PostgreSQL's dialect that reads only served tables. */
    public Optional<Statement.CreateAs> view(String name) {
        return Optional.ofNullable(byName.get(Name.of(StatementNames.Kind.RELATION, name)))
                .filter(this::isExpandable)
                .flatMap(view -> view.create().syntaxAs(Statement.CreateAs.class));
    }

    /** The columns of a table in PostgreSQL's dialect, with their types in Flink SQL; none unless it declares the type of each. */
    public List<Map.Entry<String, String>> declaredColumns(String name) {
        Definition table = byName.get(Name.of(StatementNames.Kind.RELATION, name));
        if (table == null || table.statements().size() > 1 || table.create().dialect() != SqlDialect.POSTGRES) {
            return List.of();
        }
        try {
            if (table.create().syntax() instanceof Statement.CreateTable create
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

    /** What other processes may get. A definition with a variable is left out, since its value may be a secret, and so are those that use it. */
    public PortableDefinitions portable() {
        Map<String, List<String>> typeTexts = new TreeMap<>();
        Map<String, String> views = new TreeMap<>();
        Map<String, String> functions = new TreeMap<>();
        Set<String> otherFunctions = new TreeSet<>();
        Map<Name, Boolean> known = new HashMap<>();
        Map<String, List<String>> engineViews = new TreeMap<>();
        for (Definition each : definitions.all()) {
            if (each.create().isAboutType() && !hasVariable(each)) {
                typeTexts.putIfAbsent(
                        each.place().name().text(),
                        each.statements().stream().map(SqlStatement::words).toList());
            }
        }
        byName.forEach((name, definition) -> {
            boolean isFunction = name.kind() == StatementNames.Kind.FUNCTION;
            if ((isFunction ? isSql(definition, new HashSet<>()) : isExpandable(definition))
                    && isPortable(definition, known)) {
                (isFunction ? functions : views)
                        .put(name.text(), String.join(";\n", map(definition.statements(), SqlStatement::words)));
            } else if (isFunction) {
                otherFunctions.add(name.text());
            } else if (definition.create().kind() == StatementKind.CREATE_VIEW) {
                List<String> statements = new ArrayList<>();
                if (addWithUses(definition, new HashSet<>(), statements)) {
                    engineViews.put(name.text(), statements);
                }
            }
        });
        return new PortableDefinitions(typeTexts, views, functions, otherFunctions, engineViews);
    }

    /** Whether a function, and all that it calls, is written in PostgreSQL's dialect. */
    private boolean isSql(Definition function, Set<Name> seen) {
        return !seen.add(function.place().name())
                || (!overloads(function).isEmpty()
                        && uses(function).stream()
                                .filter(use -> use.name().kind() == StatementNames.Kind.FUNCTION)
                                .map(use -> byName.get(use.name()))
                                .allMatch(used -> used == null || isSql(used, seen)));
    }

    /** Without the calls among the overloads of a function. */
    private static List<StatementNames.Mention> uses(Definition definition) {
        return definition.statements().stream()
                .flatMap(statement -> StatementNames.used(statement).stream())
                .filter(use -> use.name().kind() != StatementNames.Kind.FUNCTION
                        || !use.name().equals(definition.place().name()))
                .toList();
    }

    /** Adds a view or function after those that it uses. False if it needs more than served tables and plain SQL. */
    private boolean addWithUses(Definition definition, Set<Name> seen, List<String> statements) {
        SqlStatement create = definition.create();
        Name name = definition.place().name();
        if (definition.isServed() || definition.isEditable() || create.isAboutType() || !seen.add(name)) {
            return true;
        }
        return PortableDefinitions.isPlainSql(create)
                && definition.statements().size() == 1
                && definitions.isUnambiguous(name)
                && !hasVariable(definition)
                && !create.file().text().contains("/*+")
                && StatementNames.used(create).stream()
                        .flatMap(use -> definitions.resolve(use).stream())
                        .allMatch(used -> addWithUses(used, seen, statements))
                && statements.add(PortableDefinitions.textOf(create));
    }

    /** For expandable definitions, which form no cycle. */
    private boolean isPortable(Definition definition, Map<Name, Boolean> known) {
        Boolean isPortable = known.get(definition.place().name());
        if (isPortable == null) {
            isPortable = !hasVariable(definition)
                    && uses(definition).stream()
                            .flatMap(use -> Stream.ofNullable(byName.get(use.name())))
                            .filter(this::isExpandable)
                            .allMatch(used -> isPortable(used, known));
            known.put(definition.place().name(), isPortable);
        }
        return isPortable;
    }

    private static boolean hasVariable(Definition definition) {
        return definition.statements().stream()
                .anyMatch(statement -> statement.textInFile().contains("${"));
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
                    && (create.isSqlFunction()
                            // Only the engine reads tables with other rights than the reader's.
                            ? !overloads(definition).isEmpty()
                                    && overloads(definition).stream()
                                            .noneMatch(
                                                    function -> function.query().isDefiner())
                            : (definition.statements().size() == 1
                                    && create.kind() == StatementKind.CREATE_VIEW
                                    && !configured.contains(create.file())))
                    && !(create.syntax() instanceof Statement.CreateJavaFunction)
                    && create.tokens().stream().noneMatch(token -> STREAMING.contains(token.text()))
                    && definitions.isUnambiguous(name)
                    && uses(definition).stream().allMatch(this::isAvailable);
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
                .orElse(publishedFunctions != null
                        || use.name().kind() == StatementNames.Kind.FUNCTION
                        || use.statement().kind() == StatementKind.CREATE_FUNCTION);
    }
}
