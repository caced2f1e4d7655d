package io.millrace.planner.postgres.value;

import io.millrace.base.SearchPath;
import io.millrace.plan.postgres.EnumLabels;
import io.millrace.plan.postgres.TextType;
import io.millrace.plan.postgres.collation.Collation;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.syntax.TypeDefinition;
import io.millrace.planner.postgres.syntax.TypeName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The enums, domains, opaque types and collations that have been defined, by their qualified names. Immutable. */
public record UserTypes(Map<String, TypeDefinition> byName, List<String> searchPath) {
    public static final UserTypes NONE = new UserTypes(Map.of(), List.of(SearchPath.PUBLIC));

    /** Adds or replaces a type. */
    public UserTypes with(TypeDefinition given) {
        TypeDefinition definition = given instanceof TypeDefinition.AddedLabel label
                ? extended(label)
                : given instanceof TypeDefinition.CopiedCollation copy
                        ? collations().resolved(copy)
                        : given;
        if (definition instanceof TypeDefinition.NewCollation created
                && created.name().equals(Collation.DEFAULT_NAME)
                && !created.collation().isDeterministic()) {
            throw created.at()
                    .error("The default collation must be deterministic", "Give it another name, and use COLLATE.");
        }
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

    public KnownCollations collations() {
        return new KnownCollations(this);
    }

    Optional<TypeDefinition> find(String name) {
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

    /** The length of a {@code varchar(n)}, or of the elements of an array of them; otherwise the largest one. */
    public int maxLength(TypeName written) {
        TypeName name = withoutDomains(written);
        if (name.name().equals("array")) {
            return maxLength(name.parts().get(0));
        }
        return name.name().equals("varchar") && !name.modifiers().isEmpty()
                ? name.modifiers().get(0)
                : Integer.MAX_VALUE;
    }

    /** A domain is its base type. */
    public Type resolve(TypeName written) {
        Type type = withoutCollation(withoutDomains(written));
        String collation = Stream.concat(
                        Stream.of(written), domains(written).stream().map(TypeDefinition.Domain::base))
                .map(TypeName::collation)
                .filter(name -> !name.isEmpty())
                .findFirst()
                .orElse(null);
        if (collation == null) {
            return type;
        }
        Type text = Invalid.at(written.at(), () -> collations().text(collation));
        if (!text.isCollated() && !type.scalar().isCollated()) {
            return type;
        } else if (type.scalar().kind() != Kind.TEXT) {
            throw written.at().unsupported("This collation for the type " + type, "Declare it as text.");
        }
        return type.kind() == Kind.ARRAY ? text.array() : text;
    }

    private Type withoutCollation(TypeName name) {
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
