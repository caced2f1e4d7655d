package io.millrace.distribution;

import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What other code can use of a type, as text, and which changes to it break that code.
 *
 * <p>A type is a line with its declaration, followed by an indented line for each supertype and each public or protected member,
 * including inherited ones. A line is modifiers and a signature. The signature, with its generic types and checked exceptions, must
 * stay exactly as it is; modifiers may only become more permissive.
 */
final class ApiSignatures {
    private static final String INDENT = "    ";
    private static final List<String> MODIFIERS =
            List.of("public", "protected", "static", "abstract", "final", "sealed");

    /** @param members the modifiers of each supertype and member, by signature */
    record Api(String name, String declaration, Set<String> modifiers, Map<String, Set<String>> members) {
        String text() {
            StringBuilder text = new StringBuilder(line(modifiers, declaration));
            members.forEach((signature, ofMember) -> text.append(INDENT).append(line(ofMember, signature)));
            return text.toString();
        }

        /** Whether other code can implement or extend it. */
        boolean isExtensible() {
            return !modifiers.contains("final")
                    && !modifiers.contains("sealed")
                    && (declaration.startsWith("interface ") || hasConstructor());
        }

        boolean hasConstructor() {
            return members.keySet().stream().anyMatch(signature -> signature.contains("<init>("));
        }
    }

    private ApiSignatures() {}

    /** The members that JDK classes declare are left out, unless a subclass has to implement them. */
    static Api of(Class<?> type) {
        return of(type, false);
    }

    private static Api of(Class<?> type, boolean withJdkMembers) {
        Map<String, Set<String>> members = new TreeMap<>();
        List<Member> candidates = new ArrayList<>(List.of(type.getDeclaredConstructors()));
        candidates.addAll(List.of(type.getMethods()));
        candidates.addAll(List.of(type.getFields()));
        for (Class<?> owner = type; owner != null; owner = owner.getSuperclass()) {
            candidates.addAll(List.of(owner.getDeclaredMethods()));
            candidates.addAll(List.of(owner.getDeclaredFields()));
        }
        for (Member member : candidates) {
            boolean isListed = withJdkMembers
                    || !member.getDeclaringClass().getName().startsWith("java.")
                    || (Modifier.isAbstract(member.getModifiers()) && !type.isRecord() && !type.isEnum());
            if (isListed && isVisible(member.getModifiers()) && !member.isSynthetic()) {
                members.putIfAbsent(signature(member), modifiers(member.getModifiers()));
            }
        }
        addSupertypes(type, withJdkMembers, members);

        Set<String> modifiers = modifiers(type.getModifiers());
        if (type.isEnum()) { // final, abstract or sealed, depending on the bodies of its constants
            modifiers.remove("abstract");
            modifiers.add("final");
        } else if (type.isSealed()) {
            modifiers.add("sealed");
        }
        String kind = type.isInterface() ? "interface" : type.isEnum() ? "enum" : type.isRecord() ? "record" : "class";
        return new Api(
                type.getName(),
                kind + " " + type.getName() + typeParameters(type.getTypeParameters()),
                modifiers,
                members);
    }

    static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    private static void addSupertypes(Class<?> type, boolean throughJdk, Map<String, Set<String>> members) {
        List<Class<?>> supertypes = new ArrayList<>(List.of(type.getInterfaces()));
        List<Type> generic = new ArrayList<>(List.of(type.getGenericInterfaces()));
        if (type.getSuperclass() != null && type.getSuperclass() != Object.class) {
            supertypes.add(type.getSuperclass());
            generic.add(type.getGenericSuperclass());
        }
        for (int i = 0; i < supertypes.size(); i++) {
            Class<?> supertype = supertypes.get(i);
            if (isVisible(supertype.getModifiers())) {
                members.put("extends " + name(generic.get(i)), Set.of());
            }
            if (throughJdk || !supertype.getName().startsWith("java.")) {
                addSupertypes(supertype, throughJdk, members);
            }
        }
    }

    private static String signature(Member member) {
        if (member instanceof Field field) {
            return field.getName() + ": " + name(field.getGenericType());
        }
        Executable executable = (Executable) member;
        String parameters = names(Stream.of(executable.getGenericParameterTypes()), ", ");
        String exceptions = names(Stream.of(executable.getExceptionTypes()).filter(ApiSignatures::isChecked), ", ");
        return (executable instanceof Constructor ? "<init>" : executable.getName())
                + "(" + (executable.isVarArgs() ? parameters.replaceFirst("\\[]$", "...") : parameters) + ")"
                + typeParameters(executable.getTypeParameters())
                + (executable instanceof Method method ? ": " + name(method.getGenericReturnType()) : "")
                + (exceptions.isEmpty() ? "" : " throws " + exceptions);
    }

    private static boolean isChecked(Class<?> exception) {
        return !RuntimeException.class.isAssignableFrom(exception) && !Error.class.isAssignableFrom(exception);
    }

    private static String typeParameters(TypeVariable<?>[] variables) {
        return variables.length == 0
                ? ""
                : Stream.of(variables)
                        .map(variable ->
                                variable.getName() + " extends " + names(Stream.of(variable.getBounds()), " & "))
                        .collect(Collectors.joining(", ", "<", ">"))
                        .replace(" extends Object", "");
    }

    private static String names(Stream<? extends Type> types, String separator) {
        return types.map(ApiSignatures::name).collect(Collectors.joining(separator));
    }

    private static String name(Type type) {
        return type.getTypeName().replaceAll("\\bjava\\.lang\\.(?=[A-Z])", "");
    }

    private static Set<String> modifiers(int bits) {
        Set<String> words =
                new LinkedHashSet<>(Arrays.asList(Modifier.toString(bits).split(" ")));
        words.retainAll(MODIFIERS);
        return words;
    }

    private static String line(Set<String> modifiers, String signature) {
        return Stream.concat(MODIFIERS.stream().filter(modifiers::contains), Stream.of(signature))
                .collect(Collectors.joining(" ", "", "\n"));
    }

    /** The reverse of {@link Api#text}; empty lines and those that begin with {@code #} are ignored. */
    static List<Api> parse(String text) {
        List<Api> types = new ArrayList<>();
        for (String line : text.lines()
                .filter(one -> !one.isBlank() && !one.startsWith("#"))
                .toList()) {
            List<String> words = new ArrayList<>(List.of(line.strip().split(" ")));
            Set<String> modifiers = new TreeSet<>();
            while (MODIFIERS.contains(words.get(0))) {
                modifiers.add(words.remove(0));
            }
            String signature = String.join(" ", words);
            if (line.startsWith(INDENT)) {
                types.get(types.size() - 1).members().put(signature, modifiers);
            } else {
                types.add(new Api(words.get(1).replaceFirst("<.*", ""), signature, modifiers, new TreeMap<>()));
            }
        }
        return types;
    }

    /** Each way in which code that was written against {@code released} no longer compiles or links with {@code type}. */
    static List<String> breaks(Api released, Class<?> type) {
        Api current = of(type, true);
        List<String> breaks = new ArrayList<>();
        if (!current.declaration().equals(released.declaration())) {
            breaks.add("is now declared as " + current.declaration());
        }
        breaks.addAll(restrictions(
                released.modifiers(), current.modifiers(), released.isExtensible(), released.hasConstructor()));
        released.members().forEach((signature, modifiers) -> {
            Set<String> now = current.members().get(signature);
            if (now == null) {
                breaks.add(signature + " was removed, changed or hidden");
            } else {
                boolean isMethod = signature.contains("(");
                restrictions(modifiers, now, !isMethod || released.isExtensible(), released.isExtensible())
                        .forEach(restriction -> breaks.add(signature + " " + restriction));
            }
        });
        if (released.isExtensible()) {
            of(type).members().forEach((signature, modifiers) -> {
                if (modifiers.contains("abstract") && !released.members().containsKey(signature)) {
                    breaks.add(signature + " is a new abstract method");
                }
            });
        }
        return breaks.stream().map(text -> released.name() + ": " + text).toList();
    }

    private static List<String> restrictions(
            Set<String> before, Set<String> now, boolean finalBreaks, boolean abstractBreaks) {
        List<String> found = new ArrayList<>();
        if (!now.contains("public")
                && (before.contains("public") || (before.contains("protected") && !now.contains("protected")))) {
            found.add("is less visible");
        }
        if (before.contains("static") != now.contains("static")) {
            found.add(now.contains("static") ? "became static" : "is no longer static");
        }
        for (String modifier : List.of("final", "sealed", "abstract")) {
            boolean matters = modifier.equals("abstract") ? abstractBreaks : finalBreaks;
            if (matters && now.contains(modifier) && !before.contains(modifier)) {
                found.add("became " + modifier);
            }
        }
        return found;
    }
}
