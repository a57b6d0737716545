package io.lograft.metadata.legacy;

import io.lograft.access.AccessRule;
import io.lograft.access.Resource;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommand.CreateTopic;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.image.ClusterImage;

/** Finds the commands that an old metadata version refused, and that today's handlers may accept. */
final class LegacyRefusals {
    private LegacyRefusals() {}

    static boolean refuses(ClusterImage image, MetadataCommand command) {
        return switch (command) {
            case MetadataCommand.ForgetBroker _ -> LegacyFeature.FORGET_BROKER.isMissingIn(image);
            case MetadataCommand.AnnounceKafkaAddresses _ -> LegacyFeature.KAFKA_ADDRESSES.isMissingIn(image);
            case MetadataCommand.ReportMissingRecords _ -> LegacyFeature.COMPARED_LOGS.isMissingIn(image);
            case MetadataCommand.UnfenceBroker unfence ->
                unfence.lost().stream()
                        .anyMatch(log ->
                                log.missing().isPresent() || log.foundIn().isPresent());
            case CreateTopic topic -> LegacySettings.refusesForTopic(image, topic.configs());
            case MetadataCommand.PlaceTopic place -> refuses(image, place.topic());
            case MetadataCommand.AlterMirror(MirrorChange.LinkNew change) -> refuses(image, change.topic());
            case MetadataCommand.AlterTopic change -> LegacySettings.refuses(image, change);
            case MetadataCommand.AlterSettings change -> LegacySettings.refuses(image, change);
            case MetadataCommand.AlterAccess change ->
                LegacyFeature.SCHEMAS.isMissingIn(image)
                        && change.put().stream()
                                .anyMatch(entry -> entry instanceof AccessRule rule
                                        && rule.resource().type() == Resource.Type.SUBJECT);
            case MetadataCommand.AlterMirror(MirrorChange.Define(Mirror mirror)) ->
                !mirror.source().registryUrl().isEmpty() && LegacyFeature.SCHEMAS.isMissingIn(image);
            default -> false;
        };
    }
}
