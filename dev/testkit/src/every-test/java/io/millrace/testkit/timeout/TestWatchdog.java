package io.millrace.testkit.timeout;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Timer;
import java.util.TimerTask;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.platform.engine.ConfigurationParameters;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Ends a test JVM that hangs. JUnit's timeout only interrupts, which does not stop a busy loop, a deadlock or a socket read, and
 * does not apply to dynamic tests. The settings are in {@code junit-platform.properties}.
 *
 * <p>Every module compiles this class with its tests, because some are built before the testkit.
 */
public final class TestWatchdog implements TestExecutionListener {
    private static final String TIMEOUT = "junit.jupiter.execution.timeout.default";
    private static final String MODE = "junit.jupiter.execution.timeout.mode";
    private static final String GRACE = "millrace.test.timeout.grace";
    private static final String DISABLED_BY = "millrace.test.timeout.disabled.by";
    private static final Pattern DURATION = Pattern.compile("(\\d+) ?([smh]?)");
    private static final long CHECK_MILLIS = 1000;

    private final Timer timer = new Timer("test-watchdog", true);
    private TimerTask check;
    private volatile long progressNanos;
    private volatile String lastStarted = "";

    /** Called by the service loader. */
    public TestWatchdog() {}

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        ConfigurationParameters settings = plan.getConfigurationParameters();
        if (Arrays.stream(settings.get(DISABLED_BY).orElseThrow().split(","))
                .anyMatch(name -> System.getProperty(name.strip()) != null)) {
            System.setProperty(MODE, "disabled");
        }
        if (settings.get(MODE).orElseThrow().equals("disabled") || isDebugged()) {
            return;
        }
        Duration limit = duration(settings, TIMEOUT).plus(duration(settings, GRACE));
        progressNanos = System.nanoTime();
        check = new TimerTask() {
            @Override
            public void run() {
                if (System.nanoTime() - progressNanos > limit.toNanos()) {
                    halt(limit);
                }
            }
        };
        timer.schedule(check, CHECK_MILLIS, CHECK_MILLIS);
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        lastStarted = test.getUniqueId();
        progressNanos = System.nanoTime();
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        progressNanos = System.nanoTime();
    }

    @Override
    public void testPlanExecutionFinished(TestPlan plan) {
        if (check != null) {
            check.cancel();
        }
    }

    private static boolean isDebugged() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .anyMatch(argument -> argument.startsWith("-agentlib:jdwp"));
    }

    private static Duration duration(ConfigurationParameters settings, String key) {
        Matcher value = DURATION.matcher(settings.get(key).orElseThrow());
        if (!value.matches()) {
            throw new IllegalArgumentException(key + " must be a number of s, m or h");
        }
        return Duration.parse("PT" + value.group(1) + (value.group(2).isEmpty() ? "s" : value.group(2)));
    }

    private void halt(Duration limit) {
        StringBuilder report = new StringBuilder("No test has started or finished for " + limit.toSeconds()
                + " s. The last to start was " + lastStarted + "\n");
        Thread.getAllStackTraces().forEach((thread, stack) -> {
            report.append("\n\"" + thread.getName() + "\" " + thread.getState() + "\n");
            Arrays.stream(stack).forEach(frame -> report.append("\tat " + frame + "\n"));
        });
        // The test runner buffers System.err, and a test may have replaced it.
        new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8).println(report);
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroy);
        Runtime.getRuntime().halt(1); // shutdown hooks could wait for the hung thread
    }
}
