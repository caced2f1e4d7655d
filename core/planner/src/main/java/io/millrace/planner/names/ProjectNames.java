package io.millrace.planner.names;

import io.millrace.base.SearchPath;
import io.millrace.data.NearestName;
import io.millrace.plan.spec.KafkaDefaults;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Option;
import io.millrace.planner.postgres.syntax.PrivilegeStatement;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.Directive;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementEdits;
import io.millrace.planner.text.StatementKind;
import io.millrace.planner.text.StatementNames;
import io.millrace.planner.text.StatementNames.Name;
import io.millrace.planner.text.StatementNames.Written;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The schemas, servers and names that a set of scripts declares. {@link #resolve} makes a statement independent of them: an object of a
 * schema gets {@linkplain SearchPath the project's name} as one quoted identifier, and a server's options replace its name, and a Kafka table gets its {@link KafkaDefaults}. So the planner
 * and the stored SQL of a pipeline need to know neither.
 *
 * @param schemas those besides {@code public}
 * @param servers their options, by name
 * @param defined empty unless there are schemas
 * @param templates the tables that only serve to be copied with {@code LIKE}, whose copies may have what they lack
 */
public record ProjectNames(
        Set<String> schemas, Map<String, Map<String, String>> servers, Set<Name> defined, Set<String> templates) {
    public static final ProjectNames NONE = new ProjectNames(Set.of(), Map.of(), Set.of(), Set.of());

    /** The option by which a table names its server. */
    public static final String SERVER = "server";

    private static final String CONNECTOR = "connector";

    /** @param files the statements of each, whose directives are well-formed */
    public static ProjectNames of(List<List<SqlStatement>> files) {
        return NONE.with(files, SearchPath.DEFAULT);
    }

    /** The same with the declarations of more files, each of which begins with this search path. */
    ProjectNames with(List<List<SqlStatement>> files, SearchPath initial) {
        ProjectNames all = new ProjectNames(
                new TreeSet<>(schemas), new TreeMap<>(servers), new HashSet<>(defined), templatesIn(files));
        files.stream()
                .flatMap(List::stream)
                .flatMap(statement -> statement.directive().stream())
                .forEach(directive -> {
                    if (directive instanceof Directive.CreateSchema schema) {
                        all.schemas.add(schema.name());
                    } else if (directive instanceof Directive.ImportSchema imported) {
                        all.schemas.add(imported.into());
                    } else if (directive instanceof Directive.CreateServer server) {
                        all.servers.putIfAbsent(server.name(), server.options());
                    }
                });
        all.schemas.remove(SearchPath.PUBLIC);
        if (!all.schemas.isEmpty()) {
            files.forEach(file -> all.addDefined(file, initial));
        }
        return all;
    }

    private static Set<String> templatesIn(List<List<SqlStatement>> files) {
        Set<String> copied = usedBy(files, ProjectNames::hasLike);
        if (!copied.isEmpty()) {
            copied.removeAll(usedBy(files, statement -> statement.kind() != StatementKind.CREATE_TABLE));
        }
        return copied;
    }

    private static Set<String> usedBy(List<List<SqlStatement>> files, Predicate<SqlStatement> isUser) {
        return files.stream()
                .flatMap(List::stream)
                .filter(isUser)
                .flatMap(statement -> StatementNames.writtenUses(statement).stream())
                .filter(use -> use.kind() == StatementNames.Kind.RELATION)
                .map(use -> use.last().value())
                .collect(Collectors.toCollection(HashSet::new));
    }

    private void addDefined(List<SqlStatement> file, SearchPath initial) {
        SearchPath path = initial;
        for (SqlStatement statement : file) {
            path = statement.directive().orElse(null) instanceof Directive.SetPath set ? set.path() : path;
            Written subject = StatementNames.writtenSubject(statement).orElse(null);
            if (subject != null && statement.head().creates()) {
                created(subject, path).ifPresent(name -> defined.add(Name.of(subject.kind(), name)));
            }
        }
    }

    private Optional<String> created(Written subject, SearchPath path) {
        List<String> existing = path.existing(schemas);
        return existing.isEmpty() && subject.path().size() == 1
                ? Optional.empty()
                : SearchPath.of(existing).resolve(subject.path(), schemas, any -> true);
    }

    /** A script that is resolved by its own declarations. */
    public static Script alone(Script script) {
        return of(List.of(script.statements())).resolve(script);
    }

    /**
     * The script without its directives, and with its names resolved; the same object if that changes nothing.
     *
     * @throws SqlError for an unknown schema or server
     */
    public Script resolve(Script script) {
        List<SqlStatement> resolved = new ArrayList<>();
        SearchPath path = SearchPath.DEFAULT;
        boolean hasDatabases = false;
        boolean isInProject = true;
        for (SqlStatement statement : script.statements()) {
            Directive directive = statement.directive().orElse(null);
            if (directive != null) {
                check(directive, statement);
                path = directive instanceof Directive.SetPath set ? set.path() : path;
                continue;
            }
            StatementEdits edits = new StatementEdits(statement);
            hasDatabases |= statement.kind() == StatementKind.CREATE_DATABASE;
            isInProject &= !Definitions.leavesDefaultDatabase(statement);
            if (isInProject) {
                if (!hasDatabases && statement.dialect() == SqlDialect.POSTGRES) {
                    requireSchema(statement, path);
                }
                replaceNames(statement, path, edits);
            }
            completeOptions(statement, path, script.variables(), edits);
            resolved.add(edits.result());
        }

        return resolved.equals(script.statements()) ? script : new Script(script.files(), script.variables(), resolved);
    }

    /** The same for one statement. */
    public SqlStatement resolve(SqlStatement statement, SearchPath path) {
        return resolve(statement, path, Map.of());
    }

    SqlStatement resolve(SqlStatement statement, SearchPath path, Map<String, String> variables) {
        StatementEdits edits = new StatementEdits(statement);
        replaceNames(statement, path, edits);
        completeOptions(statement, path, variables, edits);
        return edits.result();
    }

    /** A statement with the schema before each name that this search path finds in one. */
    public SqlStatement qualify(SqlStatement statement, SearchPath path) {
        requireSchema(statement, path);
        StatementEdits edits = new StatementEdits(statement);
        meanings(statement, path).forEach((written, name) -> {
            if (written.path().size() == 1) {
                edits.replace(
                        written.first().at(),
                        statement.dialect().quoted(name.substring(0, name.indexOf('.'))) + "."
                                + statement.text(List.of(written.first())));
            }
        });
        return edits.result();
    }

    void check(Directive directive, SqlStatement statement) {
        if (directive instanceof Directive.DropSchema) {
            throw statement.error("A schema cannot be dropped here", "Remove its CREATE SCHEMA.");

        } else if (directive instanceof Directive.Privileges privileges
                && privileges.statement() instanceof PrivilegeStatement.DropRole) {
            throw statement.error(
                    "A role cannot be dropped here", "Remove its CREATE ROLE, and the statements that name it.");
        } else if (directive instanceof Directive.SetPath set
                && set.path().existing(schemas).isEmpty()) {
            throw noSchema(
                    statement, statement.nameToken(), set.path().schemas().get(0));
        } else if (directive instanceof Directive.ImportSchema imported) {
            var unused = server(
                    statement,
                    statement.identifier(imported.server()).orElse(statement.nameToken()),
                    imported.server());
        } else if (directive instanceof Directive.CreateServer server
                && !server.options().equals(servers.get(server.name()))) {
            throw SqlError.in(
                    statement,
                    statement.tokens().get(2),
                    "Server '" + server.name() + "' is already declared with other options",
                    "Remove or rename one of the two.");
        }
    }

    private void requireSchema(SqlStatement statement, SearchPath path) {
        Written subject = StatementNames.writtenSubject(statement).orElse(null);
        if (subject != null
                && statement.head().creates()
                && subject.path().size() <= 2
                && !subject.path().get(0).equals("default_database")
                && created(subject, path).isEmpty()) {
            throw noSchema(
                    statement, subject.first(), (subject.path().size() == 2 ? subject.path() : path.schemas()).get(0));
        }
    }

    private SqlError noSchema(SqlStatement statement, Token place, String name) {
        return SqlError.in(
                statement,
                place,
                "Schema '" + name + "' does not exist",
                NearestName.hint(name, schemas, "Create it with CREATE SCHEMA " + name + "."));
    }

    private void replaceNames(SqlStatement statement, SearchPath path, StatementEdits edits) {
        meanings(statement, path)
                .forEach((written, name) -> edits.replace(
                        written.first().at().to(written.last().at()),
                        statement.dialect().quoted(name)));
    }

    /** The project's names for those of a statement that are in a schema. */
    private Map<Written, String> meanings(SqlStatement statement, SearchPath path) {
        Map<Written, String> meanings = new LinkedHashMap<>();
        if (schemas.isEmpty() && path.equals(SearchPath.DEFAULT)) {
            return meanings;
        }
        Written subject = StatementNames.writtenSubject(statement).orElse(null);
        List<Written> uses = new ArrayList<>(StatementNames.writtenUses(statement));
        uses.addAll(path.equals(SearchPath.DEFAULT) ? List.of() : TypePlaces.in(statement));
        for (Written use : uses) {
            if (subject == null || !use.last().equals(subject.last())) {
                lookUp(use, path).ifPresent(name -> meanings.put(use, name));
            }
        }
        if (subject != null) {
            Optional<String> name = statement.head().creates() ? created(subject, path) : lookUp(subject, path);
            name.or(() -> path.resolve(subject.path(), schemas, any -> true)).ifPresent(found -> {
                meanings.put(subject, found);
                newName(statement)
                        .ifPresent(renamed -> meanings.put(
                                new Written(subject.kind(), List.of(renamed.value()), renamed, renamed),
                                SearchPath.qualified(SearchPath.schemaOf(found, schemas), renamed.value())));
            });
        }
        meanings.entrySet()
                .removeIf(meaning ->
                        meaning.getValue().equals(meaning.getKey().last().value()));
        return meanings;
    }

    private Optional<String> lookUp(Written use, SearchPath path) {
        return path.resolve(use.path(), schemas, name -> defined.contains(Name.of(use.kind(), name)));
    }

    /** A renamed object stays in its schema. */
    private static Optional<Token> newName(SqlStatement statement) {
        List<Token> tokens = statement.tokens();
        int last = tokens.size() - 1;
        return last > 2
                        && tokens.get(last - 2).is("RENAME")
                        && tokens.get(last - 1).is("TO")
                ? Optional.of(tokens.get(last))
                : Optional.empty();
    }

    /** Adds the options of a table's server, and the defaults. Its own options take precedence. */
    private void completeOptions(
            SqlStatement statement, SearchPath path, Map<String, String> variables, StatementEdits edits) {
        List<Token> head = switch (statement.kind()) {
            case CREATE_TABLE -> statement.tokens();
            case CREATE_TABLE_AS ->
                statement.tokens().stream().takeWhile(token -> !token.is("AS")).toList();
            default -> List.of();
        };
        List<Option> written = Option.in(head);
        Map<String, String> options = Option.toMap(written);
        String key = options.containsKey(CONNECTOR) ? CONNECTOR : SERVER;
        Option origin = written.stream()
                .filter(option -> option.key().value().equals(key))
                .reduce((earlier, last) -> last)
                .orElse(null);
        if (origin == null) {
            return;
        }
        Token value = origin.value();
        boolean hasServer = !options.containsKey(CONNECTOR);
        Map<String, String> added = new LinkedHashMap<>(hasServer ? server(statement, value, value.value()) : Map.of());
        added.keySet().removeAll(options.keySet());
        options.putAll(added);
        StatementNames.writtenSubject(statement)
                .filter(table -> !templates.contains(table.last().value()) && !inheritsOptions(statement))
                .map(table -> created(table, path).orElse(table.last().value()))
                .ifPresent(table -> added.putAll(
                        KafkaDefaults.missing(table, options, variables.get(KafkaDefaults.BROKER_VARIABLE))));
        String text = added.entrySet().stream()
                .map(option -> Token.literal(option.getKey()) + " = " + Token.literal(option.getValue()))
                .collect(Collectors.joining(", "));
        if (hasServer) {
            edits.replace(origin.key().at().to(value.at()), text);
        } else if (!added.isEmpty()) {
            edits.replace(value.at(), Token.literal(value.value()) + ", " + text);
        }
    }

    private static boolean inheritsOptions(SqlStatement statement) {
        return !usedBy(List.of(List.of(statement)), ProjectNames::hasLike).isEmpty();
    }

    private static boolean hasLike(SqlStatement statement) {
        return statement.kind() == StatementKind.CREATE_TABLE
                && statement.tokens().stream().anyMatch(token -> token.is("LIKE"));
    }

    /** Where the file of a resolved table could name its topic, if that is the table's name by default. */
    public static OptionalInt placeOfDefaultTopic(Definitions.Definition table) {
        SqlStatement create = table.create();
        Token connector = create.findOption(CONNECTOR).map(Option::value).orElse(null);
        Token topic = create.findOption(KafkaDefaults.TOPIC).map(Option::value).orElse(null);
        return connector != null
                        && topic != null
                        && topic.value().equals(table.place().name().text())
                        && create.position(topic).offset()
                                == create.position(connector).offset()
                ? OptionalInt.of(create.endOffset(topic))
                : OptionalInt.empty();
    }

    private Map<String, String> server(SqlStatement statement, Token place, String name) {
        Map<String, String> options = servers.get(name);
        if (options == null || !options.containsKey(CONNECTOR)) {
            throw SqlError.in(
                    statement,
                    place,
                    "Server '" + name + "' " + (options == null ? "does not exist" : "has no connector"),
                    "Declare it with CREATE SERVER " + name + " WITH ('connector' = …).");
        }
        return options;
    }
}
