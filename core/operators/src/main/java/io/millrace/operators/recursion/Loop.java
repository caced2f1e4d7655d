package io.millrace.operators.recursion;

import io.millrace.data.Batch;
import io.millrace.dataflow.Operator;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.Output;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The running operators of a {@link LoopPlan}. Rows that enter a stage flow through the later ones before the call returns. */
final class Loop implements AutoCloseable {
    private final List<Operator> operators = new ArrayList<>();

    /** By operator. */
    private final List<Output> outputs = new ArrayList<>();

    /** By stage: where its rows go. */
    private final List<List<Output>> readers = new ArrayList<>();

    /** @param result takes the rows of the last stage */
    Loop(LoopPlan plan, Output result) {
        for (LoopPlan.Stage stage : plan.stages()) {
            int index = readers.size();
            readers.add(new ArrayList<>());
            Output output = batch -> send(index, batch);
            Operator operator = stage.factory() == null ? null : stage.factory().create();
            if (operator != null) {
                operators.add(operator);
                outputs.add(output);
            }
            for (int i = 0; i < stage.inputs().size(); i++) {
                int input = i;
                readers.get(stage.inputs().get(i))
                        .add(operator == null ? output : batch -> operator.process(input, batch, output));
            }
        }
        readers.get(readers.size() - 1).add(result);
    }

    void open(OperatorContext context) {
        operators.forEach(operator -> operator.open(context));
    }

    /** Sends rows to the readers of a stage. */
    void send(int stage, Batch batch) {
        for (Output reader : readers.get(stage)) {
            reader.emit(batch);
        }
    }

    /** Makes the operators emit what they hold back until the end of an epoch. */
    void flush() {
        for (int i = 0; i < operators.size(); i++) {
            operators.get(i).advanceTime(Long.MIN_VALUE, outputs.get(i));
            operators.get(i).endEpoch(outputs.get(i));
        }
    }

    /** Bytes: the snapshots of the operators, in the order of their stages. */
    void snapshot(DataOutput out) throws IOException {
        for (Operator operator : operators) {
            operator.snapshot(out);
        }
    }

    void restore(DataInput in) throws IOException {
        for (Operator operator : operators) {
            operator.restore(in);
        }
    }

    long stateRows() {
        return operators.stream().mapToLong(Operator::stateRows).sum();
    }

    long stateBytes() {
        return operators.stream().mapToLong(Operator::stateBytes).sum();
    }

    @Override
    public void close() {
        operators.forEach(Operator::close);
    }
}
