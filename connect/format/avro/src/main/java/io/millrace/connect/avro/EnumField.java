package io.millrace.connect.avro;

import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import io.millrace.data.BytesColumnBuilder;
import io.millrace.data.ColumnBuilder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.avro.Schema;
import org.apache.flink.table.data.StringData;
import org.jspecify.annotations.Nullable;

/** The names of an {@code enum} as text. */
final class EnumField extends AvroField {
    /** By the number that stands for it; null: the schema to read with does not know it. */
    private final byte @Nullable [][] symbols;

    private final List<String> names;

    /** @param reader the enum of the schema to read with, if there is one: it may know fewer names */
    EnumField(Schema writer, @Nullable Schema reader) {
        names = writer.getEnumSymbols();
        symbols = new byte[names.size()][];
        for (int i = 0; i < symbols.length; i++) {
            String name = names.get(i);
            if (reader != null && !reader.hasEnumSymbol(name)) {
                name = reader.getEnumDefault();
            }
            symbols[i] = name == null ? null : name.getBytes(StandardCharsets.UTF_8);
        }
    }

    @Override
    void append(BinaryCursor in, ColumnBuilder column) throws DecodeException {
        byte[] symbol = symbol(in);
        ((BytesColumnBuilder) column).append(symbol, 0, symbol.length);
    }

    @Override
    Object read(BinaryCursor in) throws DecodeException {
        return StringData.fromBytes(symbol(in));
    }

    private byte[] symbol(BinaryCursor in) throws DecodeException {
        long number = in.zigzag();
        if (number < 0 || number >= symbols.length) {
            throw in.fail("number " + number + " of an enum of " + symbols.length + " names");
        }
        byte[] symbol = symbols[(int) number];
        if (symbol == null) {
            throw DecodeException.ofValue("is not a symbol in the table's schema: " + names.get((int) number));
        }
        return symbol;
    }
}
