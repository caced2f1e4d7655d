package io.millrace.engine.graph;

import io.millrace.data.NotNativeException;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.plan.PlanNode;
import java.util.List;
import java.util.ServiceLoader;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.table.types.logical.RowType;

/** Makes the operators of nodes that only the stored plans of earlier releases have. */
public interface EarlierOperators {
    /**
     * @param inputs the types of the node's inputs
     * @throws NotNativeException for any other node
     */
    OperatorFactory factory(
            PlanNode node, List<RowType> inputs, ReadableConfig settings, ExpressionCompiler expressions);

    static EarlierOperators load() {
        return ServiceLoader.load(EarlierOperators.class, EarlierOperators.class.getClassLoader())
                .findFirst()
                .orElseThrow(() ->
                        new IllegalStateException("A plan of Flink's optimizer needs the library millrace-upgrade"));
    }
}
