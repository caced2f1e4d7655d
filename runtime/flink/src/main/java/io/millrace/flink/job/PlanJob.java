package io.millrace.flink.job;

import io.millrace.base.PublicApi;
import io.millrace.data.Secrets;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.PlanReference;
import org.apache.flink.table.api.TableEnvironment;

/**
 * The main class of a {@link JobJar}: submits the plan that is in the same jar. It runs on the cluster, where nothing of Millrace is but
 * what the jar brings.
 */
@PublicApi
public final class PlanJob {
    /** Flink's CompiledPlan. */
    static final String PLAN = "millrace/plan.json";

    /** Options in force, and the functions that the plan names. */
    static final String SETTINGS = "millrace/settings.properties";

    static final String OPTION = "option.";
    static final String FUNCTION = "function.";

    private PlanJob() {}

    /** Takes no arguments. */
    public static void main(String[] arguments) throws IOException {
        ClassLoader classLoader = PlanJob.class.getClassLoader();
        Properties settings = new Properties();
        try (Reader reader = new InputStreamReader(open(classLoader, SETTINGS), StandardCharsets.UTF_8)) {
            settings.load(reader);
        }
        TableEnvironment environment = TableEnvironment.create(EnvironmentSettings.newInstance()
                .inStreamingMode()
                .withConfiguration(Configuration.fromMap(Secrets.resolve(withPrefix(settings, OPTION))))
                .withClassLoader(classLoader)
                .build());
        PlanFunctions.register(withPrefix(settings, FUNCTION), environment, classLoader);
        try (InputStream plan = open(classLoader, PLAN)) {
            String json = new String(plan.readAllBytes(), StandardCharsets.UTF_8);
            environment
                    .loadPlan(PlanReference.fromJsonString(PlanSecrets.putInto(json)))
                    .execute();
        }
    }

    private static InputStream open(ClassLoader classLoader, String name) throws IOException {
        InputStream found = classLoader.getResourceAsStream(name);
        if (found == null) {
            throw new FileNotFoundException(name + " is not in the jar");
        }
        return found;
    }

    static Map<String, String> withPrefix(Properties settings, String prefix) {
        Map<String, String> found = new TreeMap<>();
        for (String name : settings.stringPropertyNames()) {
            if (name.startsWith(prefix)) {
                found.put(name.substring(prefix.length()), settings.getProperty(name));
            }
        }
        return found;
    }
}
