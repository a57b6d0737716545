package io.lograft.broker.health;

import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.HealthVerdict.Kind;
import io.lograft.metadata.control.SickBrokerDetectionSettings;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Amount;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds what does not work at all: hung disks, threads that stand still, and broken links. These also stop reads,
 * transactions and partitions with one replica, so they count even if no commit waits.
 */
final class BrokerStallDetector {
    private final NavigableMap<BrokerId, BrokerHealthHistory> brokers;
    private final SickBrokerDetectionSettings settings;
    private final Map<BrokerId, Set<BrokerId>> blamedForLinks;

    /** {@code brokers} has the live brokers that may hold replicas, as far as they have reported recently. */
    BrokerStallDetector(
            ClusterImage image,
            BrokerId controller,
            NavigableMap<BrokerId, BrokerHealthHistory> brokers,
            SickBrokerDetectionSettings settings) {
        this.brokers = brokers;
        this.settings = settings;
        this.blamedForLinks = brokenLinks().blame(image, controller);
    }

    /** The symptoms by directory. That of the whole broker has the key {@link DirectoryId#UNASSIGNED}. */
    Map<DirectoryId, BrokerSymptom> symptoms(BrokerId broker) {
        Map<DirectoryId, BrokerSymptom> found = new TreeMap<>();
        ofWholeBroker(broker).ifPresent(symptom -> found.put(DirectoryId.UNASSIGNED, symptom));
        for (BrokerHealthSample.OfDisk disk : brokers.get(broker).latest().disks()) {
            if (disk.oldestMs() >= settings.stallMs()) {
                String detail = disk.oldest() + " in log directory " + disk.path() + " hangs";
                found.put(disk.id(), new BrokerSymptom(Kind.HUNG_DISK, detail));
            }
        }
        return found;
    }

    private Optional<BrokerSymptom> ofWholeBroker(BrokerId broker) {
        BrokerHealthSample.OfThreads threads = brokers.get(broker).latest().threads();
        if (threads.blockedMs() >= settings.stallMs()) {
            return Optional.of(new BrokerSymptom(Kind.STALLED_LOOP, "a network thread is blocked"));
        }
        if (threads.standstillMs() >= settings.standstillMsMax()) {
            return Optional.of(new BrokerSymptom(Kind.SLOW_BROKER, "a network thread runs, but finishes no task"));
        }
        return Optional.ofNullable(blamedForLinks.get(broker))
                .map(peers -> new BrokerSymptom(
                        Kind.BROKEN_LINK, "its link with broker " + Amount.some(List.copyOf(peers)) + " is broken"));
    }

    /** Returns true if a disk or thread of the broker has stood still for long enough to count. */
    boolean isStalled(BrokerId broker) {
        BrokerHealthSample sample = brokers.get(broker).latest();
        return sample.stalledMs() >= settings.stallMs()
                || sample.threads().standstillMs() >= settings.standstillMsMax();
    }

    /** Returns true if the broker has a symptom, or is on its way to one. */
    boolean isAffected(BrokerId broker) {
        BrokerHealthSample sample = brokers.get(broker).latest();
        return sample.stalledMs() >= settings.nearStallMs()
                || sample.threads().standstillMs() >= settings.stallMs()
                || blamedForLinks.containsKey(broker);
    }

    /** A broker that is or has just been silent or stalled explains its missed probes itself. */
    private BadLinkSet brokenLinks() {
        BadLinkSet links = new BadLinkSet();
        brokers.forEach((broker, own) -> {
            for (BrokerId peer : own.latest().links().unreachable()) {
                if (wasResponsive(broker) && wasResponsive(peer)) {
                    links.add(broker, peer);
                }
            }
        });
        return links;
    }

    private boolean wasResponsive(BrokerId broker) {
        return brokers.containsKey(broker) && brokers.get(broker).wasResponsive(settings.nearStallMs());
    }
}
