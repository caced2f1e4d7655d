package io.millrace.connect.protobuf;

import io.millrace.connect.flink.EventFormatFactory;
import io.millrace.connect.registry.RegistryOptions;

/** Makes {@code protobuf-confluent} known to Flink's validator and connectors. */
public final class ProtobufConfluentFactory extends EventFormatFactory {
    public ProtobufConfluentFactory() {
        super("protobuf-confluent", RegistryOptions.all());
    }
}
