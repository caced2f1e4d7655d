package io.millrace.server.running;

import io.millrace.access.Audit;
import io.millrace.access.AuditEntry;
import io.millrace.app.rules.AcceptedPrivileges;
import io.millrace.app.rules.PrivilegeChanges;
import io.millrace.app.rules.PrivilegesInForce;
import io.millrace.app.rules.ProjectPolicies;
import io.millrace.app.rules.ProjectRelationFacts;
import io.millrace.app.rules.Protection;
import io.millrace.base.Threads;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.serve.log.LogUnavailableException;
import io.millrace.serve.table.RowPolicies;
import io.millrace.serve.table.ServedTables;
import io.millrace.server.change.RenamedTable;
import io.millrace.server.project.AccessControl;
import io.millrace.server.project.Notices;
import io.millrace.server.project.Project;
import io.millrace.sql.policy.SqlPolicies;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps the {@link Protection} of a running project: stores it, gives it to the served tables, and has it follow edits. Thread-safe. */
public final class PolicyEnforcer implements AutoCloseable {
    private final Project project;
    private final Path file;
    private final ServedTables served;
    private final Notices notices;
    private final AtomicBoolean isConfirming = new AtomicBoolean();
    private volatile @Nullable Thread confirming;

    private volatile AccessControl access = AccessControl.NONE;

    /** Null in a standby, which only reads the file. */
    private volatile @Nullable RunningSql running;

    private volatile @Nullable ProjectPolicies files;
    private volatile Protection protection = Protection.NONE;
    private volatile @Nullable Protection stored;
    private @Nullable RowPolicies enforced;

    /** Whether each role that the policies name was a user at the last change. */
    private final Map<String, Boolean> roles = new HashMap<>();

    /** The tables whose new policies wait for their rows. */
    private List<String> edited = List.of();

    private List<String> privilegeNotices = List.of();

    /** The privileges whose differences from the stored ones are in the audit log. */
    private AcceptedPrivileges audited = AcceptedPrivileges.NONE;

    PolicyEnforcer(Project project, ServedTables served, Notices notices) {
        this.project = project;
        this.file = Protection.fileBeside(project.states().root());
        this.served = served;
        this.notices = notices;
    }

    /** This process runs the project from the next {@link #declare} on. */
    public synchronized void lead(AccessControl newAccess, RunningSql pipelines) {
        access = newAccess;
        running = pipelines;
        files = null;
    }

    public AccessControl access() {
        return access;
    }

    public Protection protection() {
        return protection;
    }

    /** Called before any table of new files is served. */
    synchronized void declare(ProjectPolicies declared) {
        ProjectPolicies before = files;
        RunningSql pipelines = running;
        if (before == null || pipelines == null) {
            stored = Protection.read(file).orElse(null);
            protection = stored != null
                    ? stored
                    : project.states().pipelines().isEmpty() ? Protection.NONE : Protection.accepting(declared);
            audited = protection.privileges();
        }
        files = declared;
        served.setPolicyEvaluator(new SqlPolicies(served, declared::definitions));
        change(now -> now.declarePrivileges(
                        declared, relation -> runningDefinition(relation, before, declared, pipelines))
                .declare(
                        declared,
                        table -> (before != null
                                        && pipelines != null
                                        && pipelines.runTheirFiles(before.pipelinesBehind(table)))
                                ? before.definitionOf(table)
                                : declared.pipelinesBehind(table).isEmpty() ? declared.definitionOf(table) : ""));
    }

    /** Empty if it is not known of which SQL a relation has the rows. */
    private static String runningDefinition(
            String relation,
            @Nullable ProjectPolicies before,
            ProjectPolicies declared,
            @Nullable RunningSql pipelines) {
        ProjectRelationFacts facts =
                (before == null ? declared : before).privileges().relations();
        Set<String> behind = facts.pipelinesBehind(relation);
        return behind.isEmpty() || (before != null && pipelines != null && pipelines.runTheirFiles(behind))
                ? facts.definitionOf(relation)
                : "";
    }

    /** Takes effect even if it cannot be stored. The health check reports that, and {@link #confirm} tries again. */
    public synchronized void change(UnaryOperator<Protection> change) {
        ProjectPolicies declared = Objects.requireNonNull(files);
        protection = change.apply(protection).declarePrivileges(declared, relation -> "");
        edited = Stream.concat(
                        protection.edited(declared).stream(),
                        protection.privileges().edited(declared.privileges()).stream())
                .distinct()
                .toList();
        roles.clear();
        Predicate<String> isUser = role -> roles.computeIfAbsent(role, access.isUser()::test);
        RowPolicies policies = withPrivilegeProblems(protection.inForce(declared, isUser), declared, isUser);
        try {
            if (running != null && !protection.equals(stored)) {
                protection.write(file);
                stored = protection;
            }
        } catch (IOException e) {
            policies = protection.tables().isEmpty() && access.equals(AccessControl.NONE)
                    ? policies
                    : policies.withProblem(
                            file
                                    + " cannot be written, so a restart would forget the last changes of policies and privileges");
        }
        RowPolicies before = Objects.requireNonNullElse(enforced, RowPolicies.NONE);
        if (!policies.equals(enforced)) {
            served.setPolicies(policies);
            enforced = policies;
            policies.problems().stream()
                    .filter(problem -> !before.problems().contains(problem))
                    .forEach(problem -> notices.say(null, problem + "."));
        }
    }

    /** Logs and audits what has changed. A server without logins and tokens enforces nothing, so it reports nothing. */
    private RowPolicies withPrivilegeProblems(
            RowPolicies policies, ProjectPolicies declared, Predicate<String> isUser) {
        if (running != null) {
            PrivilegeChanges.between(audited, protection.privileges())
                    .forEach(each -> Audit.record(new AuditEntry(
                            null,
                            null,
                            "project",
                            each.isGain() ? "GRANT" : "REVOKE",
                            each.relation(),
                            true,
                            each.describe())));
            audited = protection.privileges();
        }
        if (access.equals(AccessControl.NONE)) {
            return policies;
        }
        PrivilegesInForce inForce = new PrivilegesInForce(protection.privileges(), declared.privileges());
        List<String> said = privilegeNotices;
        privilegeNotices = inForce.notices(isUser);
        privilegeNotices.stream().filter(each -> !said.contains(each)).forEach(each -> notices.say(null, each));
        RowPolicies reported = policies;
        for (String problem : inForce.problems()) {
            reported = reported.withProblem(problem);
        }
        return reported;
    }

    /** The same, but fails unless it is stored. It also works before the files have been read. */
    public synchronized void changeDurably(UnaryOperator<Protection> change) {
        try {
            if (files == null) {
                change.apply(Protection.read(file).orElse(Protection.NONE)).write(file);
            } else {
                change(change);
                if (!protection.equals(stored)) {
                    protection.write(file);
                }
            }
        } catch (IOException e) {
            throw new MillraceException(ErrorCode.IO, file + " cannot be written: " + e, null, e);
        }
    }

    /** Accepts the policies and privileges of edited relations that have their new rows. Called regularly, when all pipelines know the newest files. */
    public void confirm() {
        List<String> waiting = refresh();
        if (waiting.isEmpty()) {
            return;
        }
        ProjectPolicies declared = Objects.requireNonNull(files);
        RunningSql pipelines = Objects.requireNonNull(running);
        List<String> ready = waiting.stream()
                .filter(table -> declared.errors().isEmpty()
                        && !declared.isUnclear(table)
                        && pipelines.runTheirFiles(
                                declared.privileges().relations().pipelinesBehind(table)))
                .toList();
        if (ready.isEmpty() || !isConfirming.compareAndSet(false, true)) {
            return;
        }
        confirming = Threads.startDaemon("row-policies", () -> {
            try {
                ready.stream()
                        .collect(Collectors.groupingBy(declared.privileges().relations()::pipelinesBehind))
                        .forEach((behind, tables) -> {
                            if (behind.isEmpty() || pipelines.awaitRows(behind)) {
                                change(now -> declared.equals(files) && pipelines.runTheirFiles(behind)
                                        ? accepted(now, tables, declared)
                                        : now);
                            }
                        });
            } finally {
                isConfirming.set(false);
            }
        });
    }

    /** Whether no relation waits for {@link #confirm}. */
    public synchronized boolean isConfirmed() {
        return edited.isEmpty();
    }

    /** Ends a wait for rows. Called when nothing calls {@link #confirm} any more, and before the tables close. */
    @Override
    public void close() {
        Thread thread = confirming;
        if (thread != null) {
            thread.interrupt();
            Threads.join(thread, 0);
        }
    }

    private static Protection accepted(Protection now, List<String> tables, ProjectPolicies declared) {
        Protection next =
                now.withPrivileges(privileges -> privileges.accept(Set.copyOf(tables), declared.privileges()));
        for (String table : tables) {
            next = next.accept(table, declared);
        }
        return next;
    }

    /** Follows added and removed users, and retries a failed write. Returns {@link #edited}. */
    private synchronized List<String> refresh() {
        if (!protection.equals(stored)
                || roles.entrySet().stream().anyMatch(role -> access.isUser().test(role.getKey()) != role.getValue())) {
            change(same -> same);
        }
        return edited;
    }

    /** Gives a table the policies and rights of the one whose rows it is about to get. */
    void rename(RenamedTable table) {
        change(now -> now.renamed(table.from().name(), table.to().name(), table.toTopic()));
        try {
            access.copyRights().accept(table.fromTopic(), table.toTopic());
        } catch (LogUnavailableException e) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "the rights to " + table.from().name() + " cannot be given to "
                            + table.to().name() + ": " + e.getMessage(),
                    "Give topic " + table.toTopic() + " the ACLs of " + table.fromTopic() + ".",
                    e);
        }
    }

    /** A pipeline is about to run its earlier SQL. */
    synchronized void rollBack(String pipeline) {
        ProjectRelationFacts relations =
                Objects.requireNonNull(files).privileges().relations();
        for (String relation : protection.privileges().relations().keySet()) {
            if (relations.pipelinesBehind(relation).contains(pipeline)) {
                change(now -> now.withPrivileges(privileges -> privileges.rolledBack(relation)));
            }
        }
        for (String table : protection.tables().keySet()) {
            if (Objects.requireNonNull(files).pipelinesBehind(table).contains(pipeline)) {
                change(now -> now.rolledBack(table));
            }
        }
    }
}
