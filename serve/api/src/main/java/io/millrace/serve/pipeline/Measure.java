package io.millrace.serve.pipeline;

import io.micrometer.core.instrument.Tags;

/** One value of a metric, named with dots as Micrometer has it. */
public record Measure(String name, String help, Tags tags, boolean isCounter, double value) {}
