package io.millrace.engine;

import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.BytesColumn;
import io.millrace.dataflow.ExternalCalls;
import io.millrace.dataflow.Operator;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.Output;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.VarCharType;

/** Asks for a number with every epoch, which is another each time, and adds it up by word: the word, its sum, the number. */
final class AskedSums implements Operator {
    private static final AtomicLong OUTSIDE = new AtomicLong();

    private final Map<String, Long> sums = new TreeMap<>();
    private final BatchBuilder results =
            new BatchBuilder(List.of(VarCharType.STRING_TYPE, new BigIntType(), new BigIntType()));
    private ExternalCalls calls = ExternalCalls.WAITING;

    @Override
    public void open(OperatorContext context) {
        calls = context.externalCalls();
    }

    @Override
    public void process(int input, Batch batch, Output output) {
        long answer = calls.keep(new NumberForm(), OUTSIDE::incrementAndGet);
        for (int row = 0; row < batch.size(); row++) {
            String word = ((BytesColumn) batch.column(0)).string(row).toString();
            results.column(0).appendInternal(StringData.fromString(word));
            results.column(1).appendInternal(sums.merge(word, answer, Long::sum));
            results.column(2).appendInternal(answer);
            results.endRow(Batch.UPDATE_AFTER);
        }
        output.emit(results.build());
    }

    private static final class NumberForm implements ExternalCalls.Form<Long> {
        @Override
        public void write(Long answer, DataOutput out) throws IOException {
            out.writeLong(answer);
        }

        @Override
        public Long read(DataInput in) throws IOException {
            return in.readLong();
        }
    }

    @Override
    public long stateBytes() {
        return 100L * sums.size();
    }

    @Override
    public void snapshot(DataOutput out) throws IOException {
        out.writeInt(sums.size());
        for (Map.Entry<String, Long> sum : sums.entrySet()) {
            out.writeUTF(sum.getKey());
            out.writeLong(sum.getValue());
        }
    }

    @Override
    public void restore(DataInput in) throws IOException {
        for (int left = in.readInt(); left > 0; left--) {
            sums.put(in.readUTF(), in.readLong());
        }
    }
}
