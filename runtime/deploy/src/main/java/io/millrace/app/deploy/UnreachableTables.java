package io.millrace.app.deploy;

import io.millrace.app.pipeline.TableTraits;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Tables that a plan uses and that another machine cannot read or write. */
final class UnreachableTables {
    /** A host in an address, alone or one of several. */
    private static final Pattern THIS_MACHINE =
            Pattern.compile("(?:^|//|[@,\\s])(localhost|127(?:\\.\\d{1,3}){3}|\\[::1])(?=[:/,?\\s]|$)");

    private static final Pattern HAS_SCHEME = Pattern.compile("(?!file:)[A-Za-z][A-Za-z0-9+.-]+:.*");

    private UnreachableTables() {}

    /**
     * Refuses a plan that cannot work on a cluster, with every table that is to blame.
     *
     * @param hosts where the cluster's tasks run: on this machine they reach what we do
     */
    static void refuse(List<PlannedTable> tables, String bootstrapServers, List<String> hosts) {
        List<String> problems = hosts.stream().allMatch(UnreachableTables::isThisMachine)
                ? List.of()
                : tables.stream()
                        .flatMap(table -> problems(table, bootstrapServers).stream())
                        .toList();
        if (!problems.isEmpty()) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "These tables cannot be reached from the cluster:\n  " + String.join("\n  ", problems),
                    "Nothing was sent. Use locations that all machines can reach, such as --broker kafka:9092 or files in a bucket.",
                    null);
        }
    }

    /** Whether an address names this machine, and some of these hosts are others. */
    static boolean isOutOfReach(String address, List<String> hosts) {
        return THIS_MACHINE.matcher(address).find() && !hosts.stream().allMatch(UnreachableTables::isThisMachine);
    }

    /** Those of its tables that the cluster has to reach; the server reads the others into Kafka. */
    static List<PlannedTable> toReach(PlannedScript script, TableTraits traits) {
        return script.tables().stream()
                .filter(table -> table.isSink() || (table.isSource() && !traits.isFed(table)))
                .toList();
    }

    /** What keeps other machines from reaching a table. */
    static List<String> problems(PlannedTable table, String bootstrapServers) {
        List<String> problems = new ArrayList<>();
        Map<String, String> options = table.options();
        String path = options.get("path");
        if (path != null && !HAS_SCHEME.matcher(path).matches()) {
            problems.add(table.name() + ": the file " + path + " is on this machine");
        }
        if (table.isServed() && !options.containsKey("properties.bootstrap.servers")) {
            addIfHere(problems, table, "the broker", bootstrapServers);
        }
        options.forEach((key, value) -> {
            if (!key.equals("path")) {
                addIfHere(problems, table, "'" + key + "'", value);
            }
        });
        return problems;
    }

    private static void addIfHere(List<String> problems, PlannedTable table, String what, String address) {
        Matcher found = THIS_MACHINE.matcher(address);
        if (found.find()) {
            problems.add(table.name() + ": " + what + " is on this machine (" + found.group(1) + ")");
        }
    }

    static boolean isThisMachine(String host) {
        if (THIS_MACHINE.matcher(host).matches()) {
            return true;
        }
        try {
            // A name is compared, not looked up: what it means here may not be what it means there.
            return host.matches("[0-9.]+|\\[?[0-9a-fA-F:]+]?")
                    ? NetworkInterface.getByInetAddress(InetAddress.getByName(host)) != null
                    : host.equals(InetAddress.getLocalHost().getHostName());
        } catch (SocketException | UnknownHostException e) {
            return false;
        }
    }
}
