package io.millrace.app.control;

import io.millrace.app.pipeline.TopicColumns;
import io.millrace.connect.registry.RegisteredSchema;
import io.millrace.connect.registry.RegistryOptions;
import io.millrace.connect.registry.SchemaRegistry;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NearestName;
import io.millrace.kafka.KafkaClients;
import io.millrace.planner.text.SqlDialect;
import io.millrace.server.project.FolderClaim;
import io.millrace.server.project.StandardPorts;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code millrace schema}: a topic's schema as the statement that reads it. */
@Command(
        name = "schema",
        description = {
            "Print a CREATE TABLE statement for a topic, from its schema in the registry or else from its JSON events.",
            "Without a name, list the registry's subjects."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class SchemaCommand implements Callable<Integer> {
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    /** The subject of a topic's events is called so, that of their keys {@code -key}. */
    private static final String VALUE = "-value";

    @Parameters(paramLabel = "NAME", arity = "0..1", description = "A topic, or a subject of the registry.")
    private @Nullable String name;

    @Option(
            names = "--registry",
            paramLabel = "URL",
            description =
                    "The schema registry. Default: that of the running millrace up, or http://localhost:8081 outside a project.")
    private @Nullable String url;

    @ParentCommand
    private @Nullable ProjectDialects dialects;

    @Mixin
    private BrokerTarget broker = new BrokerTarget();

    @Override
    public Integer call() {
        RegistryOptions options = options(url == null ? ownRegistry() : url);
        SchemaRegistry registry = new SchemaRegistry(options);
        if (name == null) {
            registry.subjects().forEach(System.out::println);
            return 0;
        }
        SqlDialect dialect = Objects.requireNonNull(dialects).dialectOf(broker.folder());
        String subject;
        try {
            subject = subject(name, registry);
        } catch (MillraceException e) {
            System.out.print(TableStatement.ofJson(name, inferredColumns(name, e), dialect));
            return 0;
        }
        RegisteredSchema schema = latest(subject, registry, options).orElseThrow();
        String topic = subject.endsWith(VALUE) ? subject.substring(0, subject.length() - VALUE.length()) : subject;
        Optional<RegisteredSchema> key = latest(topic + "-key", registry, options);
        System.out.print(TableStatement.of(topic, schema, key, dialect));
        return 0;
    }

    private String ownRegistry() {
        String found = FolderClaim.registry(broker.folder());
        StandardPorts.requireNotForeign(URI.create(found).getPort(), broker.folder(), "--registry " + found);
        return found;
    }

    /** @param withoutSchema thrown if the events do not help either */
    private String inferredColumns(String topic, MillraceException withoutSchema) {
        if (!broker.isKnown()) {
            throw withoutSchema;
        }
        try {
            return TopicColumns.infer(KafkaClients.of(broker.address(), "millrace-schema"), topic);
        } catch (MillraceException e) {
            throw new MillraceException(
                    withoutSchema.code(),
                    withoutSchema.getMessage() + " " + e.getMessage() + ".",
                    withoutSchema.hint(),
                    withoutSchema);
        }
    }

    /** The newest schema, in the form in which its table can be told. */
    private static Optional<RegisteredSchema> latest(String subject, SchemaRegistry registry, RegistryOptions options) {
        Optional<RegisteredSchema> schema = registry.latest(subject);
        return schema.isPresent() && TableStatement.needsDescriptor(schema.get().type())
                ? SchemaRegistry.withDescriptors(options).latest(subject)
                : schema;
    }

    private static RegistryOptions options(String url) {
        try {
            return RegistryOptions.at(url, PATIENCE);
        } catch (IllegalArgumentException e) {
            throw new MillraceException(
                    ErrorCode.OPTION,
                    "'" + url + "' is not a valid schema registry URL",
                    "It looks like http://localhost:8081.",
                    e);
        }
    }

    private static String subject(String name, SchemaRegistry registry) {
        List<String> subjects = registry.subjects();
        for (String subject : List.of(name + VALUE, name)) {
            if (subjects.contains(subject)) {
                return subject;
            }
        }
        throw new MillraceException(
                ErrorCode.NOT_FOUND,
                "The registry at " + registry.address() + " has no schema of " + name + "."
                        + NearestName.sentence(name, subjects),
                "'millrace schema' lists its subjects.",
                null);
    }
}
