package io.millrace.connect.kafka;

import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.DecodingSource;
import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.ErrorCode;
import io.millrace.data.IntColumn;
import io.millrace.data.IntColumnBuilder;
import io.millrace.data.MillraceException;
import io.millrace.data.NullColumns;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.TableDefinition;
import io.millrace.dataflow.TableLog;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.table.TableChange;
import io.millrace.table.TableEvents;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * A compacted topic as the log of a shared table. It decodes all columns, and notes for each row which of them were not stored or
 * cannot be decoded. So a reader of the other columns gets the rows that it would have decoded itself.
 */
final class TopicTableLog implements TableLog {
    private static final int MAX_DECODERS = 256;

    private final Map<String, String> logIds = new TreeMap<>();
    private final Object identity;
    private final SourceRequest request;
    private final RowType type;
    private final int[] key;
    private final BiFunction<SourceRequest, EventMetadata, KafkaSource> sources;
    private final ColumnFilter headers = new ColumnFilter(List.of());

    /** By the number in the last column of a batch. */
    private final List<TableChange.Defect> defects = new ArrayList<>(List.of(TableChange.Defect.NONE));

    private final Map<BitSet, EventDecoder> decoders = new HashMap<>();
    private @Nullable KafkaSource source;
    private @Nullable Set<String> lastColumns;
    private int lastDefect;

    /**
     * @param read a source of the topic whose readers have been created
     * @param sources makes one for a request with a single column of metadata
     */
    TopicTableLog(
            KafkaSource read, TableDefinition table, BiFunction<SourceRequest, EventMetadata, KafkaSource> sources) {
        read.splitNames().forEach(split -> logIds.put(split, Objects.requireNonNull(read.logId(split))));
        Map<String, String> options = new TreeMap<>(read.request().table().options());
        options.remove("properties.bootstrap.servers"); // the ids name the log, wherever it listens
        this.identity = List.of(logIds, options, table.primaryKey());
        this.type = table.physicalType();
        this.key = table.primaryKey().stream().mapToInt(type::getFieldIndex).toArray();
        this.sources = sources;
        List<RowType.RowField> fields = new ArrayList<>(type.getFields());
        fields.add(new RowType.RowField("$defect", new IntType(false)));
        this.request = new SourceRequest(
                table,
                new RowType(false, fields),
                List.of("$defect"),
                Collections.nCopies(fields.size(), true),
                Long.MAX_VALUE);
    }

    @Override
    public Object identity() {
        return identity;
    }

    @Override
    public Map<String, String> logIds() {
        return Collections.unmodifiableMap(logIds);
    }

    @Override
    public RowType type() {
        return type;
    }

    @Override
    public int[] key() {
        return key.clone();
    }

    @Override
    public Source open() {
        KafkaSource opened = sources.apply(request, this::appendDefect);
        opened.configureDecoders(EventDecoder::deletingUndecodableRows);
        opened.useOneReader();
        source = opened;
        return opened;
    }

    @SuppressWarnings("ReferenceEquality") // the same header gives the same set
    private void appendDefect(Events events, int event, ColumnBuilder into) {
        Set<String> stored;
        try {
            stored = headers.columnsOf(events, event);
        } catch (DecodeException e) {
            throw new MillraceException(
                    ErrorCode.DATA,
                    "offset " + events.offset(event) + " of " + PartitionSplit.nameOf(events.partition()) + ": "
                            + e.getMessage());
        }
        if (stored != null && stored != lastColumns) {
            BitSet missing = new BitSet();
            IntStream.range(0, type.getFieldCount())
                    .filter(column -> !stored.contains(type.getFieldNames().get(column)))
                    .forEach(missing::set);
            TableChange.Defect defect = new TableChange.Defect(missing, true);
            if (!defects.contains(defect)) {
                defects.add(defect);
            }
            lastColumns = stored;
            lastDefect = defects.indexOf(defect);
        }
        ((IntColumnBuilder) into).append(stored == null ? 0 : lastDefect);
    }

    @Override
    public List<TableChange> changes(SourceBatch batch) {
        List<TableChange> changes = new ArrayList<>(1);
        long[] offsets = batch.rows() == null ? new long[0] : Objects.requireNonNull(batch.rowPositions());
        int row = 0;
        for (DeadLetter letter : batch.deadLetters().stream()
                .sorted(Comparator.comparingLong(DeadLetter::offset))
                .toList()) {
            // One for damaged events may name an offset outside of the batch.
            long offset = Math.max(batch.from(), Math.min(batch.to() - 1, letter.offset()));
            int found = Arrays.binarySearch(offsets, row, offsets.length, offset);
            addRows(batch, row, found >= 0 ? found : -found - 1, changes);
            row = found >= 0 ? found : -found - 1;
            if (found >= 0 && offset == letter.offset()) {
                changes.add(salvage(batch, row++, letter));
            } else if (found < 0) {
                Column[] nulls = type.getChildren().stream()
                        .map(column -> NullColumns.of(column, 1))
                        .toArray(Column[]::new);
                changes.add(
                        failed(batch, offset, nulls, new TableChange.Defect(allColumns(), false), letter, Map.of()));
            }
        }
        addRows(batch, row, offsets.length, changes);
        return changes;
    }

    private BitSet allColumns() {
        BitSet all = new BitSet();
        all.set(0, type.getFieldCount());
        return all;
    }

    /** Adds a change for each run of rows with the same defect. A deletion fits into any. */
    private void addRows(SourceBatch batch, int from, int to, List<TableChange> changes) {
        Batch rows = batch.rows();
        for (int first = from, end; rows != null && first < to; first = end) {
            int[] numbers = ((IntColumn) rows.column(type.getFieldCount())).values();
            end = first + 1;
            while (end < to && (numbers[end] == numbers[first] || !Batch.isAddition(rows.rowKind(end)))) {
                end++;
            }
            Batch run = end - first == rows.size()
                    ? rows
                    : rows.gather(IntStream.range(first, end).toArray(), end - first);
            long[] offsets = Arrays.copyOfRange(Objects.requireNonNull(batch.rowPositions()), first, end);
            changes.add(new TableChange(
                    run.withColumns(physicalColumns(run)),
                    offsets,
                    Objects.requireNonNull(batch.fingerprints()).at(offsets),
                    defects.get(numbers[first]),
                    null));
        }
    }

    private Column[] physicalColumns(Batch rows) {
        return Arrays.copyOf(rows.columns(), type.getFieldCount());
    }

    /** Decodes what it can of an event that has failed, and of which the batch has the key. */
    private TableChange salvage(SourceBatch batch, int row, DeadLetter letter) {
        Batch deletion = Objects.requireNonNull(batch.rows()).gather(new int[] {row}, 1);
        BitSet missing = defects.get(((IntColumn) deletion.column(type.getFieldCount())).get(0))
                .columns();
        BitSet usable = allColumns();
        usable.andNot(missing);
        Map<Integer, String> reasons = new TreeMap<>();
        SourceBatch decoded = decode(letter, usable);
        if (!decoded.deadLetters().isEmpty()) {
            for (int column : usable.stream().toArray()) {
                BitSet single = new BitSet();
                single.set(column);
                decode(letter, single).deadLetters().forEach(failure -> reasons.put(column, failure.reason()));
            }
            reasons.keySet().forEach(usable::clear);
            decoded = decode(letter, usable);
        }
        Batch values = decoded.deadLetters().isEmpty() ? decoded.rows() : null;
        BitSet unusable = allColumns();
        if (values != null) {
            unusable.andNot(usable);
        }
        TableChange.Defect defect = new TableChange.Defect(unusable, true);
        TableChange change = failed(
                batch,
                letter.offset(),
                physicalColumns(values == null ? deletion : values),
                defect,
                letter,
                values == null ? Map.of() : reasons);
        // A column that is declared NOT NULL fails for not being stored, which is no failure of the row.
        return values != null && reasons.isEmpty()
                ? new TableChange(change.rows(), change.offsets(), change.fingerprints(), defect, null)
                : change;
    }

    private SourceBatch decode(DeadLetter event, BitSet columns) {
        if (decoders.size() > MAX_DECODERS) {
            decoders.clear();
        }
        EventDecoder decoder = decoders.computeIfAbsent(
                (BitSet) columns.clone(),
                wanted -> Objects.requireNonNull(source)
                        .newDecoder(IntStream.rangeClosed(0, type.getFieldCount())
                                .mapToObj(column -> wanted.get(column)
                                        || column == type.getFieldCount()
                                        || IntStream.of(key).anyMatch(part -> part == column))
                                .toList()));
        DecodingSource.Event given =
                new DecodingSource.Event(event.key(), event.bytes(), event.offset(), event.timestampMillis());
        return GivenEvents.decode(List.of(given), request, decoder).get(0);
    }

    /**
     * The failure has the event's time, key and value, its reason, and the number and the pairs of the columns with reasons of their own.
     *
     * @param reasons empty if it fails for every reader
     */
    private static TableChange failed(
            SourceBatch batch,
            long offset,
            Column[] values,
            TableChange.Defect defect,
            DeadLetter letter,
            Map<Integer, String> reasons) {
        byte[] eventKey = letter.key();
        RecordWriter out =
                new RecordWriter().writeOrdered(letter.timestampMillis()).writeBoolean(eventKey != null);
        out.writeBytes(eventKey == null ? new byte[0] : eventKey).writeBytes(letter.bytes());
        out.writeBytes(letter.reason().getBytes(StandardCharsets.UTF_8)).writeCount(reasons.size());
        reasons.forEach((column, reason) -> out.writeCount(column).writeBytes(reason.getBytes(StandardCharsets.UTF_8)));
        long[] offsets = {offset};
        return new TableChange(
                Batch.of(1, values),
                offsets,
                Objects.requireNonNull(batch.fingerprints()).at(offsets),
                defect,
                out.finish());
    }

    @Override
    public @Nullable DeadLetter deadLetter(String split, TableEvents.Failure failure, BitSet columns) {
        TopicPartition partition = PartitionSplit.partitionOf(split);
        RecordReader in = new RecordReader(failure.description());
        long millis = in.readOrdered();
        boolean hasKey = in.readBoolean();
        byte[] eventKey = in.readBytes();
        byte[] value = in.readBytes();
        byte[] reason = in.readBytes();
        int count = in.readSize();
        boolean fails = count == 0;
        for (int i = 0; i < count && !fails; i++) {
            fails = columns.get(in.readSize());
            reason = in.readBytes();
        }
        return fails
                ? new DeadLetter(
                        hasKey ? eventKey : null,
                        value,
                        partition.topic(),
                        partition.partition(),
                        failure.offset(),
                        millis,
                        new String(reason, StandardCharsets.UTF_8))
                : null;
    }
}
