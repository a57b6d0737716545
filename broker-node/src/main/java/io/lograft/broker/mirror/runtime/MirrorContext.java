package io.lograft.broker.mirror.runtime;

import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.mirror.MirrorException;
import io.lograft.broker.mirror.SourceCluster;
import io.lograft.broker.replica.runtime.PartitionRegistry;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.service.CommandSubmitter;
import io.lograft.broker.service.GroupCoordination;
import io.lograft.broker.service.read.ReadSource;
import io.lograft.metadata.command.CommandReply;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.control.MirrorRules;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.RemoteError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The parts of a broker that its mirrors use. Safe for use by several threads.
 *
 * @param records reads this broker's own partitions, also from remote storage
 * @param sources connects to a source, or throws {@link MirrorException}
 */
public record MirrorContext(
        ClusterState state,
        CommandSubmitter controller,
        PartitionRegistry partitions,
        ReadSource records,
        GroupCoordination groups,
        Function<BrokerId, Optional<? extends Channel>> channels,
        Function<Mirror.Source, SourceCluster> sources,
        Settings settings,
        Clock clock) {

    private static final int COMMANDS_AT_ONCE = 50;

    /** What the broker's configuration says. */
    public record Settings(TopicDefaults topics, Duration topicsInterval, Duration offsetsInterval) {}

    ClusterImage image() {
        return state.image();
    }

    /** Throws for a name that no mirror has. */
    Mirror mirror(String name) {
        return image().mirrors().named(name).orElseThrow(() -> MirrorException.of(MirrorRules.unknown(name)));
    }

    /** Waits for the change, and throws if it is refused. */
    void change(MirrorChange change) {
        changeAll(List.of(change));
    }

    /** Waits for all changes, and throws the first refusal. */
    void changeAll(List<? extends MirrorChange> changes) {
        for (CommandReply reply : submitAll(changes.stream()
                .<MetadataCommand>map(MetadataCommand.AlterMirror::new)
                .toList())) {
            if (!reply.isOk()) {
                throw MirrorException.of(reply);
            }
        }
    }

    /** Waits for a reply to each command. */
    List<CommandReply> submitAll(List<MetadataCommand> commands) {
        List<CommandReply> replies = new ArrayList<>();
        for (int from = 0; from < commands.size(); from += COMMANDS_AT_ONCE) {
            List<CompletableFuture<CommandReply>> pending =
                    commands.subList(from, Math.min(commands.size(), from + COMMANDS_AT_ONCE)).stream()
                            .map(controller::submit)
                            .toList();
            pending.forEach(reply -> replies.add(reply.join()));
        }
        return replies;
    }

    /** Makes a blocking call to a broker, which may be this one. */
    <R> R call(BrokerId broker, Function<Channel, R> call) {
        Channel channel = channels.apply(broker)
                .orElseThrow(
                        () -> new MirrorException(ErrorCode.UNAVAILABLE, "broker " + broker + " is not known here"));
        try {
            return call.apply(channel);
        } catch (StatusRuntimeException failed) {
            RemoteError error = GrpcErrors.of(failed);
            throw new MirrorException(error.code(), error.message());
        }
    }
}
