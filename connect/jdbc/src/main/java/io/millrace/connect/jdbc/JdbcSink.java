package io.millrace.connect.jdbc;

import io.millrace.connect.format.Encoder;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.DestinationWatch;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedBatches;
import io.millrace.dataflow.StagedOutput;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Writes a table. An epoch and its number go into one transaction, together with the pipeline's other tables in that database. */
final class JdbcSink implements Sink {
    private final Database database;
    private final SinkRequest request;
    private final SinkOptions options;
    private final Supplier<Encoder> encoders;
    private final Refusals refusals = new Refusals();
    private volatile SinkGroup group = new SinkGroup();
    private @Nullable SinkTable table;

    /** @param encoders write rows that the database refuses */
    JdbcSink(Database database, SinkRequest request, SinkOptions options, Supplier<Encoder> encoders) {
        this.database = database;
        this.request = request;
        this.options = options;
        this.encoders = encoders;
        group.add(this);
    }

    @Override
    public boolean join(Sink earlier) {
        if (earlier instanceof JdbcSink other && database.options().connectsLike(other.database.options())) {
            group = other.group;
            group.add(this);
            return true;
        }
        return false;
    }

    @Override
    public void open() throws InterruptedException {
        table = database.ask(database.atStart(), connection -> {
            StoredTable stored = StoredTable.look(connection, database.options());
            TableKeys keys = TableKeys.read(connection, stored);
            List<String> primaryKey = request.table().primaryKey();
            if (!primaryKey.isEmpty() && !request.insertOnly() && keys.allowsDuplicates(stored.names(primaryKey))) {
                throw keyIsNotUnique(stored);
            }
            TableWriter writer = new TableWriter(
                    database, stored, keys, request.consumedType(), primaryKey, options.batchRows(), encoders.get());
            return new SinkTable(database, writer, null, refusals, new TableWatch(stored, keys), options.retries());
        });
    }

    /** Rows can be written in any order only if no constraint relates those of different keys, and no other table shares the transaction. */
    @Override
    public int maxWriters() throws InterruptedException {
        if (!group.isAlone() || options.maxWriters() == 1) {
            return 1;
        }
        return database.ask(database.atStart(), connection -> {
            StoredTable stored = StoredTable.look(connection, database.options());
            List<String> key = stored.names(request.table().primaryKey());
            return TableKeys.read(connection, stored).relatesOnlyBy(key) ? options.maxWriters() : 1;
        });
    }

    /** MariaDB and MySQL would add a row for each update, without an error. */
    private MillraceException keyIsNotUnique(StoredTable stored) {
        String key = database.dialect().list(stored.names(request.table().primaryKey()));
        return new MillraceException(
                        ErrorCode.OPTION,
                        "the PRIMARY KEY (" + key + ") is not unique in table "
                                + database.options().name() + " of "
                                + database.options().server() + ", so rows cannot be updated",
                        "Declare the table's own primary key, or add a unique constraint: ALTER TABLE " + stored.name()
                                + " ADD UNIQUE (" + key + ")",
                        null)
                .with("table", database.options().table());
    }

    @Override
    public OptionalLong resume(Lineage lineage) throws InterruptedException {
        TableWriter writer = table().writer();
        EpochTable epochs =
                new EpochTable(database, lineage, writer.keys().name().schema());
        EpochTable.Last last = database.ask(database.atStart(), epochs::takeOver);
        refusals.addKept(last.refused());
        table = new SinkTable(database, writer, epochs, refusals, table().watch(), options.retries());
        return OptionalLong.of(last.epoch());
    }

    /** A view need not show the rows that are written through it. */
    @Override
    public void watch(DestinationWatch watch) throws InterruptedException {
        if (!table().writer().keys().isView()) {
            table().watch().start(database, watch);
        }
    }

    SinkTable table() {
        SinkTable opened = table;
        if (opened == null) {
            throw new IllegalStateException("the sink is not open");
        }
        return opened;
    }

    @Override
    public SinkWriter createWriter() {
        return StagedBatches.writer();
    }

    @Override
    public CompletableFuture<Void> commit(long epoch, List<StagedOutput> staged) {
        return group.stage(epoch, table(), StagedBatches.of(staged));
    }

    @Override
    public void advanceTime(long watermarkMillis, long processingTimeMillis) {
        group.endEpoch();
    }

    @Override
    public List<DeadLetter> takeRefused() {
        return refusals.take();
    }

    @Override
    public @Nullable String waitingFor() {
        return group.waitingFor();
    }

    @Override
    public void finish() throws InterruptedException {
        group.finish();
    }

    @Override
    public void close() {
        group.close();
    }
}
