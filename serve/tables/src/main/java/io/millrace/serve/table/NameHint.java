package io.millrace.serve.table;

import io.millrace.data.NearestName;
import java.util.Collection;

/**
 * The hint of an error about a name that does not exist.
 *
 * @deprecated use {@link NearestName#hint}
 */
@Deprecated
public final class NameHint {
    private NameHint() {}

    public static String of(String name, Collection<String> names, String none) {
        return NearestName.hint(name, names, none);
    }
}
