package io.millrace.connect.avro;

import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import java.util.List;
import org.apache.avro.Schema;

/** Steps over fields that follow each other, in one loop: most are numbers and text, which may be null. */
final class FieldsSkip implements AvroSkip {
    private static final byte NUMBER = 0;
    private static final byte BYTES = 1;
    private static final byte OTHER = 2;

    private final byte[] kinds;

    /** By field, the byte before a value that may also be null; see {@link UnionField#NO_BRANCH}. */
    private final byte[] valueBranches;

    private final AvroSkip[] others;

    /** @param skips by field, how to step over it in the general way */
    FieldsSkip(List<Schema> fields, AvroSkip[] skips) {
        others = skips;
        kinds = new byte[skips.length];
        valueBranches = new byte[skips.length];
        for (int i = 0; i < skips.length; i++) {
            byte valueBranch = UnionField.valueBranch(fields.get(i));
            Schema value = valueBranch != UnionField.NO_BRANCH ? AvroSchemas.withoutNull(fields.get(i)) : fields.get(i);
            kinds[i] = switch (value.getType()) {
                case INT, LONG, ENUM -> NUMBER;
                case STRING, BYTES -> BYTES;
                default -> OTHER;
            };
            valueBranches[i] = kinds[i] == OTHER ? UnionField.NO_BRANCH : valueBranch;
        }
    }

    @Override
    public void skip(BinaryCursor in) throws DecodeException {
        for (int i = 0; i < kinds.length; i++) {
            byte valueBranch = valueBranches[i];
            if (valueBranch != UnionField.NO_BRANCH && !UnionField.isValue(in, valueBranch)) {
                continue;
            }
            if (kinds[i] == BYTES) {
                in.skip(in.zigzag());
            } else if (kinds[i] == NUMBER) {
                in.varint();
            } else {
                others[i].skip(in);
            }
        }
    }
}
