package io.millrace.planner.postgres.value;

import io.millrace.base.SearchPath;
import io.millrace.plan.postgres.EnumLabels;
import io.millrace.plan.postgres.TextType;
import io.millrace.planner.postgres.syntax.TypeDefinition;
import io.millrace.planner.postgres.syntax.TypeName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The enums, domains and opaque types that have been defined, by their qualified names. Immutable. */
public record UserTypes(Map<String, TypeDefinition> byName, List<String> searchPath) {
    public static final UserTypes NONE = new UserTypes(Map.of(), List.of(SearchPath.PUBLIC));

    /** Adds or replaces a type. */
    public UserTypes with(TypeDefinition given) {
        TypeDefinition definition = given instanceof TypeDefinition.AddedLabel label ? extended(label) : given;
        Map<String, TypeDefinition> all = new TreeMap<>(byName);
        all.remove(definition.name());
        for (String other : all.keySet()) {
            if (TextType.enumeration(other).equals(TextType.enumeration(definition.name()))) {
                throw definition
                        .at()
                        .error(
                                "The names of the types '" + other + "' and '" + definition.name()
                                        + "' have the same checksum",
                                "Rename the newer one.");
            }
        }
        if (definition instanceof TypeDefinition.Domain domain) {
            var unused = new UserTypes(all, searchPath).resolve(domain.base());
        }
        all.put(definition.name(), definition);
        return new UserTypes(all, searchPath);
    }

    public UserTypes without(String name) {
        Map<String, TypeDefinition> rest = new TreeMap<>(byName);
        rest.remove(name);
        return new UserTypes(rest, searchPath);
    }

    public UserTypes withSearchPath(List<String> schemas) {
        return new UserTypes(byName, schemas);
    }

    private TypeDefinition extended(TypeDefinition.AddedLabel added) {
        if (!(find(added.name()).orElse(null) instanceof TypeDefinition.Enumeration known)) {
            throw added.at().error("There is no enum '" + added.name() + "'", "Create it earlier in the same file.");
        }
        List<String> labels = new ArrayList<>(known.labels());
        if (added.neighbor() != null && !labels.contains(added.neighbor())) {
            throw added.at().error("'" + added.neighbor() + "' is not a label of this enum", null);
        } else if (!labels.contains(added.label())) {
            labels.add(
                    added.neighbor() == null
                            ? labels.size()
                            : labels.indexOf(added.neighbor()) + (added.isBefore() ? 0 : 1),
                    added.label());
        } else if (!added.mayExist()) {
            throw added.at().error("The label '" + added.label() + "' already exists", null);
        }
        return new TypeDefinition.Enumeration(known.at(), known.name(), labels);
    }

    private Optional<TypeDefinition> find(String name) {
        return Stream.concat(searchPath.stream().map(schema -> SearchPath.qualified(schema, name)), Stream.of(name))
                .flatMap(qualified -> Stream.ofNullable(byName.get(qualified)))
                .findFirst();
    }

    /** The domain of that name and those that it is based on, outermost first; none for any other type. */
    public List<TypeDefinition.Domain> domains(TypeName name) {
        List<TypeDefinition.Domain> found = new ArrayList<>();
        TypeName next = name;
        while (find(next.name()).orElse(null) instanceof TypeDefinition.Domain domain && !found.contains(domain)) {
            found.add(domain);
            next = domain.base();
        }
        return found;
    }

    TypeName withoutDomains(TypeName name) {
        List<TypeDefinition.Domain> domains = domains(name);
        return domains.isEmpty() ? name : domains.get(domains.size() - 1).base();
    }

    /** A domain is its base type. */
    public Type resolve(TypeName written) {
        TypeName name = withoutDomains(written);
        TypeDefinition own = find(name.name()).orElse(null);
        if (own instanceof TypeDefinition.Enumeration) {
            return Type.of(TextType.enumeration(own.name()));
        }
        return own instanceof TypeDefinition.Opaque
                ? Type.of(TextType.opaque(own.name()))
                : BuiltInTypes.resolve(name, this);
    }

    /** That of an enum or an opaque type. */
    public Optional<TypeDefinition> definition(TextType type) {
        return byName.values().stream()
                .filter(each -> type.equals(
                        each instanceof TypeDefinition.Enumeration
                                ? TextType.enumeration(each.name())
                                : TextType.opaque(each.name())))
                .findFirst();
    }

    /** For people. */
    public String name(TextType type) {
        return definition(type)
                .map(TypeDefinition::name)
                .or(() -> BuiltInTypes.opaqueName(type))
                .orElse(type.toString());
    }

    public List<String> labels(Type enumeration) {
        return labels(enumeration.stored())
                .orElseThrow(() -> new Invalid(
                        "The labels of this enum are not known",
                        "Define it with CREATE TYPE, or cast the value to text."));
    }

    public Optional<List<String>> labels(TextType enumeration) {
        return definition(enumeration)
                .map(known -> known instanceof TypeDefinition.Enumeration found ? found.labels() : null);
    }

    /** The name of a type for the kernels that read or order its values. */
    public String code(Type type) {
        return switch (type.kind()) {
            case ARRAY -> "_" + code(type.element());
            case ENUM -> EnumLabels.code(labels(type));
            default -> type.code();
        };
    }
}
