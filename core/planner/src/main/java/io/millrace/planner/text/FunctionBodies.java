package io.millrace.planner.text;

import static io.millrace.optimizer.logical.Lists.append;
import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.planner.postgres.catalog.FunctionMatch;
import io.millrace.planner.postgres.catalog.SqlFunction;
import io.millrace.planner.postgres.lexer.Lexer;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.syntax.FunctionQuery;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.syntax.TypeName;
import io.millrace.planner.postgres.value.UserTypes;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The names that a function in PostgreSQL's dialect uses where no token of its statement shows them: in a quoted body, and as types of rows. */
public final class FunctionBodies {
    private FunctionBodies() {}

    /** A name without a schema is there once for each schema that it is looked up in. */
    public static List<StatementNames.Mention> uses(SqlStatement statement) {
        SqlFunction function = !statement.isSqlFunction()
                ? null
                : statement
                        .syntaxAs(Statement.CreateFunction.class)
                        .map(SqlFunction::of)
                        .orElse(null);
        if (function == null) {
            return List.of();
        }
        Statement.CreateFunction definition = function.definition();
        Set<StatementNames.Name> names = new LinkedHashSet<>();
        for (StatementNames.Written use : StatementNames.writtenUses(
                statement, Lexer.statement(definition.query().sql(), 0))) {
            function.meanings(use.path()).forEach(name -> names.add(StatementNames.Name.of(use.kind(), name)));
        }
        append(definition.types(), definition.result()).stream()
                .filter(FunctionBodies::mayBeTable)
                .flatMap(type -> function.meanings(List.of(type.name())).stream())
                .forEach(name -> names.add(StatementNames.Name.of(StatementNames.Kind.RELATION, name)));
        names.remove(StatementNames.Name.of(StatementNames.Kind.FUNCTION, definition.name()));
        SqlPosition place =
                statement.position(statement.tokens().get(statement.tokens().size() - 1));
        return map(names, name -> new StatementNames.Mention(name, statement, place));
    }

    private static boolean mayBeTable(TypeName type) {
        try {
            var unused = UserTypes.NONE.resolve(type);
            return false;
        } catch (Refusal e) {
            return type.parts().isEmpty()
                    && !FunctionMatch.isPolymorphic(type)
                    && !type.name().equals(FunctionQuery.RECORD);
        }
    }
}
