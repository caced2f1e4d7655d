package io.millrace.app.rules;

import static java.util.Objects.requireNonNull;

import io.millrace.base.RowPolicy;
import io.millrace.base.SearchPath;
import io.millrace.data.NearestName;
import io.millrace.kafka.ServedFormat;
import io.millrace.planner.ReadDefinitions;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.PolicyStatement;
import io.millrace.planner.postgres.value.ViewSettings;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.Directive;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import io.millrace.serve.table.RowPolicies;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.policy.PolicyBinder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The row policies in the files of a project. A mistake must not expose rows: a file that cannot be understood keeps the policies that it had, and
 * any other table for which it seems to have one is left to operators.
 */
public final class ProjectPolicies {
    private static final String TABLE = "(?:[\"\\w-]++\\s*+\\.\\s*+)?[\"`]?([\\p{L}\\w.-]++)[\"`]?";
    private static final List<Pattern> TRACES = Stream.of(
                    "(?:CREATE|ALTER)\\s+POLICY\\s+(?:\"[^\"]*+\"|\\S+)?\\s*\\bON\\s+" + TABLE,
                    "ON\\s+" + TABLE + "\\s+(?:FOR\\s+SELECT|AS\\s+RESTRICTIVE|(?:TO\\s+\\w+\\s+)?USING\\s*\\()",
                    "TABLE\\s+(?:ONLY\\s+)?" + TABLE + "\\s+(?:ENABLE|FORCE)\\s+ROW")
            .map(trace -> Pattern.compile("(?i)\\b" + trace))
            .toList();

    private final ProjectCatalog catalog;
    private final ProjectPrivileges privileges;
    private final Map<String, String> topicsByTable = new HashMap<>();
    private final List<Declared> declared = new ArrayList<>();

    /** The same with each {@code ALTER POLICY} merged into the policy that it changes. */
    private final List<Declared> merged = new ArrayList<>();

    private final List<Declared> removals = new ArrayList<>();
    private final Map<String, String> definitions = new ConcurrentHashMap<>();
    private final Set<String> closed = new TreeSet<>();
    private final List<SqlError> errors = new ArrayList<>();

    /** A statement about row-level security, with the project's name for its table. */
    public record Declared(
            ProjectFile file, SqlStatement statement, PolicyStatement parsed, String table, SearchPath path) {
        public Stream<RowPolicy> policy() {
            String zone = file.optionAt(statement, ViewSettings.ZONE)
                    .filter(name -> !name.equals("default"))
                    .orElse(null);
            return Stream.<RowPolicy>ofNullable(parsed.policy()).map(written -> written.in(path, zone));
        }

        /** A condition has the search path and the time zone of the statement that it comes from. */
        Declared changedBy(Declared alter, PolicyStatement.Change change) {
            Declared origin = change.using() == null ? this : alter;
            return new Declared(origin.file, origin.statement, parsed.changedBy(change), table, origin.path);
        }

        public SqlError error(String reason, String hint) {
            return statement.error(reason, hint);
        }
    }

    /** @param previous null at the start */
    public ProjectPolicies(Path folder, ProjectCatalog catalog, @Nullable ProjectPolicies previous) {
        this.catalog = catalog;
        this.privileges = new ProjectPrivileges(catalog, previous == null ? null : previous.privileges);
        for (Definitions.Definition table : catalog.definitions().relations()) {
            String name = table.place().name().text();
            if (table.isServed() || (table.isEditable() && table.isInUse())) {
                topicsByTable.put(name, table.create().option("topic").orElse(ServedFormat.topic(name)));
            }
        }
        List<Declared> before = previous == null ? List.of() : previous.declared;
        Migrations migrations = new Migrations(catalog);
        for (ProjectFile file : catalog.files()) {
            read(file, textOf(folder, file), migrations.contains(file), before);
        }
        declared.forEach(this::merge);
    }

    /** A change that finds no policy may be meant to restrict one, so its table is left to operators. */
    private void merge(Declared next) {
        PolicyStatement.Change change = next.parsed().change();
        if (change == null) {
            merged.add(next);
            return;
        }
        Predicate<Declared> isMeant = each -> each.table().equals(next.table())
                && each.parsed().policy() != null
                && each.parsed().name().equals(next.parsed().name());
        if (merged.stream().noneMatch(isMeant)) {
            closed.add(next.table());
            errors.add(next.error(
                    "Policy '" + next.parsed().name() + "' of '" + next.table() + "' does not exist",
                    "Create it before this statement. Files are read in the order of their paths."));
        }
        merged.replaceAll(each -> isMeant.test(each) ? each.changedBy(next, change) : each);
        if (change.name() != null) {
            removals.add(next);
        }
    }

    /** A file that is not UTF-8 has no text, but may have a policy. */
    private static String textOf(Path folder, ProjectFile file) {
        try {
            return file.error() != null && file.source().text().isEmpty()
                    ? Files.readString(folder.resolve(file.path()), StandardCharsets.ISO_8859_1)
                            .replace("\0", "")
                    : file.source().text();
        } catch (IOException e) {
            return "";
        }
    }

    private void read(ProjectFile file, String text, boolean isLenient, List<Declared> before) {
        List<Declared> own = declarations(file).stream()
                .filter(each -> !isLenient || isServed(each.table()))
                .toList();
        Script script = file.script();
        Set<String> traced = tracedTables(
                script == null
                        ? text
                        : script.statements().stream()
                                .flatMap(statement -> statement.tokens().stream())
                                .filter(token -> token.kind() != Token.Kind.STRING)
                                .map(Token::text)
                                .collect(Collectors.joining(" ")));
        traced.removeIf(table -> isLenient && !isServed(table));
        if (script != null && traced.isEmpty()) {
            own.forEach(this::add);
            return;
        }
        own.stream().filter(each -> !each.parsed().removes()).forEach(each -> traced.add(each.table()));
        for (Declared kept : before) {
            if (kept.file().path().equals(file.path())) {
                declared.add(kept);
                traced.remove(kept.table());
            }
        }
        closed.addAll(traced);
    }

    /** The search path is not known, so a name counts for every schema. */
    private Set<String> tracedTables(String text) {
        return TRACES.stream()
                .flatMap(trace -> trace.matcher(text).results())
                .flatMap(found -> Stream.of(found.group(1), found.group(1).toLowerCase(Locale.ROOT)))
                .flatMap(name -> Stream.concat(
                        Stream.of(name),
                        catalog.names().schemas().stream().map(schema -> SearchPath.qualified(schema, name))))
                .collect(Collectors.toCollection(HashSet::new));
    }

    private List<Declared> declarations(ProjectFile file) {
        List<Declared> found = new ArrayList<>();
        SearchPath path = SearchPath.DEFAULT;
        for (SqlStatement statement : file.directives()) {
            Directive directive = statement.directive().orElseThrow();
            if (directive instanceof Directive.SetPath set) {
                path = set.path();
            } else if (directive instanceof Directive.Policy policy) {
                found.add(new Declared(file, statement, policy.statement(), tableOf(policy.statement(), path), path));
            }
        }
        return found;
    }

    private void add(Declared added) {
        if (added.parsed().removes()) {
            removals.add(added);
            return;
        } else if (!isServed(added.table())) {
            errors.add(added.error(
                    "Row-level security needs a served table, and there is none named '" + added.table() + "'",
                    NearestName.hint(
                            added.table(),
                            topicsByTable.keySet(),
                            "Put the policy on a materialized view or an editable table.")));
        }
        declared.add(added);
    }

    /** Flink's dialect keeps the case of names, and the statement has lost it unless they are quoted. */
    public String tableOf(PolicyStatement statement, SearchPath path) {
        String name = path.resolve(statement.table(), catalog.names().schemas(), this::isServed)
                .or(() -> path.resolve(statement.table(), catalog.names().schemas(), any -> true))
                .orElse(String.join(".", statement.table()));
        return isServed(name)
                ? name
                : topicsByTable.keySet().stream()
                        .filter(name::equalsIgnoreCase)
                        .sorted()
                        .findFirst()
                        .orElse(name);
    }

    /** The roles and privileges of the same files. */
    public ProjectPrivileges privileges() {
        return privileges;
    }

    public boolean isServed(String table) {
        return topicsByTable.containsKey(table);
    }

    public List<Declared> of(String table) {
        return declared.stream().filter(each -> each.table().equals(table)).toList();
    }

    /** Whether a file drops a policy, or disables row-level security if the name is empty. */
    boolean removes(String table, String policy) {
        return removals.stream()
                .anyMatch(each -> each.table().equalsIgnoreCase(table)
                        && each.parsed().name().equals(policy));
    }

    /** Whether a file that cannot be understood seems to have a policy for a table. */
    public boolean isUnclear(String table) {
        return closed.contains(table);
    }

    Set<String> servedTables() {
        return topicsByTable.keySet();
    }

    String topicOf(String table) {
        return topicsByTable.getOrDefault(table, ServedFormat.topic(table));
    }

    List<RowPolicy> policiesOf(String table) {
        return isUnclear(table)
                ? List.of()
                : merged.stream()
                        .filter(each -> each.table().equals(table))
                        .flatMap(Declared::policy)
                        .map(policy -> policy.withRoles(
                                policy.roles(), List.copyOf(privileges.roles().membersOf(policy.roles()))))
                        .toList();
    }

    /** A digest of the SQL that computes a table, through all layers. */
    public String definitionOf(String table) {
        return definitions.computeIfAbsent(
                table,
                name -> UUID.nameUUIDFromBytes(
                                String.join(";", catalog.derivationOf(name).statements())
                                        .getBytes(StandardCharsets.UTF_8))
                        .toString());
    }

    /** The pipelines that run that SQL. */
    public Set<String> pipelinesBehind(String table) {
        return catalog.derivationOf(table).pipelines();
    }

    /** An error for each role of a policy that does not exist. */
    public List<SqlError> checkRoles(Predicate<String> isUser) {
        return merged.stream()
                .flatMap(
                        each -> Stream.<RowPolicy>ofNullable(each.parsed().policy())
                                .flatMap(policy ->
                                        policy
                                                .unknownRoles(isUser.or(
                                                        privileges.roles().created()::contains))
                                                .stream())
                                .map(
                                        role -> each.error(
                                                "Role '" + role + "' does not exist",
                                                NearestName.hint(
                                                        role,
                                                        List.of(RowPolicy.TOKENS, RowPolicy.PUBLIC),
                                                        "Write CREATE ROLE, add the user with 'millrace secure --add', or write 'authenticated' for all tokens."))))
                .toList();
    }

    Set<String> secured() {
        return Stream.concat(closed.stream(), declared.stream().map(Declared::table))
                .collect(Collectors.toSet());
    }

    public List<SqlError> errors() {
        return errors;
    }

    /** The policies that do not fit these tables, which are given by name. */
    public List<SqlError> check(Map<String, TableDescriptor> tables) {
        PolicyBinder binder = new PolicyBinder(
                definitions(),
                name -> Optional.ofNullable(tables.get(name)),
                table -> List.of(),
                inForce().byTable());
        return merged.stream()
                .filter(each -> tables.containsKey(each.table()))
                .flatMap(each -> each.policy()
                        .flatMap(policy -> binder.problem(requireNonNull(tables.get(each.table())), policy).stream())
                        .map(reason -> each.error(reason, "Until that is fixed, only operators can read the table.")))
                .toList();
    }

    /** What policies can use besides tables. */
    public ReadDefinitions definitions() {
        return catalog.forReads();
    }

    /** As the files alone have them; {@link Protection} adds what earlier files have declared. */
    public RowPolicies inForce() {
        return Protection.accepting(this).declarePrivileges(this, name -> "").inForce(this, role -> true);
    }
}
