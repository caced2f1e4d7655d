package io.millrace.connect.parquet;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.parquet.LocalReadOptions;
import org.apache.parquet.hadoop.ParquetFileReader;
import org.apache.parquet.io.DelegatingSeekableInputStream;
import org.apache.parquet.io.InputFile;
import org.apache.parquet.io.LocalInputFile;
import org.apache.parquet.io.SeekableInputStream;

/** Opens Parquet files, wherever they are, without Hadoop. */
public final class ParquetFiles {
    private ParquetFiles() {}

    public static ParquetFileReader open(InputFile file) throws IOException {
        return new ParquetFileReader(file, new LocalReadOptions(new Codecs()));
    }

    static ParquetFileReader open(Path path) throws IOException {
        boolean isHere = path.getFileSystem().equals(FileSystems.getDefault());
        return open(isHere ? new LocalInputFile(path) : new ChannelFile(path));
    }

    /** A file that Java's other file systems open. */
    private record ChannelFile(Path path) implements InputFile {
        @Override
        public long getLength() throws IOException {
            return Files.size(path);
        }

        @Override
        public SeekableInputStream newStream() throws IOException {
            SeekableByteChannel channel = Files.newByteChannel(path);
            return new DelegatingSeekableInputStream(Channels.newInputStream(channel)) {
                @Override
                public long getPos() throws IOException {
                    return channel.position();
                }

                @Override
                public void seek(long position) throws IOException {
                    var unused = channel.position(position);
                }
            };
        }
    }
}
