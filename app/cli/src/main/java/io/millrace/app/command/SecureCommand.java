package io.millrace.app.command;

import io.millrace.access.Access;
import io.millrace.access.AccessFolder;
import io.millrace.access.AuditEntry;
import io.millrace.access.AuditSpool;
import io.millrace.access.MachineNames;
import io.millrace.access.Role;
import io.millrace.access.User;
import io.millrace.app.control.FolderOption;
import io.millrace.backbone.Outside;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace secure}: users and certificates, made and changed. */
@Command(
        name = "secure",
        description = {
            "Create users, a server certificate and client configuration files, so that other machines can connect.",
            "Run it again to change users; the certificate is renewed each time. A running server picks up both immediately."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class SecureCommand implements Callable<Integer> {
    /** Enough to begin with, and all are to be seen in one place. */
    private static final Map<String, Role> FIRST_USERS = new LinkedHashMap<>();

    static {
        FIRST_USERS.put("reader", Role.READ);
        FIRST_USERS.put("writer", Role.WRITE);
        FIRST_USERS.put("operator", Role.OPERATE);
    }

    @Mixin
    private FolderOption project = new FolderOption.OrArgument();

    @Option(
            names = "--into",
            paramLabel = "DIR",
            description = "The output folder; pass it to millrace up as --secure. Default: FOLDER/.millrace/secure.")
    private @Nullable Path into;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            split = ",",
            description = "Another name or address for the certificate. The machine's own names are always included.")
    private List<String> names = new ArrayList<>();

    @Option(
            names = "--add",
            paramLabel = "USER",
            split = ",",
            description = "Add a user, or change the --role of an existing one.")
    private List<String> added = new ArrayList<>();

    @Option(
            names = "--role",
            paramLabel = "ROLE",
            description = "The role: read, write, operate, monitor or replica. Default: read.")
    private @Nullable String role;

    @Option(
            names = "--new-password",
            paramLabel = "USER",
            split = ",",
            description = "Generate a new password for a user.")
    private List<String> renewed = new ArrayList<>();

    @Option(names = "--remove", paramLabel = "USER", split = ",", description = "Remove a user.")
    private List<String> removed = new ArrayList<>();

    @Override
    public Integer call() throws IOException {
        if (!Files.isDirectory(project.orCurrent().toAbsolutePath())) {
            throw new MillraceException(ErrorCode.USAGE, project.orCurrent() + " is not a folder", null, null);
        }
        if (role != null && added.isEmpty()) {
            throw new MillraceException(
                    ErrorCode.USAGE, "--role sets the role of a new user, and needs --add", null, null);
        }
        Role wanted = Role.of(role == null ? Role.READ.word() : role);
        AccessFolder folder = new AccessFolder(
                into == null ? AccessFolder.of(project.orCurrent().normalize()) : into);
        boolean isNew = !folder.hasUserFile();
        Set<String> all = MachineNames.all();
        all.addAll(names);
        boolean isOurs = folder.certify(all, Instant.now());
        if (isOurs) {
            audit("renew-certificate", "server", String.join(", ", all));
        }
        changeUsers(folder, wanted, isNew);
        tellAboutCertificate(folder, isOurs);
        if (isNew) {
            String secure = into == null ? "" : " --secure " + into;
            String shown = project.given().map(given -> " " + given).orElse("");
            System.out.println("'millrace up" + shown + " --host 0.0.0.0" + secure + "' lets them connect.");
            System.out.println("Only operators can use a table until you grant it: GRANT SELECT ON name TO reader;");
        }
        return 0;
    }

    private void changeUsers(AccessFolder folder, Role wanted, boolean isNew) throws IOException {
        Map<String, User> before = folder.users();
        Map<String, Role> withNewPassword = new LinkedHashMap<>(isNew ? FIRST_USERS : Map.of());
        for (String name : added) {
            if (before.containsKey(name)) {
                folder.changeRole(name, wanted);
                audit("change-role", name, wanted.word());
                System.out.println(name + " has the role " + wanted.word() + " now; the password is unchanged.");
            } else {
                withNewPassword.put(name, wanted);
            }
        }
        for (String name : renewed) {
            withNewPassword.put(name, folder.require(name).role());
        }
        for (String name : removed) {
            folder.removeUser(name);
            audit("remove-user", name, null);
            System.out.println(name + " can no longer log in.");
        }
        if (withNewPassword.isEmpty()) {
            return;
        }
        String server = (names.isEmpty() ? MachineNames.own() : names.get(0)) + ":" + Outside.PORT;
        System.out.println(
                "Passwords are shown only once. The files contain them too: move each file to its client.\n");
        for (Map.Entry<String, Role> user : withNewPassword.entrySet()) {
            String password = folder.addUser(user.getKey(), user.getValue(), server);
            audit(
                    before.containsKey(user.getKey()) ? "new-password" : "add-user",
                    user.getKey(),
                    user.getValue().word());
            System.out.printf(
                    "  %-10s %-8s %s   %s%n",
                    user.getKey(), user.getValue().word(), password, folder.clientFile(user.getKey()));
        }
        System.out.println();
    }

    private void audit(String action, String target, @Nullable String detail) {
        AuditSpool.of(project.orCurrent()).add(AuditEntry.ofCommand(action, target, detail));
    }

    private static void tellAboutCertificate(AccessFolder folder, boolean isOurs) {
        Access access = Access.open(folder.path());
        System.out.println("The server's certificate is valid until "
                + access.certifiedUntil().atZone(ZoneId.systemDefault()).toLocalDate() + "."
                + (isOurs
                        ? " Clients must trust " + folder.trusted() + "."
                        : " Millrace did not issue it, and leaves it unchanged."));
    }
}
