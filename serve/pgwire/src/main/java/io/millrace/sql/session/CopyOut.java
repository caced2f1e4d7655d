package io.millrace.sql.session;

import io.millrace.sql.copy.CopyOptions;
import io.millrace.sql.table.Rows;
import io.millrace.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code COPY … TO STDOUT}: the rows of a table, a query or a subscription. */
public record CopyOut(Prepared query, CopyOptions options) implements Prepared {

    @Override
    public List<SqlType> parameterTypes() {
        return query.parameterTypes();
    }

    @Override
    public Rows run(List<@Nullable Object> arguments) {
        return query.run(arguments);
    }
}
