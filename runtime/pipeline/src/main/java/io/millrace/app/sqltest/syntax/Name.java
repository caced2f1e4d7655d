package io.millrace.app.sqltest.syntax;

/** The name of a table or column, without quotes. */
public record Name(String text, Place place) {}
