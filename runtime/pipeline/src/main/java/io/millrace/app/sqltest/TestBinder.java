package io.millrace.app.sqltest;

import io.millrace.app.sqltest.syntax.Literal;
import io.millrace.app.sqltest.syntax.Name;
import io.millrace.app.sqltest.syntax.Step;
import io.millrace.app.sqltest.syntax.TestCase;
import io.millrace.data.MillraceException;
import io.millrace.data.NearestName;
import io.millrace.serve.table.PolicyReader;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.LocalZonedTimestampType;
import org.apache.flink.table.types.logical.LogicalType;

/** Turns the steps of one test into actions. */
final class TestBinder {
    private static final LogicalType CLOCK = new LocalZonedTimestampType(3);

    private final TestProject project;
    private final TestCase test;
    private final IdentityHashMap<Step, PolicyReader> readerAt;
    private final TestScope scope;
    private final List<CompiledPipeline> pipelines;
    private final List<InputTable> inputs;
    private final RawEvents rawEvents;

    private final Map<List<InputTable>, GivenRows> given = new HashMap<>();
    private final Map<InputTable, Long> watermarks = new HashMap<>();
    private long clockMillis;

    TestBinder(TestProject project, TestCase test) {
        this.project = project;
        this.test = test;
        this.readerAt = TestReaders.of(test.steps());
        this.scope = new TestScope(project, test, readerAt.keySet());
        try {
            this.pipelines = scope.pipelines().stream().map(project::compile).toList();
        } catch (MillraceException e) {
            throw test.place().error(String.valueOf(e.getMessage()), e.hint());
        }
        this.inputs = Stream.concat(
                        pipelines.stream().flatMap(pipeline -> pipeline.inputs().stream()),
                        scope.givenToReaders().stream())
                .toList();
        this.rawEvents = new RawEvents(project.connectors());
    }

    BoundTest bind() {
        if (pipelines.isEmpty() && !scope.hasReaders()) {
            throw test.place().error("This test runs no pipeline", "Insert rows into a table, or expect a table.");
        }
        List<Action> actions = new ArrayList<>();
        for (Step step : test.steps()) {
            if (!(step instanceof Step.SetRole || step instanceof Step.SetClaims)) {
                actions.add(action(step));
            }
        }
        return new BoundTest(test, scope, pipelines, actions);
    }

    private Action action(Step step) {
        if (step instanceof Step.Write write) {
            return write(computed().of(write));
        } else if (step instanceof Step.AdvanceWatermark advance) {
            return advanceWatermark(advance);
        } else if (step instanceof Step.AdvanceClockTo advance) {
            return advanceClock(step, millis(advance.time(), CLOCK, zone()));
        } else if (step instanceof Step.AdvanceClockBy advance) {
            return advanceClock(step, clockMillis + advance.interval().toMillis());
        } else if (step instanceof Step.ExpectRows expect) {
            return new Action.Observe(rows(expect));
        }
        return new Action.Observe(new Check.DeadLetters((Step.ExpectDeadLetters) step));
    }

    private ZoneId zone() {
        return pipelines.isEmpty() ? ZoneOffset.UTC : pipelines.get(0).tables().zone();
    }

    private ComputedValues computed() {
        return new ComputedValues(
                project::definitions, Instant.ofEpochMilli(clockMillis).atZone(zone()));
    }

    private List<InputTable> readers(Name table) {
        return inputs.stream()
                .filter(input -> input.schema().isNamed(table.text()))
                .toList();
    }

    private Action write(Step.Write step) {
        List<InputTable> readers = readers(step.table());
        if (readers.isEmpty()) {
            return answer(step);
        } else if (step instanceof Step.InsertEvents events) {
            return new Action.Feed(step, rawEvents.decode(events, readers, clockMillis));
        }
        GivenRows rows = given.computeIfAbsent(readers, GivenRows::new);
        if (step instanceof Step.Insert insert) {
            return new Action.Feed(step, rows.insert(insert, clockMillis));
        } else if (step instanceof Step.Update update) {
            return new Action.Feed(step, rows.update(update, clockMillis));
        }
        return new Action.Feed(step, rows.delete((Step.Delete) step));
    }

    private Action answer(Step.Write step) {
        List<ModelAnswers> models = pipelines.stream()
                .flatMap(pipeline -> pipeline.models().stream())
                .filter(model -> model.schema().isNamed(step.table().text()))
                .toList();
        if (models.isEmpty()) {
            throw step.table()
                    .place()
                    .error("No result depends on the rows of '" + step.table().text() + "'", null);
        }
        if (!(step instanceof Step.Insert insert)) {
            throw step.place().error("A model takes its answers from INSERT ... VALUES only", null);
        }
        List<Map<String, Literal>> rows = GivenRows.values(
                insert, models.stream().map(ModelAnswers::schema).toList());
        Map<ModelAnswers, List<ModelAnswers.Answer>> answers = new LinkedHashMap<>();
        models.forEach(
                model -> answers.put(model, rows.stream().map(model::answer).toList()));
        return new Action.Answer(step, answers);
    }

    private Action advanceWatermark(Step.AdvanceWatermark step) {
        Name table = step.table();
        Map<InputTable, Long> millis = new LinkedHashMap<>();
        List<String> known = new ArrayList<>();
        for (InputTable input : inputs) {
            TableSchema schema = input.schema();
            TableSchema.EventTime time = schema.eventTime();
            if (time != null && !input.scans().isEmpty() && !(time.followsUpstream() && scope.isComputed(schema))) {
                known.add(schema.name());
                if (table == null || schema.isNamed(table.text())) {
                    millis.put(input, millis(step.time(), time.type(), schema.zone()));
                }
            }
        }
        if (known.isEmpty()) {
            throw step.place().error("No source of this test has a watermark", "Did you mean ADVANCE CLOCK?");
        } else if (table != null && millis.isEmpty()) {
            throw table.place()
                    .error(
                            "'" + table.text() + "' is not a source of this test with a watermark of its own",
                            NearestName.hint(table.text(), known, "Leave out FOR to advance all sources."));
        }
        if (millis.entrySet().stream()
                .allMatch(entry -> entry.getValue() < watermarks.getOrDefault(entry.getKey(), Long.MIN_VALUE))) {
            throw step.time().place().error("A watermark cannot go back", "An earlier step has advanced it further.");
        }
        millis.forEach((input, time) -> watermarks.merge(input, time, Math::max));
        return new Action.AdvanceWatermark(step, millis);
    }

    private Action advanceClock(Step step, long millis) {
        if (millis < clockMillis) {
            String now = new LiteralText(ZoneOffset.UTC, false).of(TimestampData.fromEpochMillis(clockMillis), CLOCK);
            throw step.place().error("The clock cannot go back", "It is at " + now + " UTC.");
        }
        clockMillis = millis;
        return new Action.AdvanceClock(step, millis);
    }

    private long millis(Literal time, LogicalType type, ZoneId zone) {
        if (LiteralValues.convert(computed().of(time), type, zone) instanceof TimestampData timestamp) {
            return timestamp.getMillisecond();
        }
        throw time.place().error("This time is NULL", null);
    }

    private Check rows(Step.ExpectRows step) {
        TableSchema table = scope.output(step.table());
        List<Integer> columns = new ArrayList<>(step.columns().isEmpty() ? table.visible() : List.of());
        for (Name column : step.columns()) {
            int index = table.indexOf(column.text());
            if (!table.visible().contains(index)) {
                throw TableSchema.unknownColumn(step.table(), column, table.names(table.visible()));
            }
            columns.add(index);
        }
        List<Step.Row> rows = step.rows();
        PolicyReader reader = readerAt.get(step);
        if (step.isDenied() && reader == null) {
            throw step.place()
                    .error(
                            "An operator can read every table",
                            "Write SET ROLE or SET request.jwt.claims before this step.");
        }
        return new Check.Rows(
                step,
                table,
                columns,
                reader == null ? null : new Check.Reading(reader, scope.involvedIn(step.table())),
                rows == null
                        ? null
                        : step.isDenied()
                                ? Check.Rows.DENIED
                                : rows.stream()
                                        .map(row -> line(computed().of(row), step.ofChanges(), table, columns))
                                        .toList());
    }

    private static String line(Step.Row row, boolean isChange, TableSchema table, List<Integer> columns) {
        GivenRows.requireWidth(row, table.names(columns));
        LiteralText text = new LiteralText(table.zone(), true);
        List<String> values = new ArrayList<>();
        for (int i = 0; i < columns.size(); i++) {
            LogicalType type = table.type(columns.get(i));
            values.add(text.of(LiteralValues.convert(row.values().get(i), type, table.zone()), type));
        }
        String sign = row.isRemoved() ? "-" : "+";
        return Check.Rows.line(isChange ? sign : "", values);
    }
}
