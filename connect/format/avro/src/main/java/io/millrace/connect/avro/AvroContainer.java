package io.millrace.connect.avro;

import io.millrace.connect.format.MalformedFileException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.InvalidAvroMagicException;
import org.apache.avro.file.DataFileConstants;
import org.apache.avro.file.DataFileReader;
import org.apache.avro.file.SeekableInput;
import org.apache.avro.generic.GenericDatumReader;
import org.jspecify.annotations.Nullable;

/** The decompressed blocks of an object container file. Avro's own reader would take an unfinished or empty block for the end of the file. */
final class AvroContainer extends DataFileReader<Object> {
    private final long length;

    private AvroContainer(SeekableByteChannel channel) throws IOException {
        super(new ChannelInput(channel), new GenericDatumReader<>());
        this.length = channel.size();
    }

    static AvroContainer open(Path path) throws IOException {
        SeekableByteChannel channel = Files.newByteChannel(path);
        try {
            if (channel.size() < DataFileConstants.MAGIC.length) {
                throw new EOFException();
            }
            AvroContainer file = new AvroContainer(channel);
            // The header and every block end with the same marker.
            if (!Arrays.equals(markerBefore(file.previousSync(), channel), markerBefore(file.length, channel))) {
                throw new EOFException();
            }
            return file;
        } catch (EOFException | InvalidAvroMagicException e) {
            channel.close();
            throw new MalformedFileException("it is not an Avro file, or its end is missing", e);
        } catch (AvroRuntimeException e) {
            channel.close();
            throw new MalformedFileException("its Avro header is not valid: " + e.getMessage(), e);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    private static byte[] markerBefore(long end, SeekableByteChannel channel) throws IOException {
        long position = channel.position();
        byte[] marker = Channels.newInputStream(channel.position(end - DataFileConstants.SYNC_SIZE))
                .readNBytes(DataFileConstants.SYNC_SIZE);
        var unused = channel.position(position);
        return marker;
    }

    /** The next block with records, whose number is {@link #getBlockCount}; null at the end. */
    @Nullable
    ByteBuffer readBlock() throws IOException {
        while (previousSync() < length) {
            long start = previousSync();
            try {
                ByteBuffer block = hasNext() ? nextBlock() : null;
                blockFinished();
                if (block != null && getBlockCount() > 0) {
                    return block;
                } else if (getBlockCount() != 0 || previousSync() == start) {
                    throw new IOException("the Avro block at byte " + start + " is damaged");
                }
            } catch (AvroRuntimeException e) {
                throw new IOException("the Avro block at byte " + start + " cannot be read: " + e.getMessage(), e);
            }
        }
        return null;
    }

    private record ChannelInput(SeekableByteChannel channel) implements SeekableInput {
        @Override
        public void seek(long position) throws IOException {
            var unused = channel.position(position);
        }

        @Override
        public long tell() throws IOException {
            return channel.position();
        }

        @Override
        public long length() throws IOException {
            return channel.size();
        }

        @Override
        public int read(byte[] into, int offset, int count) throws IOException {
            return channel.read(ByteBuffer.wrap(into, offset, count));
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
