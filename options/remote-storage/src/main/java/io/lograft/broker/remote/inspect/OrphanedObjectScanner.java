package io.lograft.broker.remote.inspect;

import io.lograft.broker.remote.UnreferencedKeyFinder;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectDownloader;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lists the objects of a cluster's topics in remote storage, and finds the objects that no manifest (a partition's list
 * of its objects) references. Keys arrive in partition and offset order, so only one key listing, one manifest and a few
 * of its pages are in memory at a time. Blocking; not thread-safe.
 */
final class OrphanedObjectScanner {
    /** Other keys of the cluster, such as its backups of metadata, belong to no topic. */
    private static final Pattern OF_PARTITION = Pattern.compile("[^/]+/(\\p{XDigit}{32})/([0-9]{1,9})/.*");

    /** Enough for the manifest, and for one page of each level below it. */
    private static final int LISTS_MAX = 8;

    private interface Download {
        List<RemoteObject> entries() throws ObjectStoreException;
    }

    private final BucketVerificationCallState step;
    private final RemoteObjectDownloader downloader;
    /** The entries of the manifests and pages that were needed last, by their keys. The oldest comes first. */
    private final SequencedMap<String, Optional<List<RemoteObject>>> lists = new LinkedHashMap<>();

    OrphanedObjectScanner(BucketVerificationCallState step) {
        this.step = step;
        this.downloader = new RemoteObjectDownloader(step.store());
    }

    /** Returns the key after which to continue; empty at the end. */
    Optional<String> run(String prefix, String afterKey) throws ObjectStoreException {
        String last = afterKey;
        while (!step.isOver()) {
            // A topic may be purged or created during the listing, and is then in only one of the two images.
            ClusterImage before = step.metadata().image().get();
            List<ObjectStore.Listed> listing =
                    ObjectStoreRequestAwaiter.await(step.store().list(prefix, last));
            if (listing.isEmpty()) {
                return Optional.empty();
            }
            ClusterImage after = step.metadata().confirmed();
            for (int at = 0; at < listing.size() && (at == 0 || !step.isOver()); at++) {
                classify(listing.get(at), before, after);
                last = listing.get(at).key();
                step.advanced();
            }
            // A short listing has reached the newest keys. Asking for more of them would follow a busy leader for ever.
            if (listing.size() < ObjectStore.KEYS_MAX
                    && last.equals(listing.getLast().key())) {
                String folderEnd = last.substring(0, last.lastIndexOf('/') + 1) + "~";
                last = folderEnd.compareTo(last) > 0 ? folderEnd : last;
            }
        }
        return Optional.of(last);
    }

    private void classify(ObjectStore.Listed listed, ClusterImage before, ClusterImage after)
            throws ObjectStoreException {
        Matcher place = OF_PARTITION.matcher(listed.key());
        if (!place.matches()) {
            return;
        }
        PartitionId id = new PartitionId(TopicId.parse(place.group(1)), Integer.parseInt(place.group(2)));
        Optional<String> name = BucketVerifierMetadataView.name(after, id.topic());
        if (name.isPresent() ? isOrphan(listed.key(), id, after) : !knows(before, id) && !knows(after, id)) {
            step.foundOrphan(id.topic(), name.orElse(""), listed);
        }
    }

    private static boolean knows(ClusterImage image, PartitionId id) {
        return image.topic(id.topic()).isPresent()
                || image.remote().deletedTopics().containsKey(id.topic());
    }

    private boolean isOrphan(String key, PartitionId id, ClusterImage image) throws ObjectStoreException {
        RemoteLogRecord pointer = image.remote().log(id);
        Optional<RemoteObjectKeys.Name> name = RemoteObjectKeys.parse(key);
        if (name.isEmpty()) {
            return true;
        }
        if (key.equals(pointer.manifestKey())
                || isReplacedManifest(name.get(), pointer)
                || isInUse(name.get(), pointer, image)) {
            return false;
        }
        return !pointer.hasManifest()
                || isUnreferenced(new UnreferencedKeyFinder.Candidate(key, name.get()), pointer.manifestKey());
    }

    /** Each upload replaces the manifest, and the old one is deleted after a delay. So every change of leader leaves some. */
    private static boolean isReplacedManifest(RemoteObjectKeys.Name name, RemoteLogRecord pointer) {
        return name.kind().equals(RemoteObjectKeys.MANIFEST) && name.number() < pointer.generation();
    }

    /** The present leader is about to commit it, or has just replaced it with a newer manifest. */
    private static boolean isInUse(RemoteObjectKeys.Name name, RemoteLogRecord pointer, ClusterImage image) {
        boolean isOfPresentLeader = image.hostedPartition(pointer.id())
                .filter(partition -> name.leaderEpoch() >= partition.leaderEpoch())
                .isPresent();
        return isOfPresentLeader
                && (!name.kind().equals(RemoteObjectKeys.OBJECT)
                        || name.number() >= pointer.extent().endOffset());
    }

    /** A sweep decides by the same comparison. A key that a lost list may name counts as referenced. */
    private boolean isUnreferenced(UnreferencedKeyFinder.Candidate key, String manifestKey)
            throws ObjectStoreException {
        Optional<List<RemoteObject>> entries = entriesOf(
                manifestKey,
                () -> ObjectStoreRequestAwaiter.await(downloader.storedManifest(manifestKey))
                        .referencedEntries());
        if (entries.isEmpty()) {
            return false;
        }
        UnreferencedKeyFinder finder = new UnreferencedKeyFinder(List.of(key), entries.get());
        while (finder.nextPage().isPresent()) {
            RemoteObject page = finder.nextPage().get();
            entriesOf(page.key(), () -> ObjectStoreRequestAwaiter.await(downloader.matchingPage(page)))
                    .ifPresentOrElse(finder::pageLoaded, finder::skipPage);
        }
        return !finder.unreferenced().isEmpty();
    }

    /** Returns empty if the list is missing or damaged. It has then just been replaced, or was reported with its partition. */
    private Optional<List<RemoteObject>> entriesOf(String key, Download download) throws ObjectStoreException {
        Optional<List<RemoteObject>> entries;
        try {
            entries = lists.containsKey(key) ? lists.get(key) : Optional.of(download.entries());
        } catch (ObjectStoreException failure) {
            if (failure.kind() == ObjectStoreException.Kind.UNAVAILABLE) {
                throw failure;
            }
            entries = Optional.empty();
        }
        lists.putLast(key, entries);
        if (lists.size() > LISTS_MAX) {
            lists.pollFirstEntry();
        }
        return entries;
    }
}
