package io.lograft.broker.host.life;

import io.lograft.broker.host.life.InactiveReplicaFiles.Condition;
import io.lograft.broker.invariant.Check;
import io.lograft.broker.replica.PartitionLeaderAndIsr;
import io.lograft.broker.replica.runtime.DesiredReplicaState;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The state machine that opens, moves, renames and deletes this broker's replica with one name, such as
 * {@code orders-3}. One instance covers all log directories, and also a topic that is recreated under the same name.
 *
 * <p>A replica is "wanted" while the metadata assigns it to this broker. It is "displaced" when the metadata drops it,
 * or gives it another topic id or directory. It is "eligible" if it is outside the ISR, but may still become leader.
 *
 * <pre>
 * state             condition                                     next state
 * IDLE              it is wanted, has no directory assigned,      CHOOSING (a directory)
 *                     and its old log is deleted
 *                   it is wanted, and no old files are in the way OPENING
 *                   it is wanted, its files are damaged,          KEPT_DAMAGED
 *                     and no leader could refill it
 * KEPT_DAMAGED      a leader can refill it                        LEAVING
 * CHOOSING          the metadata assigns a directory              IDLE
 * OPENING           the log is open                               RUNNING
 *                   it has no log, and no leader could refill it  MISSING
 *                   the disk is full                              WAITING_FOR_ROOM
 *                   the files cannot be used, or not yet          UNUSABLE
 *                   the directory has failed                      OFFLINE
 * MISSING           a leader can refill it                        OPENING
 * WAITING_FOR_ROOM  the disk has room                             OPENING
 * UNUSABLE          a few seconds pass, or the metadata changes   OPENING
 * RUNNING           a move to another directory closes the log    MOVING
 * MOVING            the move has ended                            OPENING, or LEAVING if displaced
 * RUNNING, UNUSABLE it is damaged, and another live broker        HALTING
 *                     has all committed records
 * HALTING           the replica refuses all work                  GIVEN_UP; the broker registers again
 * GIVEN_UP          the broker has a new epoch, and the replica   LEAVING
 *                     is neither in the ISR nor eligible
 * RUNNING           it lacks descriptors or memory                SUSPENDING
 * SUSPENDING        the replica refuses all work                  SUSPENDED; the broker registers again
 * SUSPENDED         the broker has a new epoch                    REOPENING
 * REOPENING         the replica has stopped                       OPENING, which recovers the log
 * (about to open)   its topic has another name now                MISNAMED, instead of OPENING
 * MISNAMED, RUNNING a new name is reserved for it                 RENAMING; also from KEPT_DAMAGED, MISSING, OFFLINE
 * RENAMING          the files have the new name                   IDLE; a failure is handled as in OPENING
 * LEAVING           the replica has stopped                       IDLE; files are deleted, or set aside if damaged
 * </pre>
 *
 * <p>A displaced replica goes to LEAVING as soon as no operation is in flight. Files on which no replica runs, such as
 * recovered or damaged logs after startup, are {@link InactiveReplicaFiles}. Owned by: metadata loop.
 */
public final class ReplicaLifecycle {
    /** The states of the transition table in the class comment. */
    public enum State {
        IDLE,
        KEPT_DAMAGED,
        CHOOSING,
        OPENING,
        MISSING,
        WAITING_FOR_ROOM,
        UNUSABLE,
        OFFLINE,
        RUNNING,
        MOVING,
        HALTING,
        GIVEN_UP,
        SUSPENDING,
        SUSPENDED,
        REOPENING,
        MISNAMED,
        RENAMING,
        LEAVING
    }

    private final TopicPartition name;
    private final Map<DirectoryId, InactiveReplicaFiles> idleFiles = new LinkedHashMap<>(2);
    private State state = State.IDLE;
    /** Null while IDLE. */
    private ReplicaLocation location;
    /** Null while the metadata have no replica of this name here. */
    private ReplicaLifecycleEvent.Wanted wanted;
    /**
     * Whether the metadata has dropped the replica at {@link #location}. It is then stopped even if it is assigned
     * again.
     */
    private boolean isDropped;

    /** Damage found while MOVING, to be handled once the replica runs again; null for none. */
    private ReplicaLifecycleEvent.Damaged deferredDamage;

    /** An interruption that came before the replica counted as running; null for none. */
    private ReplicaLifecycleEvent.Interrupted deferredInterruption;

    /** Damaged files that make way for an empty log; null for none. */
    private ReplicaLocation replaced;

    private long givenUpInEpoch;
    private boolean isRetrySet;
    private String lastReport = "";

    public ReplicaLifecycle(TopicPartition name) {
        this.name = name;
    }

    /** Takes one event, and appends the effects that the shell is to execute. */
    public void on(ReplicaLifecycleEvent event, List<ReplicaLifecycleEffect> effects) {
        switch (event) {
            case ReplicaLifecycleEvent.Found found ->
                idleFiles.put(found.directory(), new InactiveReplicaFiles(found.id(), found.condition()));
            case ReplicaLifecycleEvent.Admitted admitted -> deleteUnclaimed(admitted.replicas(), effects);
            case ReplicaLifecycleEvent.Wanted newer -> wanted(newer, effects);
            case ReplicaLifecycleEvent.Unwanted unwanted -> unwanted(unwanted.id(), effects);
            case ReplicaLifecycleEvent.Chosen chosen -> chosen(chosen.location());
            case ReplicaLifecycleEvent.ChoiceExpired expired -> chooseAgain(effects);
            case ReplicaLifecycleEvent.Opened opened -> opened(effects);
            case ReplicaLifecycleEvent.OpenFailed failed -> openFailed(failed, effects);
            case ReplicaLifecycleEvent.RoomFound room -> reopenFrom(State.WAITING_FOR_ROOM, effects);
            case ReplicaLifecycleEvent.RetryDue due -> retry(effects);
            case ReplicaLifecycleEvent.Damaged damaged -> damaged(damaged, effects);
            case ReplicaLifecycleEvent.Interrupted interrupted -> suspend(interrupted, effects);
            case ReplicaLifecycleEvent.Halted halted -> halted(halted.brokerEpoch(), effects);
            case ReplicaLifecycleEvent.Stopped stopped -> stopped(effects);
            case ReplicaLifecycleEvent.Deleted deleted -> deleted(deleted.directory());
            case ReplicaLifecycleEvent.DeleteFailed failed -> deleteFailed(failed, effects);
            case ReplicaLifecycleEvent.MoveBegan began -> change(State.RUNNING, State.MOVING);
            case ReplicaLifecycleEvent.MoveEnded ended -> reopenFrom(State.MOVING, effects);
            case ReplicaLifecycleEvent.NameReserved reserved -> rename(reserved.name(), effects);
            case ReplicaLifecycleEvent.Renamed renamed -> renamed();
        }
        followMetadata(effects);
        Check.that((state == State.IDLE) == (location == null), "a replica must have a location unless it is IDLE");
        Check.that(location == null || wanted != null || isDropped, "a replica continues without being assigned here");
    }

    private void followMetadata(List<ReplicaLifecycleEffect> effects) {
        switch (state) {
            case IDLE -> begin(effects);
            case CHOOSING -> {
                if (isDropped || wanted.directory().isAssigned()) {
                    becomeIdle();
                    begin(effects);
                }
            }
            case WAITING_FOR_ROOM, UNUSABLE, OFFLINE, RUNNING -> {
                if (isDisplaced()) {
                    leave(effects);
                }
            }
            case KEPT_DAMAGED -> {
                if (isDisplaced() || mayReplaceLog()) {
                    leave(effects);
                }
            }
            case MISSING -> {
                if (isDisplaced() || mayReplaceLog()) {
                    reopenFrom(State.MISSING, effects);
                }
            }
            case MISNAMED -> reopenFrom(State.MISNAMED, effects);
            case GIVEN_UP -> replaceOnceLossIsReported(effects);
            case SUSPENDED -> reopenUnderNewEpoch(effects);
            case OPENING, MOVING, HALTING, SUSPENDING, REOPENING, RENAMING, LEAVING -> {} // The outcome comes first.
        }
    }

    // ---- the metadata

    private void deleteUnclaimed(Map<PartitionId, DirectoryId> replicas, List<ReplicaLifecycleEffect> effects) {
        for (DirectoryId directory : List.copyOf(idleFiles.keySet())) {
            idleFiles
                    .get(directory)
                    .id()
                    .filter(id -> !directory.equals(replicas.get(id)))
                    .ifPresent(id -> {
                        effects.add(new ReplicaLifecycleEffect.Report(
                                Level.INFO,
                                "the metadata does not list it (topic id " + id.topic() + ") in directory " + directory
                                        + " any more"));
                        delete(new ReplicaLocation(id, directory), effects);
                    });
        }
    }

    private void wanted(ReplicaLifecycleEvent.Wanted newer, List<ReplicaLifecycleEffect> effects) {
        wanted = newer;
        isDropped |= location != null && !location.id().equals(newer.spec().id());
        configure(effects);
        reopenFrom(State.UNUSABLE, effects);
    }

    private void unwanted(PartitionId id, List<ReplicaLifecycleEffect> effects) {
        if (wanted != null && wanted.spec().id().equals(id)) {
            wanted = null;
            isDropped = location != null;
        }
        deleteIdle(id, location, effects);
    }

    /**
     * Deletes a replica's inactive files, except at {@code spared}. The metadata may have dropped it during a pending
     * rename.
     */
    private void deleteIdle(PartitionId id, ReplicaLocation spared, List<ReplicaLifecycleEffect> effects) {
        new LinkedHashMap<>(idleFiles).forEach((directory, files) -> {
            ReplicaLocation found = new ReplicaLocation(id, directory);
            if (files.id().equals(Optional.of(id)) && !files.isBeingDeleted() && !found.equals(spared)) {
                delete(found, effects);
            }
        });
    }

    private void configure(List<ReplicaLifecycleEffect> effects) {
        if (state == State.RUNNING && !isDisplaced() && !isMisnamed()) {
            effects.add(new ReplicaLifecycleEffect.Configure(location, wanted.spec()));
        }
    }

    private boolean isDisplaced() {
        return isDropped || !wanted.location().equals(location);
    }

    // ---- opening

    /**
     * Starts the wanted replica. A log is created only after the metadata assigns its directory, so that a log in a
     * lost directory is never mistaken for a new one.
     */
    private void begin(List<ReplicaLifecycleEffect> effects) {
        if (wanted == null) {
            return;
        }
        deleteIdle(wanted.spec().id(), wanted.location(), effects);
        if (!wanted.directory().isAssigned()) {
            chooseOnceNothingIsLeft(effects);
            return;
        }
        switch (conditionIn(wanted.directory()).orElse(Condition.RECOVERED)) {
            case RECOVERED, UNREADABLE -> open(effects);
            case DAMAGED -> replaceOnceThereIsALeader(effects);
            case DELETING, UNDELETED -> {} // The name is still taken.
        }
    }

    /**
     * Replaces damaged files if there is a leader. Otherwise keeps them: nothing can refill the replica, and they may
     * be the last copy to rescue.
     */
    private void replaceOnceThereIsALeader(List<ReplicaLifecycleEffect> effects) {
        replaced = wanted.location();
        if (mayReplaceLog()) {
            delete(wanted.location(), effects);
            return;
        }
        state = State.KEPT_DAMAGED;
        location = wanted.location();
        effects.add(new ReplicaLifecycleEffect.Report(
                Level.WARNING,
                "the damaged files are kept while the partition has no leader; if no other replica"
                        + " comes back, stop this broker and run \"lograft log repair\""));
    }

    private boolean mayReplaceLog() {
        return wanted.spec().configuration().mayReplaceLog();
    }

    /**
     * Chooses a directory once the replica's old files are gone. A restored topic has the deleted topic's id. If its
     * directory were assigned earlier, a broker that crashed would reopen the old log, with records that the restore
     * has cut off.
     */
    private void chooseOnceNothingIsLeft(List<ReplicaLifecycleEffect> effects) {
        Optional<PartitionId> id = Optional.of(wanted.spec().id());
        if (idleFiles.values().stream()
                .anyMatch(files -> files.isBeingDeleted() && files.id().equals(id))) {
            return;
        }
        state = State.CHOOSING;
        location = wanted.location();
        effects.add(new ReplicaLifecycleEffect.Choose(location.id()));
    }

    private void chosen(ReplicaLocation chosen) {
        if (state == State.CHOOSING && location.id().equals(chosen.id())) {
            location = chosen;
        }
    }

    private void chooseAgain(List<ReplicaLifecycleEffect> effects) {
        if (state == State.CHOOSING) {
            effects.add(new ReplicaLifecycleEffect.Choose(location.id()));
        }
    }

    private void open(List<ReplicaLifecycleEffect> effects) {
        state = isMisnamed() ? State.MISNAMED : State.OPENING;
        location = wanted.location();
        if (state == State.OPENING) {
            effects.add(new ReplicaLifecycleEffect.Open(location, wanted.spec()));
        }
    }

    private void reopenFrom(State waiting, List<ReplicaLifecycleEffect> effects) {
        if (state == waiting && isDisplaced()) {
            leave(effects);
        } else if (state == waiting) {
            open(effects);
        }
    }

    private void opened(List<ReplicaLifecycleEffect> effects) {
        change(State.OPENING, State.RUNNING);
        if (hasUnusableFiles()) {
            effects.add(new ReplicaLifecycleEffect.Report(Level.INFO, "this replica can be used again"));
        }
        idleFiles.remove(location.directory());
        lastReport = "";
        if (deferredDamage != null) {
            damaged(deferredDamage, effects);
            deferredDamage = null;
        }
        if (deferredInterruption != null) {
            suspend(deferredInterruption, effects);
            deferredInterruption = null;
        }
        configure(effects);
    }

    private void openFailed(ReplicaLifecycleEvent.OpenFailed failed, List<ReplicaLifecycleEffect> effects) {
        State from = state == State.RENAMING ? State.RENAMING : State.OPENING;
        switch (failed.blockedReason()) {
            case NO_ROOM -> {
                change(from, State.WAITING_FOR_ROOM);
                reportOnce(
                        Level.WARNING,
                        "no disk space for its log, which is created when there is space: " + failed.message(),
                        effects);
                effects.add(new ReplicaLifecycleEffect.AwaitRoom(location));
            }
            case SHORTAGE, UNUSABLE_FILES -> {
                if (failed.blockedReason() == ReplicaLifecycleEvent.BlockedReason.SHORTAGE) {
                    reportOnce(Level.WARNING, "its log is opened once that is possible: " + failed.message(), effects);
                }
                change(from, State.UNUSABLE);
                idleFiles.put(
                        location.directory(),
                        new InactiveReplicaFiles(Optional.of(location.id()), Condition.UNREADABLE));
                retryLater(effects);
            }
            case NO_LEADER -> {
                change(from, State.MISSING);
                idleFiles.remove(location.directory());
            }
            case FILES_OF_ANOTHER_TOPIC -> leave(effects);
            case FAILED_DIRECTORY -> change(from, State.OFFLINE);
        }
    }

    // ---- renaming

    private boolean isMisnamed() {
        return !wanted.spec().name().equals(name);
    }

    private void rename(TopicPartition to, List<ReplicaLifecycleEffect> effects) {
        state = State.RENAMING;
        effects.add(new ReplicaLifecycleEffect.Rename(
                location, to, conditionIn(location.directory()).orElse(Condition.RECOVERED)));
    }

    private void renamed() {
        change(State.RENAMING, State.IDLE);
        deleted(location.directory());
        becomeIdle();
        wanted = null;
    }

    // ---- damage

    /**
     * Halts a damaged replica, unless no other live broker has all committed records. After a crash before the loss is
     * reported, the damage is found again.
     */
    private void damaged(ReplicaLifecycleEvent.Damaged damage, List<ReplicaLifecycleEffect> effects) {
        if (state == State.MOVING) {
            deferredDamage = damage;
        }
        if ((state != State.RUNNING && state != State.UNUSABLE)
                || !location.id().equals(damage.id())) {
            return;
        }
        if (damage.hasLiveCompleteCopy()) {
            state = State.HALTING;
            reportOnce(Level.ERROR, "this replica is lost and will be refilled: " + damage.message(), effects);
            effects.add(new ReplicaLifecycleEffect.Halt(location, damage.message()));
            return;
        }
        String consequence = damage.isPartlyReadable()
                ? "this replica continues without it"
                : "the partition is offline until that is fixed; if it is not back a few seconds later, restart this broker";
        reportOnce(Level.ERROR, damage.message() + "; no other replica could take over, so " + consequence, effects);
    }

    private void halted(long brokerEpoch, List<ReplicaLifecycleEffect> effects) {
        if (state == State.SUSPENDING) {
            state = State.SUSPENDED;
        } else {
            change(State.HALTING, State.GIVEN_UP);
        }
        givenUpInEpoch = brokerEpoch;
        effects.add(new ReplicaLifecycleEffect.RegisterAgain());
    }

    /** Halts a replica whose log may be half changed in memory. Its files lack nothing, so it is not reported as lost. */
    private void suspend(ReplicaLifecycleEvent.Interrupted interrupted, List<ReplicaLifecycleEffect> effects) {
        if (state == State.OPENING || state == State.MOVING) {
            deferredInterruption = interrupted;
        }
        if (state == State.RUNNING && location.id().equals(interrupted.id())) {
            state = State.SUSPENDING;
            reportOnce(
                    Level.WARNING, "this replica stops until it can open its files: " + interrupted.message(), effects);
            effects.add(new ReplicaLifecycleEffect.Halt(location, interrupted.message()));
        }
    }

    /** The new broker epoch has ended the replica's leadership, and what its leader knew of it, as a restart would. */
    private void reopenUnderNewEpoch(List<ReplicaLifecycleEffect> effects) {
        if (isDisplaced()) {
            leave(effects);
            return;
        }
        PartitionLeaderAndIsr now = wanted.spec().configuration();
        if (now.selfBrokerEpoch() > givenUpInEpoch && now.isCurrentIncarnation()) {
            state = State.REOPENING;
            effects.add(new ReplicaLifecycleEffect.Stop(location));
        }
    }

    /**
     * Recreates a lost replica once it is expendable under a new broker epoch. That epoch invalidates the leader's
     * state and ISR proposals for it.
     */
    private void replaceOnceLossIsReported(List<ReplicaLifecycleEffect> effects) {
        if (isDisplaced()) {
            leave(effects);
            return;
        }
        PartitionLeaderAndIsr now = wanted.spec().configuration();
        if (now.selfBrokerEpoch() > givenUpInEpoch && now.isCurrentIncarnation() && now.isExpendable()) {
            effects.add(
                    new ReplicaLifecycleEffect.Report(Level.INFO, "recreating the damaged replica from the leader"));
            effects.add(new ReplicaLifecycleEffect.DropCopy(location));
            replaced = location;
            leave(effects);
        }
    }

    // ---- removal

    private void leave(List<ReplicaLifecycleEffect> effects) {
        state = State.LEAVING;
        effects.add(new ReplicaLifecycleEffect.Stop(location));
    }

    private void stopped(List<ReplicaLifecycleEffect> effects) {
        if (state == State.REOPENING) {
            reopenFrom(State.REOPENING, effects);
            return;
        }
        change(State.LEAVING, State.IDLE);
        delete(location, effects);
        becomeIdle();
    }

    private void becomeIdle() {
        state = State.IDLE;
        location = null;
        isDropped = false;
        deferredDamage = null;
        deferredInterruption = null;
    }

    /**
     * Deletes files, or sets them aside if they are damaged and being replaced: the leader that should refill them may
     * be dead but not yet fenced.
     */
    private void delete(ReplicaLocation files, List<ReplicaLifecycleEffect> effects) {
        idleFiles.put(files.directory(), new InactiveReplicaFiles(Optional.of(files.id()), Condition.DELETING));
        boolean isKept =
                files.equals(replaced) && wanted != null && wanted.spec().id().equals(files.id());
        effects.add(isKept ? new ReplicaLifecycleEffect.SetAside(files) : new ReplicaLifecycleEffect.Delete(files));
    }

    private void deleted(DirectoryId directory) {
        idleFiles.remove(directory);
        if (replaced != null && replaced.directory().equals(directory)) {
            replaced = null;
        }
    }

    private void deleteFailed(ReplicaLifecycleEvent.DeleteFailed failed, List<ReplicaLifecycleEffect> effects) {
        idleFiles.computeIfPresent(
                failed.directory(), (same, files) -> new InactiveReplicaFiles(files.id(), Condition.UNDELETED));
        reportOnce(
                Level.ERROR, "cannot be deleted here, which blocks its name; retrying: " + failed.message(), effects);
        retryLater(effects);
    }

    private void retryLater(List<ReplicaLifecycleEffect> effects) {
        if (!isRetrySet) {
            isRetrySet = true;
            effects.add(new ReplicaLifecycleEffect.RetryLater());
        }
    }

    private void retry(List<ReplicaLifecycleEffect> effects) {
        isRetrySet = false;
        new LinkedHashMap<>(idleFiles).forEach((directory, files) -> {
            if (files.condition() == Condition.UNDELETED) {
                delete(new ReplicaLocation(files.id().orElseThrow(), directory), effects);
            }
        });
        reopenFrom(State.UNUSABLE, effects);
    }

    private void reportOnce(Level level, String text, List<ReplicaLifecycleEffect> effects) {
        if (!text.equals(lastReport)) {
            lastReport = text;
            effects.add(new ReplicaLifecycleEffect.Report(level, text));
        }
    }

    private void change(State from, State to) {
        if (state != from) {
            throw new IllegalStateException(location + " is " + state + ", and only " + from + " leads to " + to);
        }
        state = to;
    }

    private Optional<Condition> conditionIn(DirectoryId directory) {
        return Optional.ofNullable(idleFiles.get(directory)).map(InactiveReplicaFiles::condition);
    }

    // ---- reads

    public State state() {
        return state;
    }

    /** Returns the replica's location, or empty while IDLE. */
    public Optional<ReplicaLocation> location() {
        return Optional.ofNullable(location);
    }

    /** The replica that the metadata want here. */
    public Optional<DesiredReplicaState> spec() {
        return Optional.ofNullable(wanted).map(ReplicaLifecycleEvent.Wanted::spec);
    }

    /** Returns true if the replica's topic was renamed, and the replica's state allows its files to be renamed too. */
    boolean awaitsName() {
        boolean isAtRest = state == State.RUNNING
                || state == State.MISNAMED
                || state == State.KEPT_DAMAGED
                || state == State.MISSING
                || state == State.OFFLINE;
        return isAtRest && isMisnamed();
    }

    boolean knows(ReplicaLifecycleEvent.Wanted newest) {
        return newest.equals(wanted);
    }

    /** Returns the replicas that are assigned under this name, or have files under it that are not being deleted. */
    List<PartitionId> claimingReplicas() {
        return Stream.concat(
                        spec().map(DesiredReplicaState::id).stream(),
                        idleFiles.values().stream()
                                .filter(files -> !files.isBeingDeleted())
                                .flatMap(files -> files.id().stream()))
                .toList();
    }

    /** Returns the replicas that still have a location or any files under this name. */
    List<PartitionId> replicasWithFiles() {
        return Stream.concat(
                        location().map(ReplicaLocation::id).stream(),
                        idleFiles.values().stream().flatMap(files -> files.id().stream()))
                .toList();
    }

    /** Returns the places where a replica may have files under this name that are not being deleted. */
    public List<ReplicaLocation> locationsWithFiles() {
        List<ReplicaLocation> all = new ArrayList<>();
        location().filter(known -> state != State.CHOOSING && !isDropped).ifPresent(all::add);
        idleFiles.forEach((directory, files) -> files.id()
                .filter(id -> !files.isBeingDeleted())
                .ifPresent(id -> all.add(new ReplicaLocation(id, directory))));
        return all;
    }

    /**
     * Returns true if the replica is assigned to this broker, but cannot run until an operator fixes files that could
     * not be read or deleted.
     */
    public boolean hasUnusableFiles() {
        return wanted != null
                && conditionIn(wanted.directory())
                        .filter(files -> files == Condition.UNREADABLE || files == Condition.UNDELETED)
                        .isPresent();
    }

    /**
     * Returns false if the replica's files in this directory are damaged or not flushed, so that the next broker start
     * has to check them.
     */
    public boolean allowsCleanStopOf(DirectoryId directory) {
        boolean isUnsound = switch (state) {
            case KEPT_DAMAGED, HALTING, GIVEN_UP, SUSPENDING, SUSPENDED, REOPENING, LEAVING ->
                location.directory().equals(directory);
            case IDLE,
                    CHOOSING,
                    OPENING,
                    MISSING,
                    WAITING_FOR_ROOM,
                    UNUSABLE,
                    OFFLINE,
                    RUNNING,
                    MOVING,
                    MISNAMED,
                    RENAMING -> false;
        };
        InactiveReplicaFiles files = idleFiles.get(directory);
        return !isUnsound && (files == null || !files.needRecovery());
    }

    /** Returns true if there is no replica and no files, so that this lifecycle can be discarded. */
    public boolean isOver() {
        return state == State.IDLE && idleFiles.isEmpty();
    }
}
