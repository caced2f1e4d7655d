package io.millrace.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.base.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.commons.codec.digest.DigestUtils;
import org.jspecify.annotations.Nullable;

/**
 * All who may log in, as their file has them by now:
 *
 * <pre>
 * {"users": [{"name": "grafana", "role": "read", "salt": …, "iterations": 4096, "storedKey": …, "serverKey": …}]}
 * </pre>
 */
public final class Users {
    private static final ObjectMapper JSON = Json.mapper();

    /** Who has logged in lately, by the hash of name and password: recognizing a password takes milliseconds. */
    private static final int REMEMBERED = 1_000;

    private final Map<String, User> recognized = new ConcurrentHashMap<>();
    private final FileValue<Map<String, User>> file;

    Users(Path file) throws IOException {
        this.file = new FileValue<>(file, Users::read);
    }

    /** Everybody, by name. */
    public Collection<User> all() {
        return file.get().values();
    }

    public Optional<User> find(String name) {
        return Optional.ofNullable(file.get().get(name));
    }

    /** The user who has this name and this password. */
    public Optional<User> logIn(String name, String password) {
        Optional<User> known = find(name);
        if (known.isEmpty()) {
            return known;
        }
        String key = hash(StandardCharsets.UTF_8.encode(name + '\0' + password));
        User before = recognized.get(key);
        if (before != null && before.isSame(known.get())) {
            return known;
        }
        return known.filter(user -> isRecognized(user, password, key));
    }

    /** The same for a client, whose refusal goes to the audit log. */
    public Optional<User> logIn(String name, String password, String via, @Nullable String address) {
        Optional<User> user = logIn(name, password);
        if (user.isEmpty()) {
            Audit.recordRefusedLogin(via, address, this, name);
        }
        return user;
    }

    /** One at a time, so that whoever guesses passwords takes no more than one core. */
    private synchronized boolean isRecognized(User user, String password, String key) {
        if (!user.password().isOf(password)) {
            return false;
        }
        if (recognized.size() >= REMEMBERED) {
            recognized.clear();
        }
        recognized.put(key, user);
        return true;
    }

    static String hash(ByteBuffer bytes) {
        return HexFormat.of().formatHex(DigestUtils.digest(DigestUtils.getSha256Digest(), bytes));
    }

    static Map<String, User> read(Path file) throws IOException {
        return parse(Files.readAllBytes(file));
    }

    static Map<String, User> parse(byte[] json) throws IOException {
        Map<String, User> users = new TreeMap<>();
        for (JsonNode entry : JSON.readTree(json).path("users")) {
            String name = entry.path("name").asText();
            if (!User.canBe(name)) {
                throw new IOException("'" + name + "' is not a valid user name");
            }
            users.put(
                    name,
                    new User(
                            name,
                            Role.of(entry.path("role").asText()),
                            Json.lenientReader().treeToValue(entry, StoredPassword.class)));
        }
        return users;
    }

    static byte[] written(Collection<User> users) throws IOException {
        ObjectNode all = JSON.createObjectNode();
        ArrayNode list = all.putArray("users");
        for (User user : users) {
            ObjectNode entry = list.addObject();
            entry.put("name", user.name()).put("role", user.role().word());
            entry.setAll((ObjectNode) JSON.valueToTree(user.password()));
        }
        return Json.prettyWriter().writeValueAsBytes(all);
    }
}
