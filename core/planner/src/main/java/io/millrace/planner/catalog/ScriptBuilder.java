package io.millrace.planner.catalog;

import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.Definitions.Definition;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import io.millrace.planner.text.StatementNames;
import io.millrace.planner.text.StatementNames.Mention;
import io.millrace.planner.text.StatementNames.Name;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Orders statements so that each follows the definitions that it uses, wherever in the project those are. */
final class ScriptBuilder {
    static final String CYCLE = "These definitions form a cycle";

    private final Definitions definitions;
    private final Set<SqlStatement> fills;
    private final List<SqlFile> joined;
    private final List<SqlStatement> ordered = new ArrayList<>();
    private final Set<SqlStatement> added = new HashSet<>();
    private final List<Definition> upstream = new ArrayList<>();
    private final List<Mention> unresolved = new ArrayList<>();
    private final Map<Name, SqlStatement> bound = new HashMap<>();
    private final List<Mention> path = new ArrayList<>();
    private boolean isInDefaultDatabase = true;
    private Set<String> inlined = Set.of();

    ScriptBuilder(Definitions definitions, List<SqlStatement> fills) {
        this(definitions, fills, List.of());
    }

    /**
     * @param fills the statements that fill tables in this script; the result of any other one is only declared
     * @param joined files that count as one, so that each uses the earlier definitions of the others
     */
    ScriptBuilder(Definitions definitions, List<SqlStatement> fills, List<SqlFile> joined) {
        this.joined = joined;
        this.definitions = definitions;
        this.fills = Set.copyOf(fills);
    }

    /** Has the queries of these maintained tables computed within the script, like those of plain views. */
    ScriptBuilder inlining(Set<String> tables) {
        inlined = tables;
        return this;
    }

    /** The statements so far. One of {@link #upstream} stands for the declaration of its table. */
    List<SqlStatement> statements() {
        return ordered;
    }

    /** The results of other scripts that this one uses. */
    List<Definition> upstream() {
        return upstream;
    }

    /** Uses of tables, views and models that no file defines. */
    List<Mention> unresolved() {
        return unresolved;
    }

    /** @throws SqlError for an ambiguous name, or definitions that need each other */
    void add(SqlStatement statement) {
        if (!added.add(statement)) {
            return;
        }
        isInDefaultDatabase &= !Definitions.leavesDefaultDatabase(statement);
        boolean creates = statement.kind() != StatementKind.DROP && statement.kind() != StatementKind.ALTER;
        Optional<Mention> created = creates ? StatementNames.subject(statement) : Optional.empty();
        if (isInDefaultDatabase) {
            created.ifPresent(path::add);
            definitions.needs(statement).forEach(this::require);
            created.ifPresent(path::remove);
        }
        created.ifPresent(subject -> bound.put(subject.name(), statement));
        ordered.add(statement);
    }

    private void require(Mention use) {
        SqlStatement known = bound.get(use.name());
        if (known != null && isSameFile(known, use.statement())) {
            return;
        }
        Definition definition = definitions.resolve(use).orElse(null);
        if (definition == null) {
            if (known == null && use.name().kind() != StatementNames.Kind.FUNCTION) {
                unresolved.add(use);
            }
        } else if (known != null) {
            requireSame(use, known, definition);
        } else if (path.stream()
                .anyMatch(each ->
                        each.statement().position().equals(definition.create().position()))) {
            if (use.name().kind() == StatementNames.Kind.RELATION) {
                throw cycle(use, definition, path);
            }
        } else if (definition.create().kind() == StatementKind.CREATE_TABLE_AS
                && !fills.contains(definition.create())) {
            Optional<SqlStatement> view =
                    inlined.contains(use.name().text()) ? definition.create().asPlainView() : Optional.empty();
            if (view.isPresent()) {
                add(view.get());
                return;
            }
            definitions.typesBelow(definition).forEach(this::require);
            bound.put(use.name(), definition.create());
            upstream.add(definition);
            ordered.add(definition.create());
        } else {
            definition.statements().forEach(this::add);
        }
    }

    private boolean isSameFile(SqlStatement one, SqlStatement other) {
        SqlFile a = one.file();
        SqlFile b = other.file();
        return a.equals(b) || (joined.contains(a) && joined.contains(b));
    }

    /** A script has one namespace, so it cannot use two files' different definitions of one name. */
    private void requireSame(Mention use, SqlStatement known, Definition wanted) {
        Definition other =
                definitions.resolve(StatementNames.subject(known).orElseThrow()).orElse(wanted);
        if (!definitions.meanTheSame(other, wanted)) {
            throw Definitions.ambiguous(use, other, wanted);
        }
    }

    /** @param path the definitions that lead to the use, outermost first */
    static SqlError cycle(Mention use, Definition definition, List<Mention> path) {
        String members = path.stream()
                .dropWhile(each -> !each.statement().equals(definition.create()))
                .map(each -> each.name().text() + " (" + each.position() + ")")
                .collect(Collectors.joining(" reads "));
        return use.error(
                CYCLE + ": " + members + " reads " + use.name().text(),
                "A table or view cannot depend on itself. Remove one of these references.");
    }
}
