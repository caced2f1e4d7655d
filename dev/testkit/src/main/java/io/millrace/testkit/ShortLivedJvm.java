package io.millrace.testkit;

import java.util.List;

/** For a JVM that a test starts: most of its life is the loading of classes, which these options make a third cheaper. */
public final class ShortLivedJvm {
    public static final List<String> OPTIONS = List.of(
            "-XX:TieredStopAtLevel=1",
            "-XX:ReservedCodeCacheSize=256m",
            "-XX:MetaspaceSize=256m",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote");

    /** The same as one text, for a variable of the environment. */
    public static final String TEXT = String.join(" ", OPTIONS);

    private ShortLivedJvm() {}
}
