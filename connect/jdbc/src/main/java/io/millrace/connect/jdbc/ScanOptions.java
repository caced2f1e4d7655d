package io.millrace.connect.jdbc;

import io.millrace.connect.FollowedByDigest;
import io.millrace.connect.TableOptions;
import io.millrace.data.MillraceException;
import java.util.List;
import java.util.stream.Stream;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.connector.jdbc.core.table.FilterHandlingPolicy;
import org.apache.flink.connector.jdbc.core.table.JdbcConnectorOptions;
import org.jspecify.annotations.Nullable;

/**
 * How a table is read.
 *
 * @param partitions null: all of it in one go
 * @param fetchRows rows that come in one answer
 * @param isFilteredThere whether the database may leave out rows that nobody wants
 * @param isFollowed whether a change of the table discards what was read
 */
record ScanOptions(@Nullable Partitions partitions, int fetchRows, boolean isFilteredThere, boolean isFollowed) {
    /** Enough to make the way there and back cheap, little enough for any memory. */
    private static final int DEFAULT_FETCH_ROWS = 2_000;

    /**
     * Parts of a table that are read beside each other.
     *
     * @param column whose values divide them
     * @param lower where the second part would begin if the first had no rows
     */
    record Partitions(String column, int count, long lower, long upper) {}

    static ScanOptions read(TableOptions options) {
        if (options.find(JdbcConnectorOptions.SCAN_AUTO_COMMIT).orElse(false)) {
            options.withoutEffect(
                    JdbcConnectorOptions.SCAN_AUTO_COMMIT, "rows are fetched in batches, which requires a transaction");
        }
        int fetchRows = options.get(JdbcConnectorOptions.SCAN_FETCH_SIZE);
        if (fetchRows < 0) {
            throw options.wrong("'scan.fetch-size' is " + fetchRows, "It can be 0 for the default, or more.");
        }
        return new ScanOptions(
                partitions(options),
                fetchRows == 0 ? DEFAULT_FETCH_ROWS : fetchRows,
                options.get(JdbcConnectorOptions.FILTER_HANDLING_POLICY) == FilterHandlingPolicy.ALWAYS,
                options.table().options().containsKey(FollowedByDigest.KEY));
    }

    private static @Nullable Partitions partitions(TableOptions options) {
        List<ConfigOption<?>> all = List.of(
                JdbcConnectorOptions.SCAN_PARTITION_COLUMN,
                JdbcConnectorOptions.SCAN_PARTITION_NUM,
                JdbcConnectorOptions.SCAN_PARTITION_LOWER_BOUND,
                JdbcConnectorOptions.SCAN_PARTITION_UPPER_BOUND);
        Stream<ConfigOption<?>> missing =
                all.stream().filter(option -> options.find(option).isEmpty());
        List<String> names = missing.map(ConfigOption::key).toList();
        if (names.size() == all.size()) {
            return null;
        } else if (!names.isEmpty()) {
            throw options.wrong(
                    "some of 'scan.partition.*' are missing: " + String.join(", ", names),
                    "Give all of them, or none.");
        }
        Partitions partitions = new Partitions(
                options.get(JdbcConnectorOptions.SCAN_PARTITION_COLUMN),
                options.get(JdbcConnectorOptions.SCAN_PARTITION_NUM),
                options.get(JdbcConnectorOptions.SCAN_PARTITION_LOWER_BOUND),
                options.get(JdbcConnectorOptions.SCAN_PARTITION_UPPER_BOUND));
        check(options, partitions);
        return partitions;
    }

    private static void check(TableOptions options, Partitions partitions) throws MillraceException {
        if (partitions.count() < 1) {
            throw options.wrong("'scan.partition.num' is " + partitions.count(), "It can be 1 or more.");
        }
        if (partitions.lower() > partitions.upper()) {
            throw options.wrong("'scan.partition.lower-bound' is above 'scan.partition.upper-bound'", "Swap them.");
        }
        if (options.table().physicalType().getFieldIndex(partitions.column()) < 0) {
            throw options.wrong("'scan.partition.column' is not a column of the table: " + partitions.column(), null);
        }
    }
}
