package io.millrace.sql.type;

/** A column of a table or of a result. */
public record ResultColumn(String name, SqlType type) {}
