package io.millrace.connect.jdbc;

import io.millrace.connect.Clause;
import io.millrace.connect.Connector;
import io.millrace.connect.Contract;
import io.millrace.connect.FollowedByDigest;
import io.millrace.connect.LookupCaches;
import io.millrace.connect.Reread;
import io.millrace.connect.TableOptions;
import io.millrace.connect.format.EncoderRequest;
import io.millrace.connect.format.json.JsonFormat;
import io.millrace.dataflow.LookupRequest;
import io.millrace.dataflow.Lookups;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceCoverage;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.TableDefinition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.flink.table.connector.source.lookup.LookupOptions;
import org.apache.flink.table.connector.source.lookup.cache.LookupCache;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/** {@code 'connector' = 'jdbc'}: tables of PostgreSQL, MariaDB and MySQL. */
public final class JdbcConnector implements Connector, FollowedByDigest {
    public static final String IDENTIFIER = "jdbc";

    private final ClassLoader userClasses;

    public JdbcConnector() {
        this(JdbcConnector.class.getClassLoader());
    }

    private JdbcConnector(ClassLoader userClasses) {
        this.userClasses = userClasses;
    }

    @Override
    public Connector with(ClassLoader classes) {
        return new JdbcConnector(classes);
    }

    @Override
    public String identifier() {
        return IDENTIFIER;
    }

    @Override
    public Contract contract() {
        return Contract.SOURCE_AND_KEYED_SINK
                .without(Clause.GAPS)
                .without(Clause.LAG)
                .limiting(
                        Clause.ONE_ROW_PER_KEY,
                        "A refused update leaves the old row in a view, in a table with undeclared columns or incoming foreign keys, and without the right to delete.")
                .limiting(
                        Clause.LOST_ROWS,
                        "An emptied table is noticed at the next write or start. Only `millrace verify` finds single deleted rows.");
    }

    @Override
    public boolean isIdempotent(TableDefinition table) {
        return !table.primaryKey().isEmpty();
    }

    @Override
    public @Nullable String placeholder(String option) {
        return option.equals("url") ? "jdbc:postgresql://placeholder.invalid/placeholder" : null;
    }

    @Override
    public boolean isBounded(TableDefinition table) {
        return true;
    }

    /** Without the options that limit a scan. */
    @Override
    public @Nullable TableDefinition readBack(TableDefinition table) {
        Map<String, String> options = new HashMap<>(table.options());
        options.keySet().removeIf(option -> option.startsWith("scan."));
        return table.primaryKey().isEmpty()
                ? null
                : new TableDefinition(
                        table.identifier(), table.name(), table.physicalType(), table.primaryKey(), List.of(), options);
    }

    @Override
    public Set<String> convertedColumns(TableDefinition table) throws InterruptedException {
        JdbcOptions read = JdbcOptions.read(new TableOptions(table), List.of(JdbcOptions.SINK, JdbcOptions.LOOKUP));
        Database database = new Database(read, userClasses);
        StoredTable stored = database.look(database.atStart());
        return table.physicalType().getFields().stream()
                .filter(field -> stored.column(field.getName()).converts(field.getType()))
                .map(RowType.RowField::getName)
                .collect(Collectors.toSet());
    }

    @Override
    public String digest(TableDefinition table) throws InterruptedException {
        return TableDigest.of(new Database(JdbcOptions.read(new TableOptions(table), List.of()), userClasses));
    }

    /** A table is the rows that it has when it is read. */
    @Override
    public Reread reread(TableDefinition table, @Nullable SourceCoverage coverage, boolean needsVersions) {
        return Reread.COMPLETE;
    }

    @Override
    public Source createSource(SourceRequest request) {
        TableOptions options = new TableOptions(request.table());
        JdbcOptions read = JdbcOptions.read(options, List.of(JdbcOptions.SINK, JdbcOptions.LOOKUP));
        ScanOptions scan = ScanOptions.read(options);
        options.checkAllRead();
        return new JdbcSource(new Database(read, userClasses), request, scan);
    }

    @Override
    public Lookups createLookups(LookupRequest request) {
        TableOptions options = new TableOptions(request.table());
        JdbcOptions read = JdbcOptions.read(options, List.of(JdbcOptions.SINK, JdbcOptions.SCAN));
        options.allow(JdbcOptions.LOOKUP);
        LookupCache cache =
                OldCacheOptions.isGiven(options) ? OldCacheOptions.read(options) : LookupCaches.read(options);
        int retries = options.get(LookupOptions.MAX_RETRIES);
        options.checkAllRead();
        Database database = new Database(read, userClasses);
        return new Lookups(() -> new JdbcLookupTable(database, request, retries), cache);
    }

    @Override
    public Sink createSink(SinkRequest request) {
        TableOptions options = new TableOptions(request.table());
        JdbcOptions read = JdbcOptions.read(options, List.of(JdbcOptions.SCAN, JdbcOptions.LOOKUP));
        SinkOptions sink = SinkOptions.read(options);
        EncoderRequest refused = EncoderRequest.all(request.consumedType());
        options.checkAllRead();
        return new JdbcSink(
                new Database(read, userClasses),
                request,
                sink,
                new JsonFormat().encoders(new TableOptions(request.table()).under("json."), refused));
    }

    /** With a key, rows come as upserts; without one there can only be new ones. */
    @Override
    public Set<RowKind> sinkRowKinds(TableDefinition table, Set<RowKind> given) {
        return table.primaryKey().isEmpty()
                ? Set.of(RowKind.INSERT)
                : Set.of(RowKind.INSERT, RowKind.UPDATE_AFTER, RowKind.DELETE);
    }
}
