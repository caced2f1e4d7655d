package io.millrace.sql.table;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Computes the functions of a session, such as {@code current_user} and {@code nextval}. Arguments and results are text. */
@FunctionalInterface
public interface SessionCaller {
    @Nullable
    String call(String function, List<@Nullable String> arguments);
}
