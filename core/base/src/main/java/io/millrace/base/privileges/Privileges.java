package io.millrace.base.privileges;

import io.millrace.base.SearchPath;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BinaryOperator;

/**
 * The privileges that are in force in a project. A stored format.
 *
 * @param relations by name, also some that have left the project
 * @param schemas by name, as the statements have them
 * @param defaults by schema, those of a relation that no statement names
 * @param topics by topic, the relations whose rows it has, besides the one that it is named after. A topic without any is closed
 * @param topicPatterns the same for regular expressions
 * @param servedTopics those of served tables that are not named after them
 */
public record Privileges(
        Map<String, RelationPrivileges> relations,
        Map<String, Acl> schemas,
        Map<String, RelationPrivileges> defaults,
        Roles roles,
        Map<String, Set<String>> topics,
        Map<String, Set<String>> topicPatterns,
        Set<String> servedTopics) {
    public static final Privileges CLOSED =
            new Privileges(Map.of(), Map.of(), Map.of(), Roles.NONE, Map.of(), Map.of(), Set.of());

    public Privileges {
        relations = Map.copyOf(relations);
        schemas = Map.copyOf(schemas);
        defaults = defaults == null ? Map.of() : Map.copyOf(defaults); // 832a71ce6 published none
        Objects.requireNonNull(roles);
        topics = Map.copyOf(topics);
        topicPatterns = Map.copyOf(topicPatterns);
        servedTopics = Set.copyOf(servedTopics);
    }

    /** All other relations and topics are closed. */
    public static Privileges onlyFor(Map<String, RelationPrivileges> relations) {
        Map<String, RelationPrivileges> all = new HashMap<>(relations);
        all.put("", RelationPrivileges.CLOSED); // no relation has this name
        return new Privileges(all, Map.of(), Map.of(), Roles.NONE, Map.of(), Map.of(".*", Set.of("")), Set.of());
    }

    /** Those of what belongs to no relation. */
    public RelationPrivileges ofOthers() {
        return defaults.getOrDefault(SearchPath.PUBLIC, RelationPrivileges.CLOSED);
    }

    public RelationPrivileges of(String relation) {
        RelationPrivileges known = relations.get(relation);
        return known != null
                ? known
                : defaults.getOrDefault(SearchPath.schemaOf(relation, schemas.keySet()), RelationPrivileges.CLOSED);
    }

    /** Whether the grantee may read every relation, with its history. */
    public boolean permitsReadingAll(String grantee) {
        return (relations.isEmpty() ? List.of(ofOthers()) : relations.values())
                        .stream().allMatch(each -> each.ofHistory(grantee).isHeld())
                && topics.values().stream().noneMatch(Set::isEmpty);
    }

    /** With further limits on some relations. */
    public Privileges restrictedBy(Map<String, RelationPrivileges> others) {
        Map<String, RelationPrivileges> all = new HashMap<>(relations);
        others.forEach((name, other) -> all.put(name, other.intersection(of(name))));
        return new Privileges(all, schemas, defaults, roles, topics, topicPatterns, servedTopics);
    }

    /** Of two projects that share a broker. What both restrict needs the permission of both. */
    public Privileges union(Privileges other) {
        return new Privileges(
                merged(relations, other.relations, RelationPrivileges::intersection),
                merged(schemas, other.schemas, Acl::intersection),
                common(defaults, other.defaults),
                new Roles(
                        all(roles.created(), other.roles.created()),
                        merged(roles.members(), other.roles.members(), Privileges::all)),
                merged(topics, other.topics, Privileges::all),
                merged(topicPatterns, other.topicPatterns, Privileges::all),
                all(servedTopics, other.servedTopics));
    }

    private static <T> Map<String, T> merged(Map<String, T> one, Map<String, T> other, BinaryOperator<T> merge) {
        Map<String, T> all = new HashMap<>(one);
        other.forEach((key, value) -> all.merge(key, value, merge));
        return all;
    }

    private static Map<String, RelationPrivileges> common(
            Map<String, RelationPrivileges> one, Map<String, RelationPrivileges> other) {
        Map<String, RelationPrivileges> both = merged(one, other, RelationPrivileges::intersection);
        both.keySet().removeIf(schema -> !one.containsKey(schema) || !other.containsKey(schema));
        return both;
    }

    private static Set<String> all(Set<String> one, Set<String> other) {
        Set<String> all = new HashSet<>(one);
        all.addAll(other);
        return all;
    }
}
