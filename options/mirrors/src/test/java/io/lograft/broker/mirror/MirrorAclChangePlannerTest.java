package io.lograft.broker.mirror;

import static io.lograft.broker.mirror.ModelChangeOver.MIRROR;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.BlockedUser;
import io.lograft.access.Operation;
import io.lograft.access.RoleMember;
import io.lograft.access.Scram;
import io.lograft.access.StoredPassword;
import io.lograft.metadata.command.FollowedAccess;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MirrorChange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class MirrorAclChangePlannerTest {
    private static final AccessRule ALICE = AccessRule.allow("alice", Operation.READ, "topic:pay");
    private static final AccessRule BOB = AccessRule.allow("bob", Operation.READ, "topic:pay");

    private final ModelChangeOver model = new ModelChangeOver();

    @BeforeEach
    void followUsers() {
        model.change(new MirrorChange.FollowAccess(
                model.image().mirrors().named(MIRROR).orElseThrow(), FollowedAccess.Scope.USERS));
    }

    @Test
    void aRevocationFollowsAndOwnEntriesStay() {
        alterHere(List.of(BOB), List.of());

        assertThat(copy(ALICE)).containsExactly(ALICE, BOB);
        assertThat(changes(List.of(ALICE))).isEmpty();
        assertThat(copy()).containsExactly(BOB);
        assertThat(model.progress().access().seen()).isEmpty();
    }

    @Test
    void aRevocationHereIsNotUndone() {
        assertThat(copy(ALICE)).containsExactly(ALICE);
        alterHere(List.of(), List.of(ALICE));

        assertThat(copy(ALICE)).isEmpty();
    }

    @Test
    void aNewPasswordReplacesAllFormerHashes() {
        alterHere(List.of(password(Scram.SHA_512, 1)), List.of());

        assertThat(copy(password(Scram.SHA_256, 2))).containsExactly(password(Scram.SHA_256, 2));
        assertThat(copy(password(Scram.SHA_256, 3))).containsExactly(password(Scram.SHA_256, 3));
        assertThat(copy()).isEmpty();
    }

    @Test
    void usersStayWhenOnlyAclsAreFollowed() {
        BlockedUser block = new BlockedUser("eve");
        assertThat(copy(ALICE, block)).hasSize(2);
        model.change(new MirrorChange.FollowAccess(
                model.image().mirrors().named(MIRROR).orElseThrow(), FollowedAccess.Scope.ACLS));

        assertThat(copy(ALICE)).containsExactlyInAnyOrder(ALICE, block);
    }

    @Test
    void aLargeChangeAddsDenialsFirstAndRemovesThemLast() {
        assertThat(copy(ALICE.denying())).hasSize(1);
        List<AccessEntry> source = new ArrayList<>();
        IntStream.range(0, 2 * MirrorAclChangePlanner.STEPS_PER_COMMAND)
                .forEach(i -> source.add(AccessRule.allow("*", Operation.READ, "topic:t" + i)));
        source.add(BOB.denying());

        List<MirrorChange.CopyAccess> changes = changes(source);

        assertThat(changes).hasSize(3);
        assertThat(changes.getFirst().change().put()).contains(BOB.denying());
        assertThat(changes.getLast().change().remove()).containsExactly(ALICE.denying());
    }

    @Test
    void whileTheRestIsRefusedOnlyRevocationsAndEnforcedDenialsFollow() {
        assertThat(copy(ALICE, BOB.denying())).hasSize(2);
        BlockedUser block = new BlockedUser("eve");
        List<AccessEntry> source =
                List.of(BOB, BOB.denying().from("kiosk"), BOB.denying().from("10.0.0.0/8"), block);

        MirrorAclChangePlanner.restrictions(
                        MIRROR,
                        model.progress().access(),
                        source,
                        model.image().access().values(),
                        PromotedTopicAcls.NONE)
                .forEach(change -> assertThat(model.change(change).message()).isEmpty());

        assertThat(model.image().access().values())
                .containsExactlyInAnyOrder(BOB.denying(), BOB.denying().from("10.0.0.0/8"), block);
        assertThat(copy(BOB, block)).as("once the source is corrected").containsExactlyInAnyOrder(BOB, block);
    }

    @Test
    void whileTheRestIsRefusedMembersLoseTheirRightsAndOldPasswordsEnd() {
        AccessRule ofPayroll = AccessRule.allow("Role:payroll", Operation.READ, "topic:pay");
        AccessRule ofBanned =
                AccessRule.allow("Role:banned", Operation.ALL, "topic:*").denying();
        RoleMember staysBanned = new RoleMember("banned", "eve");
        RoleMember newlyBanned = new RoleMember("banned", "dave");
        StoredPassword changed = password(Scram.SHA_256, 2);
        copy(
                ofPayroll,
                ofBanned,
                staysBanned,
                new RoleMember("payroll", "carol"),
                new RoleMember("admin", "carol"),
                password(Scram.SHA_256, 1));

        MirrorAclChangePlanner.restrictions(
                        MIRROR,
                        model.progress().access(),
                        List.of(ofPayroll, ofBanned, newlyBanned, changed, new RoleMember("payroll", "frank")),
                        model.image().access().values(),
                        PromotedTopicAcls.NONE)
                .forEach(change -> assertThat(model.change(change).message()).isEmpty());

        assertThat(model.image().access().values())
                .containsExactlyInAnyOrder(ofPayroll, ofBanned, staysBanned, newlyBanned, changed);
    }

    private Collection<AccessEntry> copy(AccessEntry... source) {
        changes(List.of(source))
                .forEach(change -> assertThat(model.change(change).message()).isEmpty());
        return model.image().access().values();
    }

    private List<MirrorChange.CopyAccess> changes(List<AccessEntry> source) {
        return MirrorAclChangePlanner.changes(
                MIRROR,
                model.progress().access(),
                source,
                model.image().access().values(),
                PromotedTopicAcls.NONE);
    }

    /** A change without fingerprints is like one by an operator. */
    private void alterHere(List<AccessEntry> put, List<AccessEntry> remove) {
        model.change(new MirrorChange.CopyAccess(
                MIRROR,
                FollowedAccess.Scope.USERS,
                new MetadataCommand.AlterAccess(put, remove),
                List.of(),
                List.of(),
                0,
                0));
    }

    private static StoredPassword password(Scram scram, int secret) {
        return StoredPassword.of(
                "alice", scram, StoredPassword.ITERATIONS_MIN, new byte[] {1}, new byte[] {(byte) secret});
    }
}
