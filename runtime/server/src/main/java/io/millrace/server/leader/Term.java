package io.millrace.server.leader;

/** The time in which one process leads: the producer id and epoch that Kafka gave it for the project's transactional id. */
record Term(long producerId, int epoch) {}
