package io.millrace.app.command;

import io.millrace.plan.postgres.ClientTypes;
import picocli.CommandLine.Option;

/** The option {@code --client-types}. */
final class ClientTypesOption {
    static final String NAME = "--client-types";

    @Option(
            names = NAME,
            paramLabel = "text|postgres",
            description =
                    "How clients and JSON sinks get json, jsonb and uuid: as strings, or as PostgreSQL's types. Default: text.")
    ClientTypes value = ClientTypes.TEXT;
}
