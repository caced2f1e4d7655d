package io.millrace.operators;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.ErrorCode;
import io.millrace.data.LongColumn;
import io.millrace.data.MillraceException;
import io.millrace.data.ObjectColumn;
import io.millrace.dataflow.Idleness;
import io.millrace.dataflow.Operator;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.Substream;
import io.millrace.expression.Compiled;
import io.millrace.expression.CompiledCalc;
import io.millrace.expression.EvaluationContext;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.expression.RowText;
import io.millrace.plan.EventTimeOptions;
import io.millrace.plan.WatermarkAssigner;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.spec.Ability;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * Derives the watermark from rows, which pass unchanged: {@link WatermarkAssigner}, and what a source was given to do
 * itself. The output's watermark is the largest value of the watermark expression so far, once an epoch; the input's counts
 * for nothing, but for its end (and see {@link #followingInput}). As in Flink, watermarks start above zero, but anywhere when a source was to emit them, and
 * an instance without rows for the idle timeout no longer holds the watermark back.
 *
 * <p>A row whose event time is null or outside the range of SQL timestamps is rejected and does not advance the watermark. The
 * exception is a delete in an upsert stream, which may carry nothing but its key. In such a stream, a rejected row also deletes its key.
 *
 * <p>With a limit on how far a row may be ahead, no row takes the watermark beyond the clock, and one that is further ahead than the limit passes
 * without moving it at all. A time without a zone is ahead only if it is so in every zone.
 */
public final class WatermarkAssignerOperator implements Operator {
    private static final int VERSION_WITH_SUBSTREAMS = 3;
    private static final int VERSION = 2;
    private static final int FIRST_VERSION = 1;
    private static final long NOT_STARTED = Long.MIN_VALUE;

    /** How long idle splits have to follow the first one that resumes, unless the idle timeout is shorter. */
    private static final long WAKE_MILLIS = 1_000;

    private static final long EASTERNMOST_ZONE_MILLIS = TimeUnit.HOURS.toMillis(14);

    private static final long MIN_TIME_MILLIS =
            Instant.parse("0000-01-01T00:00:00Z").toEpochMilli();
    private static final long MAX_TIME_MILLIS =
            Instant.parse("9999-12-31T23:59:59.999Z").toEpochMilli();

    /** The first column that {@link #watermark} computes; the last is the event time, and often they are the same. */
    private static final int WATERMARK = 0;

    /** Null if the plan does not name the event time: rows without a watermark then pass. */
    private final @Nullable EventTime eventTime;

    private final ConstraintRows rows;
    /** Computes the watermark of each row, before {@link #delayMillis} are taken off, and its event time. */
    private final CompiledCalc watermark;

    private final long delayMillis;
    private final long idleTimeoutMillis;

    private final Ahead ahead;

    /** Watermarks are above this. */
    private final long floorMillis;

    /** The zone of the event time, if the watermark also follows the input's, which is an instant; else null. */
    private @Nullable ZoneId followedZone;

    private @Nullable OperatorContext context;
    private EvaluationContext evaluation = EvaluationContext.of(0, EvaluationContext.NO_WATERMARK);

    /** The largest so far; none has come while it is {@link #floorMillis}. */
    private long maxWatermark;

    private long activeSinceMillis = NOT_STARTED;
    private boolean idle;
    private boolean rowsInEpoch;

    /** Whether it was idle, and has had no row since. No result depends on that, so it is not stored. */
    private boolean isQuiet;

    /** Null until a row has come with a tag. Then it has the output's watermark. */
    private @Nullable SubstreamWatermarks substreams;

    /** @param isUpsert whether the input is an upsert stream */
    private record EventTime(String column, Expression expression, boolean isUpsert) {}

    /**
     * @param limitMillis 0 if the clock does not bound the watermark
     * @param zoneMillis by how much the event time of the present can exceed the clock
     */
    private record Ahead(long limitMillis, long zoneMillis) {}

    private WatermarkAssignerOperator(
            CompiledCalc watermark,
            long delayMillis,
            @Nullable EventTime eventTime,
            long floorMillis,
            ConstraintRows rows,
            long idleTimeoutMillis,
            Ahead ahead) {
        this.ahead = ahead;
        this.watermark = watermark;
        this.delayMillis = delayMillis;
        this.eventTime = eventTime;
        this.rows = rows;
        this.idleTimeoutMillis = idleTimeoutMillis;
        this.floorMillis = floorMillis;
        this.maxWatermark = floorMillis;
    }

    /**
     * @param isUpsert whether the input is an upsert stream
     * @param idleTimeoutMillis {@code table.exec.source.idle-timeout}; 0 or less: never idle
     * @param maxAheadMillis {@link EventTimeOptions#MAX_AHEAD}
     */
    public static OperatorFactory factory(
            WatermarkAssigner node,
            RowType inputType,
            boolean isUpsert,
            long idleTimeoutMillis,
            long maxAheadMillis,
            ExpressionCompiler compiler) {
        if (SourceWatermarkOperator.isFor(node.watermark())) {
            return SourceWatermarkOperator.factory();
        }
        int index = node.rowtimeFieldIndex();
        EventTime time = new EventTime(
                inputType.getFieldNames().get(index), new InputReference(index, inputType.getTypeAt(index)), isUpsert);
        return factory(node.watermark(), time, 0, inputType, idleTimeoutMillis, maxAheadMillis, compiler);
    }

    /**
     * For a source that was given the watermark to emit itself.
     *
     * @param timeColumn the name of the table's event-time column, for messages
     */
    public static OperatorFactory factory(
            Ability.WatermarkPushDown pushed,
            String timeColumn,
            RowType inputType,
            boolean isUpsert,
            long idleTimeoutMillis,
            long maxAheadMillis,
            ExpressionCompiler compiler) {
        if (SourceWatermarkOperator.isFor(pushed.watermark())) {
            return SourceWatermarkOperator.factory();
        }
        Expression rowtime = pushed.rowtime();
        EventTime time = rowtime == null ? null : new EventTime(timeColumn, rowtime, isUpsert);
        return factory(
                pushed.watermark(), time, Long.MIN_VALUE, inputType, idleTimeoutMillis, maxAheadMillis, compiler);
    }

    private static OperatorFactory factory(
            Expression watermark,
            @Nullable EventTime time,
            long floorMillis,
            RowType inputType,
            long idleTimeoutMillis,
            long maxAheadMillis,
            ExpressionCompiler compiler) {
        long delayMillis = delayMillis(watermark);
        Expression undelayed =
                delayMillis == 0 ? watermark : ((Call) watermark).operands().get(0);
        List<Expression> columns = time == null || time.expression().equals(undelayed)
                ? List.of(undelayed)
                : List.of(undelayed, time.expression());
        Compiled<CompiledCalc> compiled = compiler.compileCalc(inputType, columns, null);
        boolean isLocal = watermark.type().is(LogicalTypeRoot.TIMESTAMP_WITHOUT_TIME_ZONE);
        RowText text = new RowText(inputType, compiler);
        OperatorFactory factory = () -> new WatermarkAssignerOperator(
                compiled.newInstance(),
                delayMillis,
                time,
                floorMillis,
                new ConstraintRows(text, new int[0]),
                idleTimeoutMillis,
                new Ahead(maxAheadMillis, isLocal ? EASTERNMOST_ZONE_MILLIS : 0));
        return factory.acceptingResults(false);
    }

    /**
     * The same operator for a source that tells the time while it has no rows. Its watermark is never behind that time, less the delay.
     *
     * @param zone in which the event time is a local time; UTC if it is an instant
     */
    public static OperatorFactory followingInput(OperatorFactory assigner, ZoneId zone) {
        OperatorFactory following = () -> {
            Operator operator = assigner.create();
            if (operator instanceof WatermarkAssignerOperator own) {
                own.followedZone = zone;
            }
            return operator;
        };
        return following.acceptingResults(false);
    }

    /** The constant that most watermarks take off a time: it need not be taken off for each row, only off the largest. */
    private static long delayMillis(Expression watermark) {
        return watermark instanceof Call call
                        && call.calls("-")
                        && call.operands().size() == 2
                        && call.operands().get(0).type().is(LogicalTypeFamily.TIMESTAMP)
                        && call.operands().get(1) instanceof Literal literal
                        && literal.type().is(LogicalTypeRoot.INTERVAL_DAY_TIME)
                        && literal.value() instanceof Long millis
                ? millis
                : 0;
    }

    @Override
    public void open(OperatorContext newContext) {
        context = newContext;
        rows.open(newContext);
        evaluation = new OperatorEvaluation(newContext);
    }

    @Override
    public void process(int input, Batch batch, Output output) {
        rowsInEpoch = true;
        Batch computed = watermark.apply(batch, evaluation);
        if (computed == null) {
            return; // every row was rejected when its expression failed
        }
        long[] tags = context == null ? null : context.substreams();
        if (tags != null && substreams == null) {
            substreams = new SubstreamWatermarks(maxWatermark);
        }
        Batch kept;
        long largest = max(computed.column(WATERMARK));
        if (substreams == null
                && computed.size() == batch.size()
                && (eventTime == null || areUsable(eventTimes(computed)))
                && largest <= ceilingMillis()) {
            advanceTo(largest);
            kept = rows.keepAll(batch);
        } else {
            TimedRows timed = new TimedRows(computed, tags);
            kept = timed.withDeletions(rows.keep(batch, timed));
        }
        if (kept.size() > 0) {
            output.emit(kept);
        }
    }

    /** @param undelayedMillis Long.MIN_VALUE for none */
    private void advanceTo(long undelayedMillis) {
        if (undelayedMillis != Long.MIN_VALUE) {
            maxWatermark = Math.max(maxWatermark, undelayedMillis - delayMillis);
        }
    }

    /** The largest undelayed watermark that a row may set. */
    private long ceilingMillis() {
        return ahead.limitMillis == 0 ? Long.MAX_VALUE : evaluation.processingTimeMillis() + ahead.zoneMillis;
    }

    /** Visits the rows in order. Keeps those that have a computed watermark and a usable time; only they advance the watermark. */
    private final class TimedRows implements ConstraintRows.Check {
        private final Batch computed;
        private final long @Nullable [] tags;
        private final BitSet deleted = new BitSet();
        private int next;

        /** What the current row has advanced the watermark to. */
        private long rowWatermarkMillis;

        TimedRows(Batch computed, long @Nullable [] tags) {
            this.computed = computed;
            this.tags = tags;
        }

        @Override
        public boolean keeps(Batch batch, int row) {
            rowWatermarkMillis = Long.MIN_VALUE;
            boolean isKept = judge(batch, row);
            if (substreams != null) {
                substreams.add(
                        tags == null ? Substream.NONE : tags[row],
                        rowWatermarkMillis,
                        evaluation.processingTimeMillis());
            }
            return isKept;
        }

        private boolean judge(Batch batch, int row) {
            if (next == computed.size() || watermark.inputRow(next) != row) {
                return false; // it was rejected when that failed
            }
            int index = next++;
            if (eventTime == null || isUsable(millis(eventTimes(computed), index))) {
                advanceFor(millis(computed.column(WATERMARK), index));
                return true;
            }
            if (eventTime.isUpsert() && batch.rowKind(row) == Batch.DELETE) {
                return true;
            }
            rows.reject(batch, row, unusable(eventTimes(computed), index).with("column", eventTime.column()));
            return deletesInstead(row);
        }

        /** A rejected upsert deletes its key, whose earlier row would otherwise pass for the current one. */
        private boolean deletesInstead(int row) {
            deleted.set(row, eventTime != null && eventTime.isUpsert());
            return deleted.get(row);
        }

        Batch withDeletions(Batch kept) {
            if (deleted.isEmpty()) {
                return kept;
            }
            byte[] kinds = new byte[kept.size()];
            for (int row = 0; row < kinds.length; row++) {
                kinds[row] = deleted.get(rows.inputRow(row)) ? Batch.DELETE : kept.rowKind(row);
            }
            return kept.withRowKinds(kinds);
        }

        private void advanceFor(long undelayedMillis) {
            long reached = Math.min(undelayedMillis, ceilingMillis());
            if (reached != Long.MIN_VALUE && undelayedMillis - reached <= ahead.limitMillis) {
                advanceTo(reached);
                rowWatermarkMillis = reached - delayMillis;
            }
        }
    }

    @Override
    public int inputRow(int row) {
        return rows.inputRow(row);
    }

    private static Column eventTimes(Batch computed) {
        return computed.column(computed.columnCount() - 1);
    }

    private static boolean areUsable(Column times) {
        for (int row = 0; row < times.size(); row++) {
            if (!isUsable(millis(times, row))) {
                return false;
            }
        }
        return true;
    }

    private static boolean isUsable(long timeMillis) {
        return timeMillis >= MIN_TIME_MILLIS && timeMillis <= MAX_TIME_MILLIS;
    }

    private static MillraceException unusable(Column times, int row) {
        if (times.isNull(row)) {
            return new MillraceException(
                    ErrorCode.DATA,
                    "RowTime field should not be null, please convert it to a non-null long value.",
                    "Give the column a value with COALESCE. TO_TIMESTAMP_LTZ is also null for a number in the wrong unit.",
                    null);
        }
        return new MillraceException(
                ErrorCode.DATA,
                "The event time is outside the years 0000 to 9999: " + Instant.ofEpochMilli(millis(times, row)),
                "Check the unit of the time: microseconds that are read as milliseconds look like this.",
                null);
    }

    /** A timestamp in milliseconds; Long.MIN_VALUE for null. */
    public static long millis(Column column, int row) {
        if (column instanceof LongColumn longs) {
            return longs.isNull(row) ? Long.MIN_VALUE : longs.values()[row];
        }
        return ((ObjectColumn) column).get(row) instanceof TimestampData timestamp
                ? timestamp.getMillisecond()
                : Long.MIN_VALUE;
    }

    /** The largest value in milliseconds; Long.MIN_VALUE if there is none. */
    private static long max(Column column) {
        long max = Long.MIN_VALUE;
        for (int row = 0; row < column.size(); row++) {
            max = Math.max(max, millis(column, row));
        }
        return max;
    }

    @Override
    public void advanceTime(long inputWatermarkMillis, Output output) {
        boolean wakes =
                context != null && idleTimeoutMillis > 0 && context.clock().wakesIdleSplits();
        long graceMillis = wakes ? Math.min(WAKE_MILLIS, idleTimeoutMillis) : 0;
        if (substreams != null) {
            if (wakes && rowsInEpoch) {
                substreams.awaitOthers(
                        evaluation.processingTimeMillis() + graceMillis - idleTimeoutMillis, graceMillis);
            }
            if (idleTimeoutMillis > 0) {
                substreams.dropIdle(evaluation.processingTimeMillis() - idleTimeoutMillis);
            }
            substreams.advance();
        }
        if (context == null || idleTimeoutMillis <= 0) {
            return;
        }
        long now = context.clock().processingTimeMillis();
        if (rowsInEpoch || activeSinceMillis == NOT_STARTED || inputWatermarkMillis == Long.MAX_VALUE) {
            // It has to outlast those that do not follow, since no watermark moves while all are idle.
            activeSinceMillis = Math.max(activeSinceMillis, now + graceMillis);
            idle = false;
            isQuiet = false;
        } else if (wakes) {
            isQuiet |= idle;
            activeSinceMillis = Math.max(activeSinceMillis, now + graceMillis - idleTimeoutMillis);
            idle = false;
        } else if (now - activeSinceMillis >= idleTimeoutMillis) {
            idle = true;
        }
        rowsInEpoch = false;
    }

    @Override
    public long outputWatermarkMillis(long inputWatermarkMillis) {
        if (inputWatermarkMillis == Long.MAX_VALUE) {
            return Long.MAX_VALUE;
        }
        long reached = substreams == null ? maxWatermark : substreams.watermarkMillis();
        long own = reached > floorMillis ? reached : Long.MIN_VALUE;
        if (followedZone == null || inputWatermarkMillis == Long.MIN_VALUE) {
            return own;
        }
        int offsetSeconds = followedZone
                .getRules()
                .getOffset(Instant.ofEpochMilli(inputWatermarkMillis))
                .getTotalSeconds();
        return Math.max(own, inputWatermarkMillis + TimeUnit.SECONDS.toMillis(offsetSeconds) - delayMillis);
    }

    @Override
    public boolean isIdle() {
        return idle;
    }

    @Override
    public Idleness idleness() {
        return idleTimeoutMillis <= 0 ? Idleness.NEVER : (idle || isQuiet) ? Idleness.IDLE : Idleness.ACTIVE;
    }

    @Override
    public long nextTimerMillis() {
        if (idle || idleTimeoutMillis <= 0) {
            return Long.MAX_VALUE;
        }
        long oldestMillis =
                substreams == null ? activeSinceMillis : Math.min(activeSinceMillis, substreams.oldestRowMillis());
        // At once for an input that has never had a row: it is idle when the time-out has passed, like any other.
        return activeSinceMillis == NOT_STARTED ? Long.MIN_VALUE : oldestMillis + idleTimeoutMillis;
    }

    /**
     * Bytes: version, largest watermark, since when active, whether idle; from version 2 on, a byte that is no longer used; in version
     * 3, the substreams.
     */
    @Override
    public void snapshot(DataOutput out) throws IOException {
        out.writeByte(substreams == null ? VERSION : VERSION_WITH_SUBSTREAMS);
        out.writeLong(maxWatermark);
        out.writeLong(activeSinceMillis);
        out.writeBoolean(idle);
        out.writeBoolean(false);
        if (substreams != null) {
            substreams.snapshot(out);
        }
    }

    @Override
    public void restore(DataInput in) throws IOException {
        int version = Snapshots.readVersion(in, FIRST_VERSION, VERSION_WITH_SUBSTREAMS, "watermark assigner");
        maxWatermark = in.readLong();
        activeSinceMillis = in.readLong();
        idle = in.readBoolean();
        if (version > FIRST_VERSION) {
            in.readBoolean();
        }
        substreams = version == VERSION_WITH_SUBSTREAMS ? SubstreamWatermarks.restore(in) : null;
    }

    @Override
    public void close() {
        watermark.close();
    }

    @Override
    public void forgetWatermark() {
        substreams = null;
        maxWatermark = floorMillis;
    }
}
