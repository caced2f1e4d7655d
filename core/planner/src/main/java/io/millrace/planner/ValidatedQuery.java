package io.millrace.planner;

import java.lang.reflect.InvocationTargetException;
import java.util.Optional;
import org.apache.flink.table.api.internal.TableEnvironmentImpl;
import org.apache.flink.table.api.internal.TableEnvironmentInternal;
import org.apache.flink.table.catalog.CatalogManager;

/**
 * The text that Flink would store for a view, with every name qualified. Unlike {@code CREATE VIEW}, this does not convert the query to
 * a relational tree, so it works for queries whose conversion fails. The planner's classes are only reachable by reflection.
 */
final class ValidatedQuery {
    private static final String CONTEXT = "org.apache.flink.table.planner.operations.SqlNodeConvertContext";
    private static final String NODE = "org.apache.calcite.sql.SqlNode";

    private ValidatedQuery() {}

    /** Empty if the query is invalid. */
    static Optional<String> text(TableEnvironmentInternal environment, String query) {
        try {
            Object planner = ((TableEnvironmentImpl) environment).getPlanner();
            ClassLoader loader = planner.getClass().getClassLoader();
            Class<?> nodeType = loader.loadClass(NODE);
            Object validator =
                    planner.getClass().getMethod("createFlinkPlanner").invoke(planner);
            Object parser = validator.getClass().getMethod("parser").invoke(validator);
            Object parsed = parser.getClass().getMethod("parse", String.class).invoke(parser, query);
            Object validated =
                    validator.getClass().getMethod("validate", nodeType).invoke(validator, parsed);
            Object context = loader.loadClass(CONTEXT)
                    .getConstructor(validator.getClass(), CatalogManager.class)
                    .newInstance(validator, environment.getCatalogManager());
            return Optional.of((String)
                    context.getClass().getMethod("toQuotedSqlString", nodeType).invoke(context, validated));
        } catch (InvocationTargetException e) {
            return Optional.empty();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Flink's planner is not that of Flink 2.3", e);
        }
    }
}
