package io.millrace.app.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.server.catalog.storage.CatalogKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Gives all machines that use a state store the same {@link CatalogKey}. */
public final class SharedCatalogKey {
    private SharedCatalogKey() {}

    /** The key of a project without a state store; empty until its catalog is first written. */
    public static Optional<CatalogKey> local(ProjectLayout layout) {
        return CatalogKey.inFolder(layout.home());
    }

    /** Copies the store's key into a project. A store without one first gets the project's, or a new one. */
    public static CatalogKey fetch(String location, ProjectLayout layout) {
        Path shared = StateStore.root(location, layout.home()).resolve(CatalogKey.FILE);
        Path local = layout.home().resolve(CatalogKey.FILE);
        try {
            if (CatalogKey.read(shared).isEmpty()) {
                Storage.writeIfAbsent(
                        shared,
                        CatalogKey.read(local)
                                .orElseGet(CatalogKey::random)
                                .text()
                                .getBytes(UTF_8));
            }
            CatalogKey key = CatalogKey.read(shared).orElseThrow();
            Storage.write(local, key.text().getBytes(UTF_8));
            return key;
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.IO,
                    "The state store " + location + " cannot be used: " + Storage.reason(e),
                    "Check the location and its permissions; a bucket has to exist.",
                    e);
        }
    }
}
