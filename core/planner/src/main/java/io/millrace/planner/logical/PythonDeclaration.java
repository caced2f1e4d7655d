package io.millrace.planner.logical;

import java.io.Serializable;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.catalog.DataTypeFactory;
import org.apache.flink.table.functions.AsyncScalarFunction;
import org.apache.flink.table.functions.AsyncTableFunction;
import org.apache.flink.table.functions.FunctionDefinition;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.inference.InputTypeStrategies;
import org.apache.flink.table.types.inference.TypeInference;
import org.apache.flink.table.types.inference.TypeStrategies;
import org.apache.flink.table.types.logical.LogicalType;

/**
 * What both front ends know of a Python function. To Flink's catalog it is an asynchronous function, whose calls the optimizer gives operators of their own.
 *
 * @param result for a table function, the type of its rows
 */
public record PythonDeclaration(String name, List<LogicalType> parameters, LogicalType result) implements Serializable {
    /** Empty for any other function. */
    public static Optional<PythonDeclaration> of(FunctionDefinition function) {
        if (function instanceof Scalar scalar) {
            return Optional.of(scalar.declaration);
        }
        return function instanceof Table table ? Optional.of(table.declaration) : Optional.empty();
    }

    public FunctionDefinition asFunction(boolean isTable) {
        return isTable ? new Table(this) : new Scalar(this);
    }

    private TypeInference inference() {
        return TypeInference.newBuilder()
                .inputTypeStrategy(InputTypeStrategies.explicitSequence(
                        parameters.stream().map(type -> DataTypes.of(type)).toArray(DataType[]::new)))
                .outputTypeStrategy(TypeStrategies.explicit(DataTypes.of(result)))
                .build();
    }

    /** Flink requires a public class with a method {@code eval}. */
    public static final class Scalar extends AsyncScalarFunction {
        private static final long serialVersionUID = 1;

        private final PythonDeclaration declaration;

        private Scalar(PythonDeclaration declaration) {
            this.declaration = declaration;
        }

        public void eval(CompletableFuture<Object> result, Object... arguments) {
            result.completeExceptionally(new IllegalStateException("Only the native engine calls " + declaration.name));
        }

        @Override
        public TypeInference getTypeInference(DataTypeFactory types) {
            return declaration.inference();
        }

        @Override
        public boolean isDeterministic() {
            return false;
        }
    }

    /** Flink requires a public class with a method {@code eval}. */
    public static final class Table extends AsyncTableFunction<Object> {
        private static final long serialVersionUID = 1;

        private final PythonDeclaration declaration;

        private Table(PythonDeclaration declaration) {
            this.declaration = declaration;
        }

        public void eval(CompletableFuture<Collection<Object>> result, Object... arguments) {
            result.completeExceptionally(new IllegalStateException("Only the native engine calls " + declaration.name));
        }

        @Override
        public TypeInference getTypeInference(DataTypeFactory types) {
            return declaration.inference();
        }

        @Override
        public boolean isDeterministic() {
            return false;
        }
    }
}
