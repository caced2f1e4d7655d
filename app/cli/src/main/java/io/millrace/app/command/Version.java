package io.millrace.app.command;

import java.io.IOException;
import java.net.URL;
import java.util.jar.Attributes;
import java.util.jar.JarInputStream;
import org.apache.flink.runtime.util.EnvironmentInformation;
import org.apache.kafka.common.utils.internals.AppInfoParser;
import picocli.CommandLine.IVersionProvider;

/** {@code millrace --version}. */
final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() throws IOException {
        return new String[] {
            "Millrace " + own(),
            "Flink " + EnvironmentInformation.getVersion() + ", Kafka " + AppInfoParser.getVersion() + ", Java "
                    + Runtime.version().feature()
        };
    }

    /** Such as {@code 0.1.0 (89ed8bc3)}, with the commit that the jar was built from. */
    static String own() throws IOException {
        URL source = Version.class.getProtectionDomain().getCodeSource().getLocation();
        if (!source.getPath().endsWith(".jar")) {
            return "from classes";
        }
        try (JarInputStream jar = new JarInputStream(source.openStream())) {
            Attributes attributes = jar.getManifest().getMainAttributes();
            String commit = attributes.getValue("Commit");
            return attributes.getValue(Attributes.Name.IMPLEMENTATION_VERSION)
                    + (commit == null || commit.isEmpty() ? "" : " (" + commit + ")");
        }
    }
}
