package io.millrace.serve.alert;

/** Who has acknowledged an alert or made a silence, when, and what they said. */
public record Signature(String by, long atMillis, String comment) {}
