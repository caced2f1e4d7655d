package io.millrace.serve.browse;

import io.millrace.serve.log.LogClients;
import io.millrace.serve.log.TopicReaders;

/** What it takes to look into the log. None of it connects before it is asked. */
public record Browsing(LogClients clients, TopicReaders readers, Schemas schemas, Resender resender) {}
