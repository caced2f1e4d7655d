package io.millrace.connect.openai;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.data.ArrayData;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.GenericMapData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarCharType;
import org.jspecify.annotations.Nullable;

/** What a column of OUTPUT holds: the answer, or, by Flink's names, why there is none. */
enum AnswerColumn {
    ANSWER,
    ERROR,
    STATUS,
    HEADERS;

    static List<AnswerColumn> of(RowType output, Task task) {
        List<AnswerColumn> columns = new ArrayList<>();
        for (RowType.RowField field : output.getFields()) {
            AnswerColumn column = switch (field.getName()) {
                case "error-string" -> ERROR;
                case "http-status-code" -> STATUS;
                case "http-headers-map" -> HEADERS;
                default -> ANSWER;
            };
            if (!field.getType().equals(column.type(task))) {
                throw new ValidationException("OUTPUT column '" + field.getName() + "' has to be "
                        + column.type(task).asSummaryString() + ".");
            }
            columns.add(column);
        }
        if (Collections.frequency(columns, ANSWER) != 1) {
            throw new ValidationException("OUTPUT has to have one column for the answer.");
        }
        return columns;
    }

    private LogicalType type(Task task) {
        return switch (this) {
            case ANSWER -> task.answerType();
            case ERROR -> VarCharType.STRING_TYPE;
            case STATUS -> new IntType();
            case HEADERS -> new MapType(VarCharType.STRING_TYPE, new ArrayType(VarCharType.STRING_TYPE));
        };
    }

    /** Its value in a row that has no answer. */
    @Nullable
    Object ofFailure(Reply reply) {
        return switch (this) {
            case ANSWER -> null;
            case ERROR -> StringData.fromString(reply.problem());
            case STATUS -> reply.status();
            case HEADERS -> {
                Map<StringData, ArrayData> headers = new LinkedHashMap<>();
                reply.headers()
                        .forEach((name, values) -> headers.put(
                                StringData.fromString(name),
                                new GenericArrayData(values.stream()
                                        .map(StringData::fromString)
                                        .toArray())));
                yield new GenericMapData(headers);
            }
        };
    }
}
