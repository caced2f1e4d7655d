package io.millrace.app.rules;

import io.millrace.app.rules.PrivilegeRules.Target;
import io.millrace.base.RowPolicy;
import io.millrace.base.SearchPath;
import io.millrace.base.privileges.Acl;
import io.millrace.base.privileges.Permission;
import io.millrace.base.privileges.Privilege;
import io.millrace.base.privileges.Privileges;
import io.millrace.base.privileges.RelationPrivileges;
import io.millrace.kafka.InternalTopics;
import io.millrace.planner.postgres.syntax.PrivilegeStatement;
import io.millrace.planner.postgres.syntax.PrivilegeStatement.Scope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** What the accepted privileges and the files amount to, and what their author should be told. */
public final class PrivilegesInForce {
    private final AcceptedPrivileges accepted;
    private final ProjectPrivileges files;
    private final PrivilegeRules rules;
    private final UnaryOperator<String> names;

    /** @param accepted these files have been {@linkplain AcceptedPrivileges#declare declared} to it */
    public PrivilegesInForce(AcceptedPrivileges accepted, ProjectPrivileges files) {
        this.accepted = accepted;
        this.files = files;
        this.rules = accepted.rulesWith(files);
        this.names = accepted.namesIn(files);
    }

    public Privileges privileges() {
        Map<String, RelationPrivileges> relations = new HashMap<>();
        files.relations().names().forEach(name -> relations.put(name, accepted.of(name)));
        accepted.relations().keySet().forEach(name -> relations.put(name, accepted.of(name)));
        Map<String, Acl> schemas = new HashMap<>();
        Map<String, RelationPrivileges> defaults = new HashMap<>();
        Set<String> all = new HashSet<>(files.schemas());
        all.add(SearchPath.PUBLIC);
        for (String schema : all) {
            schemas.put(schema, rules.aclOf(new Target(Scope.SCHEMA, schema), files.schemas()));
            defaults.put(
                    schema,
                    rules.privilegesOf(new Target(Scope.DEFAULT_TABLES, schema), files.schemas(), files.roles()));
        }
        return new Privileges(
                relations,
                schemas,
                defaults,
                files.roles(),
                topics(relations.keySet()),
                files.relations().topicPatterns(),
                files.relations().servedTopics());
    }

    /** With those that relations have had under earlier names and options. */
    private Map<String, Set<String>> topics(Set<String> relations) {
        Map<String, Set<String>> owners = files.relations().topics();
        accepted.topics().forEach((topic, former) -> {
            String name = names.apply(former);
            owners.putIfAbsent(topic, new TreeSet<>(relations.contains(name) ? Set.of(name) : Set.of()));
        });
        for (String former : accepted.renames().keySet()) {
            String name = names.apply(former);
            for (String prefix : List.of(InternalTopics.SERVED_PREFIX, InternalTopics.FEED_PREFIX)) {
                if (!name.equals(former)) {
                    owners.computeIfAbsent(prefix + former, first -> new TreeSet<>())
                            .add(name);
                } else if (!relations.contains(former)) {
                    owners.putIfAbsent(prefix + former, successorOf(former, relations));
                }
            }
        }
        return owners;
    }

    /** The topic of a former name stays closed when the renamed relation has left the project too. */
    private Set<String> successorOf(String former, Set<String> relations) {
        Set<String> seen = new HashSet<>();
        String name = former;
        while (seen.add(name)) {
            name = accepted.renames().getOrDefault(name, name);
        }
        return new TreeSet<>(relations.contains(name) ? Set.of(name) : Set.of());
    }

    /** For the health check: revocations that may have missed their relation. */
    public List<String> problems() {
        List<String> problems = new ArrayList<>();
        String effect = ", so only operators can read new relations";
        files.missingObjects(true, names).forEach(error -> problems.add(error.getMessage() + effect));
        files.unreadable().forEach(path -> problems.add(path + " cannot be read and may revoke privileges" + effect));
        return problems;
    }

    /** The relations with a grant that waits for their new rows. */
    public Set<String> heldBack() {
        Set<String> edited = new TreeSet<>(accepted.edited(files));
        edited.removeIf(name -> rules.privilegesOf(Target.relation(name), files.schemas(), files.roles())
                .gainedSince(accepted.of(name), Privilege.SELECT)
                .isEmpty());
        return edited;
    }

    /** For the log. */
    public List<String> notices(Predicate<String> isUser) {
        List<String> notices = new ArrayList<>();
        files.warnings(isUser, names).forEach(each -> notices.add(each.getMessage() + ". " + each.hint()));
        heldBack()
                .forEach(name -> notices.add("The new grants on " + name + " apply when it has the rows of its SQL."));
        Map<Target, Acl> written = files.rules().withRelationsNamed(names).revoked();
        for (AcceptedPrivileges.Revocation each : accepted.revocations()) {
            List<Privilege> missing = each.revoked()
                    .minus(written.getOrDefault(each.target(), Acl.EMPTY))
                    .of(RowPolicy.PUBLIC);
            if (!missing.isEmpty() && files.exists(each.target()) && takesAway(each.target(), missing)) {
                notices.add("'" + statement(false, each.target(), missing)
                        + "' is no longer in the project's files, and stays in force. To end it, write '"
                        + statement(true, each.target(), missing) + "'.");
            }
        }
        return notices;
    }

    /** Whether {@code PUBLIC} would have one of the privileges without its revocation on this target. */
    private boolean takesAway(Target target, List<Privilege> privileges) {
        Map<Target, Acl> others = new HashMap<>(rules.revoked());
        others.remove(target);
        Acl without = new PrivilegeRules(rules.granted(), others).aclOf(target, files.schemas());
        return privileges.stream().anyMatch(each -> without.levelOf(RowPolicy.PUBLIC, each) != Permission.Level.NONE);
    }

    private String statement(boolean isGrant, Target target, List<Privilege> privileges) {
        return new PrivilegeStatement.Change(
                        isGrant,
                        target.scope(),
                        target.objects(files.schemas()),
                        privileges,
                        List.of(RowPolicy.PUBLIC),
                        false)
                .sql();
    }
}
