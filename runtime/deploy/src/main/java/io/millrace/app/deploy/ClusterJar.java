package io.millrace.app.deploy;

import io.millrace.app.job.JobMain;
import io.millrace.app.job.JobSpec;
import io.millrace.app.pipeline.EarlierKeys;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.base.Json;
import io.millrace.connect.Connector;
import io.millrace.connect.ConnectorRegistry;
import io.millrace.connect.file.FileLocation;
import io.millrace.connect.format.Format;
import io.millrace.data.Batch;
import io.millrace.engine.graph.EarlierOperators;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.flink.job.JobJar;
import io.millrace.plan.engines.EarlierPlans;
import io.millrace.plan.expression.ConstantEvaluator;
import io.millrace.plan.postgres.Kernel;
import io.millrace.planner.result.PlannedScript;
import io.millrace.python.WorkerScripts;
import java.io.IOException;
import java.nio.file.spi.FileSystemProvider;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.factories.DecodingFormatFactory;
import org.apache.flink.table.factories.DynamicTableSinkFactory;
import org.apache.flink.table.factories.DynamicTableSourceFactory;
import org.apache.flink.table.factories.EncodingFormatFactory;
import org.apache.flink.table.factories.Factory;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.factories.ModelProviderFactory;

/** Puts the connectors and formats of a plan's tables into the jar for a cluster. */
final class ClusterJar {
    private static final List<String> FORMATS = List.of("format", "key.format", "value.format");

    /** The SDK loads this library by name, to assume the role of a pod or a profile. */
    private static final String AWS_ROLES = "software.amazon.awssdk.services.sts.StsClient";

    private final ClassLoader userClasses;
    private final JobJar jar;
    private final Set<String> formats = new HashSet<>();

    private ClusterJar(ClassLoader userClasses, JobJar jar) {
        this.userClasses = userClasses;
        this.jar = jar;
    }

    /** @param libraries what the cluster has, as far as it says so */
    static JobJar of(JobSpec spec, PipelineRuntime runtime, Collection<String> libraries) throws IOException {
        List<PlannedScript> scripts = Stream.concat(
                        spec.all().stream().map(JobSpec.Pipeline::script), spec.formers().values().stream())
                .toList();
        Map<String, String> files = new TreeMap<>(WorkerScripts.resources());
        files.put(JobSpec.FILE, Json.mapper().writeValueAsString(spec));
        JobJar jar = new JobJar(JobMain.class, files, scripts, runtime.userClasses(), libraries)
                .withPackageOf(ExpressionCompiler.class)
                .withPackageOf(Kernel.class)
                .withPackageOf(Batch.class)
                .with(ConstantEvaluator.class, ConstantEvaluator.load().getClass());
        spec.login().values().forEach(jar::withClassIn);
        if (!scripts.stream()
                .allMatch(script -> script.plan(runtime.userClasses()).isFinal())) {
            jar.with(EarlierPlans.class, EarlierPlans.load().getClass())
                    .with(EarlierOperators.class, EarlierOperators.load().getClass());
        }
        if (scripts.stream().anyMatch(EarlierKeys::areIn)) {
            jar.with(EarlierKeys.class, EarlierKeys.load().getClass());
        }
        ClusterJar made = new ClusterJar(runtime.userClasses(), jar);
        ConnectorRegistry connectors = runtime.connectors();
        scripts.forEach(script -> made.add(script, options -> made.addNative(options, connectors)));

        made.addOurFormats();
        return jar;
    }

    private void add(PlannedScript script, Consumer<Map<String, String>> addTable) {
        script.compiled().optionsOfTables().forEach(addTable);
        script.compiled()
                .optionsOfModels()
                .forEach(options -> add(ModelProviderFactory.class, options.getOrDefault("provider", "")));
    }

    private void addNative(Map<String, String> options, ConnectorRegistry connectors) {
        options.values().forEach(jar::withClassIn);
        String identifier = options.getOrDefault("connector", "");
        Connector connector = connectors.find(identifier);
        if (connector == null) {
            add(options);
            return;
        }
        if (connector.mayUseBuckets() || options.values().stream().anyMatch(FileLocation::isInBucket)) {
            FileLocation.bucketProvider()
                    .ifPresent(provider -> jar.with(FileSystemProvider.class, provider.getClass())
                            .withClassIn(AWS_ROLES));
        }
        // Those of Kafka are no services; the engine has them anyway.
        ServiceLoader.load(Connector.class, userClasses).stream()
                .filter(provider -> provider.get().identifier().equals(identifier))
                .forEach(provider -> jar.with(Connector.class, provider.type()));
        addFormats(options);
    }

    private void add(Map<String, String> options) {
        String connector = options.getOrDefault("connector", "");
        add(DynamicTableSourceFactory.class, connector);

        add(DynamicTableSinkFactory.class, connector);
        addFormats(options);
    }

    private void addFormats(Map<String, String> options) {
        for (String option : FORMATS) {
            String format = options.get(option);
            if (format != null && formats.add(format)) {
                add(DecodingFormatFactory.class, format);
                add(EncodingFormatFactory.class, format);
            }
        }
    }

    private void add(Class<? extends Factory> kind, String identifier) {
        try {
            Factory found = FactoryUtil.discoverFactory(userClasses, kind, identifier);

            jar.with(Factory.class, found.getClass());
        } catch (ValidationException e) {
            // Only read, or only written: the planner has seen to it that the rest is there.
        }
    }

    /** Our connectors use our formats. JSON is what they take if nothing else is said. */
    private void addOurFormats() {

        formats.add("json");
        for (Format format : ServiceLoader.load(Format.class, userClasses)) {
            if (formats.contains(format.identifier())) {
                jar.with(Format.class, format.getClass());
            }
        }
    }
}
