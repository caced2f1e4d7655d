package io.millrace.connect.onnx;

import io.millrace.connect.OptionalLibraries;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.ColumnModel;
import java.io.Serializable;
import java.time.Duration;
import java.util.List;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;

/**
 * What {@code CREATE MODEL} says.
 *
 * @param reloadInterval how often to look for a new file; zero: never
 */
record DeclaredModel(String name, String path, Duration reloadInterval, RowType input, RowType output)
        implements Serializable {

    /** The planner lets an INT pass for a declared DOUBLE, and does not cast it. */
    DeclaredModel given(List<LogicalType> features) {
        RowType given = RowType.of(
                features.toArray(LogicalType[]::new), input.getFieldNames().toArray(String[]::new));
        return new DeclaredModel(name, path, reloadInterval, given, output);
    }

    ColumnModel open() {
        OptionalLibraries.ofThisProcess().check("onnx", name);
        return new WatchedModel(this);
    }

    /** The declaration does not fit the file. */
    MillraceException misfit(String what, String remedy) {
        return new MillraceException(ErrorCode.OPTION, "Model " + name + ": " + what, remedy, null).with("path", path);
    }

    ColumnModel.RefusedRowException refusal(String why) {
        return new ColumnModel.RefusedRowException("Model " + name + " has no answer: " + why);
    }
}
