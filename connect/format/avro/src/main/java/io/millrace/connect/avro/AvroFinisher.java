package io.millrace.connect.avro;

import io.millrace.connect.format.ByteSink;
import io.millrace.connect.format.Encoder;
import io.millrace.connect.format.FileFinisher;
import java.io.BufferedInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.avro.Schema;
import org.apache.avro.file.CodecFactory;
import org.apache.avro.file.DataFileWriter;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.commons.codec.digest.DigestUtils;

/** Makes an object container file. Until then its rows wait behind their schema, an Avro {@code string}, each as Avro {@code bytes} and a line feed. */
record AvroFinisher(CodecFactory codec) implements FileFinisher {
    static byte[] header(Schema schema) {
        byte[] text = schema.toString().getBytes(StandardCharsets.UTF_8);
        ByteSink header = new ByteSink();
        AvroWriter.writeBytes(text, 0, text.length, header);
        return header.toByteArray();
    }

    static Encoder lines(Encoder records) {
        ByteSink record = new ByteSink();
        return (batch, row, into) -> {
            record.clear();
            records.encode(batch, row, record);
            AvroWriter.writeBytes(record.bytes(), 0, record.size(), into);
        };
    }

    @Override
    public String ending() {
        return ".avro";
    }

    @Override
    public void finish(Path lines, Path file) throws IOException {
        try (InputStream stored = new BufferedInputStream(Files.newInputStream(lines));
                FileOutputStream out = new FileOutputStream(file.toFile());
                DataFileWriter<Object> writer = new DataFileWriter<>(new GenericDatumWriter<>())) {
            BinaryDecoder in = DecoderFactory.get().binaryDecoder(stored, null);
            // A random marker would give other bytes when the file is made again after a crash.
            byte[] marker = DigestUtils.md5(String.valueOf(file.getFileName()));
            writer.setCodec(codec).create(new Schema.Parser().parse(in.readString()), out, marker);
            ByteBuffer record = null;
            while (!in.isEnd()) {
                record = in.readBytes(record);
                writer.appendEncoded(record);
                in.skipFixed(1);
            }
            writer.flush();
            out.getFD().sync();
        }
    }
}
