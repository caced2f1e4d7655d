package io.millrace.registry;

import io.millrace.registry.store.Mode;
import io.millrace.registry.store.RegistryState;
import io.millrace.registry.store.SchemaVersion;
import io.millrace.registry.store.SchemasTopic.Change;
import io.millrace.registry.store.Settings;
import io.millrace.registry.store.Subject;
import io.millrace.registry.store.TopicRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides what is deleted. A deleted version is not offered any more, but its id still leads to it, since events have that. Only
 * what is deleted already can be deleted for good.
 */
final class Deletion {
    private final Subject subject;
    private final boolean isForGood;

    Deletion(Subject subject, boolean isForGood) {
        this.subject = subject;
        this.isForGood = isForGood;
    }

    Change<Integer> version(RegistryState state, VersionNumber number) {
        checkMode(state);
        SchemaVersion version = number.of(state, subject, true);
        if (isForGood && !version.isDeleted()) {
            throw RegistryException.versionIsNotDeleted(subject, version.version());
        }
        if (!isForGood && version.isDeleted()) {
            throw RegistryException.versionIsDeleted(subject, version.version());
        }
        checkReferences(state, version);
        List<TopicRecord> records = new ArrayList<>();
        if (isForGood) {
            records.add(TopicRecord.gone(version));
            records.add(TopicRecord.highestIds(state.highestIds()));
        } else {
            records.add(TopicRecord.of(version.deleted()));
            if (state.versions(subject, false).size() == 1) {
                forgetSettings(state, records);
            }
        }
        return new Change<>(version.version(), records);
    }

    Change<List<Integer>> subject(RegistryState state) {
        checkMode(state);
        List<SchemaVersion> all = state.versions(subject, true);
        List<SchemaVersion> offered = state.versions(subject, false);
        if (all.isEmpty()) {
            throw RegistryException.noSubject(subject);
        }
        if (isForGood && !offered.isEmpty()) {
            throw RegistryException.subjectIsNotDeleted(subject);
        }
        if (!isForGood && offered.isEmpty()) {
            throw RegistryException.subjectIsDeleted(subject);
        }
        List<SchemaVersion> versions = isForGood ? all : offered;
        versions.forEach(version -> checkReferences(state, version));
        List<TopicRecord> records = new ArrayList<>();
        if (isForGood) {
            versions.forEach(version -> records.add(TopicRecord.gone(version)));
            records.add(TopicRecord.highestIds(state.highestIds()));
        } else {
            records.add(TopicRecord.deleted(
                    subject, versions.get(versions.size() - 1).version()));
            forgetSettings(state, records);
        }
        return new Change<>(versions.stream().map(SchemaVersion::version).toList(), records);
    }

    private void checkMode(RegistryState state) {
        if (state.modeFor(subject).isReadOnly()) {
            throw RegistryException.notPermitted("Subject " + subject + " is in read-only mode");
        }
    }

    /** Versions of one subject may refer to each other, and go together. */
    private void checkReferences(RegistryState state, SchemaVersion version) {
        for (SchemaVersion referring : state.referringTo(version, isForGood)) {
            if (!referring.subject().equals(subject)) {
                throw RegistryException.isReferredTo(
                        subject, version.version(), referring.subject(), referring.version());
            }
        }
    }

    /** Whoever takes the name next should not inherit them. */
    private void forgetSettings(RegistryState state, List<TopicRecord> records) {
        if (state.settings(subject) != null) {
            records.add(TopicRecord.of(subject, (Settings) null));
        }
        if (state.mode(subject) != null) {
            records.add(TopicRecord.of(subject, (Mode) null));
        }
    }
}
