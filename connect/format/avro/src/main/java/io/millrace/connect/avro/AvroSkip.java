package io.millrace.connect.avro;

import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.apache.avro.Schema;

/** Steps over values that nobody reads. */
@FunctionalInterface
interface AvroSkip {
    AvroSkip NOTHING = in -> {};

    void skip(BinaryCursor in) throws DecodeException;

    /** Over a value of a schema. */
    static AvroSkip of(Schema schema) {
        return of(schema, new IdentityHashMap<>());
    }

    /** Over several values, one behind the other. */
    static AvroSkip all(List<Schema> schemas) {
        return schemas.size() == 1 ? of(schemas.get(0)) : all(schemas, new IdentityHashMap<>());
    }

    /** @param records those that are being made: a schema can hold itself */
    private static AvroSkip of(Schema schema, Map<Schema, AvroSkip[]> records) {
        return switch (schema.getType()) {
            case NULL -> NOTHING;
            case BOOLEAN -> in -> in.skip(1);
            case INT, LONG, ENUM -> BinaryCursor::varint;
            case FLOAT -> in -> in.skip(Float.BYTES);
            case DOUBLE -> in -> in.skip(Double.BYTES);
            case FIXED -> {
                int size = schema.getFixedSize();
                yield in -> in.skip(size);
            }
            case STRING, BYTES -> in -> in.skip(in.zigzag());
            case ARRAY -> elements(of(schema.getElementType(), records));
            case MAP -> {
                AvroSkip value = of(schema.getValueType(), records);
                yield elements(in -> {
                    in.skip(in.zigzag());
                    value.skip(in);
                });
            }
            case UNION -> union(schema, records);
            case RECORD -> record(schema, records);
        };
    }

    private static AvroSkip elements(AvroSkip element) {
        return in -> {
            int most = Blocks.most(in);
            long elements = 0;
            for (long count = Blocks.skipNext(in); count >= 0; count = Blocks.skipNext(in)) {
                for (long i = 0; i < count; i++) {
                    element.skip(in);
                    Blocks.check(in, ++elements, most);
                }
            }
        };
    }

    private static AvroSkip union(Schema schema, Map<Schema, AvroSkip[]> records) {
        AvroSkip[] branches =
                schema.getTypes().stream().map(branch -> of(branch, records)).toArray(AvroSkip[]::new);
        return in -> branches[UnionField.branch(in, branches.length)].skip(in);
    }

    private static AvroSkip record(Schema schema, Map<Schema, AvroSkip[]> records) {
        AvroSkip[] known = records.get(schema);
        if (known == null) {
            AvroSkip[] made = new AvroSkip[1];
            records.put(schema, made);
            List<Schema> fields = new ArrayList<>();
            schema.getFields().forEach(field -> fields.add(field.schema()));
            made[0] = all(fields, records);
            known = made;
        }
        AvroSkip[] fields = known;
        return in -> {
            in.enter();
            fields[0].skip(in);
            in.leave();
        };
    }

    private static AvroSkip all(List<Schema> schemas, Map<Schema, AvroSkip[]> records) {
        return new FieldsSkip(
                schemas, schemas.stream().map(schema -> of(schema, records)).toArray(AvroSkip[]::new));
    }
}
