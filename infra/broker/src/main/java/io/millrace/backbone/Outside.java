package io.millrace.backbone;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Where other machines reach a broker. Whoever comes in there has logged in over TLS; on the loopback addresses nothing is asked.
 *
 * @param host the address to bind, such as {@code 0.0.0.0}
 * @param port the port wanted; any free one if it is taken or 0
 * @param name by which clients find this machine: a broker tells them where to go on
 * @param access the folder that says who may come in, see {@link io.millrace.access.AccessFolder}; null: everybody, without TLS
 */
public record Outside(
        String host, int port, String name, @Nullable Path access) {
    /** The port that clients are usually told when logins are asked for. */
    public static final int PORT = 9093;
}
