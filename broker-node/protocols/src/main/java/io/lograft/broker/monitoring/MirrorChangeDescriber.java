package io.lograft.broker.monitoring;

import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorProgress;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Amount;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Describes how a mirror or a mirrored topic differs between two metadata images, as text for the cluster's event log.
 * Pure.
 */
record MirrorChangeDescriber(ClusterImage before, ClusterImage now) {

    List<String> of(MetadataRecord.MirroringRecord record) {
        return switch (record) {
            case MetadataRecord.MirrorRecord(Mirror mirror) -> ofMirror(mirror.name());
            case MetadataRecord.RemoveMirrorRecord(String name) -> ofMirror(name);
            case MetadataRecord.LinkRecord(TopicLink link) ->
                now.mirrors().link(link.topic()).map(this::ofLink).orElse(List.of());
            case MetadataRecord.MirrorProgressRecord(MirrorProgress progress) -> ofProgress(progress.mirror());
            case MetadataRecord.RemoveLinkRecord removed -> List.of();
        };
    }

    private List<String> ofMirror(String name) {
        Optional<Mirror> mirror = now.mirrors().named(name);
        return mirror.equals(before.mirrors().named(name))
                ? List.of()
                : List.of("mirror " + name + " "
                        + mirror.map(MirrorChangeDescriber::state).orElse("was deleted"));
    }

    private List<String> ofProgress(String name) {
        MirrorProgress former = before.mirrors().progress(name);
        MirrorProgress progress = now.mirrors().progress(name);
        if (!former.frozen().containsAll(progress.frozen())) {
            return List.of("mirror " + name + " sets read.only=true at its source on "
                    + Amount.some(List.copyOf(progress.frozen())));
        }
        boolean wasUndoing = former.attempt()
                .filter(attempt -> attempt.step() == MirrorProgress.Step.UNDOING)
                .isPresent();
        return wasUndoing && progress.attempt().isEmpty()
                ? List.of("mirror " + name + " has undone an unfinished promotion or failover")
                : List.of();
    }

    private static String state(Mirror mirror) {
        return switch (mirror.state()) {
            case RUNNING ->
                "copies from " + mirror.source().address()
                        + (mirror.throttleBytesPerSecond() > 0
                                ? ", at most " + mirror.throttleBytesPerSecond() + " bytes a second at each broker"
                                : "");
            case PAUSED -> "is paused";
            case ENDED -> "has ended";
        };
    }

    private List<String> ofLink(TopicLink link) {
        Optional<TopicLink> former = before.mirrors().link(link.topic());
        TopicLink.Findings known = former.map(TopicLink::findings).orElse(TopicLink.Findings.NONE);
        String topic = now.topic(link.topic()).orElseThrow().name();
        String mirror = "mirror " + link.mirror() + ": ";
        List<String> sentences = new ArrayList<>();
        if (!former.map(TopicLink::state).equals(Optional.of(link.state()))) {
            sentences.add(mirror + "topic " + topic + " is " + link.state().word());
        }
        link.findings().failures().forEach((partition, reason) -> {
            if (!known.failures().containsKey(partition)) {
                sentences.add(mirror + topic + "-" + partition + " has failed: " + reason);
            }
        });
        link.findings().gaps().forEach((partition, gap) -> {
            if (!gap.equals(known.gaps().get(partition))) {
                sentences.add(mirror + topic + "-" + partition + ": " + gap);
            }
        });
        return sentences;
    }
}
