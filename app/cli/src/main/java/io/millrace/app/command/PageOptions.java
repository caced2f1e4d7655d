package io.millrace.app.command;

import io.millrace.access.Access;
import io.millrace.access.AccessFolder;
import io.millrace.access.MachineNames;
import io.millrace.backbone.Outside;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.serve.http.BrowserAccess;
import io.millrace.serve.http.HttpAddress;
import io.millrace.serve.http.HttpAddress.Trust;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Where the page and the API listen. */
final class PageOptions {
    @Option(
            names = "--host",
            paramLabel = "ADDRESS",
            defaultValue = "127.0.0.1",
            description = "Address on which the page and the API listen. Default: ${DEFAULT-VALUE}, this machine only.")
    private String host = "127.0.0.1";

    @Option(
            names = "--port",
            paramLabel = "PORT",
            defaultValue = "8080",
            description =
                    "Port of the page and the API; a free port is used if it is taken. Default: ${DEFAULT-VALUE}.")
    private int port = 8080;

    @Option(
            names = "--allow-host",
            paramLabel = "NAME",
            split = ",",
            description = "Another host name to accept, such as that of a reverse proxy.")
    private Set<String> allowedHosts = new LinkedHashSet<>();

    @Option(
            names = "--secure",
            paramLabel = "DIR",
            description = "The folder with the users and the certificate that 'millrace secure' created."
                    + " Default: .millrace/secure in the folder.")
    private @Nullable Path secure;

    @Option(names = "--insecure", description = "Admit everyone who reaches the address, without logins or TLS.")
    private boolean isInsecure;

    @Option(
            names = "--no-local-trust",
            description = "Require a login from this machine too, as behind a proxy or in a service mesh.")
    private boolean distrustsLocal;

    @Option(
            names = "--outside-name",
            paramLabel = "NAME",
            description =
                    "With --host: the name or address that other machines use for this one. Default: its host name.")
    private @Nullable String outsideName;

    @Mixin
    private TokenOptions tokens = new TokenOptions();

    /**
     * Where a project is reached, and by whom.
     *
     * @throws MillraceException if other machines would come in without a login, and nobody has said that they may
     */
    HttpAddress address(Path project) {
        BrowserAccess browsers = tokens.access();
        if (browsers != null && isInsecure) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "--insecure cannot be combined with tokens, because it gives all rows to everyone",
                    "Run 'millrace secure'.",
                    null);
        }
        Trust trust = isInsecure ? Trust.EVERYBODY : distrustsLocal ? Trust.NOBODY : Trust.OWN_USER;
        return new HttpAddress(host, port, allowedHosts, access(project), false, trust, browsers);
    }

    /** Where users and certificates are, if there are any. */
    Path secureFolder(Path project) {
        return secure == null ? AccessFolder.of(project) : secure;
    }

    /** Null if the users are kept outside the project. */
    @Nullable
    AccessFolder ownUsers(Path project) {
        return secure == null ? new AccessFolder(AccessFolder.of(project)) : null;
    }

    private @Nullable Access access(Path project) {
        if (secure != null && isInsecure) {
            throw new MillraceException(ErrorCode.USAGE, "--secure and --insecure cannot be combined", null, null);
        }
        if (distrustsLocal && isInsecure) {
            throw new MillraceException(
                    ErrorCode.USAGE, "--no-local-trust and --insecure cannot be combined", null, null);
        }
        AccessFolder folder = new AccessFolder(secureFolder(project));
        if (isInsecure || (secure == null && !distrustsLocal && !isBeyondThisMachine())) {
            return null;
        }
        if (!folder.isComplete()) {
            String where =
                    secure != null ? "--into " + secure : project.toString().isEmpty() ? "" : project.toString();
            throw new MillraceException(
                    ErrorCode.USAGE,
                    secure == null
                            ? distrustsLocal
                                    ? "--no-local-trust needs users and a certificate"
                                    : "--host " + host + " would admit everyone who can reach this machine"
                            : "There are no users and no certificate in " + secure,
                    "'" + ("millrace secure " + where).strip()
                            + "' creates users and a certificate; --insecure runs without them.",
                    null);
        }
        return Access.open(folder.path());
    }

    /** Where other machines reach a broker; null if they do not. */
    @Nullable
    Outside outside(Path project, int brokerPort) {
        Access access = access(project);
        return access == null && !isInsecure
                ? null
                : new Outside(host, brokerPort, nameForOthers(), access == null ? null : access.folder());
    }

    private String nameForOthers() {
        boolean isAnyAddress = host.equals("0.0.0.0") || host.equals("::");
        return outsideName != null ? outsideName : isAnyAddress ? MachineNames.own() : host;
    }

    /** A server's address as other machines have it; empty if it is for this one only. */
    Optional<String> forOthers(Path project, String url) {
        Access access = access(project);
        return access == null && !isBeyondThisMachine()
                ? Optional.empty()
                : Optional.of((access == null ? "http://" : "https://")
                        + nameForOthers()
                        + url.substring(url.lastIndexOf(':')));
    }

    /** Whether others can reach the address. */
    private boolean isBeyondThisMachine() {
        try {
            return !InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException e) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "--host " + host + " is not a valid address",
                    "Use 0.0.0.0 for all addresses of this machine.",
                    e);
        }
    }
}
