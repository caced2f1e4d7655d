package io.millrace.planner;

import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.syntax.TypeDefinition;
import io.millrace.planner.postgres.value.UserTypes;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import io.millrace.planner.text.StatementNames;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Runs the statements that create, alter and drop types. */
public final class TypeStatements {
    private TypeStatements() {}

    /** @throws SqlError where the statement is wrong */
    public static UserTypes apply(UserTypes before, SqlStatement statement) {
        StatementNames.Mention subject = StatementNames.subject(statement).orElseThrow();
        String name = subject.name().text();
        boolean exists = before.byName().containsKey(name);

        if (statement.kind() == StatementKind.CREATE_TYPE && exists) {
            if (statement.head().isConditional()) {
                return before;
            }
            throw subject.error("Type '" + name + "' is defined twice", "Keep one definition.");
        } else if (statement.kind() == StatementKind.DROP) {
            if (!exists && !statement.head().isConditional()) {
                throw subject.error("Type '" + name + "' does not exist", null);
            }
            return before.without(name);
        }
        TypeDefinition definition = ((Statement.DefineType) statement.syntax()).definition();
        return statement.placed(() -> before.with(definition));
    }

    /** The types of a project, without those whose definitions have errors. */
    public static UserTypes of(Definitions definitions) {
        List<List<SqlStatement>> pending = definitions.all().stream()
                .filter(definition -> definition.create().isAboutType())
                .map(Definitions.Definition::statements)
                .collect(Collectors.toCollection(ArrayList::new));
        UserTypes types = UserTypes.NONE;
        // A domain can precede its base type.
        for (int known = -1; known < types.byName().size(); ) {
            known = types.byName().size();
            for (List<SqlStatement> definition : List.copyOf(pending)) {
                try {
                    for (SqlStatement statement : definition) {
                        types = apply(types, statement);
                    }
                    pending.remove(definition);
                } catch (SqlError e) { // Its file reports it.
                }
            }
        }
        return types;
    }
}
