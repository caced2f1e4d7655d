package io.millrace.flinksql;

import io.millrace.plan.spec.RecursionFunction;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.catalog.DataTypeFactory;
import org.apache.flink.table.functions.AggregateFunction;
import org.apache.flink.table.functions.TableFunction;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.inference.InputTypeStrategies;
import org.apache.flink.table.types.inference.TypeInference;
import org.apache.flink.table.types.inference.TypeStrategies;
import org.apache.flink.types.Row;

/** The types of the {@link RecursionFunction}s, for Flink's planner. It requires the methods that compute them; nothing calls these. */
final class RecursionSignatures {
    private RecursionSignatures() {}

    private static UnsupportedOperationException notOnFlink() {
        return new UnsupportedOperationException("WITH RECURSIVE does not run on Flink");
    }

    /** Takes the columns of the recursive table. Its value only ties it to the function that gives the result. */
    public static final class BothTerms extends AggregateFunction<Long, Long> implements RecursionPart {
        private static final long serialVersionUID = 1;

        private final RecursionFunction part;

        BothTerms(RecursionFunction part) {
            this.part = part;
        }

        @Override
        public RecursionFunction part() {
            return part;
        }

        @Override
        public TypeInference getTypeInference(DataTypeFactory types) {
            return TypeInference.newBuilder()
                    .inputTypeStrategy(InputTypeStrategies.WILDCARD)
                    .accumulatorTypeStrategy(TypeStrategies.explicit(DataTypes.BIGINT()))
                    .outputTypeStrategy(TypeStrategies.explicit(DataTypes.BIGINT()))
                    .build();
        }

        @SuppressWarnings("DoNotCallSuggester")
        public void accumulate(Long accumulator, Object... arguments) {
            throw notOnFlink();
        }

        @Override
        public Long createAccumulator() {
            throw notOnFlink();
        }

        @Override
        public Long getValue(Long accumulator) {
            throw notOnFlink();
        }
    }

    /** Gives the rows of the result, or those of the working table. */
    public static final class Rows extends TableFunction<Row> implements RecursionPart {
        private static final long serialVersionUID = 1;

        private final RecursionFunction part;
        private final DataType type;

        Rows(RecursionFunction part, DataType type) {
            this.part = part;
            this.type = type;
        }

        @Override
        public RecursionFunction part() {
            return part;
        }

        @Override
        public TypeInference getTypeInference(DataTypeFactory types) {
            return TypeInference.newBuilder()
                    .inputTypeStrategy(InputTypeStrategies.WILDCARD)
                    .outputTypeStrategy(TypeStrategies.explicit(type))
                    .build();
        }

        @SuppressWarnings("DoNotCallSuggester")
        public void eval(Object... arguments) {
            throw notOnFlink();
        }
    }
}
