package io.millrace.server.catalog.storage;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a project's catalog on a broker, and encrypts it with AES-GCM. The catalog has SQL files and password hashes, and what is in it
 * runs on the server, so access to its topic must not suffice to read or write it.
 */
public final class CatalogKey {
    /** Beside the state of the pipelines, and in the state store. */
    public static final String FILE = "catalog.key";

    private static final int KEY_BYTES = 32;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final byte[] secret;

    private CatalogKey(byte[] secret) {
        this.secret = secret;
    }

    public static Optional<CatalogKey> read(Path file) throws IOException {
        String text;
        try {
            text = Files.readString(file).strip();
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
        if (text.length() != 2 * KEY_BYTES || !text.chars().allMatch(HexFormat::isHexDigit)) {
            throw new IOException(file + " is damaged");
        }
        return Optional.of(new CatalogKey(HexFormat.of().parseHex(text)));
    }

    /** @throws MillraceException if the folder has a key that cannot be read */
    public static Optional<CatalogKey> inFolder(Path home) {
        try {
            return read(home.toAbsolutePath().resolve(FILE));
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.DATA,
                    "The key of the project's catalog cannot be read: " + e,
                    "Restore it from a backup, or delete it to start from the SQL files alone.",
                    e);
        }
    }

    public static CatalogKey random() {
        byte[] secret = new byte[KEY_BYTES];
        RANDOM.nextBytes(secret);
        return new CatalogKey(secret);
    }

    /** The content of its file. */
    public String text() {
        return HexFormat.of().formatHex(secret) + "\n";
    }

    /** The same on all machines that run the project, and no secret. */
    public String id() {
        return HexFormat.of().toHexDigits(UUID.nameUUIDFromBytes(secret).getLeastSignificantBits());
    }

    /** Bytes: nonce, ciphertext, tag. */
    byte[] encrypt(byte[] plain) {
        byte[] nonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        try {
            byte[] encrypted = cipher(Cipher.ENCRYPT_MODE, nonce).doFinal(plain);
            return ByteBuffer.allocate(NONCE_BYTES + encrypted.length)
                    .put(nonce)
                    .put(encrypted)
                    .array();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JVM has AES-GCM", e);
        }
    }

    /** Null unless this key has encrypted it. */
    byte @Nullable [] decrypt(byte @Nullable [] bytes) {
        if (bytes == null || bytes.length < NONCE_BYTES + TAG_BITS / Byte.SIZE) {
            return null;
        }
        try {
            return cipher(Cipher.DECRYPT_MODE, bytes).doFinal(bytes, NONCE_BYTES, bytes.length - NONCE_BYTES);
        } catch (AEADBadTagException e) {
            return null;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JVM has AES-GCM", e);
        }
    }

    private Cipher cipher(int mode, byte[] nonce) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, new SecretKeySpec(secret, "AES"), new GCMParameterSpec(TAG_BITS, nonce, 0, NONCE_BYTES));
        return cipher;
    }
}
