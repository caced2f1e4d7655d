package io.millrace.server.control;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which jobs the server deploys by itself: those that differ from the files only because of migrations and DDL, or of an edit that
 * {@code millrace deploy} has begun. Once a user's edit waits
 * too, all changes of that job wait for {@code millrace deploy}.
 */
final class FollowedChanges {
    private Map<String, String> texts = Map.of();
    private Map<String, Job> jobs = Map.of();

    /**
     * @param running stands for the SQL that the job runs
     * @param wanted the same for what the files give its pipelines
     * @param wasFollowed whether it is recorded to follow the files of the last update
     * @param isFollowed the same for the present files
     */
    record Job(boolean differs, Object running, Object wanted, boolean wasFollowed, boolean isFollowed) {}

    /**
     * Returns the jobs to deploy.
     *
     * @param newTexts by path, of all files
     * @param isAutomatic whether the last change of a file came from a migration or from DDL
     */
    Set<String> update(Map<String, String> newTexts, Map<String, Job> newJobs, Predicate<String> isAutomatic) {
        Set<String> changed = Stream.concat(texts.keySet().stream(), newTexts.keySet().stream())
                .filter(path -> !Objects.equals(texts.get(path), newTexts.get(path)))
                .collect(Collectors.toSet());
        Set<String> next = new HashSet<>();
        newJobs.forEach((name, job) -> {
            Job before = jobs.get(name);
            boolean follows;
            if (before == null || job.isFollowed()) {
                follows = job.isFollowed();
            } else if (job.wanted().equals(before.wanted())
                    || (changed.isEmpty() && !job.running().equals(before.running()))) {
                follows = job.wasFollowed();
            } else {
                follows = (!before.differs() || job.wasFollowed())
                        && !changed.isEmpty()
                        && changed.stream().allMatch(isAutomatic);
            }
            if (follows && job.differs()) {
                next.add(name);
            }
        });
        texts = newTexts;
        jobs = new HashMap<>(newJobs);
        return next;
    }
}
