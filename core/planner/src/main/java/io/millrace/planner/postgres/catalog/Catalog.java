package io.millrace.planner.postgres.catalog;

import static java.util.Objects.requireNonNull;

import io.millrace.optimizer.build.LookupTable;
import io.millrace.optimizer.build.NamedQueries;
import io.millrace.optimizer.build.Relation;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.value.UserTypes;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.flink.table.functions.FunctionKind;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;

/** What the statements before have defined and set. The defaults are those of a catalog that has only tables. */
public interface Catalog {
    /**
     * A table or view.
     *
     * @param type its columns; time attributes are marked
     * @param written the columns that an INSERT fills
     * @param order that which a view has been defined with
     * @param rows gives new columns each time
     */
    record Table(RowType type, List<String> key, List<String> written, LostOrder order, Supplier<Relation> rows) {}

    /** A model for {@code ML_PREDICT}. */
    interface Model {
        RowType inputs();

        /** The columns of the table, followed by those of the prediction. */
        Relation predict(Relation table, List<Integer> features, Map<String, String> options);
    }

    /** A function that the user has written in Java. */
    interface JavaFunction {
        FunctionKind kind();

        /** The types to which the binder converts the arguments; empty if Flink infers them. */
        Optional<List<LogicalType>> parameters();

        /**
         * The type of a table function's call is that of its rows.
         *
         * @return empty if the function does not take these arguments
         */
        Optional<Call> call(List<Expression> arguments);
    }

    PlanningContext context();

    NamedQueries namedQueries();

    /** The session's time zone. */
    ZoneId zone();

    /** @param path as Flink reads it: a name, with its database and catalog if they are written */
    Optional<Table> table(List<String> path);

    /** For a read: the name under which it has a relation, by the search path of its session or policy. A pipeline's names are resolved already. */
    default List<String> relationName(List<String> written) {
        return written;
    }

    /** The same for a function. */
    default String functionName(String written) {
        return written;
    }

    /** The name under which a {@code SECURITY DEFINER} function reads a relation. */
    default List<String> asOwner(List<String> path) {
        return path;
    }

    default boolean hasRelation(String name) {
        return table(List.of(name)).isPresent();
    }

    default UserTypes types() {
        return UserTypes.NONE;
    }

    /** For a read: a plain view whose query takes its place. */
    default Optional<Statement.CreateAs> expandedView(List<String> path) {
        return Optional.empty();
    }

    /** Binds the query of such a view. */
    default <T> T inView(List<String> path, Supplier<T> bind) {
        return bind.get();
    }

    /** For a read: when its transaction began. */
    default Optional<Instant> now() {
        return Optional.empty();
    }

    default List<String> tableNames() {
        return List.of();
    }

    /** Empty unless the rows are those of one table whose connector has lookups. */
    default Optional<LookupTable> asLookups(LogicalNode rows) {
        return Optional.empty();
    }

    default Optional<InlineFunction> inlineFunction(String name) {
        return Optional.empty();
    }

    /** The expression of a function, which refers to the parameters by position. */
    default Expression body(InlineFunction function) {
        return requireNonNull(function.bound());
    }

    default Optional<JavaFunction> javaFunction(String name) {
        return Optional.empty();
    }

    default Optional<Model> model(List<String> path) {
        return Optional.empty();
    }

    default List<String> modelNames() {
        return List.of();
    }

    /** Whether the read is the condition of a row policy, which can ask for its reader's claims. */
    default boolean isPolicy() {
        return false;
    }

    /**
     * The functions of a name that are written in this dialect.
     *
     * @param asOwner whether the call is within a {@code SECURITY DEFINER} function of a row policy
     */
    default List<SqlFunction> sqlFunctions(String name, boolean asOwner) {
        return List.of();
    }
}
