package io.millrace.planner.postgres.catalog;

import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.base.SearchPath;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.syntax.TypeName;
import java.util.List;
import java.util.stream.Stream;

/**
 * A function in SQL, whose body is bound in the place of each call.
 *
 * @param schemas where the names in its body are looked up
 * @param readsAsOwner for a call in a row policy: whether it, or a function that calls it, is {@code SECURITY DEFINER}
 */
public record SqlFunction(Statement.CreateFunction definition, Query body, List<String> schemas, boolean readsAsOwner) {
    /** No search path has it. */
    private static final List<String> IN_CATALOG = List.of("pg_catalog");

    /** Without a search path of its own, a function looks into {@code public}, and then into its own schema. */
    public static SqlFunction of(Statement.CreateFunction definition) {
        SearchPath path = definition.query().path();
        int dot = definition.name().indexOf('.');
        List<String> schemas = path != null
                ? path.schemas()
                : dot < 0
                        ? List.of(SearchPath.PUBLIC)
                        : List.of(SearchPath.PUBLIC, definition.name().substring(0, dot));
        return new SqlFunction(definition, definition.query().parsed(), schemas, false);
    }

    /** One of PostgreSQL's catalog. In its body, {@code internal(…)} calls the executor's function of the same name. */
    public static SqlFunction ofCatalog(Statement.CreateFunction definition) {
        return new SqlFunction(definition, definition.query().parsed(), IN_CATALOG, false);
    }

    public boolean isOfCatalog() {
        return schemas.equals(IN_CATALOG);
    }

    /** The project's names that one in the body can mean, in the order in which they are tried. */
    public List<String> meanings(List<String> written) {
        String name = written.get(written.size() - 1);
        if (written.size() > 1) {
            return List.of(SearchPath.qualified(written.get(written.size() - 2), name));
        }
        return name.contains(".") ? List.of(name) : map(schemas, schema -> SearchPath.qualified(schema, name));
    }

    /** What tells it from the other functions of its name. */
    public List<String> signature() {
        return map(definition.types(), SqlFunction::signature);
    }

    private static String signature(TypeName type) {
        return type.name() + map(type.parts(), SqlFunction::signature);
    }

    /** The functions of its name with this one, which replaces one with the same parameters. */
    public List<SqlFunction> addedTo(List<SqlFunction> overloads) {
        return Stream.concat(
                        overloads.stream().filter(other -> !other.signature().equals(signature())), Stream.of(this))
                .toList();
    }
}
