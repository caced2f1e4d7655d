package io.millrace.planner;

import io.millrace.planner.postgres.syntax.TypeParser;
import io.millrace.planner.postgres.value.UserTypes;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.FileSchema;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import io.millrace.planner.text.StatementNames;
import java.util.ArrayList;
import java.util.List;

/** Runs the statements that create, alter and drop types. */
public final class TypeStatements {
    private TypeStatements() {}

    public static boolean covers(SqlStatement statement) {
        return statement.dialect() == SqlDialect.POSTGRES
                && StatementNames.subject(statement)
                        .filter(subject -> subject.name().kind() == StatementNames.Kind.TYPE)
                        .isPresent();
    }

    /** @throws SqlError where the statement is wrong */
    public static UserTypes apply(UserTypes before, SqlStatement statement) {
        StatementNames.Mention subject = StatementNames.subject(statement).orElseThrow();
        String name = subject.name().text();
        boolean exists = before.byName().containsKey(name);

        if (statement.kind() == StatementKind.CREATE_TYPE && exists) {
            if (statement.hasLeading("IF")) {
                return before;
            }
            throw subject.error("Type '" + name + "' is defined twice", "Keep one definition.");
        } else if (statement.kind() == StatementKind.DROP) {
            if (!exists && !statement.hasLeading("IF")) {
                throw subject.error("Type '" + name + "' does not exist", null);
            }
            return before.without(name);
        }
        return PostgresStatements.placed(
                statement, () -> before.with(TypeParser.parse(FileSchema.tokensOf(statement))));
    }

    /** The types of a project, without those whose definitions have errors. */
    public static UserTypes of(Definitions definitions) {
        return of(definitions.all().stream()
                .filter(definition -> covers(definition.create()))
                .map(Definitions.Definition::statements)
                .toList());
    }

    /** The same from the statements of each type. */
    static UserTypes of(List<List<SqlStatement>> definitions) {
        List<List<SqlStatement>> pending = new ArrayList<>(definitions);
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
