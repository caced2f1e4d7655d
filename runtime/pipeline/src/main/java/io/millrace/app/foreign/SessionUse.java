package io.millrace.app.foreign;

import io.millrace.app.foreign.ReadDemands.Demand;
import io.millrace.connect.feed.ForeignAccess.Column;
import io.millrace.connect.feed.ForeignAccess.Policy;
import io.millrace.connect.feed.ForeignAccess.Role;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What a read of a view takes from its session in the database. The imported view has one time zone, and its policies take settings from tokens. */
final class SessionUse {
    private static final String INSTANT = "timestamptz";
    private static final Set<String> ZONED = Set.of(INSTANT, "timetz");

    /** By type, the words that bring it into an expression without a column that has it. */
    private static final Map<String, Pattern> SOURCES = Map.of(
            INSTANT,
            Pattern.compile("(time)?zone|(make_)?timestamptz|timetz|tstz\\w*range|now|age|timeofday|current_(date|time)"
                    + "|localtime(stamp)?|(current|clock|statement|transaction|to)_timestamp"),
            "timestamp",
            Pattern.compile("(make_)?timestamp|ts\\w*range"),
            "date",
            Pattern.compile("(make_|to_)?date|date\\w*range"),
            "time",
            Pattern.compile("(make_)?time"),
            "interval",
            Pattern.compile("(make_)?interval"),
            "bytea",
            Pattern.compile("bytea|decode|convert(_to)?|digest|hmac|sha\\d+|\\w+send"));

    private static final Pattern SETTING =
            Pattern.compile("(?i)\\bcurrent_setting\"?\\s*\\(\\s*(?:'([^']*)'(?:::text)?\\s*[,)])?");

    private final String zone;
    private final Set<String> words = new HashSet<>();
    private final Set<String> texts = new HashSet<>();
    private final Set<Column> selected = new HashSet<>();
    private final Set<Column> available = new HashSet<>();
    private final Set<String> obstacles = new TreeSet<>();
    private final List<Demand> demands = new ArrayList<>();

    /** @param zone that of the imported view */
    SessionUse(String zone) {
        this.zone = zone;
    }

    /** With {@code row_security} off, a query fails where a policy would apply. */
    static boolean acceptsPolicies(Role reader) {
        return reader.settings().getOrDefault(Role.ROW_SECURITY, "on").matches("(?i)" + SessionSetting.Uses.ON);
    }

    /** @param used the names of those that are read; a policy of their table can name the others */
    void read(List<Column> columns, Collection<String> used) {
        available.addAll(columns);
        columns.stream().filter(column -> used.contains(column.name())).forEach(selected::add);
    }

    /** @param under the policies that lead to this SQL; empty if it computes the view's rows */
    void evaluate(String sql, List<Policy> under) {
        texts.add(sql);
        words.addAll(AccessCatalog.words(sql));
        for (Matcher call = SETTING.matcher(sql); call.find(); ) {
            String name = call.group(1) == null ? null : call.group(1).toLowerCase(Locale.ROOT);
            if (name == null) {
                obstacles.add("It reads a setting whose name is computed");
            } else if (under.isEmpty() && !name.equals(Role.ZONE)) {
                obstacles.add("It reads the setting " + name + ", which each session can change");
            } else if (!under.isEmpty() && !name.contains(".")) {
                obstacles.add("A policy reads the setting " + name + ", which is no claim of a token");
            } else if (!under.isEmpty()) {
                demands.add(new Demand(
                        under,
                        reader -> !reader.settings().containsKey(name),
                        "has a default for the setting " + name + ", which a policy reads"));
            }
        }
    }

    /** It may be true for a view that only passes instants on. */
    boolean dependsOnZone() {
        return !Collections.disjoint(types(), ZONED);
    }

    /** Those that its values may have. */
    private Set<String> types() {
        Set<String> types = new HashSet<>();
        available.stream()
                .filter(column -> selected.contains(column) || words.containsAll(AccessCatalog.words(column.name())))
                .forEach(column -> types.add(column.type()));
        SOURCES.forEach((type, source) -> {
            if (types.contains(Column.ANY_TYPE) || words.stream().anyMatch(source.asMatchPredicate())) {
                types.add(type);
            }
        });
        return types;
    }

    Set<String> obstacles() {
        return obstacles;
    }

    List<Demand> demands() {
        List<Demand> all = new ArrayList<>(demands);
        if (dependsOnZone()) {
            all.add(new Demand(
                    List.of(),
                    reader -> !reader.settings().getOrDefault(Role.ZONE, "").isEmpty(),
                    "has a time zone that cannot be read until ALTER DATABASE or ALTER ROLE sets it"));
            all.add(new Demand(List.of(), this::hasZone, "has another time zone than " + zone));
        }
        Set<String> types = types();
        for (SessionSetting setting : SessionSetting.values()) {
            if (texts.stream().anyMatch(sql -> setting.canChange(sql, types))) {
                all.add(new Demand(List.of(), setting::isUsualFor, "does not have the usual " + setting.key()));
            }
        }
        return all;
    }

    private boolean hasZone(Role reader) {
        String own = reader.settings().getOrDefault(Role.ZONE, "");
        try {
            return own.equalsIgnoreCase(zone)
                    || ZoneId.of(own).getRules().equals(ZoneId.of(zone).getRules());
        } catch (DateTimeException e) {
            return false;
        }
    }
}
