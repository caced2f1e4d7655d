package io.millrace.base;

import java.io.IOException;

/** A file has bytes that were not written to it, and that no crash or power failure explains. */
public final class DamagedFileException extends IOException {
    private static final long serialVersionUID = 1L;

    private final String file;
    private final String reason;

    /** @param file its name in the folder */
    public DamagedFileException(String file, String reason) {
        super(file + " is damaged: " + reason);
        this.file = file;
        this.reason = reason;
    }

    public String file() {
        return file;
    }

    public String reason() {
        return reason;
    }
}
