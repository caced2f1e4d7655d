package io.millrace.engine.recovery;

import io.millrace.base.AtomicFile;
import io.millrace.base.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The earlier states of a pipeline to which it can be rewound. Each is a folder {@code MILLIS-VERSION} with {@linkplain StateLinks links} to
 * a snapshot. Every snapshot becomes one; they are thinned out so that the gaps between them grow with their age.
 */
public final class RestorePoints {
    private static final int MAX_POINTS = 24;

    private static final long MAX_AHEAD_MILLIS = 60_000;

    private static final Pattern NAME = Pattern.compile("(\\d+)-(\\w+)");

    private final Path folder;

    /**
     * @param millis when the snapshot was complete, or the state's own clock if that is later; it has no event that arrived later
     * @param version what computed it
     */
    public record Point(long millis, String version, Path folder) {}

    public RestorePoints(Path folder) {
        this.folder = folder;
    }

    /** The oldest first. */
    public List<Point> list() throws IOException {
        List<Point> points = new ArrayList<>();
        for (String name : Files.isDirectory(folder) ? StateFiles.of(folder).names() : List.<String>of()) {
            Matcher parts = NAME.matcher(name);
            if (parts.matches()) {
                points.add(new Point(Long.parseLong(parts.group(1)), parts.group(2), folder.resolve(name)));
            }
        }
        points.sort(Comparator.comparingLong(Point::millis));
        return points;
    }

    /** Keeps the newest snapshot of a state folder, and drops the points that are no longer wanted. */
    public void add(Path state, String version, long nowMillis, Duration retention, RestoreBudget shared)
            throws IOException {
        if (retention.isZero()) {
            FileTrees.delete(folder);
            return;
        }
        boolean isFirst = list().isEmpty();
        Path temporary = folder.resolve(StateFolder.NEW);
        // A state whose clock is in the future is listed there, so that a rewind to any past time leads to a state from
        // before.
        long millis = Math.max(nowMillis, EpochLogReader.lastClockMillis(new StateFolder(state, "")));
        Path point = folder.resolve(millis + "-" + version);
        StateLinks.linkNewest(state, temporary);
        FileTrees.delete(point);
        AtomicFile.rename(temporary, point);

        List<Point> points = list();
        // Points far ahead of this one are of a state whose clock was ahead, and which has been rewound since.
        while (points.get(points.size() - 1).millis() > millis + MAX_AHEAD_MILLIS) {
            delete(points.remove(points.size() - 1));
        }
        // The state as it was at the start of the period is that of the last point before it.
        while (points.size() > 1 && points.get(1).millis() <= nowMillis - retention.toMillis()) {
            delete(points.remove(0));
        }
        List<Map<Object, Long>> sizes = new ArrayList<>();
        for (Point each : points) {
            sizes.add(fileSizes(each));
        }
        long largestBytes =
                sizes.stream().mapToLong(each -> bytes(List.of(each))).max().orElse(0);
        long budget = shared.allowedBytes(folder, largestBytes, folder.toFile().getUsableSpace());
        long settling =
                shared.settlingBytes(folder, isFirst, bytes(sizes.subList(sizes.size() - 1, sizes.size())), nowMillis);
        while (points.size() > 1
                && points.get(0).version().equals(points.get(1).version())
                && bytes(sizes) > settling) {
            sizes.remove(0);
            delete(points.remove(0));
        }
        while (points.size() > MAX_POINTS || (points.size() > 1 && bytes(sizes) > budget)) {
            int dropped = leastUseful(points, nowMillis);
            sizes.remove(dropped);
            delete(points.remove(dropped));
        }
    }

    /** The point whose loss leaves the smallest gap for its age. The oldest one, and the last of each version, go last. */
    static int leastUseful(List<Point> points, long nowMillis) {
        int least = 0;
        double smallest = Double.MAX_VALUE;
        for (int i = 1; i + 1 < points.size(); i++) {
            Point next = points.get(i + 1);
            double gap = (double) (next.millis() - points.get(i - 1).millis())
                    / Math.max(1, nowMillis - points.get(i).millis());
            if (gap < smallest && points.get(i).version().equals(next.version())) {
                least = i;
                smallest = gap;
            }
        }
        return least;
    }

    private void delete(Point point) throws IOException {
        Path gone = folder.resolve(StateFolder.NEW);
        FileTrees.delete(gone);
        AtomicFile.rename(point.folder(), gone);
        FileTrees.delete(gone);
    }

    /** A file that several points share counts once. */
    private static long bytes(List<Map<Object, Long>> ofPoints) {
        Map<Object, Long> sizes = new HashMap<>();
        ofPoints.forEach(sizes::putAll);
        return sizes.values().stream().mapToLong(Long::longValue).sum();
    }

    private static Map<Object, Long> fileSizes(Point point) throws IOException {
        Map<Object, Long> sizes = new HashMap<>();
        for (String name : StateFiles.of(point.folder()).names()) {
            Path file = point.folder().resolve(name);
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            sizes.put(Objects.requireNonNullElse(attributes.fileKey(), file), attributes.size());
        }
        return sizes;
    }
}
