package io.millrace.app.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.base.SearchPath;
import io.millrace.kafka.InternalTopics;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.RelationInputs;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.Definitions.Definition;
import io.millrace.planner.text.StatementKind;
import io.millrace.planner.text.StatementNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What privileges need to know about the relations of a catalog: their names, their topics, and the SQL behind their rows. Nothing is planned. Thread-safe. */
public final class ProjectRelationFacts {
    private final ProjectCatalog catalog;
    private final Map<String, List<Definition>> definitions = new TreeMap<>();
    private final Map<String, String> digests = new ConcurrentHashMap<>();
    private volatile @Nullable RelationInputs inputs;

    ProjectRelationFacts(ProjectCatalog catalog) {
        this.catalog = catalog;
        catalog.definitions().relations().stream()
                .filter(each -> each.isInUse() || each.isServed())
                .forEach(each -> definitions
                        .computeIfAbsent(each.place().name().text(), first -> new ArrayList<>())
                        .add(each));
    }

    public Set<String> names() {
        return definitions.keySet();
    }

    /** The project's name for a written one, which need not exist. Flink's dialect keeps the case of names, and the statement has lost it unless they are quoted. */
    String resolve(List<String> written, SearchPath path) {
        Set<String> schemas = catalog.names().schemas();
        String name = path.resolve(written, schemas, definitions::containsKey)
                .or(() -> path.resolve(written, schemas, any -> true))
                .orElse(String.join(".", written));
        return definitions.containsKey(name)
                ? name
                : names().stream().filter(name::equalsIgnoreCase).findFirst().orElse(name);
    }

    private List<Definition> definitionsOf(String relation) {
        return definitions.getOrDefault(relation, List.of());
    }

    /** It and the relations behind it, if it is a plain view. */
    private Stream<String> withInputs(String relation) {
        RelationInputs known = inputs;
        if (known == null) {
            known = new RelationInputs(catalog);
            inputs = known;
        }
        return Stream.concat(
                Stream.of(relation), known.of(List.of(relation), false).stream().sorted());
    }

    /** A digest of the SQL that gives a relation its rows, through all layers. */
    public String definitionOf(String relation) {
        return digests.computeIfAbsent(
                relation,
                first -> digest(withInputs(relation)
                        .flatMap(name -> Stream.concat(
                                definitionsOf(name).stream()
                                        .map(each -> each.create().fingerprint()),
                                catalog.derivationOf(name).statements().stream()))));
    }

    /** The pipelines that run that SQL. */
    public Set<String> pipelinesBehind(String relation) {
        return withInputs(relation)
                .flatMap(name -> catalog.derivationOf(name).pipelines().stream())
                .collect(Collectors.toSet());
    }

    /** For a plain view or a source, a digest of its statement without its name, by which a rename is recognized. Empty for a served table, whose rows show that. */
    String textOf(String relation) {
        return definitionsOf(relation).stream()
                .filter(each -> !each.isServed() && !each.isEditable())
                .findFirst()
                .map(each -> digest(each.create().tokens().stream()
                        .dropWhile(token -> !token.is("(") && !token.is("AS") && !token.is("WITH"))
                        .map(Token::text)))
                .orElse("");
    }

    private static String digest(Stream<String> parts) {
        return UUID.nameUUIDFromBytes(parts.collect(Collectors.joining(";")).getBytes(UTF_8))
                .toString();
    }

    /** By topic, the relations whose options name it, and the sources that may share a feed that is named after another. */
    Map<String, Set<String>> topics() {
        Map<String, Set<String>> owners = byOption(Set.of("topic", "log.topic"), value -> Stream.of(value.split(";")));
        Map<String, Set<String>> byOptions = new HashMap<>();
        definitions.forEach((name, all) -> all.stream()
                .filter(each -> each.create().kind() == StatementKind.CREATE_TABLE
                        && !each.isEditable()
                        && !each.isWritten()
                        && !each.isServed())
                .map(each -> digest(each.create().tokens().stream()
                        .dropWhile(token -> !token.is("WITH"))
                        .filter(token -> token.isString())
                        .map(Token::value)
                        .sorted()))
                .forEach(options -> byOptions
                        .computeIfAbsent(options, first -> new TreeSet<>())
                        .add(name)));
        byOptions.values().stream()
                .filter(same -> same.size() > 1)
                .forEach(same -> same.forEach(
                        name -> owners.computeIfAbsent(InternalTopics.FEED_PREFIX + name, first -> new TreeSet<>())
                                .addAll(same)));
        return owners;
    }

    Map<String, Set<String>> topicPatterns() {
        return byOption(Set.of("topic-pattern"), Stream::of);
    }

    /** Those of served tables that name their topic. */
    Set<String> servedTopics() {
        return definitions.values().stream()
                .flatMap(List::stream)
                .filter(each -> each.isServed() || each.isEditable())
                .flatMap(each -> each.create().option("topic").stream())
                .collect(Collectors.toSet());
    }

    private Map<String, Set<String>> byOption(Set<String> keys, Function<String, Stream<String>> split) {
        Map<String, Set<String>> owners = new HashMap<>();
        for (String name : names()) {
            keys.stream()
                    .flatMap(key -> optionsOf(name, key, new HashSet<>()))
                    .flatMap(split)
                    .forEach(value -> owners.computeIfAbsent(value.strip(), first -> new TreeSet<>())
                            .add(name));
        }
        return owners;
    }

    /** A table that lacks the option may inherit it with {@code LIKE}. */
    private Stream<String> optionsOf(String relation, String key, Set<String> seen) {
        return !seen.add(relation)
                ? Stream.empty()
                : definitionsOf(relation).stream()
                        .filter(each -> each.create().kind() != StatementKind.CREATE_VIEW)
                        .flatMap(each -> {
                            List<String> own = each.statements().stream()
                                    .flatMap(statement -> statement.option(key).stream())
                                    .toList();
                            return !own.isEmpty() || each.create().kind() != StatementKind.CREATE_TABLE
                                    ? own.stream()
                                    : StatementNames.used(each.create()).stream()
                                            .flatMap(template ->
                                                    optionsOf(template.name().text(), key, seen));
                        });
    }
}
