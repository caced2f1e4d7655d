package io.millrace.server.ddl;

import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.names.ProjectNames;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.Definitions.Definition;
import io.millrace.planner.text.SqlPosition;
import io.millrace.planner.text.StatementNames;
import io.millrace.planner.text.StatementNames.Mention;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Puts a new name in place of an old one where a project's files define and use it, and changes nothing else in them. A Kafka table keeps its topic. */
final class RenamedFiles {

    private RenamedFiles() {}

    /**
     * @param spelling the new name as it is to be written
     * @return the new text of each file that changes
     */
    static Map<ProjectFile, String> of(ProjectCatalog catalog, Definition definition, String spelling) {
        List<Mention> mentions = new ArrayList<>(catalog.usesOf(definition));
        definition
                .statements()
                .forEach(statement -> StatementNames.subject(statement)
                        .filter(subject ->
                                subject.name().equals(definition.place().name()))
                        .ifPresent(mentions::add));
        String keptTopic =
                ", 'topic' = " + Token.literal(definition.place().name().text());
        Map<ProjectFile, String> texts = new LinkedHashMap<>();
        for (ProjectFile file : catalog.files()) {
            NavigableMap<Integer, Integer> lengths = new TreeMap<>();

            for (Mention mention : mentions) {
                if (mention.statement().file().equals(file.source())) {
                    lengths.put(mention.position().offset(), mention.position().length());
                    qualifiers(mention).forEach(place -> lengths.put(place.offset(), place.length()));
                }
            }

            if (definition.file().equals(file.source())) {
                ProjectNames.placeOfDefaultTopic(definition).ifPresent(offset -> lengths.put(offset, 0));
            }
            StringBuilder text = new StringBuilder(file.source().text());
            lengths.descendingMap()
                    .forEach((offset, length) ->
                            text.replace(offset, offset + length, length == 0 ? keptTopic : spelling));
            if (!lengths.isEmpty()) {
                texts.put(file, text.toString());
            }
        }
        return texts;
    }

    /** Where a statement that reads a relation puts its name before a column, as in {@code orders.id}. */
    private static List<SqlPosition> qualifiers(Mention use) {
        List<Token> tokens = use.statement().tokens();
        List<SqlPosition> places = new ArrayList<>();
        for (int i = 1; use.name().kind() == StatementNames.Kind.RELATION && i + 1 < tokens.size(); i++) {
            Token token = tokens.get(i);
            if (token.isLabel()
                    && token.value()
                            .equals(use.name()
                                    .text()
                                    .substring(use.name().text().indexOf('.') + 1))
                    && tokens.get(i + 1).is(".")
                    && (!tokens.get(i - 1).is(".") || tokens.get(i - 2).value().equals("public"))) {
                places.add(use.statement().position(token));
            }
        }
        return places;
    }
}
