package io.millrace.access;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The names and addresses under which clients may reach this machine. */
public final class MachineNames {
    private MachineNames() {}

    /** What this machine calls itself, for others. */
    public static String own() {
        try {
            return InetAddress.getLocalHost().getCanonicalHostName();
        } catch (IOException e) {
            return "localhost"; // it has no name that leads anywhere
        }
    }

    public static Set<String> all() {
        Set<String> names = new TreeSet<>(List.of("localhost", "127.0.0.1", "0:0:0:0:0:0:0:1", own()));
        try {
            names.add(InetAddress.getLocalHost().getHostName());
            for (NetworkInterface network : Collections.list(NetworkInterface.getNetworkInterfaces())) {
                for (InetAddress address : Collections.list(network.getInetAddresses())) {
                    if (!address.isLoopbackAddress() && !address.isLinkLocalAddress()) {
                        names.add(address.getHostAddress().replaceFirst("%.*", ""));
                    }
                }
            }
        } catch (IOException e) {
            // Those that are known have to do.
        }
        return names;
    }
}
