package io.millrace.app.rules;

import io.millrace.base.RowPolicy;
import io.millrace.base.SearchPath;
import io.millrace.base.privileges.Acl;
import io.millrace.base.privileges.Privilege;
import io.millrace.base.privileges.RelationPrivileges;
import io.millrace.base.privileges.Roles;
import io.millrace.planner.postgres.syntax.PrivilegeStatement.Scope;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What is granted and revoked on each target, and what follows for a relation. A more specific target overrides a broader one, and on the same target
 * a revocation overrides a grant. So the order of files makes no difference.
 */
public record PrivilegeRules(Map<Target, Acl> granted, Map<Target, Acl> revoked) {
    /**
     * A stored format.
     *
     * @param name of a relation or a schema; empty for the defaults of all schemas
     */
    public record Target(Scope scope, String name) {
        static final Comparator<Target> ORDER =
                Comparator.comparing(Target::scope).thenComparing(Target::name);

        public static Target relation(String name) {
            return new Target(Scope.RELATION, name);
        }

        /** Its name as a statement has it. */
        public List<List<String>> objects(Set<String> schemas) {
            return scope == Scope.RELATION
                    ? List.of(List.of(SearchPath.schemaOf(name, schemas), SearchPath.localName(name, schemas)))
                    : name.isEmpty() ? List.of() : List.of(List.of(name));
        }
    }

    static PrivilegeRules empty() {
        return new PrivilegeRules(new HashMap<>(), new HashMap<>());
    }

    /** Within a file, a statement overrides the earlier ones. */
    void apply(boolean isGrant, Target target, Acl change, Set<String> schemas) {
        Map<Target, Acl> same = isGrant ? granted : revoked;
        Map<Target, Acl> opposite = isGrant ? revoked : granted;
        same.merge(target, change, Acl::plus);
        opposite.computeIfPresent(target, (key, earlier) -> earlier.minus(change));
        if (target.scope == Scope.ALL_TABLES) {
            opposite.replaceAll((other, earlier) -> {
                if (other.scope != Scope.RELATION
                        || !SearchPath.schemaOf(other.name, schemas).equals(target.name)) {
                    return earlier;
                }
                Acl rest = earlier.minus(change);
                same.merge(other, earlier.minus(rest), Acl::plus);
                return rest;
            });
        }
    }

    void addAll(PrivilegeRules other) {
        other.granted.forEach((target, acl) -> granted.merge(target, acl, Acl::plus));
        other.revoked.forEach((target, acl) -> revoked.merge(target, acl, Acl::plus));
    }

    PrivilegeRules withRelationsNamed(UnaryOperator<String> names) {
        UnaryOperator<Target> targets =
                target -> target.scope == Scope.RELATION ? Target.relation(names.apply(target.name)) : target;
        PrivilegeRules renamed = empty();
        granted.forEach((target, acl) -> renamed.granted.merge(targets.apply(target), acl, Acl::plus));
        revoked.forEach((target, acl) -> renamed.revoked.merge(targets.apply(target), acl, Acl::plus));
        return renamed;
    }

    /** The targets that decide about an object, from the broadest to itself. */
    public static List<Target> layersOf(Target object, Set<String> schemas) {
        String schema = object.scope == Scope.RELATION ? SearchPath.schemaOf(object.name, schemas) : object.name;
        Target all = new Target(Scope.DEFAULT_TABLES, "");
        Target defaults = new Target(Scope.DEFAULT_TABLES, schema);
        return switch (object.scope) {
            case RELATION -> List.of(all, defaults, new Target(Scope.ALL_TABLES, schema), object);
            case ALL_TABLES -> List.of(all, defaults, object);
            case DEFAULT_TABLES -> schema.isEmpty() ? List.of(all) : List.of(all, object);
            case SCHEMA -> List.of(new Target(Scope.DEFAULT_SCHEMAS, ""), object);
            case DEFAULT_SCHEMAS -> List.of(object);
        };
    }

    /** Everybody can use a schema until that is revoked, and nobody a relation until it is granted. */
    public Acl aclOf(Target object, Set<String> schemas) {
        Acl acl = object.scope.privileges().equals(Privilege.ON_SCHEMAS)
                ? Acl.of(List.of(Acl.BY_DEFAULT), Privilege.ON_SCHEMAS)
                : Acl.EMPTY;
        for (Target layer : layersOf(object, schemas)) {
            Acl added = granted.getOrDefault(layer, Acl.EMPTY)
                    .passedTo(grantee -> Stream.of(
                            layer.scope.isDefault() && grantee.equals(RowPolicy.PUBLIC) ? Acl.BY_DEFAULT : grantee));
            acl = acl.plus(added).minus(revoked.getOrDefault(layer, Acl.EMPTY));
        }
        return acl;
    }

    /** @param object a relation, or all those of a schema that no statement names */
    RelationPrivileges privilegesOf(Target object, Set<String> schemas, Roles roles) {
        String schema = object.scope == Scope.RELATION ? SearchPath.schemaOf(object.name, schemas) : object.name;
        Acl acl = aclOf(object, schemas);
        Acl effective = acl.plus(aclOf(new Target(Scope.SCHEMA, schema), schemas))
                .passedTo(role -> Stream.concat(Stream.of(role), roles.membersOf(List.of(role)).stream()));
        Set<String> barred = layersOf(object, schemas).stream()
                .map(layer -> revoked.getOrDefault(layer, Acl.EMPTY))
                .flatMap(each -> each.grantees().stream().filter(user -> each.names(user, Privilege.SELECT)))
                .filter(user -> !Acl.isEverybody(user) && !acl.names(user, Privilege.SELECT))
                .collect(Collectors.toSet());
        return new RelationPrivileges(acl, effective, barred);
    }
}
