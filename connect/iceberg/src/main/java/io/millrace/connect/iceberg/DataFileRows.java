package io.millrace.connect.iceberg;

import io.millrace.connect.parquet.ParquetFiles;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.NoSuchElementException;
import org.apache.iceberg.ContentFile;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.data.parquet.InternalReader;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.io.CloseableIterator;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.mapping.MappingUtil;
import org.apache.iceberg.mapping.NameMappingParser;
import org.apache.iceberg.parquet.ParquetSchemaUtil;
import org.apache.iceberg.parquet.ParquetValueReader;
import org.apache.parquet.column.page.PageReadStore;
import org.apache.parquet.hadoop.ParquetFileReader;
import org.apache.parquet.schema.MessageType;
import org.jspecify.annotations.Nullable;

/** The rows of a Parquet file of a table. Columns are found by their ids, so that they may have had other names. */
final class DataFileRows implements CloseableIterator<StructLike> {
    private final ParquetFileReader file;
    private final ParquetValueReader<StructLike> values;
    private long left;

    private DataFileRows(InputFile input, Schema columns, Map<Integer, ?> constants, @Nullable String mapping)
            throws IOException {
        this.file = ParquetFiles.open(ParquetStreams.of(input));
        MessageType stored = file.getFileMetaData().getSchema();
        if (!ParquetSchemaUtil.hasIds(stored)) { // a file that was made without Iceberg, and added to the table
            stored = ParquetSchemaUtil.applyNameMapping(
                    stored, mapping == null ? MappingUtil.create(columns) : NameMappingParser.fromJson(mapping));
        }
        file.setRequestedSchema(ParquetSchemaUtil.pruneColumns(stored, columns));
        this.values = InternalReader.create(columns, stored, constants);
    }

    /**
     * Opens the file when it is gone through.
     *
     * @param constants values of columns by their ids, where the table knows them without looking into the file
     */
    static CloseableIterable<StructLike> of(
            Table table, ContentFile<?> file, Schema columns, Map<Integer, ?> constants) {
        FileFormat format = file.format();
        InputFile input = table.io().newInputFile(file.location());
        String mapping = table.properties().get(TableProperties.DEFAULT_NAME_MAPPING);
        if (format != FileFormat.PARQUET) {
            throw new MillraceException(
                            ErrorCode.DATA,
                            "files of format " + format + " in Iceberg tables cannot be read",
                            "Rewrite the table's files as Parquet.",
                            null)
                    .with("file", input.location());
        }
        return new CloseableIterable<>() {
            private @Nullable DataFileRows opened;

            @Override
            public CloseableIterator<StructLike> iterator() {
                try {
                    DataFileRows rows = new DataFileRows(input, columns, constants, mapping);
                    opened = rows;
                    return rows;
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }

            @Override
            public void close() throws IOException {
                if (opened != null) {
                    opened.close();
                }
            }
        };
    }

    @Override
    public boolean hasNext() {
        try {
            while (left == 0) {
                PageReadStore group = file.readNextRowGroup();
                if (group == null) {
                    return false;
                }
                left = group.getRowCount();
                values.setPageSource(group);
            }
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    @SuppressWarnings("NullAway") // no row to use again is what null means here
    public StructLike next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        left--;
        return values.read(null);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
