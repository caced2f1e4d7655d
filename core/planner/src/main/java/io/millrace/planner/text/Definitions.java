package io.millrace.planner.text;

import io.millrace.plan.postgres.collation.Collation;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.text.StatementNames.Mention;
import io.millrace.planner.text.StatementNames.Name;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.flink.table.functions.BuiltInFunctionDefinitions;

/**
 * The tables, views, functions and models that a set of files defines, by name.
 *
 * <p>A name means the definition in the file that uses it. Failing that, it means the definition in another file: files that are
 * in use come before those that are not, and the file that writes a served table comes before those that only declare it. Definitions
 * that are left must be identical.
 */
public final class Definitions {
    /** Flink's names for the catalog and database that nobody named. */
    public static final String DEFAULT_PATH = "default_catalog.default_database.";
    /** The connector of the tables that Millrace keeps. */
    public static final String SERVED = "served";

    private static final Name DEFAULT_COLLATION = new Name(StatementNames.Kind.TYPE, Collation.DEFAULT_NAME);

    private final Map<Name, List<Definition>> byName = new LinkedHashMap<>();

    /** By their names without a schema. */
    private final Map<String, Set<Name>> types = new HashMap<>();

    /**
     * One object as its file leaves it.
     *
     * @param place its name in the CREATE statement
     * @param statements the CREATE statement, with the jars and modules that a function may need before it, and the ALTER statements or overloads after it
     * @param isWritten whether its file fills it
     * @param isInUse false in a file whose statements do not run, such as an archived copy
     */
    public record Definition(Mention place, List<SqlStatement> statements, boolean isWritten, boolean isInUse) {
        public SqlStatement create() {
            return place.statement();
        }

        public SqlFile file() {
            return create().file();
        }

        /** Whether Millrace keeps the result of its query in a served table. */
        public boolean isMaintained() {
            return create().kind() == StatementKind.CREATE_TABLE_AS && isServed();
        }

        /** Whether clients write it; see {@link EditableSyntax}. */
        public boolean isEditable() {
            return statements.size() == 1 && EditableSyntax.isEditable(create());
        }

        /** Whether a pipeline writes it as a served table. */
        public boolean isServed() {
            Optional<String> connector = create().option("connector");
            return connector.isEmpty()
                    ? create().kind() == StatementKind.CREATE_TABLE_AS
                    : connector.get().equals(Definitions.SERVED);
        }

        /** Whether the text is the same; see {@link Definitions#meanTheSame}. */
        public boolean isSameAs(Definition other) {
            boolean isSame = statements.size() == other.statements.size();
            for (int i = 0; isSame && i < statements.size(); i++) {
                isSame = SameText.of(statements.get(i), other.statements.get(i))
                        && digestOf(statements.get(i)).equals(digestOf(other.statements.get(i)));
            }
            return isSame;
        }
    }

    /** Adds what a file defines in the default database. */
    public void add(Script script, boolean isInUse) {
        add(script, isInUse, true);
    }

    /** @param runs false in a subfolder that does not run, where a table without options may be a migration for another database */
    public void add(Script script, boolean isInUse, boolean runs) {
        Set<Name> written = new HashSet<>();
        script.statements().forEach(each -> StatementNames.written(each).forEach(table -> written.add(table.name())));
        Map<Name, Definition> own = new LinkedHashMap<>();
        List<SqlStatement> loads = new ArrayList<>();
        for (SqlStatement statement : script.statements()) {
            if (leavesDefaultDatabase(statement)) {
                break;
            } else if (statement.kind() == StatementKind.LOAD) {
                loads.add(statement);
            }
            Mention subject = StatementNames.subject(statement).orElse(null);
            if (subject == null) {
                continue;
            }
            Name name = subject.name();
            if (statement.kind() == StatementKind.DROP) {
                own.remove(name);
            } else if (statement.kind() == StatementKind.ALTER) {
                own.computeIfPresent(name, (same, known) -> altered(known, statement));
            } else if (own.get(name) != null
                    && own.get(name)
                            .create()
                            .syntaxAs(Statement.CreateFunction.class)
                            .isPresent()
                    && statement.syntaxAs(Statement.CreateFunction.class).isPresent()) {
                own.computeIfPresent(name, (same, known) -> altered(known, statement)); // an overload
            } else {
                List<SqlStatement> statements =
                        new ArrayList<>(name.kind() == StatementNames.Kind.FUNCTION ? loads : List.of());
                statements.add(statement);
                own.putIfAbsent(
                        name,
                        new Definition(
                                subject,
                                List.copyOf(statements),
                                written.contains(name),
                                isInUse && (runs || !EditableSyntax.isPlainTable(statement))));
            }
        }
        own.keySet().stream()
                .filter(name -> name.kind() == StatementNames.Kind.TYPE)
                .forEach(name -> types.computeIfAbsent(unqualified(name.text()), added -> new LinkedHashSet<>())
                        .add(name));
        own.forEach((name, definition) ->
                byName.computeIfAbsent(name, added -> new ArrayList<>()).add(definition));
    }

    /** Whether unqualified names may mean objects of another catalog or database after this statement. */
    public static boolean leavesDefaultDatabase(SqlStatement statement) {
        return statement.kind() == StatementKind.USE && !statement.read().is("USE", "MODULES");
    }

    private static Definition altered(Definition known, SqlStatement alter) {
        List<SqlStatement> statements = new ArrayList<>(known.statements());
        statements.add(alter);
        return new Definition(known.place(), List.copyOf(statements), known.isWritten(), known.isInUse());
    }

    /**
     * What a name means where it is used; empty if no file defines it.
     *
     * @throws SqlError if several files define it differently
     */
    public Optional<Definition> resolve(Mention use) {
        List<Definition> best = candidates(use);
        for (Definition other : best) {
            if (!meanTheSame(best.get(0), other)) {
                throw ambiguous(use, best.get(0), other);
            }
        }
        return best.stream().findFirst();
    }

    private List<Definition> candidates(Mention use) {
        List<Definition> candidates = byName.getOrDefault(use.name(), List.of());
        for (Definition each : candidates) {
            if (each.file().equals(use.statement().file())) {
                return List.of(each);
            }
        }
        List<Definition> best = best(candidates);
        return best.isEmpty() || shadowsBuiltIn(best.get(0)) ? List.of() : best;
    }

    /** Whether two definitions have the same text, and every name in it means the same in both their files. */
    public boolean meanTheSame(Definition one, Definition other) {
        return meanTheSame(one, other, new HashSet<>());
    }

    private boolean meanTheSame(Definition one, Definition other, Set<List<Definition>> compared) {
        if (one.equals(other) || !compared.add(List.of(one, other))) {
            return true;
        }
        List<Mention> uses = usesOf(one);
        List<Mention> otherUses = usesOf(other);
        boolean isSame = one.isSameAs(other) && uses.size() == otherUses.size();
        for (int i = 0; isSame && i < uses.size(); i++) {
            List<Definition> meant = candidates(uses.get(i));
            List<Definition> otherMeant = candidates(otherUses.get(i));
            isSame = meant.equals(otherMeant)
                    || (meant.isEmpty() == otherMeant.isEmpty()
                            && meant.stream()
                                    .allMatch(a -> otherMeant.stream().allMatch(b -> meanTheSame(a, b, compared))));
        }
        return isSame;
    }

    private static List<Mention> usesOf(Definition definition) {
        return definition.statements().stream()
                .flatMap(statement -> StatementNames.used(statement).stream())
                .toList();
    }

    private static Optional<String> digestOf(SqlStatement statement) {
        return statement.sourceFiles().map(SourceFiles::digest);
    }

    private static String unqualified(String name) {
        return name.substring(name.lastIndexOf('.') + 1);
    }

    /** What a statement {@linkplain StatementNames#used uses}, after the types that it may name. Any word can be one, and the default collation needs none. */
    public List<Mention> needs(SqlStatement statement) {
        Map<Name, Mention> found = new LinkedHashMap<>();
        if (!types.isEmpty() && statement.dialect() == SqlDialect.POSTGRES) {
            for (Token token : statement.tokens()) {
                boolean isBody = statement.kind() == StatementKind.CREATE_FUNCTION
                        && token.isString()
                        && !statement.isPythonFunction();
                List<String> words = isBody
                        ? types.keySet().stream()
                                .sorted()
                                .filter(token.value()::contains)
                                .toList()
                        : token.isLabel() ? List.of(unqualified(token.value())) : List.of();
                words.stream()
                        .flatMap(word -> types.getOrDefault(word, Set.of()).stream())
                        .forEach(name -> found.computeIfAbsent(
                                name, added -> new Mention(name, statement, statement.position(token))));
            }
            if (byName.containsKey(DEFAULT_COLLATION) && mayCompareText(statement)) {
                found.putIfAbsent(DEFAULT_COLLATION, new Mention(DEFAULT_COLLATION, statement, statement.position()));
            }
            StatementNames.subject(statement).ifPresent(own -> found.remove(own.name()));
        }
        return Stream.concat(
                        found.values().stream(),
                        statement.kind() == StatementKind.CREATE_TYPE
                                ? Stream.empty()
                                : StatementNames.used(statement).stream())
                .toList();
    }

    private static boolean mayCompareText(SqlStatement statement) {
        return switch (statement.kind()) {
            case CREATE_TYPE, SET, RESET, DROP, USE, LOAD, SHOW -> false;
            default -> true;
        };
    }

    /** The types that the columns of a table can have: those that it, or anything that it reads, names. */
    public List<Mention> typesBelow(Definition table) {
        List<Mention> found = new ArrayList<>();
        Set<Name> seen = new HashSet<>();
        Deque<Definition> pending = new ArrayDeque<>(types.isEmpty() ? List.of() : List.of(table));
        while (!pending.isEmpty()) {
            pending.remove().statements().stream()
                    .flatMap(statement -> needs(statement).stream())
                    .filter(use -> seen.add(use.name()))
                    .forEach(use -> {
                        if (use.name().kind() == StatementNames.Kind.TYPE) {
                            found.add(use);
                        } else {
                            pending.addAll(candidates(use));
                        }
                    });
        }
        return found;
    }

    /** All definitions of tables and views, in the order of their files. */
    public List<Definition> relations() {
        return ofKind(StatementNames.Kind.RELATION);
    }

    public List<Definition> functions() {
        return ofKind(StatementNames.Kind.FUNCTION);
    }

    private List<Definition> ofKind(StatementNames.Kind kind) {
        return byName.entrySet().stream()
                .filter(entry -> entry.getKey().kind() == kind)
                .flatMap(entry -> entry.getValue().stream())
                .toList();
    }

    public boolean isUnambiguous(Name name) {
        List<Definition> best = best(byName.getOrDefault(name, List.of()));
        return best.stream().allMatch(other -> meanTheSame(best.get(0), other));
    }

    /** One definition of each name, also where that is ambiguous. */
    public List<Definition> all() {
        return byName.values().stream().map(each -> best(each).get(0)).toList();
    }

    public static SqlError ambiguous(Mention use, Definition one, Definition other) {
        return use.error(
                "The name '" + use.name().text() + "' is ambiguous: it is defined at "
                        + one.place().position() + " and, differently, at "
                        + other.place().position()
                        + (one.isSameAs(other) ? " (the same text, over different tables or functions)" : ""),
                "Remove or rename one of the two definitions."
                        + (use.name().kind() == StatementNames.Kind.FUNCTION
                                ? " Put the overloads of a function into one file."
                                : ""));
    }

    private static List<Definition> best(List<Definition> candidates) {
        List<Definition> best = prefer(candidates, Definition::isInUse);
        return best.stream().allMatch(Definition::isServed) ? prefer(best, Definition::isWritten) : best;
    }

    private static List<Definition> prefer(List<Definition> all, Predicate<Definition> isPreferred) {
        List<Definition> preferred = all.stream().filter(isPreferred).toList();
        return preferred.isEmpty() ? all : preferred;
    }

    /** A system function takes precedence over the built-in function of its name, which is for its own file to decide. */
    private static boolean shadowsBuiltIn(Definition definition) {
        String name = definition.place().name().text();
        return definition.create().head().has("SYSTEM")
                && BuiltInFunctionDefinitions.getDefinitions().stream()
                        .anyMatch(builtIn -> builtIn.getName().equalsIgnoreCase(name)
                                || builtIn.getSqlName().equalsIgnoreCase(name));
    }
}
