package io.lograft.metadata.control;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.BlockedUser;
import io.lograft.access.Operation;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.DirectoryAssignment;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.EpochGap;
import io.lograft.metadata.command.HandOverRequest;
import io.lograft.metadata.command.HealthVerdict;
import io.lograft.metadata.command.IsrProposal;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.PartitionElectionKind;
import io.lograft.metadata.command.PartitionTarget;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Draws metadata commands, good and bad, for an image. {@link LegacyElectionTest} and {@link ReleasedDecisionsTest} rely
 * on the draws for the released versions, so a new kind of command must be drawn only at the version that has it.
 */
public final class RandomCommands {
    private static final int BROKERS = 5;

    private RandomCommands() {}

    public static MetadataCommand judge(Random random, ClusterImage image) {
        BrokerRef broker = broker(random, image);
        List<HealthVerdict> verdicts = Stream.concat(
                        directories(image, broker).stream(), Stream.of(DirectoryId.UNASSIGNED))
                .filter(directory -> random.nextBoolean())
                .map(directory -> new HealthVerdict(
                        directory,
                        List.of(HealthVerdict.Kind.values()).get(random.nextInt(4)),
                        "it ails",
                        List.of(HealthVerdict.Stage.values()).get(random.nextInt(4)),
                        1,
                        2))
                .toList();
        return new MetadataCommand.JudgeBroker(broker, verdicts);
    }

    public static MetadataCommand command(Random random, ClusterImage image, int versionMax) {
        if (image.metadataVersion() >= 9 && random.nextInt(20) == 0) {
            return random.nextBoolean()
                    ? missingRecords(random, image)
                    : elect(random, image, PartitionElectionKind.AFTER_WAIT);
        }
        int kind = random.nextInt(118);
        if (kind < 12) {
            int id = 1 + random.nextInt(BROKERS);
            return registration(random, id);
        } else if (kind < 32) {
            BrokerRef broker = broker(random, image);
            return new MetadataCommand.UnfenceBroker(broker, lost(random, image, broker));
        } else if (kind < 42) {
            List<BrokerRef> brokers = new ArrayList<>();
            for (int count = random.nextInt(BROKERS); count >= 0; count--) {
                brokers.add(broker(random, image));
            }
            return new MetadataCommand.FenceBrokers(brokers);
        } else if (kind < 45) {
            if (kind == 44 && image.metadataVersion() >= 7) {
                return new MetadataCommand.UndrainBroker(broker(random, image));
            }
            return new MetadataCommand.DrainBroker(broker(random, image), random.nextBoolean());
        } else if (kind < 50) {
            return createTopic(random);
        } else if (kind < 52) {
            return new MetadataCommand.DeleteTopic("topic-" + random.nextInt(8), Optional.empty());
        } else if (kind < 54) {
            return new MetadataCommand.AddPartitions(
                    "topic-" + random.nextInt(8), random.nextInt(12), random.nextLong(), 0);
        } else if (kind < 56) {
            return new MetadataCommand.AlterTopic(
                    "topic-" + random.nextInt(8),
                    new TreeMap<>(alterations(random)),
                    random.nextBoolean() ? new TreeSet<>(Set.of("retention.bytes")) : new TreeSet<>(),
                    random.nextInt(4) == 0);
        } else if (kind < 90) {
            List<IsrProposal> proposals = new ArrayList<>();
            for (int count = random.nextInt(4); count >= 0; count--) {
                proposal(random, image).ifPresent(proposals::add);
            }
            return new MetadataCommand.AlterIsr(proposals);
        } else if (kind < 93) {
            return handOver(random, image);
        } else if (kind < 96) {
            return elect(
                    random,
                    image,
                    random.nextInt(3) == 0 ? PartitionElectionKind.UNCLEAN : PartitionElectionKind.PREFERRED);
        } else if (kind < 98) {
            return new MetadataCommand.ElectPreferredLeaders(random.nextInt(4));
        } else if (kind < 106) {
            return kind < 102 ? report(random, image) : assign(random, image);
        } else if (kind < 113) {
            return reassign(random, image);
        } else if (kind == 113) {
            return new MetadataCommand.AnnounceKafkaAddresses(
                    broker(random, image), List.of(new BrokerAddress("localhost", 9_092 + random.nextInt(3), "")));
        } else if (kind == 114 && image.brokers().size() > 3) {
            return new MetadataCommand.ForgetBroker(broker(random, image));
        } else if (kind == 115) {
            return new MetadataCommand.RaiseMetadataVersion(random.nextInt(1 + versionMax), false);
        } else if (kind == 116) {
            return placeTopic(random);
        } else if (kind == 117) {
            return random.nextBoolean()
                    ? alterSettings(random)
                    : new MetadataCommand.AlterAccess(
                            List.of(entry(random), entry(random)), List.of(entry(random), entry(random)));
        }
        return new MetadataCommand.AllocateProducerIds(broker(random, image), random.nextInt(200) - 10);
    }

    private static MetadataCommand registration(Random random, int id) {
        MetadataCommand.RegisterBroker one = MetadataWorld.registration(
                id,
                random.nextInt(20) == 0 ? "another" : "test-cluster",
                MetadataWorld.directory(random.nextInt(8) == 0 ? 100 + random.nextInt(50) : id),
                random.nextInt(4) != 0);
        List<DirectoryId> directories = new ArrayList<>(one.directories());
        if (random.nextInt(4) == 0) {
            directories.add(MetadataWorld.directory(200 + id));
        }
        return new MetadataCommand.RegisterBroker(
                one.id(),
                one.incarnation(),
                one.clusterId(),
                one.address(),
                directories,
                random.nextInt(8) != 0,
                one.replaceLive());
    }

    /** Mostly by the present leader; sometimes stale in one point. */
    private static Map<String, String> alterations(Random random) {
        return switch (random.nextInt(3)) {
            case 0 -> Map.of("retention.ms", Integer.toString(random.nextInt(1_000)));
            case 1 -> Map.of("min.insync.replicas", Integer.toString(1 + random.nextInt(4)));
            default ->
                Map.of("flush.mode", List.of("os", "commit", "quorum").get(random.nextInt(3)), "segment.ms", "5");
        };
    }

    private static MetadataCommand handOver(Random random, ClusterImage image) {
        List<HandOverRequest> requests = new ArrayList<>();
        for (int count = random.nextInt(3); count >= 0; count--) {
            proposal(random, image)
                    .map(proposal ->
                            new HandOverRequest(proposal.partition(), proposal.leader(), proposal.leaderEpoch()))
                    .ifPresent(requests::add);
        }
        return new MetadataCommand.HandOverLeadership(requests);
    }

    private static MetadataCommand report(Random random, ClusterImage image) {
        BrokerRef broker = broker(random, image);
        List<DirectoryId> usable = directories(image, broker);
        return new MetadataCommand.ReportDirectories(
                broker,
                random.nextInt(6) == 0 ? usable.subList(0, Math.min(1, usable.size())) : List.of(),
                random.nextInt(3) == 0 ? usable : List.of());
    }

    private static MetadataCommand assign(Random random, ClusterImage image) {
        BrokerRef broker = broker(random, image);
        List<DirectoryId> usable = directories(image, broker);
        List<DirectoryAssignment> assignments = new ArrayList<>();
        for (int count = random.nextInt(3); count >= 0; count--) {
            DirectoryId directory = usable.isEmpty() || random.nextInt(10) == 0
                    ? MetadataWorld.directory(77)
                    : usable.get(random.nextInt(usable.size()));
            proposal(random, image)
                    .ifPresent(proposal -> assignments.add(new DirectoryAssignment(proposal.partition(), directory)));
        }
        return new MetadataCommand.AssignDirectories(broker, assignments);
    }

    private static List<DirectoryId> directories(ClusterImage image, BrokerRef broker) {
        return image.brokers().get(broker.id()).directories().usable();
    }

    private static MetadataCommand missingRecords(Random random, ClusterImage image) {
        return proposal(random, image)
                .<MetadataCommand>map(proposal -> new MetadataCommand.ReportMissingRecords(
                        proposal.partition(), broker(random, image), proposal.leaderEpoch(), 1))
                .orElseGet(MetadataCommand.NoOp::new);
    }

    private static MetadataCommand elect(Random random, ClusterImage image, PartitionElectionKind election) {
        List<PartitionId> partitions = new ArrayList<>();
        for (int count = random.nextInt(3); count >= 0; count--) {
            proposal(random, image).map(IsrProposal::partition).ifPresent(partitions::add);
        }
        return new MetadataCommand.ElectLeaders(partitions, election);
    }

    private static MetadataCommand reassign(Random random, ClusterImage image) {
        Map<PartitionId, PartitionTarget> targets = new TreeMap<>();
        for (int count = random.nextInt(3); count >= 0; count--) {
            List<BrokerId> replicas = new ArrayList<>();
            for (int left = random.nextInt(5); left > 0; left--) {
                BrokerId broker = new BrokerId(1 + random.nextInt(random.nextInt(10) == 0 ? 9 : BROKERS));
                if (!replicas.contains(broker) || random.nextInt(30) == 0) {
                    replicas.add(broker);
                }
            }
            proposal(random, image)
                    .map(IsrProposal::partition)
                    .ifPresent(partition -> targets.put(partition, new PartitionTarget(partition, replicas)));
        }
        return new MetadataCommand.ReassignPartitions(
                List.copyOf(targets.values()), random.nextInt(50) - 1, random.nextInt(10) == 0);
    }

    private static MetadataCommand alterSettings(Random random) {
        SettingsOwner owner = switch (random.nextInt(3)) {
            case 0 -> SettingsOwner.ALL_BROKERS;
            case 1 -> SettingsOwner.broker(new BrokerId(1 + random.nextInt(6)));
            default -> SettingsOwner.group("group-" + random.nextInt(3));
        };
        if (random.nextBoolean()) {
            String prefix = owner.kind() == SettingsOwner.Kind.BROKER ? "file." : "";
            Map<String, String> durability = Map.of(
                    prefix + "min.insync.replicas",
                    Integer.toString(1 + random.nextInt(3)),
                    prefix + "flush.mode",
                    random.nextBoolean() ? "os" : "commit");
            return new MetadataCommand.AlterSettings(owner, new TreeMap<>(durability), new TreeSet<>(), false);
        }
        String key = List.of("log.retention.ms", "leader.replication.throttled.rate", "consumer.session.timeout.ms")
                .get(random.nextInt(3));
        return random.nextInt(3) == 0
                ? new MetadataCommand.AlterSettings(owner, new TreeMap<>(), new TreeSet<>(Set.of(key)), false)
                : new MetadataCommand.AlterSettings(
                        owner,
                        new TreeMap<>(Map.of(key, Integer.toString(random.nextInt(100) - 1))),
                        new TreeSet<>(),
                        random.nextInt(9) == 0);
    }

    private static MetadataCommand placeTopic(Random random) {
        List<List<BrokerId>> replicas = new ArrayList<>();
        int replicationFactor = 1 + random.nextInt(3);
        for (int partitions = random.nextInt(4); partitions > 0; partitions--) {
            replicas.add(random.ints(1, 6)
                    .limit(replicationFactor)
                    .mapToObj(BrokerId::new)
                    .toList());
        }
        return random.nextBoolean()
                ? new MetadataCommand.PlaceTopic(createTopic(random), replicas)
                : new MetadataCommand.PlacePartitions(
                        new MetadataCommand.AddPartitions("topic-" + random.nextInt(8), random.nextInt(6), 0, 0),
                        replicas);
    }

    private static MetadataCommand.CreateTopic createTopic(Random random) {
        Map<String, String> configs = new TreeMap<>();
        if (random.nextBoolean()) {
            configs.put("min.insync.replicas", Integer.toString(1 + random.nextInt(3)));
        }
        return new MetadataCommand.CreateTopic(
                new TopicId(random.nextLong(), random.nextLong()),
                random.nextInt(20) == 0 ? "not a name" : "topic-" + random.nextInt(8),
                random.nextInt(5),
                random.nextInt(5),
                new TreeMap<>(configs),
                new TopicDefaults(2, 3, 2, random.nextBoolean() ? FlushMode.OS : FlushMode.COMMIT),
                random.nextLong(),
                false,
                random.nextInt(10) == 0,
                false);
    }

    private static BrokerRef broker(Random random, ClusterImage image) {
        List<BrokerImage> brokers = List.copyOf(image.brokers().values());
        BrokerImage broker = brokers.get(random.nextInt(brokers.size()));
        return random.nextInt(15) == 0 ? new BrokerRef(broker.id(), broker.epoch() - 1) : broker.ref();
    }

    private static List<LostReplica> lost(Random random, ClusterImage image, BrokerRef broker) {
        List<LostReplica> lost = new ArrayList<>();
        if (random.nextInt(3) != 0) {
            return lost;
        }
        LostReplica.Cause cause = random.nextInt(3) == 0 ? LostReplica.Cause.DISK : LostReplica.Cause.UNFLUSHED_TAIL;
        if (image.metadataVersion() >= 9 && random.nextBoolean()) {
            cause = LostReplica.Cause.RESTART;
        }
        for (TopicImage topic : image.topics()) {
            for (PartitionImage partition : topic.partitions()) {
                if (partition.isReplica(broker.id()) && random.nextInt(4) != 0) {
                    boolean isMissing =
                            cause == LostReplica.Cause.DISK && image.metadataVersion() >= 10 && random.nextBoolean();
                    lost.add(new LostReplica(
                            new PartitionId(topic.id(), partition.partition()),
                            cause,
                            random.nextInt(4) - 1,
                            random.nextInt(100),
                            isMissing
                                    ? Optional.of(new LostReplica.Missing(random.nextBoolean(), random.nextBoolean()))
                                    : Optional.empty(),
                            Optional.empty()));
                }
            }
        }
        return lost;
    }

    /** Mostly what a leader could propose now; sometimes stale or wrong in one point. */
    private static Optional<IsrProposal> proposal(Random random, ClusterImage image) {
        List<TopicImage> topics = List.copyOf(image.topics());
        if (topics.isEmpty()) {
            return Optional.empty();
        }
        TopicImage topic = topics.get(random.nextInt(topics.size()));
        PartitionImage partition =
                topic.partitions().get(random.nextInt(topic.partitions().size()));
        List<BrokerRef> members = new ArrayList<>();
        for (BrokerId replica : partition.replicaIds()) {
            boolean isNeeded = partition.isLedBy(replica);
            if (isNeeded || random.nextInt(3) != 0) {
                long epoch = image.brokers().get(replica).epoch();
                members.add(new BrokerRef(replica, random.nextInt(30) == 0 ? epoch - 1 : epoch));
            }
        }
        BrokerId leader = partition.hasLeader()
                ? new BrokerId(partition.leader())
                : partition.replicaIds().get(0);
        int wrong = random.nextInt(20);
        return Optional.of(new IsrProposal(
                new PartitionId(wrong == 0 ? new TopicId(1, 1) : topic.id(), partition.partition()),
                new BrokerRef(leader, image.brokers().get(leader).epoch() - (wrong == 1 ? 1 : 0)),
                partition.leaderEpoch() - (wrong == 2 ? 1 : 0),
                partition.partitionEpoch() - (wrong == 3 ? 1 : 0),
                members,
                random.nextBoolean() ? topic.flushMode() : FlushMode.COMMIT,
                image.metadataVersion() >= 9 && random.nextInt(4) == 0 ? new EpochGap(0, 2) : EpochGap.NONE));
    }

    private static AccessEntry entry(Random random) {
        String user = "ü".repeat(1 + random.nextInt(2));
        return random.nextBoolean() ? new BlockedUser(user) : AccessRule.allow(user, Operation.READ, "orders");
    }
}
