package io.millrace.data;

import java.util.function.Supplier;

/**
 * A row that cannot be computed or written: an expression fails for it, or it breaks a constraint.
 *
 * @param batch the rows that it is one of
 * @param row its number among them
 * @param reason what is wrong, beginning with what is the same for all rows of which the same is wrong
 * @param text the row as JSON, for people; made when it is asked for
 * @param failure what was thrown for it
 */
public record FailedRow(Batch batch, int row, String reason, Supplier<String> text, RuntimeException failure) {}
