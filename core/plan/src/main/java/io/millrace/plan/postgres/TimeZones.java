package io.millrace.plan.postgres;

import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneRules;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Time zones by the names that PostgreSQL knows. */
final class TimeZones {
    private static final int MAX_CACHED = 1024;
    private static final Map<String, ZoneRules> CACHE = new ConcurrentHashMap<>();
    private static final Pattern POSIX = Pattern.compile("(?:UTC|GMT)?([+-]?)(\\d{1,2})(?::(\\d\\d))?");

    private TimeZones() {}

    static ZoneRules rules(String name) {
        ZoneRules rules = CACHE.get(name);
        if (rules == null) {
            rules = find(name).getRules();
            if (CACHE.size() < MAX_CACHED) {
                CACHE.put(name, rules);
            }
        }
        return rules;
    }

    /** An abbreviation is a fixed offset, even where a region has the same name. */
    private static ZoneId find(String name) {
        String upper = name.toUpperCase(Locale.ROOT);
        Matcher posix = POSIX.matcher(upper);
        if (posix.matches()) {
            int minutes = Integer.parseInt(posix.group(2)) * 60
                    + (posix.group(3) == null ? 0 : Integer.parseInt(posix.group(3)));
            // POSIX counts westward.
            return ZoneOffset.ofTotalSeconds(minutes * (posix.group(1).equals("-") ? 60 : -60));
        }
        return switch (upper) {
            case "UTC", "GMT", "Z", "UCT", "ZULU", "WET" -> ZoneOffset.UTC;
            case "CET", "BST", "MET" -> ZoneOffset.ofHours(1);
            case "CEST", "EET" -> ZoneOffset.ofHours(2);
            case "EEST" -> ZoneOffset.ofHours(3);
            case "JST", "KST" -> ZoneOffset.ofHours(9);
            case "EDT" -> ZoneOffset.ofHours(-4);
            case "EST", "CDT" -> ZoneOffset.ofHours(-5);
            case "CST", "MDT" -> ZoneOffset.ofHours(-6);
            case "MST", "PDT" -> ZoneOffset.ofHours(-7);
            case "PST" -> ZoneOffset.ofHours(-8);
            default ->
                ZoneId.getAvailableZoneIds().stream()
                        .filter(name::equalsIgnoreCase)
                        .findFirst()
                        .map(ZoneId::of)
                        .orElseThrow(() -> new IllegalArgumentException("time zone '" + name + "' is not recognized"));
        };
    }
}
