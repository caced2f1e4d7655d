package io.millrace.app.sqltest;

import io.millrace.app.sqltest.syntax.Step;
import io.millrace.dataflow.SourceBatch;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.data.GenericRowData;

/** A step with its names resolved and its values converted. All runs of a test share it. */
sealed interface Action {
    Step step();

    /** Gives tables their input. An epoch takes a whole event or none of it. */
    record Feed(Step step, List<Event> events) implements Action {}

    /** One row of a test, or one raw event, as each pipeline that reads the table gets it. */
    record Event(List<Change> changes, List<Decoded> decoded) {}

    /** A change of a table. An update is the row before it, then the row after it. */
    record Change(InputTable table, GenericRowData row) {}

    /** What a table's format has made of a raw event. */
    record Decoded(InputTable table, InputTable.Scan scan, SourceBatch batch) {}

    /** Gives models their answers. */
    record Answer(Step step, Map<ModelAnswers, List<ModelAnswers.Answer>> answers) implements Action {}

    record AdvanceWatermark(Step step, Map<InputTable, Long> millis) implements Action {}

    record AdvanceClock(Step step, long millis) implements Action {}

    /** Looks at a result. */
    record Observe(Check check) implements Action {
        @Override
        public Step step() {
            return check.step();
        }
    }
}
