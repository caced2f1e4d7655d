package io.millrace.engine.job;

import java.io.IOException;
import java.util.List;

/** The checkpointed state of a task: a map for each of its lanes. The arrays are never changed. Used by the task's thread. */
public interface BlobStore {
    List<String> keys(int lane) throws IOException;

    /** Of a key that exists. */
    byte[] get(int lane, String key) throws IOException;

    void put(int lane, String key, byte[] value) throws IOException;

    void remove(int lane, String key) throws IOException;
}
