package io.millrace.engine.job;

import io.millrace.base.Json;
import io.millrace.dataflow.Idleness;
import io.millrace.engine.epoch.SplitName;
import io.millrace.engine.run.SplitCounters;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The bytes of {@link Tick}s and {@link Report}s. Every task handles both in every round, so only their rare parts are JSON. */
@SuppressWarnings("EnumOrdinal") // all tasks run the same code
final class RoundCodec {
    private static final Tick.Kind[] KINDS = Tick.Kind.values();

    private RoundCodec() {}

    static byte[] encode(Tick tick) {
        RecordWriter out = new RecordWriter();
        out.writeBytes(tick.conductor().getBytes(StandardCharsets.UTF_8));
        out.writeCount(tick.kind().ordinal());
        out.writeNumber(tick.epoch());
        out.writeNumber(tick.clockMillis());
        writeMap(tick.pipelines(), out, own -> {
            writeSet(own.endedSources(), out);
            out.writeBoolean(own.isLoadingTables());
            out.writeBoolean(own.wakesIdleSplits());
            writeSet(own.heldSources(), out);
            writeJson(own.heldSplits(), out);
            writeMap(own.exchangeWatermarks(), out, out::writeNumber);
        });
        InputCut cut = tick.cut();
        writeJson(cut == null ? List.of() : List.of(cut), out);
        writeJson(tick.candidateCuts(), out);
        out.writeNumber(tick.backlogOf());
        out.writeBoolean(tick.isLast());
        writeJson(Stream.ofNullable(tick.order()).toList(), out);
        return out.finish();
    }

    static Tick decodeTick(ByteBuffer bytes) {
        RecordReader in = new RecordReader(Message.rest(bytes.duplicate()));
        return new Tick(
                new String(in.readBytes(), StandardCharsets.UTF_8),
                KINDS[(int) in.readCount()],
                in.readNumber(),
                in.readNumber(),
                readMap(
                        in,
                        () -> new Tick.ForPipeline(
                                readSet(in),
                                in.readBoolean(),
                                in.readBoolean(),
                                readSet(in),
                                Set.copyOf(readJson(in, SplitName[].class)),
                                readMap(in, in::readNumber))),
                readJson(in, InputCut[].class).stream().findAny().orElse(null),
                readJson(in, InputCut.SourceCut[].class),
                (int) in.readNumber(),
                in.readBoolean(),
                readJson(in, WriteOrder[].class).stream().findAny().orElse(null));
    }

    static byte[] encode(Report report) {
        RecordWriter out = new RecordWriter();
        out.writeBoolean(report.input().isReady());
        out.writeBoolean(report.input().isWhole());
        out.writeBoolean(report.input().isAligned());
        out.writeBoolean(report.input().haveCandidatesCaughtUp());
        out.writeNumber(report.input().mostRows());
        out.writeNumber(report.input().completeMillis());
        writeMap(report.pipelines(), out, own -> {
            writeSet(own.openSources(), out);
            writeSet(own.unreadSources(), out);
            writeMap(own.exchangeWatermarks(), out, out::writeNumber);
            writeJson(own.splits(), out);
            out.writeCount(own.idleness().ordinal());
            out.writeBoolean(own.hasBacklog());
        });
        return out.finish();
    }

    static Report decodeReport(ByteBuffer bytes) {
        RecordReader in = new RecordReader(Message.rest(bytes));
        return new Report(
                new Report.Input(
                        in.readBoolean(),
                        in.readBoolean(),
                        in.readBoolean(),
                        in.readBoolean(),
                        in.readNumber(),
                        in.readNumber()),
                readMap(
                        in,
                        () -> new Report.OfPipeline(
                                readSet(in),
                                readSet(in),
                                readMap(in, in::readNumber),
                                readJson(in, SplitCounters[].class),
                                Idleness.values()[(int) in.readCount()],
                                in.readBoolean())));
    }

    private static <T> void writeMap(Map<Integer, T> map, RecordWriter out, Consumer<T> writeValue) {
        out.writeCount(map.size());
        map.forEach((key, value) -> {
            out.writeCount(key);
            writeValue.accept(value);
        });
    }

    private static <T> Map<Integer, T> readMap(RecordReader in, Supplier<T> readValue) {
        Map<Integer, T> map = new TreeMap<>();
        for (long left = in.readCount(); left > 0; left--) {
            map.put((int) in.readCount(), readValue.get());
        }
        return map;
    }

    private static void writeSet(Set<Integer> set, RecordWriter out) {
        out.writeCount(set.size());
        set.forEach(out::writeCount);
    }

    private static Set<Integer> readSet(RecordReader in) {
        return readMap(in, () -> true).keySet();
    }

    private static void writeJson(Collection<?> values, RecordWriter out) {
        out.writeBytes(values.isEmpty() ? new byte[0] : Json.bytes(values));
    }

    private static <T> List<T> readJson(RecordReader in, Class<T[]> type) {
        byte[] json = in.readBytes();
        return json.length == 0 ? List.of() : List.of(Message.parse(ByteBuffer.wrap(json), type));
    }
}
