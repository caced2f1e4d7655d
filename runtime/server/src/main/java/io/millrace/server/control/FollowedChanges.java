package io.millrace.server.control;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which jobs the server deploys by itself: those that differ from the files only because of migrations and DDL. Once a user's edit waits
 * too, all changes of that job wait for {@code millrace deploy}. A job is identified by its files.
 */
final class FollowedChanges {
    private Map<String, String> texts = Map.of();
    private Map<List<String>, Job> jobs = Map.of();
    private Set<List<String>> followed = Set.of();

    /**
     * @param running stands for the SQL that the job runs
     * @param wanted the same for what the files give its pipelines
     */
    record Job(boolean differs, Object running, Object wanted) {}

    /**
     * Returns the jobs to deploy.
     *
     * @param newTexts by path, of all files
     * @param isAutomatic whether the last change of a file came from a migration or from DDL
     * @param isRecorded whether an earlier process has decided to deploy a job with exactly these files
     */
    Set<List<String>> update(
            Map<String, String> newTexts,
            Map<List<String>, Job> newJobs,
            Predicate<String> isAutomatic,
            Predicate<List<String>> isRecorded) {
        Set<String> changed = Stream.concat(texts.keySet().stream(), newTexts.keySet().stream())
                .filter(path -> !Objects.equals(texts.get(path), newTexts.get(path)))
                .collect(Collectors.toSet());
        Set<List<String>> next = new HashSet<>();
        newJobs.forEach((files, job) -> {
            Job before = jobs.get(files);
            boolean follows;
            if (before == null) {
                follows = isRecorded.test(files);
            } else if (job.wanted().equals(before.wanted())
                    || (changed.isEmpty() && !job.running().equals(before.running()))) {
                follows = followed.contains(files);
            } else {
                follows = (!before.differs() || followed.contains(files))
                        && !changed.isEmpty()
                        && changed.stream().allMatch(isAutomatic);
            }
            if (follows && job.differs()) {
                next.add(files);
            }
        });
        texts = newTexts;
        jobs = new HashMap<>(newJobs);
        followed = next;
        return next;
    }
}
