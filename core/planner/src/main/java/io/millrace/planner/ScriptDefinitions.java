package io.millrace.planner;

import io.millrace.data.MillraceException;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.Definitions.Definition;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import io.millrace.planner.text.StatementNames;
import io.millrace.planner.text.StatementNames.Mention;
import io.millrace.planner.text.StatementNames.Name;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The definitions of a project in an interactive session: a table, view, function or model is created when a statement first uses it. A
 * session that defines such a name itself means its own.
 */
final class ScriptDefinitions {
    private Definitions definitions = new Definitions();

    /** Null if there is no project that plans the results of queries. */
    private @Nullable Function<Definition, SqlStatement> declarations;

    private final Map<Name, Definition> created = new HashMap<>();
    private final Set<Name> own = new HashSet<>();

    /** The definitions that are being created; Flink reports a cycle among them as a missing name. */
    private final Set<Definition> pending = new HashSet<>();

    void set(Definitions project, @Nullable Function<Definition, SqlStatement> ofResults) {
        definitions = project;
        declarations = ofResults;
    }

    /** Creates what a statement needs, or makes way for what it creates. */
    void prepare(SqlStatement statement, PlanningEnvironment environment) {
        Optional<Mention> subject = StatementNames.subject(statement);
        if (statement.kind() == StatementKind.SHOW) {
            defineAll(environment);
        } else if (statement.kind() == StatementKind.DESCRIBE) {
            Token last = statement.tokens().get(statement.tokens().size() - 1);
            for (StatementNames.Kind kind : StatementNames.Kind.values()) {
                define(new Mention(Name.of(kind, last.value()), statement, statement.position(last)), environment);
            }
        } else if (statement.kind() == StatementKind.ALTER || statement.kind() == StatementKind.DROP) {
            subject.ifPresent(changed -> define(changed, environment));
        }
        Map<Name, Definition> bound = new HashMap<>();
        definitions.needs(statement).forEach(use -> define(use, environment, bound));
        subject.map(Mention::name).ifPresent(name -> {
            if (statement.head().creates()) {
                drop(name, environment);
            }
            own.add(name);
        });
    }

    private void define(Mention use, PlanningEnvironment environment) {
        define(use, environment, new HashMap<>());
    }

    /** @param bound what names mean in the query that is being prepared, including its views */
    private void define(Mention use, PlanningEnvironment environment, Map<Name, Definition> bound) {
        Definition definition =
                own.contains(use.name()) ? null : definitions.resolve(use).orElse(null);
        if (definition != null) {
            Definition other = bound.putIfAbsent(use.name(), definition);
            if (other == null) {
                create(definition, environment, bound);
            } else if (!definitions.meanTheSame(other, definition)) {
                throw Definitions.ambiguous(use, other, definition);
            }
        }
    }

    private void create(Definition definition, PlanningEnvironment environment, Map<Name, Definition> bound) {
        Name name = definition.place().name();
        boolean isResult = definition.create().kind() == StatementKind.CREATE_TABLE_AS;
        Definition present = created.get(name);
        boolean exists = present != null && present.isSameAs(definition);
        if (isResult) {
            definitions.typesBelow(definition).forEach(type -> define(type, environment, bound));
        }
        if ((exists && isResult) || !pending.add(definition)) {
            return;
        }
        try {
            if (isResult && declarations != null) {
                SqlStatement declaration = declarations.apply(definition);
                drop(name, environment);
                environment.define(declaration);
            } else {
                for (SqlStatement statement : definition.statements()) {
                    definitions.needs(statement).forEach(use -> define(use, environment, bound));
                }
                if (!exists) {
                    drop(name, environment);
                    for (SqlStatement statement : definition.statements()) {
                        SqlStatement planned = environment.withFiles(statement);
                        if (statement.kind() == StatementKind.CREATE_TABLE_AS) {
                            environment.defineTable(planned);
                        } else if (definition.isEditable()) {
                            environment.defineEditable(statement);
                        } else {
                            environment.define(planned);
                        }
                    }
                }
            }
            created.put(name, definition);
        } finally {
            pending.remove(definition);
        }
    }

    /** Creates all that can be created. */
    void defineAll(PlanningEnvironment environment) {
        for (Definition definition : definitions.all()) {
            Name name = definition.place().name();
            try {
                if (!own.contains(name) && !created.containsKey(name)) {
                    create(definition, environment, new HashMap<>());
                }
            } catch (MillraceException e) {
                // The statement that uses it gets the error.
            }
        }
    }

    private void drop(Name name, PlanningEnvironment environment) {
        Definition definition = created.remove(name);
        if (name.kind() == StatementNames.Kind.TYPE) {
            environment.functions().dropType(name.text());
        } else if (definition != null) {
            environment.drop(name, definition.create());
        }
    }
}
