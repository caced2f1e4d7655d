package io.millrace.planner.postgres.value;

import io.millrace.plan.postgres.TextType;
import io.millrace.plan.postgres.collation.Collation;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.syntax.TypeDefinition;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The collations that a project can name: its own, and those that PostgreSQL predefines. Text with the default collation is plain text, and any other
 * has a {@link TextType}.
 */
public record KnownCollations(UserTypes types) {
    /** Only those that have been found. */
    private static final Map<TextType, Collation> PREDEFINED = new ConcurrentHashMap<>();

    public boolean isDefaultDefined() {
        return types.byName().get(Collation.DEFAULT_NAME) instanceof TypeDefinition.NewCollation;
    }

    public Collation defaultCollation() {
        return types.byName().get(Collation.DEFAULT_NAME) instanceof TypeDefinition.NewCollation defined
                ? defined.collation()
                : Collation.CODE_POINT;
    }

    private Optional<Collation> own(String name) {
        return types.find(name).map(found -> found instanceof TypeDefinition.NewCollation it ? it.collation() : null);
    }

    /** @throws Invalid if there is none */
    Collation named(String name) {
        return name.equals(Collation.DEFAULT_NAME)
                ? defaultCollation()
                : own(name)
                        .or(() -> Collation.predefined(name))
                        .orElseThrow(() -> new Invalid(
                                "Collation '" + name + "' does not exist",
                                "Define it with CREATE COLLATION, or name one of ICU's, such as \"de-AT-x-icu\"."));
    }

    /** Text with a collation. */
    Type text(String name) {
        Collation collation = named(name);
        if (collation.equals(defaultCollation())) {
            return Type.TEXT;
        }
        TextType type = TextType.collated(collation);
        if (!find(type).equals(Optional.of(collation))) {
            throw new Invalid(
                    "Collation '" + name + "' has the same checksum as another one",
                    "Spell its locale differently, as en_US for en-US.");
        }
        return Type.of(type);
    }

    /** The collation of a type of the family {@link TextType.Family#COLLATED}; empty if its definition is not known. */
    public Optional<Collation> find(TextType type) {
        return withType(
                        types.byName().values().stream()
                                .flatMap(each -> each instanceof TypeDefinition.NewCollation it
                                        ? Stream.of(it.collation())
                                        : Stream.empty()),
                        type)
                .or(() -> Optional.ofNullable(PREDEFINED.computeIfAbsent(
                        type,
                        absent -> withType(Collation.allPredefined(), type).orElse(null))));
    }

    /** The same; for no type, the default. */
    public Optional<Collation> findOrDefault(Optional<TextType> type) {
        return type.isEmpty() ? Optional.of(defaultCollation()) : find(type.get());
    }

    private static Optional<Collation> withType(Stream<Collation> candidates, TextType type) {
        return candidates.filter(each -> TextType.collated(each).equals(type)).findFirst();
    }

    /** A definition as it is kept: a copy has the collation of its original. */
    TypeDefinition.NewCollation resolved(TypeDefinition.CopiedCollation copy) {
        return new TypeDefinition.NewCollation(
                copy.at(), copy.name(), Invalid.at(copy.at(), () -> named(copy.original())));
    }
}
