package io.lograft.metadata.codec;

import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.HealthVerdict;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.StoredHealthVerdict;
import io.lograft.proto.v1.StoredJudgeBroker;
import java.util.List;

/**
 * Converts the controller's health verdicts (diagnoses that a broker has a hung or slow disk, a blocked thread or a
 * broken network link) to and from their protobuf form in the metadata log. Stateless and thread-safe.
 */
final class HealthVerdictCodec {
    private HealthVerdictCodec() {}

    static StoredJudgeBroker toProto(MetadataCommand.JudgeBroker command) {
        return StoredJudgeBroker.newBuilder()
                .setBrokerId(command.broker().id().value())
                .setBrokerEpoch(command.broker().epoch())
                .addAllVerdicts(toProto(command.verdicts()))
                .build();
    }

    static List<StoredHealthVerdict> toProto(List<HealthVerdict> verdicts) {
        return verdicts.stream()
                .map(verdict -> StoredHealthVerdict.newBuilder()
                        .setDirectory(MetadataFieldCodec.bytes(verdict.directory()))
                        .setKind(verdict.kind().name())
                        .setDetail(verdict.detail())
                        .setStage(verdict.stage().name())
                        .setSinceMs(verdict.sinceMs())
                        .setProbationMs(verdict.probationMs())
                        .build())
                .toList();
    }

    static MetadataCommand fromProto(StoredJudgeBroker stored) {
        return new MetadataCommand.JudgeBroker(
                new BrokerRef(new BrokerId(stored.getBrokerId()), stored.getBrokerEpoch()),
                fromProto(stored.getVerdictsList()));
    }

    static List<HealthVerdict> fromProto(List<StoredHealthVerdict> stored) {
        return stored.stream().map(HealthVerdictCodec::verdict).toList();
    }

    private static HealthVerdict verdict(StoredHealthVerdict stored) {
        MetadataFieldCodec.requireKnown("a verdict on a broker", stored);
        return new HealthVerdict(
                MetadataFieldCodec.directoryId(stored.getDirectory()),
                HealthVerdict.Kind.valueOf(stored.getKind()),
                stored.getDetail(),
                HealthVerdict.Stage.valueOf(stored.getStage()),
                stored.getSinceMs(),
                stored.getProbationMs());
    }
}
