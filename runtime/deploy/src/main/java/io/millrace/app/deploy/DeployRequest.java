package io.millrace.app.deploy;

import io.millrace.access.AuditEntry;
import io.millrace.access.AuditSpool;
import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a {@code millrace deploy} asks for, complete enough for another process to carry it out.
 *
 * @param name see {@link JobDeployer.Target}, as for the files and folders
 * @param cluster null to take the jobs back
 * @param wishes its broker may have another address by now
 * @param digest of the SQL files that the command has checked; null if it takes the jobs back
 * @param settings see {@link LocalServer#settings}
 * @param audit recorded when it has succeeded
 */
record DeployRequest(
        String id,
        String name,
        Set<String> files,
        List<String> runFolders,
        @Nullable URI cluster,
        Wishes wishes,
        @Nullable String digest,
        String settings,
        Consent consent,
        AuditEntry audit) {

    /** The harms that the user has accepted: all of them, or those with these descriptions. */
    record Consent(boolean isForAll, List<String> harms) {
        boolean covers(String harm) {
            return isForAll || harms.contains(harm);
        }

        Consent and(String harm) {
            return new Consent(
                    isForAll, Stream.concat(harms.stream(), Stream.of(harm)).toList());
        }
    }

    /** @param isWanted asked during waits that have no limit */
    void carryOut(JobDeployer deployer, JobDeployer.Target target, BooleanSupplier isWanted) throws Exception {
        if (cluster == null) {
            deployer.takeBack(wishes.isAnew());
        } else {
            String broker = target.addresses().log();
            deployer.deploy(
                    cluster, new Wishes(broker, wishes.savepoints(), wishes.parallelism(), wishes.isAnew()), isWanted);
        }
        AuditSpool.of(target.project()).add(audit);
    }
}
