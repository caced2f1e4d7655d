package io.millrace.server.running;

import io.millrace.app.rules.ProjectPolicies;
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
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Keeps the {@link Protection} of a running project: stores it, gives it to the served tables, and has it follow edits. Thread-safe. */
public final class PolicyEnforcer {
    private final Project project;
    private final Path file;
    private final ServedTables served;
    private final Notices notices;
    private final AtomicBoolean isConfirming = new AtomicBoolean();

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
        }
        files = declared;
        served.setPolicyEvaluator(new SqlPolicies(served, declared::definitions));
        declared.warnings().forEach(each -> notices.say(null, each.getMessage() + ". " + each.hint()));
        change(now -> now.declare(
                declared,
                table -> (before != null && pipelines != null && pipelines.runTheirFiles(before.pipelinesBehind(table)))
                        ? before.definitionOf(table)
                        : declared.pipelinesBehind(table).isEmpty() ? declared.definitionOf(table) : ""));
    }

    /** Takes effect even if it cannot be stored. The health check reports that, and {@link #confirm} tries again. */
    public synchronized void change(UnaryOperator<Protection> change) {
        protection = change.apply(protection);
        ProjectPolicies declared = Objects.requireNonNull(files);
        edited = List.copyOf(protection.edited(declared));
        roles.clear();
        RowPolicies policies = protection.inForce(declared, role -> roles.computeIfAbsent(role, access.isUser()::test));
        try {
            if (running != null && !protection.equals(stored)) {
                protection.write(file);
                stored = protection;
            }
        } catch (IOException e) {
            policies = protection.tables().isEmpty()
                    ? policies
                    : policies.withProblem(
                            file + " cannot be written, so a restart would forget the last changes of policies");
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

    /** Accepts the policies of edited tables that have their new rows. Called regularly, when all pipelines know the newest files. */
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
                        && pipelines.runTheirFiles(declared.pipelinesBehind(table)))
                .toList();
        if (ready.isEmpty() || !isConfirming.compareAndSet(false, true)) {
            return;
        }
        Threads.startDaemon("row-policies", () -> {
            try {
                for (String table : ready) {
                    Set<String> behind = declared.pipelinesBehind(table);
                    if (pipelines.awaitRows(behind)) {
                        change(now -> declared.equals(files) && pipelines.runTheirFiles(behind)
                                ? now.accept(table, declared)
                                : now);
                    }
                }
            } finally {
                isConfirming.set(false);
            }
        });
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
        for (String table : protection.tables().keySet()) {
            if (Objects.requireNonNull(files).pipelinesBehind(table).contains(pipeline)) {
                change(now -> now.rolledBack(table));
            }
        }
    }
}
