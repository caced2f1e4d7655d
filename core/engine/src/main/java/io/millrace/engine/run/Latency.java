package io.millrace.engine.run;

/** The time from when an event was written to when its results were delivered. */
public record Latency(long p50Millis, long p99Millis) {}
