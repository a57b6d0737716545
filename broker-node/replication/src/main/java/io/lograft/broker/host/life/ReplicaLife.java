package io.lograft.broker.host.life;

import io.lograft.broker.host.life.IdleFiles.Condition;
import io.lograft.broker.invariant.Check;
import io.lograft.broker.replica.PartitionConfiguration;
import io.lograft.broker.replica.runtime.ReplicaSpec;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.lang.System.Logger.Level;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The state machine that opens, moves, renames and deletes this broker's replica of one partition name. It covers all
 * log directories, and all topics that have had the name. A replica is "displaced" when the metadata drops it, or
 * assigns another topic id or directory.
 *
 * <pre>
 * state             when                                    then
 * IDLE              wanted, unassigned, its old log gone    CHOOSING
 *                   wanted, no old files in the way         OPENING
 *                   wanted, damaged files, no leader        KEPT_DAMAGED
 * KEPT_DAMAGED      the partition has a leader              LEAVING
 * CHOOSING          the metadata assigns a directory        IDLE
 * OPENING           the log is open                         RUNNING
 *                   no room | bad files | failed directory  WAITING_FOR_ROOM | UNUSABLE | OFFLINE
 * WAITING_FOR_ROOM  the disk has room                       OPENING
 * UNUSABLE          every few seconds, or new metadata      OPENING
 * RUNNING           a move closes the log                   MOVING
 * MOVING            the outcome is known                    OPENING, or LEAVING if displaced
 * RUNNING, UNUSABLE damaged, a live peer has all records    HALTING
 * HALTING           the replica refuses all work            GIVEN_UP; the broker registers again
 * GIVEN_UP          later epoch, not in sync or eligible    LEAVING
 * instead of OPENING, if its topic has another name now     MISNAMED
 * MISNAMED, RUNNING a name is reserved for it               RENAMING; also from KEPT_DAMAGED and OFFLINE
 * RENAMING          the files have that name                IDLE; a failure counts as one of OPENING
 * LEAVING           the replica has stopped                 IDLE; its files are deleted, or set aside if damaged
 * </pre>
 *
 * <p>A displaced replica goes to LEAVING as soon as no operation is in flight. Files on which no replica runs, such as
 * recovered or damaged logs after startup, are {@link IdleFiles}. Owned by: metadata loop.
 */
public final class ReplicaLife {
    /** The states of the transition table in the class comment. */
    public enum State {
        IDLE,
        KEPT_DAMAGED,
        CHOOSING,
        OPENING,
        WAITING_FOR_ROOM,
        UNUSABLE,
        OFFLINE,
        RUNNING,
        MOVING,
        HALTING,
        GIVEN_UP,
        MISNAMED,
        RENAMING,
        LEAVING
    }

    private final TopicPartition name;
    private final Map<DirectoryId, IdleFiles> idleFiles = new LinkedHashMap<>(2);
    private State state = State.IDLE;
    /** Null while IDLE. */
    private Place place;
    /** Null while the metadata have no replica of this name here. */
    private LifeEvent.Wanted wanted;
    /**
     * Whether the metadata has dropped the replica at {@link #place}. It is then stopped even if it is assigned again.
     */
    private boolean isDropped;

    /** Damage found while MOVING, to be handled once the replica runs again; null for none. */
    private LifeEvent.Damaged deferredDamage;

    /** Damaged files that make way for an empty log; null for none. */
    private Place replaced;

    private long givenUpInEpoch;
    private boolean isRetrySet;
    private String lastComplaint = "";

    public ReplicaLife(TopicPartition name) {
        this.name = name;
    }

    /** Takes one event, and appends the effects that the shell is to execute. */
    public void on(LifeEvent event, List<LifeEffect> effects) {
        switch (event) {
            case LifeEvent.Found found ->
                idleFiles.put(found.directory(), new IdleFiles(found.id(), found.condition()));
            case LifeEvent.Admitted admitted -> deleteUnclaimed(admitted.replicas(), effects);
            case LifeEvent.Wanted newer -> wanted(newer, effects);
            case LifeEvent.Unwanted unwanted -> unwanted(unwanted.id(), effects);
            case LifeEvent.Chosen chosen -> chosen(chosen.place());
            case LifeEvent.ChoiceExpired expired -> chooseAgain(effects);
            case LifeEvent.Opened opened -> opened(effects);
            case LifeEvent.OpenFailed failed -> openFailed(failed, effects);
            case LifeEvent.RoomFound room -> reopenFrom(State.WAITING_FOR_ROOM, effects);
            case LifeEvent.RetryDue due -> retry(effects);
            case LifeEvent.Damaged damaged -> damaged(damaged, effects);
            case LifeEvent.Halted halted -> halted(halted.brokerEpoch(), effects);
            case LifeEvent.Stopped stopped -> stopped(effects);
            case LifeEvent.Deleted deleted -> deleted(deleted.directory());
            case LifeEvent.DeleteFailed failed -> deleteFailed(failed, effects);
            case LifeEvent.MoveBegan began -> change(State.RUNNING, State.MOVING);
            case LifeEvent.MoveEnded ended -> reopenFrom(State.MOVING, effects);
            case LifeEvent.NameReserved reserved -> rename(reserved.name(), effects);
            case LifeEvent.Renamed renamed -> renamed();
        }
        followMetadata(effects);
        Check.that((state == State.IDLE) == (place == null), "a replica must have a location unless it is IDLE");
        Check.that(place == null || wanted != null || isDropped, "a replica continues without being assigned here");
    }

    private void followMetadata(List<LifeEffect> effects) {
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
                if (isDisplaced() || hasLeader()) {
                    leave(effects);
                }
            }
            case MISNAMED -> reopenFrom(State.MISNAMED, effects);
            case GIVEN_UP -> replaceIfForgotten(effects);
            case OPENING, MOVING, HALTING, RENAMING, LEAVING -> {} // The outcome comes first.
        }
    }

    // ---- the metadata

    private void deleteUnclaimed(Map<PartitionId, DirectoryId> replicas, List<LifeEffect> effects) {
        for (DirectoryId directory : List.copyOf(idleFiles.keySet())) {
            idleFiles
                    .get(directory)
                    .id()
                    .filter(id -> !directory.equals(replicas.get(id)))
                    .ifPresent(id -> {
                        effects.add(new LifeEffect.Report(
                                Level.INFO,
                                "the metadata does not list it (topic id " + id.topic() + ") in directory " + directory
                                        + " any more"));
                        delete(new Place(id, directory), effects);
                    });
        }
    }

    private void wanted(LifeEvent.Wanted newer, List<LifeEffect> effects) {
        wanted = newer;
        isDropped |= place != null && !place.id().equals(newer.spec().id());
        configure(effects);
        reopenFrom(State.UNUSABLE, effects);
    }

    private void unwanted(PartitionId id, List<LifeEffect> effects) {
        if (wanted != null && wanted.spec().id().equals(id)) {
            wanted = null;
            isDropped = place != null;
        }
        deleteIdle(id, place, effects);
    }

    /**
     * Deletes a replica's inactive files, except at {@code spared}. The metadata may have dropped it during a pending
     * rename.
     */
    private void deleteIdle(PartitionId id, Place spared, List<LifeEffect> effects) {
        new LinkedHashMap<>(idleFiles).forEach((directory, files) -> {
            Place found = new Place(id, directory);
            if (files.id().equals(Optional.of(id)) && !files.isLeaving() && !found.equals(spared)) {
                delete(found, effects);
            }
        });
    }

    private void configure(List<LifeEffect> effects) {
        if (state == State.RUNNING && !isDisplaced() && !isMisnamed()) {
            effects.add(new LifeEffect.Configure(place, wanted.spec()));
        }
    }

    private boolean isDisplaced() {
        return isDropped || !wanted.place().equals(place);
    }

    // ---- opening

    /**
     * Starts the wanted replica. A log is created only after the metadata assigns its directory, so that a log in a
     * lost directory is never mistaken for a new one.
     */
    private void begin(List<LifeEffect> effects) {
        if (wanted == null) {
            return;
        }
        deleteIdle(wanted.spec().id(), wanted.place(), effects);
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
    private void replaceOnceThereIsALeader(List<LifeEffect> effects) {
        replaced = wanted.place();
        if (hasLeader()) {
            delete(wanted.place(), effects);
            return;
        }
        state = State.KEPT_DAMAGED;
        place = wanted.place();
        effects.add(new LifeEffect.Report(
                Level.WARNING,
                "the damaged files are kept while the partition has no leader; if no other replica"
                        + " comes back, stop this broker and run \"lograft log repair\""));
    }

    private boolean hasLeader() {
        return wanted.spec().configuration().leader().isPresent();
    }

    /**
     * Chooses a directory once the replica's old files are gone. A restored topic has the deleted topic's id. If its
     * directory were assigned earlier, a broker that crashed would reopen the old log, with records that the restore
     * has cut off.
     */
    private void chooseOnceNothingIsLeft(List<LifeEffect> effects) {
        Optional<PartitionId> id = Optional.of(wanted.spec().id());
        if (idleFiles.values().stream()
                .anyMatch(files -> files.isLeaving() && files.id().equals(id))) {
            return;
        }
        state = State.CHOOSING;
        place = wanted.place();
        effects.add(new LifeEffect.Choose(place.id()));
    }

    private void chosen(Place chosen) {
        if (state == State.CHOOSING && place.id().equals(chosen.id())) {
            place = chosen;
        }
    }

    private void chooseAgain(List<LifeEffect> effects) {
        if (state == State.CHOOSING) {
            effects.add(new LifeEffect.Choose(place.id()));
        }
    }

    private void open(List<LifeEffect> effects) {
        state = isMisnamed() ? State.MISNAMED : State.OPENING;
        place = wanted.place();
        if (state == State.OPENING) {
            effects.add(new LifeEffect.Open(place, wanted.spec()));
        }
    }

    private void reopenFrom(State waiting, List<LifeEffect> effects) {
        if (state == waiting && isDisplaced()) {
            leave(effects);
        } else if (state == waiting) {
            open(effects);
        }
    }

    private void opened(List<LifeEffect> effects) {
        change(State.OPENING, State.RUNNING);
        if (isTroubled()) {
            effects.add(new LifeEffect.Report(Level.INFO, "this replica can be used again"));
        }
        idleFiles.remove(place.directory());
        lastComplaint = "";
        if (deferredDamage != null) {
            damaged(deferredDamage, effects);
            deferredDamage = null;
        }
        configure(effects);
    }

    private void openFailed(LifeEvent.OpenFailed failed, List<LifeEffect> effects) {
        State from = state == State.RENAMING ? State.RENAMING : State.OPENING;
        switch (failed.obstacle()) {
            case NO_ROOM -> {
                change(from, State.WAITING_FOR_ROOM);
                complain(
                        Level.WARNING,
                        "no disk space for its log, which is created when there is space: " + failed.message(),
                        effects);
                effects.add(new LifeEffect.AwaitRoom(place));
            }
            case UNUSABLE_FILES -> {
                change(from, State.UNUSABLE);
                idleFiles.put(place.directory(), new IdleFiles(Optional.of(place.id()), Condition.UNREADABLE));
                retryLater(effects);
            }
            case FILES_OF_ANOTHER_TOPIC -> leave(effects);
            case FAILED_DIRECTORY -> change(from, State.OFFLINE);
        }
    }

    // ---- renaming

    private boolean isMisnamed() {
        return !wanted.spec().name().equals(name);
    }

    private void rename(TopicPartition to, List<LifeEffect> effects) {
        state = State.RENAMING;
        effects.add(
                new LifeEffect.Rename(place, to, conditionIn(place.directory()).orElse(Condition.RECOVERED)));
    }

    private void renamed() {
        change(State.RENAMING, State.IDLE);
        deleted(place.directory());
        becomeIdle();
        wanted = null;
    }

    // ---- damage

    /**
     * Halts a damaged replica, unless no other live broker has all committed records. After a crash before the loss is
     * reported, the damage is found again.
     */
    private void damaged(LifeEvent.Damaged damage, List<LifeEffect> effects) {
        if (state == State.MOVING) {
            deferredDamage = damage;
        }
        if ((state != State.RUNNING && state != State.UNUSABLE) || !place.id().equals(damage.id())) {
            return;
        }
        if (damage.canBeSpared()) {
            state = State.HALTING;
            complain(Level.ERROR, "this replica is lost and will be refilled: " + damage.message(), effects);
            effects.add(new LifeEffect.Halt(place, damage.message()));
            return;
        }
        String consequence = damage.isPartlyReadable()
                ? "this replica continues without it"
                : "the partition is offline until that is fixed; if it is not back a few seconds later, restart this broker";
        complain(Level.ERROR, damage.message() + "; no other replica could take over, so " + consequence, effects);
    }

    private void halted(long brokerEpoch, List<LifeEffect> effects) {
        change(State.HALTING, State.GIVEN_UP);
        givenUpInEpoch = brokerEpoch;
        effects.add(new LifeEffect.RegisterAgain());
    }

    /**
     * Recreates a lost replica once it is expendable under a new broker epoch. That epoch invalidates the leader's
     * state and ISR proposals for it.
     */
    private void replaceIfForgotten(List<LifeEffect> effects) {
        if (isDisplaced()) {
            leave(effects);
            return;
        }
        PartitionConfiguration now = wanted.spec().configuration();
        if (now.selfBrokerEpoch() > givenUpInEpoch && now.isOwnLife() && now.isExpendable()) {
            effects.add(new LifeEffect.Report(Level.INFO, "recreating the damaged replica from the leader"));
            effects.add(new LifeEffect.DropCopy(place));
            replaced = place;
            leave(effects);
        }
    }

    // ---- removal

    private void leave(List<LifeEffect> effects) {
        state = State.LEAVING;
        effects.add(new LifeEffect.Stop(place));
    }

    private void stopped(List<LifeEffect> effects) {
        change(State.LEAVING, State.IDLE);
        delete(place, effects);
        becomeIdle();
    }

    private void becomeIdle() {
        state = State.IDLE;
        place = null;
        isDropped = false;
        deferredDamage = null;
    }

    /**
     * Deletes files, or sets them aside if they are damaged and being replaced: the leader that should refill them may
     * be dead but not yet fenced.
     */
    private void delete(Place files, List<LifeEffect> effects) {
        idleFiles.put(files.directory(), new IdleFiles(Optional.of(files.id()), Condition.DELETING));
        boolean isKept =
                files.equals(replaced) && wanted != null && wanted.spec().id().equals(files.id());
        effects.add(isKept ? new LifeEffect.SetAside(files) : new LifeEffect.Delete(files));
    }

    private void deleted(DirectoryId directory) {
        idleFiles.remove(directory);
        if (replaced != null && replaced.directory().equals(directory)) {
            replaced = null;
        }
    }

    private void deleteFailed(LifeEvent.DeleteFailed failed, List<LifeEffect> effects) {
        idleFiles.computeIfPresent(failed.directory(), (same, files) -> new IdleFiles(files.id(), Condition.UNDELETED));
        complain(Level.ERROR, "cannot be deleted here, which blocks its name; retrying: " + failed.message(), effects);
        retryLater(effects);
    }

    private void retryLater(List<LifeEffect> effects) {
        if (!isRetrySet) {
            isRetrySet = true;
            effects.add(new LifeEffect.RetryLater());
        }
    }

    private void retry(List<LifeEffect> effects) {
        isRetrySet = false;
        new LinkedHashMap<>(idleFiles).forEach((directory, files) -> {
            if (files.condition() == Condition.UNDELETED) {
                delete(new Place(files.id().orElseThrow(), directory), effects);
            }
        });
        reopenFrom(State.UNUSABLE, effects);
    }

    private void complain(Level level, String text, List<LifeEffect> effects) {
        if (!text.equals(lastComplaint)) {
            lastComplaint = text;
            effects.add(new LifeEffect.Report(level, text));
        }
    }

    private void change(State from, State to) {
        if (state != from) {
            throw new IllegalStateException(place + " is " + state + ", and only " + from + " leads to " + to);
        }
        state = to;
    }

    private Optional<Condition> conditionIn(DirectoryId directory) {
        return Optional.ofNullable(idleFiles.get(directory)).map(IdleFiles::condition);
    }

    // ---- reads

    public State state() {
        return state;
    }

    /** Returns the replica's location, or empty while IDLE. */
    public Optional<Place> place() {
        return Optional.ofNullable(place);
    }

    /** True if the replica runs and is in sync, so that damaged files which were set aside for it can go. */
    public boolean isInSync() {
        if (state != State.RUNNING) {
            return false;
        }
        PartitionConfiguration now = wanted.spec().configuration();
        return now.isOwnLife() && now.member(now.self()).orElseThrow().inSync();
    }

    /** The replica that the metadata want here. */
    public Optional<ReplicaSpec> spec() {
        return Optional.ofNullable(wanted).map(LifeEvent.Wanted::spec);
    }

    /** True if the replica's topic has another name now, and nothing keeps its files from following. */
    boolean awaitsName() {
        boolean isAtRest = state == State.RUNNING
                || state == State.MISNAMED
                || state == State.KEPT_DAMAGED
                || state == State.OFFLINE;
        return isAtRest && isMisnamed();
    }

    boolean knows(LifeEvent.Wanted newest) {
        return newest.equals(wanted);
    }

    /** Returns the replicas that are assigned under this name, or have files under it that are not being deleted. */
    List<PartitionId> residents() {
        return Stream.concat(
                        spec().map(ReplicaSpec::id).stream(),
                        idleFiles.values().stream()
                                .filter(files -> !files.isLeaving())
                                .flatMap(files -> files.id().stream()))
                .toList();
    }

    /** Returns the replicas that still have a location or any files under this name. */
    List<PartitionId> remains() {
        return Stream.concat(
                        place().map(Place::id).stream(),
                        idleFiles.values().stream().flatMap(files -> files.id().stream()))
                .toList();
    }

    /** True where the replica is wanted, and files that need an operator keep it from running. */
    public boolean isTroubled() {
        return wanted != null
                && conditionIn(wanted.directory())
                        .filter(files -> files == Condition.UNREADABLE || files == Condition.UNDELETED)
                        .isPresent();
    }

    /** False where the next start has to check the files in this directory, as they are damaged or not flushed. */
    public boolean allowsCleanStopOf(DirectoryId directory) {
        boolean isUnsound = switch (state) {
            case KEPT_DAMAGED, HALTING, GIVEN_UP, LEAVING -> place.directory().equals(directory);
            case IDLE, CHOOSING, OPENING, WAITING_FOR_ROOM, UNUSABLE, OFFLINE, RUNNING, MOVING, MISNAMED, RENAMING ->
                false;
        };
        IdleFiles files = idleFiles.get(directory);
        return !isUnsound && (files == null || !files.needRecovery());
    }

    /** Returns true if there is no replica and no files, so that this lifecycle can be discarded. */
    public boolean isOver() {
        return state == State.IDLE && idleFiles.isEmpty();
    }
}
