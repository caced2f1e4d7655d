package io.millrace.connect.avro;

import io.millrace.connect.TableOptions;
import io.millrace.connect.avro.AvroWriter.Place;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.Decoder;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.format.Encoder;
import io.millrace.connect.format.EncoderRequest;
import io.millrace.connect.format.FileFinisher;
import io.millrace.connect.format.FileFormat;
import io.millrace.connect.format.FileSample;
import io.millrace.connect.format.Format;
import io.millrace.connect.format.FoundTable;
import io.millrace.connect.host.HostedFormats;
import io.millrace.connect.registry.TableOfSchema;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Schema;
import org.apache.avro.file.CodecFactory;
import org.apache.flink.formats.avro.AvroFormatOptions;
import org.apache.flink.formats.avro.AvroFormatOptions.AvroEncoding;

/** {@code 'format' = 'avro'}: events that are records with the schema of the table, and object container files. */
public final class AvroFormat implements Format {
    @Override
    public String identifier() {
        return "avro";
    }

    @Override
    public Supplier<Decoder> decoders(TableOptions options, DecoderRequest request) {
        if (isJson(options)) {
            return ofFlink().decoders(options, request);
        }
        Schema schema = AvroSchemas.ofTable(request.type());
        program(schema, request); // refuses types that have no form in Avro
        return () -> new AvroDecoder(program(schema, request), request);
    }

    private static AvroProgram program(Schema schema, DecoderRequest request) {
        try {
            return AvroProgram.of(schema, null, request);
        } catch (DecodeException e) {
            throw new IllegalStateException("a table that its own schema does not fit: " + e.getMessage(), e);
        }
    }

    @Override
    public Supplier<Encoder> encoders(TableOptions options, EncoderRequest request) {
        if (isJson(options)) {
            return ofFlink().encoders(options, request);
        }
        return encoders(AvroSchemas.ofTable(request.type()), request);
    }

    private static Supplier<Encoder> encoders(Schema schema, EncoderRequest request) {
        Place root = AvroWriters.place("", schema, request.type());
        int[] columns = request.columns().stream().mapToInt(Integer::intValue).toArray();
        return () -> (batch, row, into) -> root.writeRow(batch, row, columns, into);
    }

    private static boolean isLegacy(TableOptions options) {
        return options.get(AvroFormatOptions.AVRO_TIMESTAMP_LEGACY_MAPPING);
    }

    private static boolean isJson(TableOptions options) {
        isLegacy(options); // events have the same bytes in both mappings
        return options.get(AvroFormatOptions.AVRO_ENCODING) == AvroEncoding.JSON;
    }

    /** Avro's own JSON is rare enough to be left to Flink's classes, event by event. */
    private static Format ofFlink() {
        return new HostedFormats(AvroFormat.class.getClassLoader()).find("avro").orElseThrow();
    }

    @Override
    public FileFormat files(TableOptions options, DecoderRequest request) {
        var unused = codec(options); // the table may be written too
        return FileFormat.rows(file -> new AvroRows(file, request));
    }

    @Override
    public Supplier<Encoder> fileEncoders(TableOptions options, EncoderRequest request) {
        Supplier<Encoder> records = encoders(fileSchema(options, request), request);
        return () -> AvroFinisher.lines(records.get());
    }

    @Override
    public byte[] fileHeader(TableOptions options, EncoderRequest request) {
        return AvroFinisher.header(fileSchema(options, request));
    }

    @Override
    public FileFinisher fileFinisher(TableOptions options, EncoderRequest request) {
        return new AvroFinisher(codec(options));
    }

    private static Schema fileSchema(TableOptions options, EncoderRequest request) {
        return AvroSchemas.ofFile(request.type(), isLegacy(options));
    }

    private static CodecFactory codec(TableOptions options) {
        if (isJson(options)) {
            throw options.wrong(
                    "an Avro file cannot have the encoding 'json'", "Remove the option, or use the format 'json'.");
        }
        String name = options.get(AvroFormatOptions.AVRO_OUTPUT_CODEC);
        try {
            return CodecFactory.fromString(name);
        } catch (AvroRuntimeException e) {
            throw options.wrong(
                    "codec of format 'avro' is '" + name + "'",
                    "It can be snappy, deflate, zstandard, bzip2, xz or null.");
        }
    }

    /** The columns of all sampled files, since a newer one may have more. A type that differs between them is that of the last. */
    @Override
    public FoundTable find(TableOptions given, List<FileSample> files) {
        Map<String, FoundTable.Column> columns = new LinkedHashMap<>();
        Set<String> doubts = new LinkedHashSet<>();
        for (FileSample sample : files) {
            try (AvroContainer file = AvroContainer.open(sample.file())) {
                TableOfSchema.Description table = TableOfAvroSchema.ofFile(file.getSchema());
                table.columns()
                        .forEach(column ->
                                columns.put(column.name(), new FoundTable.Column(column.name(), column.type())));
                table.notes().forEach(note -> doubts.add(note.replaceFirst("\\.$", "")));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return new FoundTable(List.copyOf(columns.values()), Map.of(), List.copyOf(doubts), List.of());
    }
}
