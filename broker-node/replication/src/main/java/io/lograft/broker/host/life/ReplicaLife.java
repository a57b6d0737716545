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
 * The life of this broker's replica of one partition name, through all log directories and all topics of that name. A
 * replica is "displaced" when the metadata drop it, or want another topic id or directory.
 *
 * <pre>
 * state             when                                    then
 * IDLE              wanted, unassigned, its old log gone    CHOOSING
 *                   wanted, no old files in the way         OPENING
 *                   wanted, damaged files, no leader        KEPT_DAMAGED
 * KEPT_DAMAGED      the partition has a leader              LEAVING
 * CHOOSING          the metadata name a directory           IDLE
 * OPENING           the log is open                         RUNNING
 *                   no room | bad files | failed directory  WAITING_FOR_ROOM | UNUSABLE | OFFLINE
 * WAITING_FOR_ROOM  the disk has room                       OPENING
 * UNUSABLE          every few seconds, or new metadata      OPENING
 * RUNNING           a move closes the log                   MOVING
 * MOVING            the outcome is known                    OPENING, or LEAVING if displaced
 * RUNNING, UNUSABLE damaged, and can be spared              HALTING
 * HALTING           the replica refuses all work            GIVEN_UP; the broker registers again
 * GIVEN_UP          in neither set under a later epoch      LEAVING
 * instead of OPENING, if its topic has another name now     MISNAMED
 * MISNAMED, RUNNING a name is reserved for it               RENAMING; also from KEPT_DAMAGED and OFFLINE
 * RENAMING          the files have that name                IDLE; a failure counts as one of OPENING
 * LEAVING           the replica has stopped                 IDLE; its files are deleted, or set aside if damaged
 * </pre>
 *
 * A displaced replica goes to LEAVING as soon as no operation is under way. Files on which no replica runs, such as
 * recovered or damaged logs after a start, are {@link IdleFiles}. Owned by: metadata loop.
 */
public final class ReplicaLife {
    /** A row of the table. */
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
    /** The metadata have dropped the replica at {@link #place}; it does not go on even if they bring it back. */
    private boolean isDropped;

    /** Found while MOVING, and judged once the replica runs again; null for none. */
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

    /** The metadata may have dropped a replica while its files waited for a name, or were getting this one. */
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

    // ---- the beginning

    /** A log is made only where the metadata name it, so that one in a lost directory is never taken for a new one. */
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

    /** Without a leader nothing can refill the replica, and its files may be the last that an operator can rescue. */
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
     * A restored topic has the id of the deleted one. If the metadata named a directory while the old log is still in
     * it, a broker that is killed then would open that log, with the records that the restore has cut off.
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

    // ---- another name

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

    /** A damaged replica is better than none. A process that dies before it reports the loss finds the damage again. */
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

    /** A leader's knowledge of the replica, and its proposals, are bound to the broker epoch and are void with it. */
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

    // ---- the end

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

    /** A leader that is to refill a damaged replica may be dead, and not fenced yet. So those files are set aside. */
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

    /** Empty while IDLE. */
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

    /** The replicas that are wanted here, or whose files wait here for them. */
    List<PartitionId> residents() {
        return Stream.concat(
                        spec().map(ReplicaSpec::id).stream(),
                        idleFiles.values().stream()
                                .filter(files -> !files.isLeaving())
                                .flatMap(files -> files.id().stream()))
                .toList();
    }

    /** The replicas of which anything is left under this name. */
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

    /** True where nothing is left to remember. */
    public boolean isOver() {
        return state == State.IDLE && idleFiles.isEmpty();
    }
}
