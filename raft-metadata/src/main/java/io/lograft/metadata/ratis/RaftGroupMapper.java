package io.lograft.metadata.ratis;

import io.lograft.model.AddressText;
import io.lograft.model.BrokerId;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.util.ProtoUtils;

/**
 * Maps voters to Ratis peers and back, and derives the Raft group id and the cluster id. The group id is a hash of the
 * initial voters' broker and directory ids. So all voters compute the same id before the first election, and it is
 * unique because directory ids are random. The cluster id is the same 128 bits as text.
 */
final class RaftGroupMapper {
    private RaftGroupMapper() {}

    static UUID uuidOf(List<Voter> formation) {
        String members = Voter.sorted(formation).stream()
                .map(voter -> voter.address().broker() + "#" + voter.directoryId())
                .collect(Collectors.joining(","));
        return UUID.nameUUIDFromBytes(("lograft quorum of " + members).getBytes(StandardCharsets.UTF_8));
    }

    /** 22 characters of URL-safe base 64. */
    static String clusterIdOf(UUID uuid) {
        byte[] bytes = HexFormat.of()
                .parseHex(HexFormat.of().toHexDigits(uuid.getMostSignificantBits())
                        + HexFormat.of().toHexDigits(uuid.getLeastSignificantBits()));
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    static RaftGroup of(UUID uuid, List<Voter> formation) {
        return RaftGroup.valueOf(
                RaftGroupId.valueOf(uuid),
                Voter.sorted(formation).stream().map(RaftGroupMapper::peer).toList());
    }

    /**
     * Returns an empty group, for a server that is not a member yet. It neither votes nor starts elections until a
     * leader adds it.
     */
    static RaftGroup withoutMembers(UUID uuid) {
        return RaftGroup.valueOf(RaftGroupId.valueOf(uuid));
    }

    /** The gRPC address travels as the peer's client address, so that the Raft group has every address of a voter. */
    static RaftPeer peer(Voter voter) {
        VoterAddress address = voter.address();
        return RaftPeer.newBuilder()
                .setId(peerId(voter))
                .setAddress(address.raft())
                .setClientAddress(AddressText.of(address.host(), address.grpcPort()))
                .build();
    }

    static Voter voterOf(RaftPeer peer) {
        String raft = peer.getAddress();
        String grpc = peer.getClientAddress();
        int raftPort = portOf(raft);
        // A group that was formed before the gRPC address was kept in it has the usual ports.
        int grpcPort = grpc == null || grpc.isEmpty() ? raftPort - 1 : portOf(grpc);
        String host = raft.substring(0, raft.lastIndexOf(':'));
        String id = peer.getId().toString();
        return new Voter(
                new VoterAddress(brokerOf(peer.getId()), host, raftPort, grpcPort), id.substring(id.indexOf('-') + 1));
    }

    /** Reads the voters from a serialized configuration entry of the Raft log; empty if the bytes are none. */
    static Optional<List<Voter>> votersIn(ByteString entry) {
        try {
            List<Voter> voters = LogEntryProto.parseFrom(entry).getConfigurationEntry().getPeersList().stream()
                    .map(peer -> voterOf(ProtoUtils.toRaftPeer(peer)))
                    .toList();
            return voters.isEmpty() ? Optional.empty() : Optional.of(voters);
        } catch (InvalidProtocolBufferException | IllegalArgumentException | IndexOutOfBoundsException damaged) {
            return Optional.empty();
        }
    }

    private static int portOf(String address) {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    static RaftPeerId peerId(Voter voter) {
        return RaftPeerId.valueOf(voter.raftId());
    }

    static BrokerId brokerOf(RaftPeerId peer) {
        String text = peer.toString();
        return new BrokerId(Integer.parseInt(text.substring(0, text.indexOf('-'))));
    }
}
