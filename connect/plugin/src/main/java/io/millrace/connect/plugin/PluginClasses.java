package io.millrace.connect.plugin;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;

/** Finds the classes of plugins by their names. */
final class PluginClasses {
    private PluginClasses() {}

    /** A new instance. */
    static <T> T create(ClassLoader loader, String name, Class<T> kind) {
        try {
            return Class.forName(name, true, loader)
                    .asSubclass(kind)
                    .getConstructor()
                    .newInstance();
        } catch (ClassNotFoundException e) {
            throw new MillraceException(
                    ErrorCode.NOT_FOUND,
                    "there is no plugin " + name,
                    "Put its jars into the folder lib/, and check the name of the class.",
                    e);
        } catch (ReflectiveOperationException | ClassCastException e) {
            throw new MillraceException(
                    ErrorCode.OPTION, name + " is not a " + kind.getSimpleName() + " of Kafka Connect", null, e);
        }
    }
}
