package io.millrace.server.image;

import io.millrace.base.privileges.Privileges;
import io.millrace.planner.PortableDefinitions;
import io.millrace.planner.catalog.RelationInputs;
import io.millrace.sql.table.ProjectRelations;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The committed definitions of a project, as far as reads need them. It has no options of connectors, and no values of variables. A stored format.
 *
 * @param schemas those besides {@code public}
 */
public record ReadSchema(
        Set<String> schemas,
        List<Relation> relations,
        PortableDefinitions definitions,
        Privileges privileges,
        String timeZone) {
    private static final String UTC = "UTC";

    public static final ReadSchema EMPTY = new ReadSchema(Set.of(), List.of(), PortableDefinitions.NONE);

    /**
     * @param query empty unless it is a view among the definitions
     * @param columns of a view or source, if they are known without planning it
     * @param inputs the relations that its statements name
     * @param id see {@link ProjectRelations#idOf}
     */
    public record Relation(
            String name,
            ProjectRelations.Kind kind,
            String query,
            List<Column> columns,
            Set<String> inputs,
            String id) {
        public Relation {
            id = id == null ? name : id; // the first release published none

            Objects.requireNonNull(name);
            Objects.requireNonNull(kind);
            columns = List.copyOf(columns);
            inputs = Set.copyOf(inputs);
        }
    }

    /** @param type in Flink SQL */
    public record Column(String name, String type) {}

    public ReadSchema(Set<String> schemas, List<Relation> relations, PortableDefinitions definitions) {
        this(schemas, relations, definitions, Privileges.CLOSED, UTC);
    }

    public ReadSchema {
        Objects.requireNonNull(definitions);
        privileges = Objects.requireNonNullElse(privileges, Privileges.CLOSED); // earlier releases have none
        timeZone = Objects.requireNonNullElse(timeZone, UTC);
        schemas = Set.copyOf(schemas);
        relations = List.copyOf(relations);
    }

    public ReadSchema with(Privileges inForce) {
        return new ReadSchema(schemas, relations, definitions, inForce, timeZone);
    }

    public ReadSchema in(String zone) {
        return new ReadSchema(schemas, relations, definitions, privileges, zone);
    }

    /** One namespace for the projects that share a broker. A setting applies if all of them have it, and a view if no other relation has its name. */
    public static ReadSchema union(List<ReadSchema> all) {
        if (all.size() < 2) {
            return all.isEmpty() ? EMPTY : all.get(0);
        }
        Map<String, Relation> relations = new TreeMap<>();
        Set<String> ambiguous = new HashSet<>();
        all.stream()
                .flatMap(each -> each.relations.stream())
                .forEach(relation -> relations.merge(relation.name(), relation, (first, second) -> {
                    if (!first.equals(second)) {
                        ambiguous.add(first.name());
                    }
                    return first.kind().isServed() ? first : second;
                }));
        RelationInputs inputs = inputsOf(relations.values());
        Set<String> unusable = new HashSet<>(ambiguous);
        // Several projects can declare one served table. Only a view would change the meaning of its readers.
        ambiguous.removeIf(name -> all.stream().noneMatch(each -> each.definitions.hasView(name)));
        relations.keySet().stream()
                .filter(name -> !Collections.disjoint(inputs.of(List.of(name), false), ambiguous))
                .forEach(unusable::add);
        return new ReadSchema(
                        all.stream().flatMap(each -> each.schemas.stream()).collect(Collectors.toSet()),
                        List.copyOf(relations.values()),
                        PortableDefinitions.union(all.stream()
                                        .map(ReadSchema::definitions)
                                        .toList())
                                .withoutViews(unusable))
                .in(all.stream()
                        .map(ReadSchema::timeZone)
                        .reduce((one, other) -> one.equals(other) ? one : UTC)
                        .orElse(UTC));
    }

    public static RelationInputs inputsOf(Collection<Relation> relations) {
        Map<String, Set<String>> ofViews = new HashMap<>();
        Map<String, Set<String>> ofAll = new HashMap<>();
        for (Relation relation : relations) {
            ofAll.put(relation.name(), relation.inputs());
            if (relation.kind() == ProjectRelations.Kind.VIEW) {
                ofViews.put(relation.name(), relation.inputs());
            }
        }
        return new RelationInputs(ofViews, ofAll);
    }
}
