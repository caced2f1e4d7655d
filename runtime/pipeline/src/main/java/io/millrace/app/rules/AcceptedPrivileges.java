package io.millrace.app.rules;

import io.millrace.app.rules.PrivilegeRules.Target;
import io.millrace.base.privileges.Acl;
import io.millrace.base.privileges.RelationPrivileges;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The privileges that a project has accepted, which outlast its files. A reader loses one at once, and gains one when the relation has the rows of the SQL that came
 * with the grant. A revocation ends only by a {@code GRANT}. This is a part of {@link Protection}, and a stored format.
 *
 * @param known the relations of the last files that had no revocation in doubt
 * @param relations by name, also those that have left the project
 * @param renames by former name, the next one
 * @param topics by topic, those of these relations that have named it in their options
 */
public record AcceptedPrivileges(
        Set<String> known,
        List<Revocation> revocations,
        Map<String, Relation> relations,
        Map<String, String> renames,
        Map<String, String> topics) {
    public static final AcceptedPrivileges NONE =
            new AcceptedPrivileges(Set.of(), List.of(), Map.of(), Map.of(), Map.of());

    public record Revocation(Target target, Acl revoked) {}

    /**
     * @param definition the {@linkplain ProjectRelationFacts#definitionOf SQL} with which its privileges were accepted; empty if that is not known
     * @param text see {@link ProjectRelationFacts#textOf}
     * @param earlier those in force with the definition before
     */
    public record Relation(String definition, String text, RelationPrivileges inForce, Acl earlier) {
        private Relation with(String otherDefinition, RelationPrivileges privileges) {
            return new Relation(otherDefinition, text, privileges, earlier);
        }
    }

    public AcceptedPrivileges {
        known = Collections.unmodifiableSet(new TreeSet<>(known));
        revocations = List.copyOf(revocations);
        relations = Collections.unmodifiableMap(new TreeMap<>(relations));
        renames = Collections.unmodifiableMap(new TreeMap<>(renames));
        topics = Collections.unmodifiableMap(new TreeMap<>(topics));
    }

    /** Gives the present name for one that a statement has, also if the relation has been renamed since. */
    public UnaryOperator<String> namesIn(ProjectPrivileges files) {
        Map<String, String> next = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        next.putAll(renames);
        Set<String> defined = files.relations().names();
        return written -> {
            Set<String> seen = new HashSet<>();
            String name = written;
            while (!defined.contains(name) && seen.add(name)) {
                name = next.getOrDefault(name, name);
            }
            return defined.contains(name) ? name : written;
        };
    }

    /** Those of the files, with the revocations that no {@code GRANT} has ended. */
    public PrivilegeRules rulesWith(ProjectPrivileges files) {
        UnaryOperator<String> names = namesIn(files);
        PrivilegeRules rules = files.rules().withRelationsNamed(names);
        PrivilegeRules kept = PrivilegeRules.empty();
        revocations.forEach(each -> kept.revoked().put(each.target(), each.revoked()));
        kept.withRelationsNamed(names)
                .revoked()
                .forEach((target, revoked) -> rules.revoked()
                        .merge(target, revoked.minus(rules.granted().getOrDefault(target, Acl.EMPTY)), Acl::plus));
        rules.revoked().values().removeIf(Acl.EMPTY::equals);
        return rules;
    }

    /** Whether a revocation that the files do not resolve may be meant for any new relation. */
    boolean isInDoubt(ProjectPrivileges files) {
        return !files.unreadable().isEmpty()
                || !files.missingObjects(true, namesIn(files)).isEmpty();
    }

    /**
     * After the files have changed. It accepts the privileges of the relations whose SQL has not. Calling it again changes nothing.
     *
     * @param running the definition whose rows a relation has; empty if that is not known
     */
    public AcceptedPrivileges declare(ProjectPrivileges files, UnaryOperator<String> running) {
        return withRenamedDefinitions(files).follow(files, running);
    }

    /** A view or source that has left the files is renamed if a new one has its text. */
    private AcceptedPrivileges withRenamedDefinitions(ProjectPrivileges files) {
        Set<String> defined = files.relations().names();
        Map<String, String> departed = new HashMap<>();
        relations.forEach((name, relation) -> {
            if (!relation.text().isEmpty() && known.contains(name) && !defined.contains(name)) {
                departed.putIfAbsent(relation.text(), name);
            }
        });
        AcceptedPrivileges next = this;
        for (String name : departed.isEmpty() ? Set.<String>of() : defined) {
            String former = known.contains(name) || renames.containsValue(name)
                    ? null
                    : departed.remove(files.relations().textOf(name));
            next = former == null ? next : next.renamed(former, name);
        }
        return next;
    }

    private AcceptedPrivileges follow(ProjectPrivileges files, UnaryOperator<String> running) {
        ProjectRelationFacts facts = files.relations();
        PrivilegeRules rules = rulesWith(files);
        boolean isInDoubt = isInDoubt(files) && !known.isEmpty();
        UnaryOperator<String> names = namesIn(files);
        Set<String> all = new TreeSet<>(facts.names());
        all.addAll(relations.keySet());
        Map<String, Relation> next = new HashMap<>();
        for (String name : all) {
            boolean isNew = !known.contains(name) && facts.names().contains(name);
            RelationPrivileges declared = isNew && isInDoubt
                    ? RelationPrivileges.CLOSED
                    : rules.privilegesOf(Target.relation(name), files.schemas(), files.roles());
            Relation old = relations.get(name);
            if (old == null) {
                String definition = isNew && !known.isEmpty() ? facts.definitionOf(name) : running.apply(name);
                next.put(name, new Relation(definition, facts.textOf(name), declared, Acl.UNRESTRICTED));
            } else if (isAwaited(name, facts.names())) {
                next.put(name, old);
            } else if (names.apply(name).equals(name)) {
                boolean isCurrent =
                        facts.names().contains(name) && old.definition().equals(facts.definitionOf(name));
                next.put(name, old.with(old.definition(), isCurrent ? declared : declared.intersection(old.inForce())));
            }
        }
        Map<String, String> owners = new HashMap<>(topics);
        facts.topics().forEach((topic, own) -> {
            owners.remove(topic);
            own.stream().filter(next::containsKey).findFirst().ifPresent(name -> owners.put(topic, name));
        });
        Map<String, String> former = new HashMap<>(renames);
        // A former name that is defined again means another relation.
        former.entrySet().removeIf(each -> facts.names().containsAll(List.of(each.getKey(), each.getValue())));
        return new AcceptedPrivileges(
                isInDoubt ? known : facts.names(),
                rules.revoked().entrySet().stream()
                        .sorted(Map.Entry.comparingByKey(Target.ORDER))
                        .map(each -> new Revocation(each.getKey(), each.getValue()))
                        .toList(),
                next,
                former,
                owners);
    }

    /** Whether a relation is about to be given this name. */
    private boolean isAwaited(String name, Set<String> defined) {
        return !defined.contains(name)
                && renames.entrySet().stream()
                        .anyMatch(each -> each.getValue().equals(name) && defined.contains(each.getKey()));
    }

    /** The relations whose SQL has changed since their privileges were accepted. */
    public Set<String> edited(ProjectPrivileges files) {
        return relations.entrySet().stream()
                .filter(each -> files.relations().names().contains(each.getKey())
                        && !each.getValue()
                                .definition()
                                .equals(files.relations().definitionOf(each.getKey())))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** These relations have the rows of their SQL. */
    public AcceptedPrivileges accept(Set<String> names, ProjectPrivileges files) {
        Map<String, Relation> next = new HashMap<>(relations);
        ProjectRelationFacts facts = files.relations();
        edited(files).stream()
                .filter(names::contains)
                .forEach(name -> next.computeIfPresent(
                        name,
                        (same, old) -> new Relation(
                                facts.definitionOf(name),
                                facts.textOf(name),
                                old.inForce(),
                                old.inForce().effective())));
        return withRelations(next).follow(files, name -> "");
    }

    /** A relation is about to get the name and the rows of another one. Statements that have the former name go on applying to it. */
    public AcceptedPrivileges renamed(String from, String to) {
        Map<String, Relation> next = new HashMap<>(relations);
        Relation old = relations.get(from);
        if (old != null) {
            next.put(to, old.with("", old.inForce()));
        }
        Map<String, String> former = new HashMap<>(renames);
        former.remove(to);
        former.put(from, to);
        return new AcceptedPrivileges(known, revocations, next, former, topics);
    }

    /** A relation is about to get the rows of its earlier SQL. */
    public AcceptedPrivileges rolledBack(String name) {
        Map<String, Relation> next = new HashMap<>(relations);
        next.computeIfPresent(
                name,
                (same, old) -> old.with(
                        "", old.inForce().intersection(new RelationPrivileges(Acl.EMPTY, old.earlier(), Set.of()))));
        return withRelations(next);
    }

    /** A relation has been dropped with its rows. The other topics that it has named stay closed. */
    public AcceptedPrivileges dropped(String name) {
        Map<String, Relation> next = new HashMap<>(relations);
        next.remove(name);
        return new AcceptedPrivileges(
                known,
                revocations.stream()
                        .filter(each -> !each.target().equals(Target.relation(name)))
                        .toList(),
                next,
                renames,
                topics);
    }

    private AcceptedPrivileges withRelations(Map<String, Relation> others) {
        return new AcceptedPrivileges(known, revocations, others, renames, topics);
    }

    public RelationPrivileges of(String name) {
        Relation relation = relations.get(name);
        return relation == null ? RelationPrivileges.CLOSED : relation.inForce();
    }
}
