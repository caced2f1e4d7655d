package io.millrace.connect.avro;

import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.format.MalformedFileException;
import io.millrace.connect.format.RowFile;
import io.millrace.data.BatchBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.apache.avro.Schema;

/** The rows of an object container file. Columns are matched by name with the schema in its header. */
final class AvroRows implements RowFile {
    private final AvroContainer file;
    private final AvroProgram program;
    private final AvroSkip skip;
    private final BinaryCursor cursor = new BinaryCursor();

    private byte[] block = {};
    private int position;
    private long rowsLeft;
    private int rowBytes;

    /** Whether a record of the block could not even be skipped, so that the start of the next is not known. */
    private boolean isLost;

    AvroRows(Path path, DecoderRequest request) throws IOException {
        this.file = AvroContainer.open(path);
        try {
            this.program = AvroProgram.of(file.getSchema(), null, request);
            this.skip = AvroSkip.of(file.getSchema());
        } catch (DecodeException e) {
            file.close();
            throw new MalformedFileException("its schema does not fit the table: " + e.getMessage(), e);
        } catch (RuntimeException e) {
            file.close();
            throw e;
        }
    }

    @Override
    public List<String> columnNames() {
        Schema schema = AvroSchemas.withoutNull(file.getSchema());
        return schema.getType() == Schema.Type.RECORD
                ? schema.getFields().stream().map(Schema.Field::name).toList()
                : List.of();
    }

    @Override
    public boolean hasNext() throws IOException {
        if (isLost || (rowsLeft == 0 && position < block.length)) {
            throw new IOException("a block of the Avro file does not match its schema");
        }
        ByteBuffer next = rowsLeft == 0 ? file.readBlock() : null;
        if (next != null) {
            block = new byte[next.remaining()]; // rows may keep it, and the library reuses its own
            next.get(block);
            position = 0;
            rowsLeft = file.getBlockCount();
            rowBytes = (int) (block.length / rowsLeft);
        }
        return rowsLeft > 0;
    }

    @Override
    public void append(BatchBuilder into) throws DecodeException {
        rowsLeft--;
        cursor.reset(block, position, block.length);
        try {
            program.run(cursor, into);
        } catch (DecodeException e) {
            cursor.reset(block, position, block.length);
            isLost = true;
            skip.skip(cursor);
            isLost = false;
            throw e;
        } finally {
            position = cursor.position();
        }
    }

    @Override
    public int rowBytes() {
        return rowBytes;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
