package io.millrace.connect.parquet;

import com.github.luben.zstd.Zstd;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import net.jpountz.lz4.LZ4Factory;
import org.apache.parquet.bytes.BytesInput;
import org.apache.parquet.compression.CompressionCodecFactory;
import org.apache.parquet.hadoop.metadata.CompressionCodecName;
import org.xerial.snappy.Snappy;

/** Compression, by the libraries that are there anyway. */
final class Codecs implements CompressionCodecFactory {
    @Override
    public BytesInputCompressor getCompressor(CompressionCodecName codec) {
        return new BytesInputCompressor() {
            @Override
            public BytesInput compress(BytesInput plain) throws IOException {
                return codec == CompressionCodecName.UNCOMPRESSED
                        ? plain
                        : BytesInput.from(compressed(codec, bytes(plain)));
            }

            @Override
            public CompressionCodecName getCodecName() {
                return codec;
            }

            @Override
            public void release() {}
        };
    }

    @Override
    public BytesInputDecompressor getDecompressor(CompressionCodecName codec) {
        return new BytesInputDecompressor() {
            @Override
            public BytesInput decompress(BytesInput compressed, int plainSize) throws IOException {
                return codec == CompressionCodecName.UNCOMPRESSED
                        ? compressed
                        : BytesInput.from(plain(codec, bytes(compressed), plainSize));
            }

            @Override
            public void decompress(ByteBuffer from, int size, ByteBuffer into, int plainSize) throws IOException {
                byte[] compressed = new byte[size];
                from.get(compressed);
                into.put(codec == CompressionCodecName.UNCOMPRESSED ? compressed : plain(codec, compressed, plainSize));
            }

            @Override
            public void release() {}
        };
    }

    private static byte[] bytes(BytesInput input) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(Math.toIntExact(input.size()));
        input.writeAllTo(bytes);
        return bytes.toByteArray();
    }

    private static byte[] compressed(CompressionCodecName codec, byte[] plain) throws IOException {
        return switch (codec) {
            case SNAPPY -> Snappy.compress(plain);
            case ZSTD -> Zstd.compress(plain);
            case LZ4_RAW -> LZ4Factory.fastestInstance().fastCompressor().compress(plain);
            case GZIP -> {
                ByteArrayOutputStream out = new ByteArrayOutputStream();
                try (GZIPOutputStream gzip = new GZIPOutputStream(out)) {
                    gzip.write(plain);
                }
                yield out.toByteArray();
            }
            default -> throw unknown(codec);
        };
    }

    private static byte[] plain(CompressionCodecName codec, byte[] compressed, int plainSize) throws IOException {
        return switch (codec) {
            case SNAPPY -> Snappy.uncompress(compressed);
            case ZSTD -> Zstd.decompress(compressed, plainSize);
            case LZ4_RAW -> LZ4Factory.fastestInstance().safeDecompressor().decompress(compressed, plainSize);
            case GZIP -> {
                try (GZIPInputStream gzip = new GZIPInputStream(new ByteArrayInputStream(compressed))) {
                    yield gzip.readAllBytes();
                }
            }
            default -> throw unknown(codec);
        };
    }

    private static MillraceException unknown(CompressionCodecName codec) {
        return new MillraceException(
                ErrorCode.DATA,
                "Parquet files compressed with " + codec + " cannot be read or written",
                "Supported codecs are SNAPPY, ZSTD, GZIP, LZ4_RAW and UNCOMPRESSED.",
                null);
    }

    @Override
    public void release() {}
}
