package io.millrace.connect.file;

import io.millrace.connect.Clause;
import io.millrace.connect.Connector;
import io.millrace.connect.Contract;
import io.millrace.connect.Reread;
import io.millrace.connect.TableOptions;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.format.EncoderRequest;
import io.millrace.connect.format.FormatFinder;
import io.millrace.connect.format.Formats;
import io.millrace.connect.host.HostedFormats;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceCoverage;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.TableDefinition;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.connector.file.table.FileSystemConnectorOptions;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/** {@code 'connector' = 'filesystem'}: local files and directories; how their events are told apart, the format says. */
public final class FileConnector implements Connector {
    private static final List<ConfigOption<?>> OF_CLASSES = List.of(
            FileSystemConnectorOptions.PARTITION_TIME_EXTRACTOR_CLASS,
            FileSystemConnectorOptions.SINK_PARTITION_COMMIT_POLICY_CLASS,
            FileSystemConnectorOptions.SINK_PARTITION_COMMIT_POLICY_CLASS_PARAMETERS);

    /** Flink's remedies for the small files of its parallel writers and checkpoints. */
    private static final List<ConfigOption<?>> OF_SMALL_FILES = List.of(
            FileSystemConnectorOptions.AUTO_COMPACTION,
            FileSystemConnectorOptions.COMPACTION_FILE_SIZE,
            FileSystemConnectorOptions.COMPACTION_PARALLELISM,
            FileSystemConnectorOptions.SINK_SHUFFLE_BY_PARTITION);

    /** What only matters where it is written, or where the planner asks for statistics. */
    private static final List<ConfigOption<?>> ELSEWHERE = List.of(
            FileSystemConnectorOptions.SOURCE_REPORT_STATISTICS,
            FileSystemConnectorOptions.SINK_ROLLING_POLICY_FILE_SIZE,
            FileSystemConnectorOptions.SINK_ROLLING_POLICY_ROLLOVER_INTERVAL,
            FileSystemConnectorOptions.SINK_ROLLING_POLICY_CHECK_INTERVAL,
            FileSystemConnectorOptions.SOURCE_MONITOR_INTERVAL,
            FileSystemConnectorOptions.SOURCE_PATH_REGEX_PATTERN,
            FileSystemConnectorOptions.PARTITION_DEFAULT_NAME,
            FactoryUtil.SOURCE_PARALLELISM,
            FactoryUtil.SINK_PARALLELISM);

    private static final Duration ROLLOVER =
            FileSystemConnectorOptions.SINK_ROLLING_POLICY_ROLLOVER_INTERVAL.defaultValue();

    /** What waits for its file there is computed again after a crash. */
    private static final Duration ROLLOVER_ELSEWHERE = Duration.ofMinutes(1);

    private final FormatFinder others;

    public FileConnector() {
        this(FormatFinder.NONE);
    }

    /** @param others finds the formats that are not built in; a line is an event for them */
    private FileConnector(FormatFinder others) {
        this.others = others;
    }

    @Override
    public Connector with(ClassLoader userClasses) {
        return new FileConnector(new HostedFormats(userClasses));
    }

    @Override
    public Set<RowKind> sourceRowKinds(TableDefinition table) {
        return format(new TableOptions(table)).decodedRowKinds();
    }

    @Override
    public String identifier() {
        return "filesystem";
    }

    @Override
    public Contract contract() {
        return Contract.SOURCE.with(
                new Contract.Limitation(Clause.LAG, true, table -> !isBounded(table), "No lag is reported."));
    }

    @Override
    public boolean isRereadOnRestart(TableDefinition table) {
        return isBounded(table);
    }

    @Override
    public Reread reread(TableDefinition table, @Nullable SourceCoverage coverage, boolean needsVersions) {
        TableOptions options = new TableOptions(table);
        return new FileHistory(PathPattern.of(path(options)), pattern(options), !isBounded(table)).reread(coverage);
    }

    @Override
    public boolean includes(SourceCoverage one, SourceCoverage other) {
        return FileHistory.includes(one, other);
    }

    /** Whether one path is within the other. */
    @Override
    public boolean sharesInput(TableDefinition one, TableDefinition other) {
        return PathPattern.of(path(new TableOptions(one))).overlaps(PathPattern.of(path(new TableOptions(other))));
    }

    @Override
    public Source createSource(SourceRequest request) {
        TableOptions options = new TableOptions(request.table());
        var unused = PartitionCommits.of(options); // the table may be written, too

        options.withoutEffect(FactoryUtil.SOURCE_PARALLELISM, "up to four files are read at a time");
        String path = common(options);
        Formats.Chosen format = format(options);
        FolderColumns folders = new FolderColumns(
                request, PathPattern.of(path).root(), options.get(FileSystemConnectorOptions.PARTITION_DEFAULT_NAME));
        FileColumns metadata = FileColumns.of(request, folders.partitionColumns());
        RowType declared = folders.storedType();
        FileSource.Settings settings = new FileSource.Settings(
                PathPattern.of(path),
                pattern(options),
                options.find(FileSystemConnectorOptions.SOURCE_MONITOR_INTERVAL).orElse(null),
                request.producedType(),
                format.files(DecoderRequest.of(request, declared.getFieldNames(), declared)),
                format.identifier(),
                metadata,
                folders,
                new AbsentColumns(folders),
                request.limit());
        options.checkAllRead();
        return new FileSource(settings);
    }

    @Override
    public boolean isBounded(TableDefinition table) {
        return !table.options().containsKey(FileSystemConnectorOptions.SOURCE_MONITOR_INTERVAL.key());
    }

    @Override
    public Map<String, LogicalType> readableMetadata(TableDefinition table) {
        return FileColumns.types();
    }

    @Override
    public Sink createSink(SinkRequest request) {
        TableOptions options = new TableOptions(request.table());
        Path path = FileLocation.of(common(options));
        Formats.Chosen format = format(options);
        options.withoutEffect(FactoryUtil.SINK_PARALLELISM, "all rows of a partition go to one file");
        if (!request.insertOnly() && !format.encodedRowKinds().contains(RowKind.DELETE)) {
            throw options.wrong(
                    "table does not accept updates and deletes: files are append-only",
                    "Write to an upsert-kafka or served table, or aggregate over windows.");
        }
        Partitioning partitioning =
                Partitioning.of(request.table(), options.get(FileSystemConnectorOptions.PARTITION_DEFAULT_NAME));
        EncoderRequest written = partitioning.written(request.consumedType());
        boolean isHere = FileLocation.isHere(path);
        PartitionCommits commits = PartitionCommits.of(options);
        if (!isHere && commits != null) {
            throw options.notNative(
                    FileSystemConnectorOptions.SINK_PARTITION_COMMIT_POLICY_KIND.key(),
                    "Partitions are committed only on this machine. Remove the option, or write an Iceberg table.");
        }
        FileSink.Settings settings = new FileSink.Settings(
                path,
                request.consumedType(),
                partitioning,
                format.fileEncoders(written),
                format.fileHeader(written),
                format.fileFinisher(written),
                commits,
                options.get(FileSystemConnectorOptions.SINK_ROLLING_POLICY_FILE_SIZE)
                        .getBytes(),
                options.find(FileSystemConnectorOptions.SINK_ROLLING_POLICY_ROLLOVER_INTERVAL)
                        .orElse(isHere ? ROLLOVER : ROLLOVER_ELSEWHERE)
                        .toMillis(),
                checkMillis(options));
        options.checkAllRead();
        return isHere ? new FileSink(settings) : new ObjectSink(request.table().name(), settings);
    }

    private static long checkMillis(TableOptions options) {
        long millis = options.get(FileSystemConnectorOptions.SINK_ROLLING_POLICY_CHECK_INTERVAL)
                .toMillis();
        if (millis < 1) {
            throw options.wrong(
                    "sink.rolling-policy.check-interval is less than a millisecond",
                    "It sets how often files are checked; '1 min' is the default.");
        }
        return millis;
    }

    private static String common(TableOptions options) {
        options.notNative(
                OF_CLASSES, "Use the policy 'success-file', and 'partition.time-extractor.timestamp-pattern'.");
        options.notNative(
                OF_SMALL_FILES,
                "Remove it. Each partition has one file at a time, which grows until 'sink.rolling-policy.file-size' or 'sink.rolling-policy.rollover-interval'.");
        options.notNative(
                List.of(FileSystemConnectorOptions.SINK_ROLLING_POLICY_INACTIVITY_INTERVAL),
                "Use 'sink.rolling-policy.rollover-interval'.");
        options.allow(ELSEWHERE);
        return path(options);
    }

    private static String path(TableOptions options) {
        return path(options.get(FileSystemConnectorOptions.PATH));
    }

    static String path(String path) {
        try {
            URI uri = URI.create(path);
            if (uri.getScheme() != null && uri.getScheme().length() > 1) {
                return uri.getScheme().toLowerCase(Locale.ROOT).equals("file") ? uri.getPath() : path;
            }
        } catch (IllegalArgumentException e) {
            // Not a URI, a space in it for instance: then it is the name of a file.
        }
        return path;
    }

    private Formats.Chosen format(TableOptions options) {
        return Formats.find(options, FactoryUtil.FORMAT, others)
                .orElseThrow(() -> options.wrong(
                        "option 'format' is missing", "Formats for files are csv, json, parquet, avro and raw."));
    }

    private static Pattern pattern(TableOptions options) {
        String pattern = options.find(FileSystemConnectorOptions.SOURCE_PATH_REGEX_PATTERN)
                .orElse(".*");
        try {
            return Pattern.compile(pattern);
        } catch (PatternSyntaxException e) {
            throw options.wrong("source.path.regex-pattern is not a regular expression", e.getMessage());
        }
    }
}
