package io.millrace.app.rules;

import io.millrace.base.AtomicFile;
import io.millrace.base.Json;
import io.millrace.base.RowPolicy;
import io.millrace.base.privileges.Privileges;
import io.millrace.base.privileges.RelationPrivileges;
import io.millrace.base.privileges.Roles;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.serve.table.RowPolicies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The row-level security and the privileges that a project has accepted, which outlast its files. A reader gets the rows that both the accepted and the declared
 * policies give it. So a stricter rule applies at once, and a looser one when it is accepted: when the table has the rows of the SQL that
 * came with it. This is the content of {@link #FILE}.
 *
 * @param known the served tables of the last files without an error in their policies
 * @param tables by name, also those that have left the project, since their topics remain
 * @param withheld by name, the imported views that their databases have restricted
 */
public record Protection(
        int format,
        Set<String> known,
        Map<String, Table> tables,
        AcceptedPrivileges privileges,
        Map<String, Withheld> withheld) {
    /** Beside the folder with the state of the pipelines. */
    private static final String FILE = "policies.json";

    private static final int FORMAT = 4;

    public static final Protection NONE = new Protection(FORMAT, Set.of(), Map.of(), AcceptedPrivileges.NONE, Map.of());

    /**
     * @param definition the {@linkplain ProjectPolicies#definitionOf SQL} with which the policies were accepted; empty if that is not known
     * @param earlier the policies of the definition before
     * @param isRolledBack whether the table may have the rows of that one again
     */
    public record Table(
            String topic, List<RowPolicy> policies, String definition, List<RowPolicy> earlier, boolean isRolledBack) {
        Table(String topic, List<RowPolicy> policies, String definition) {
            this(topic, policies, definition, policies, false);
        }
    }

    public Protection {
        known = Collections.unmodifiableSet(new TreeSet<>(known));
        tables = Collections.unmodifiableMap(new TreeMap<>(tables));
        privileges = Objects.requireNonNullElse(privileges, AcceptedPrivileges.NONE); // the formats before 3 have none
        withheld = Collections.unmodifiableMap(
                new TreeMap<>(Objects.requireNonNullElse(withheld, Map.of()))); // nor those before 4
    }

    /** Empty if there is no such file. */
    public static Optional<Protection> read(Path file) {
        try {
            Protection stored = Json.mapper().readValue(Files.readAllBytes(file), Protection.class);
            if (stored.format < 1 || stored.format > FORMAT) {
                throw new IOException("this release does not know its format");
            }
            return Optional.of(stored);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.IO,
                    file + " cannot be read: " + e.getMessage(),
                    "Restore it from a backup. If you delete it, only the policies in the project's files apply.",
                    e);
        }
    }

    public void write(Path file) throws IOException {
        AtomicFile.write(file, Json.prettyWriter().writeValueAsBytes(this));
    }

    /** For a project of a release that enforced its files as they were. */
    public static Protection accepting(ProjectPolicies files) {
        Map<String, Table> tables = new TreeMap<>();
        files.secured().stream()
                .filter(files::isServed)
                .forEach(name -> tables.put(
                        name, new Table(files.topicOf(name), files.policiesOf(name), files.definitionOf(name))));
        return new Protection(FORMAT, files.servedTables(), tables, AcceptedPrivileges.NONE, Map.of());
    }

    /**
     * After the files have changed. It accepts the policies of the tables whose SQL has not.
     *
     * @param running the definition whose rows a table has; empty if that is not known
     */
    public Protection declare(ProjectPolicies files, UnaryOperator<String> running) {
        Protection next = new Protection(
                FORMAT, files.errors().isEmpty() ? files.servedTables() : known, tables, privileges, withheld);
        for (String name : files.secured()) {
            if (files.isServed(name) && !files.of(name).isEmpty() && !tables.containsKey(name)) {
                next = next.with(
                        name,
                        new Table(
                                files.topicOf(name),
                                known.contains(name) ? RowPolicy.unrestricted() : List.of(),
                                known.contains(name) ? running.apply(name) : files.definitionOf(name)));
            }
        }
        Set<String> edited = next.edited(files);
        for (String name : next.tables.keySet()) {
            next = edited.contains(name) ? next : next.accept(name, files);
        }
        return next;
    }

    /** See {@link AcceptedPrivileges#declare}. */
    public Protection declarePrivileges(ProjectPolicies files, UnaryOperator<String> running) {
        AcceptedPrivileges declared = privileges.declare(files.privileges(), running);
        Map<String, Withheld> left = new TreeMap<>(withheld);
        left.entrySet()
                .removeIf(each -> each.getValue().isLifted()
                        && !declared.edited(files.privileges()).contains(each.getKey()));
        return new Protection(FORMAT, known, tables, declared, left);
    }

    /** @param isReplaced whether an earlier restriction is lifted unless it is found again */
    public Protection withholding(Map<String, Withheld> found, Predicate<Withheld> isReplaced) {
        Map<String, Withheld> all = new TreeMap<>(withheld);
        all.replaceAll((name, earlier) -> isReplaced.test(earlier) ? earlier.lifted() : earlier);
        all.putAll(found);
        return new Protection(FORMAT, known, tables, privileges, all);
    }

    public Protection withPrivileges(UnaryOperator<AcceptedPrivileges> change) {
        return new Protection(FORMAT, known, tables, change.apply(privileges), withheld);
    }

    /** The tables whose SQL has changed since their policies were accepted. */
    public Set<String> edited(ProjectPolicies files) {
        return tables.entrySet().stream()
                .filter(each -> files.isServed(each.getKey())
                        && !each.getValue().definition().equals(files.definitionOf(each.getKey())))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** A table has the rows of its SQL. While a policy names an unknown table, nothing is accepted: it may be meant for any. */
    public Protection accept(String name, ProjectPolicies files) {
        Table table = tables.get(name);
        if (table == null || !files.errors().isEmpty() || files.isUnclear(name)) {
            return this;
        } else if (isDisabled(name, files)) {
            return with(name, null);
        } else if (!files.isServed(name)) {
            return this;
        }
        List<RowPolicy> policies = Stream.concat(files.policiesOf(name).stream(), missing(name, table, files).stream())
                .toList();
        String definition = files.definitionOf(name);
        boolean keepsEarlier = table.isRolledBack() || definition.equals(table.definition());
        return with(
                name,
                new Table(
                        files.topicOf(name),
                        policies,
                        definition,
                        keepsEarlier ? table.earlier() : table.policies(),
                        false));
    }

    private static boolean isDisabled(String name, ProjectPolicies files) {
        return files.removes(name, "") && files.of(name).isEmpty() && !files.isUnclear(name);
    }

    /** The accepted policies that the files neither have nor drop, and whose loss would open the table. */
    private static List<RowPolicy> missing(String name, Table table, ProjectPolicies files) {
        return table.policies().stream()
                .filter(policy ->
                        (policy.restrictive() || files.of(name).isEmpty()) && !files.removes(name, policy.name()))
                .filter(policy -> files.policiesOf(name).stream()
                        .noneMatch(declared -> declared.name().equals(policy.name())
                                || (declared.restrictive()
                                        && declared.roles().equals(policy.roles())
                                        && declared.condition().equals(policy.condition()))))
                .toList();
    }

    /** A table is about to get the rows of another one. */
    public Protection renamed(String from, String to, String topic) {
        Table table = tables.get(from);
        Protection next = withPrivileges(accepted -> accepted.renamed(from, to));
        return table == null
                ? next
                : next.with(to, new Table(topic, table.policies(), "", table.earlier(), table.isRolledBack()));
    }

    /** A table is about to get the rows of its earlier SQL. */
    public Protection rolledBack(String name) {
        Table table = tables.get(name);
        return table == null ? this : with(name, new Table(table.topic(), table.policies(), "", table.earlier(), true));
    }

    public Protection withoutPolicy(String name, String policy) {
        Table table = tables.get(name);
        return table == null
                ? this
                : with(
                        name,
                        new Table(
                                table.topic(),
                                table.policies().stream()
                                        .filter(each -> !each.name().equals(policy))
                                        .toList(),
                                table.definition(),
                                table.earlier(),
                                table.isRolledBack()));
    }

    /** @param table null to end its row-level security */
    public Protection with(String name, @Nullable Table table) {
        Map<String, Table> changed = new TreeMap<>(tables);
        if (table == null) {
            changed.remove(name);
        } else {
            changed.put(name, table);
        }
        return new Protection(FORMAT, known, changed, privileges, withheld);
    }

    /** The privileges of these files must have been {@linkplain #declarePrivileges declared}. */
    public RowPolicies inForce(ProjectPolicies files, Predicate<String> isUser) {
        Roles roles = files.privileges().roles();
        Map<String, List<RowPolicy>> byTable = new HashMap<>();
        Set<String> topics = new HashSet<>();
        Set<String> heldBack = new HashSet<>();
        List<String> problems = new ArrayList<>();
        Stream.concat(files.errors().stream(), files.checkRoles(isUser).stream())
                .forEach(error -> problems.add(String.valueOf(error.getMessage())));
        Stream.concat(files.secured().stream(), files.servedTables().stream().filter(name -> !known.contains(name)))
                .forEach(name -> byTable.put(name, List.of()));
        tables.forEach((name, table) -> {
            List<RowPolicy> declared = isDisabled(name, files) ? table.policies() : files.policiesOf(name);
            List<RowPolicy> policies =
                    declared.isEmpty() ? declared : RowPolicy.intersection(declared, table.policies());
            policies = table.isRolledBack() ? RowPolicy.intersection(policies, table.earlier()) : policies;
            byTable.put(
                    name,
                    policies.stream()
                            .map(policy -> withKnownRoles(policy, roles, isUser))
                            .toList());
            topics.add(table.topic());
            if (policies.size() > declared.size()) {
                heldBack.add(name);
            }
            if (files.isServed(name) && !files.isUnclear(name) && !isDisabled(name, files)) {
                missing(name, table, files)
                        .forEach(policy -> problems.add(describeMissing(name, policy, declared.isEmpty())));
            }
        });
        byTable.keySet().forEach(name -> topics.add(files.topicOf(name)));
        return new RowPolicies(
                byTable,
                topics,
                problems,
                heldBack,
                withoutWithheld(new PrivilegesInForce(privileges, files.privileges()).privileges()));
    }

    private Privileges withoutWithheld(Privileges granted) {
        Map<String, RelationPrivileges> limits = new HashMap<>();
        withheld.forEach((name, each) -> limits.put(name, each.limit(granted.of(name), granted.roles())));
        return granted.restrictedBy(limits);
    }

    /** A restriction for an unknown role may be meant for any reader. One that has left the files also applies to the new members of its roles. */
    private static RowPolicy withKnownRoles(RowPolicy policy, Roles roles, Predicate<String> isUser) {
        if (!policy.restrictive()) {
            return policy;
        }
        Set<String> members = roles.membersOf(policy.roles());
        members.addAll(policy.members());
        return policy.unknownRoles(isUser.or(roles.created()::contains)).isEmpty()
                ? policy.withRoles(policy.roles(), List.copyOf(members))
                : policy.withRoles(List.of(RowPolicy.PUBLIC), List.of());
    }

    private static String describeMissing(String table, RowPolicy policy, boolean isClosed) {
        return "Policy '" + policy.name() + "' of table '" + table + "' is no longer in the project's files"
                + (isClosed
                        ? ", so only operators can read the table. Restore it, or write ALTER TABLE " + table
                                + " DISABLE ROW LEVEL SECURITY"
                        : ", and stays in force. Restore it, or write DROP POLICY " + policy.name() + " ON " + table);
    }

    /** @param states the folder with the states of the project's pipelines */
    public static Path fileBeside(Path states) {
        return states.resolveSibling(FILE);
    }
}
