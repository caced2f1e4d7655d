package io.millrace.connect.protobuf;

import io.millrace.connect.flink.EventFormatFactory;
import io.millrace.connect.registry.RegistryOptions;

/** {@code protobuf-confluent} on Flink. */
public final class ProtobufConfluentFactory extends EventFormatFactory {
    public ProtobufConfluentFactory() {
        super("protobuf-confluent", RegistryOptions.all());
    }
}
