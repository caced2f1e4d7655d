package io.millrace.connect.host;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.connector.sink2.Committer;
import org.apache.flink.api.connector.sink2.CommitterInitContext;
import org.apache.flink.api.connector.sink2.CommittingSinkWriter;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.connector.sink2.SinkWriter;
import org.apache.flink.api.connector.sink2.SupportsCommitter;
import org.apache.flink.api.connector.sink2.WriterInitContext;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.connector.datagen.source.DataGeneratorSource;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.connector.sink.SinkV2Provider;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.connector.source.ScanTableSource;
import org.apache.flink.table.connector.source.SourceProvider;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.factories.DynamicTableFactory;
import org.apache.flink.table.factories.DynamicTableSinkFactory;
import org.apache.flink.table.factories.DynamicTableSourceFactory;
import org.apache.flink.table.factories.FactoryUtil;

/** A connector of Flink as somebody else would write it: it counts to {@code rows}, and keeps what was committed. */
public final class TallyTableFactory implements DynamicTableSourceFactory, DynamicTableSinkFactory {
    static final List<String> COMMITTED = new ArrayList<>();

    private static final ConfigOption<Long> ROWS =
            ConfigOptions.key("rows").longType().defaultValue(10L);

    @Override
    public String factoryIdentifier() {
        return "tally";
    }

    @Override
    public Set<ConfigOption<?>> requiredOptions() {
        return Set.of();
    }

    @Override
    public Set<ConfigOption<?>> optionalOptions() {
        return Set.of(ROWS);
    }

    @Override
    public DynamicTableSource createDynamicTableSource(DynamicTableFactory.Context context) {
        FactoryUtil.TableFactoryHelper helper = FactoryUtil.createTableFactoryHelper(this, context);
        helper.validate();
        return new Counted(helper.getOptions().get(ROWS));
    }

    private record Counted(long rows) implements ScanTableSource {
        @Override
        public ChangelogMode getChangelogMode() {
            return ChangelogMode.insertOnly();
        }

        @Override
        public ScanRuntimeProvider getScanRuntimeProvider(ScanContext context) {
            return SourceProvider.of(new DataGeneratorSource<RowData>(
                    row -> GenericRowData.of(row, StringData.fromString("row " + row)),
                    rows,
                    TypeInformation.of(RowData.class)));
        }

        @Override
        public DynamicTableSource copy() {
            return this;
        }

        @Override
        public String asSummaryString() {
            return "tally";
        }
    }

    @Override
    public DynamicTableSink createDynamicTableSink(DynamicTableFactory.Context context) {
        return new Kept(
                Boolean.parseBoolean(context.getCatalogTable().getOptions().get("old")));
    }

    /** @param isOld whether it was built for a Flink that had other classes */
    private record Kept(boolean isOld) implements DynamicTableSink {
        @Override
        public ChangelogMode getChangelogMode(ChangelogMode requestedMode) {
            return requestedMode;
        }

        @Override
        public SinkRuntimeProvider getSinkRuntimeProvider(DynamicTableSink.Context context) {
            if (isOld) {
                throw new NoClassDefFoundError("org/apache/flink/Gone");
            }
            return SinkV2Provider.of(new KeepingSink());
        }

        @Override
        public DynamicTableSink copy() {
            return this;
        }

        @Override
        public String asSummaryString() {
            return "tally";
        }
    }

    private static final class KeepingSink implements Sink<RowData>, SupportsCommitter<String>, Serializable {
        @Override
        public CommittingSinkWriter<RowData, String> createWriter(WriterInitContext context) {
            return new CommittingSinkWriter<>() {
                private final List<String> rows = new ArrayList<>();

                @Override
                public void write(RowData row, SinkWriter.Context rowContext) {
                    rows.add(row.getRowKind().shortString() + row.getLong(0) + " " + row.getString(1));
                }

                @Override
                public void flush(boolean endOfInput) {}

                @Override
                public Collection<String> prepareCommit() {
                    List<String> prepared = List.copyOf(rows);
                    rows.clear();
                    return prepared;
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public Committer<String> createCommitter(CommitterInitContext context) {
            return new Committer<>() {
                @Override
                public void commit(Collection<CommitRequest<String>> requests) {
                    for (CommitRequest<String> request : requests) {
                        if (request.getNumberOfRetries() == 0
                                && request.getCommittable().endsWith("slow")) {
                            request.retryLater();
                        } else {
                            COMMITTED.add(request.getCommittable());
                        }
                    }
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public SimpleVersionedSerializer<String> getCommittableSerializer() {
            throw new UnsupportedOperationException("nothing is stored");
        }
    }
}
