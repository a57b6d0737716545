/*
 * The replication of one partition on three brokers, as far as R1 to R5 depend on it. README.md says what is modelled,
 * what is left out and why; check.sh runs the checker. Names in brackets are the Java classes that do the same.
 * election.pml has the elections without the messages, and adds old copies, epoch gaps and reassignments.
 *
 * A winner is a leader that was elected for its report, and has not confirmed an ISR yet.
 *
 * Each step is one atomic step of the real system (a message taken, a command applied), or several between which
 * nothing can come. Sets of brokers are bit masks. A log is a number with three bits per offset,
 * each the identity of a record, 0 for none. Records that were appended separately have different identities, so that
 * equal logs are equal numbers.
 *
 * These simplifications keep the search small, while all states stay reachable. The reasons are arguments, not proofs:
 *
 * - Follow, Following and the truncation are one step. Neither the follower's log nor the answer can change in between.
 * - Messages arrive at once or never. Streams are ordered, and late messages are dropped. A leader can still commit
 *   late.
 * - Crash, registration and unfencing are one step. A dead broker is the same as an idle one that dies just before it
 *   returns.
 * - A replica that is no member (in sync, eligible or doubtful) is never fenced. Fencing would only keep it from
 *   joining.
 * - A broker jumps to the newest metadata. It could have applied the older changes earlier, because no message goes
 *   from a later leader epoch to an earlier one.
 * - A new leader's high watermark is 0, except in the checks marks-*. A follower must reach the epoch's first offset to join
 *   anyway. The check joins-at-high-watermark shows why.
 * - No proposal is made under a past partition epoch. It would be refused, and would only delay commits.
 */

/* ---- bounds and variants, to be set with -D */

#ifndef RECORDS
#define RECORDS 2           /* appended in all, by all leaders together; at most 5 */
#endif
#ifndef LEADER_EPOCHS
#define LEADER_EPOCHS 3     /* the first one included; at most 7 */
#endif
#ifndef MINIMUM
#define MINIMUM 2           /* min.insync.replicas */
#endif
/*
 * CRASHES=n        at most n crashes of processes, and power cuts; as many as there can be where it is not set
 * POWER_CUTS       flush.mode=commit: what is in the log and what is flushed differ, and a power cut loses the difference
 * LOSSES=n         up to n times a broker comes back with its log cut anywhere, and reports that as a loss
 * OS               flush.mode=os: the LOSSES are power cuts, after which a replica reports that a tail may be gone
 * SILENT           the LOSSES go unnoticed, and the controller never stops waiting for a spare report
 * WAIT             with SILENT: it does stop waiting
 * QUORUM           flush.mode=quorum, together with POWER_CUTS: the commit mode changes between QUORUM and COMMIT
 * HAND_OVERS       the controller moves leadership though the leader lives
 * MARKS            followers have a high watermark, too, and begin to lead with it
 * M_...            deliberate mistakes: the checker must find them
 * REACH_...        claims that something interesting never happens: the checker must refute them
 */

#if defined(SILENT) && defined(WAIT)
#define MAY_FORFEIT         /* a leader that was elected for its report may lack committed records */
#endif

/* What a restarted replica reports [LostReplica.Cause]. */
#define WHOLE 0
#define TAIL 1
#define LOST 2
#if defined(OS)
#define CAUSE_OF_LOSS TAIL
#elif defined(SILENT) || defined(M_LOSS_NOT_TOLD)
#define CAUSE_OF_LOSS WHOLE
#else
#define CAUSE_OF_LOSS LOST
#endif
#ifdef M_TAILS_IGNORED
#define CAUSE_OF_POWER_CUT WHOLE
#else
#define CAUSE_OF_POWER_CUT (isQuorum * TAIL)
#endif

#define BROKERS 3
#define NOBODY 3
#define ALL 7

#define BIT(b) (1 << (b))
#define HAS(set, b) (((set) >> (b)) & 1)
#define SIZE(set) (HAS(set, 0) + HAS(set, 1) + HAS(set, 2))
#define FIRST(set) (HAS(set, 0) -> 0 : (HAS(set, 1) -> 1 : 2))
#define LESSER(a, b) ((a) < (b) -> (a) : (b))
#define GREATER(a, b) ((a) > (b) -> (a) : (b))

#define AT(log, offset) (((log) >> (3 * (offset))) & 7)
#define PREFIX(log, end) ((log) & (BIT(3 * (end)) - 1))
#define EPOCH_OF(record) AT(recordEpochs, (record) - 1)

/* ---- the metadata, as the controller has it [PartitionImage, BrokerImage] */

byte leader = 0;
byte leaderEpoch = 1;
byte isr = ALL;
byte eligible = 0;
byte fenced = 0;
/* Who has been proposed to join under the present partition epoch, by its present broker epoch. */
byte joiners = 0;
byte doubtful = 0;          /* the members with a report; a winner is in the ISR too, until it is confirmed */
byte tails = 0;             /* the doubtful replicas that may have lost an unflushed tail */
byte reported[BROKERS] = 0; /* the rank of a doubtful replica's log [ReplicaReport] */
#ifdef QUORUM
bit isQuorum = 1;           /* the commit mode is QUORUM, and otherwise COMMIT */
#else
#define isQuorum false
#endif

#define MEMBERS (isr | eligible | doubtful)
#define HAS_WINNER ((isr & doubtful) != 0)

/* ---- the brokers */

/* What each has heard of the metadata [PartitionLeaderAndIsr]; the last three only for who takes itself for leader. */
byte seenLeader[BROKERS] = 0;
byte seenLeaderEpoch[BROKERS] = 1;
byte seenIsr[BROKERS] = {ALL, 0, 0};
byte knowsRegistration[BROKERS] = {ALL, 0, 0}; /* of which brokers it knows the present broker epoch */
byte knowsPartition = 1;             /* who knows the present partition epoch */

/* Its disk. */
short log[BROKERS] = 0;
byte end[BROKERS] = 0;
#ifdef POWER_CUTS
byte flushed[BROKERS] = 0;
#endif

/* As a follower: who has been told where to truncate, and has done it [FollowerRole, state ACTIVE]. */
byte following = 0;

/* As a leader [LeaderRole, IsrPolicy, FollowerProgress]. */
byte highWatermark[BROKERS] = 0;
byte epochStart[BROKERS] = 0;
byte joining[BROKERS] = 0;  /* whom it has proposed to join under the partition epoch that it knows */
byte known[9] = 0;          /* by leader * 3 + follower: 0 unknown, else the position acknowledged, plus 1 */
#define POSITION_KNOWN(l, f) known[(l) * 3 + (f)]
byte seesCandidates = 0;    /* the leaders that know of a member outside the ISR */
byte seesOwnReport = 0;     /* the leaders that know that they are unconfirmed winners */
byte refused[BROKERS] = 0;  /* the fenced members, whose Follow such a leader refuses */
#ifdef QUORUM
byte knownEnds[9] = 0;      /* like `known`, for the log end */
#define END_KNOWN(l, f) knownEnds[(l) * 3 + (f)]
byte seesQuorum = 1;        /* the leaders that take the commit mode for QUORUM */
byte changing[BROKERS] = 0; /* the set with which it has proposed the other commit mode, under the epoch it knows */
#endif

/* ---- what only an observer knows */

byte appended = 0;          /* number of records ever appended: the identity of the newest */
short recordEpochs = 0;     /* leader epoch of each record, three bits each */
short committed = 0;        /* the log below the greatest high watermark that any leader has had */
byte committedEnd = 0;
bit isLed = 1;              /* somebody has begun to lead the newest leader epoch */

#ifdef CRASHES
byte crashes = 0;
#define MAY_CRASH (crashes < CRASHES)
#define COUNT_CRASH crashes++;
#else
#define MAY_CRASH true
#define COUNT_CRASH
#endif
#ifdef LOSSES
byte losses = 0;
#define LOST_DISKS losses
#else
#define LOST_DISKS 0
#endif
#ifdef M_LEAVERS_NOT_COUNTED
byte leaving[BROKERS] = 0;
#endif
#ifdef M_LEADER_EPOCH_REUSED
byte lastLeader = 0;
#endif

/* ---- scratch, meaningless between steps. Breadth-first search bears no hidden variables: there it is cleared. */

#ifdef BREADTH_FIRST
#define SCRATCH byte
#else
#define SCRATCH hidden byte
#endif
SCRATCH live;
SCRATCH oldLeader;
SCRATCH oldIsr;
SCRATCH oldEligible;
SCRATCH oldEpoch;
SCRATCH oldDoubtful;
SCRATCH target;
SCRATCH mine;
SCRATCH theirs;
SCRATCH other;
SCRATCH place;
SCRATCH age;
SCRATCH isAgreed;

inline clearScratch() {
#ifdef BREADTH_FIRST
    live = 0;
    oldLeader = 0;
    oldIsr = 0;
    oldEligible = 0;
    oldEpoch = 0;
    oldDoubtful = 0;
    target = 0;
    mine = 0;
    theirs = 0;
    other = 0;
    place = 0;
    age = 0;
    isAgreed = 0
#else
    skip /* a step may not end with a loop */
#endif
}

#define IS_LEADING(b) (seenLeader[b] == (b))
/* The leader that b follows is there, and in the same epoch. */
#define LEADER_ANSWERS(b) (seenLeader[b] != NOBODY && seenLeader[b] != (b) && IS_LEADING(seenLeader[b]) \
    && seenLeaderEpoch[seenLeader[b]] == seenLeaderEpoch[b])

#if defined(POWER_CUTS) && !defined(M_ACKNOWLEDGE_BEFORE_FLUSH)
#define POSITION(b) flushed[b]
#else
#define POSITION(b) end[b]
#endif

/* Whose positions the high watermark must not pass. Who is proposed out is in the confirmed set still. */
#ifdef M_LEAVERS_NOT_COUNTED
#define COUNTED(l) ((seenIsr[l] | joining[l]) & ~leaving[l])
#elif defined(M_JOINERS_NOT_COUNTED)
#define COUNTED(l) seenIsr[l]
#else
#define COUNTED(l) (seenIsr[l] | joining[l])
#endif

/*
 * States that can no longer differ in what they lead to are made equal. A broker that follows who does not lead that
 * epoch any more, or never will, follows nobody. Who leads an old epoch lets nobody in and hears of nobody anew.
 */
inline forsake(b) {
    if
    ::  seenLeader[b] != NOBODY && seenLeader[b] != b && (seenLeaderEpoch[b] < leaderEpoch || leader == NOBODY) &&
        !LEADER_ANSWERS(b) ->
        seenLeader[b] = NOBODY;
        seenLeaderEpoch[b] = 0;
        following = following & ~BIT(b)
    :: else
    fi
}

inline forsakeAll() {
    forsake(0);
    forsake(1);
    forsake(2)
}

inline outdate(l) {
    epochStart[l] = 0;
    if
    :: IS_LEADING(l) ->
#ifdef QUORUM
        /* A leader that knows a new registration also knows that the broker has left the set, and skips no fsync. */
        END_KNOWN(l, 0) = (seenIsr[l] == ALL -> END_KNOWN(l, 0) : 0);
        END_KNOWN(l, 1) = (seenIsr[l] == ALL -> END_KNOWN(l, 1) : 0);
        END_KNOWN(l, 2) = (seenIsr[l] == ALL -> END_KNOWN(l, 2) : 0);
#endif
        POSITION_KNOWN(l, 0) = (HAS(COUNTED(l), 0) -> POSITION_KNOWN(l, 0) : 0);
        POSITION_KNOWN(l, 1) = (HAS(COUNTED(l), 1) -> POSITION_KNOWN(l, 1) : 0);
        POSITION_KNOWN(l, 2) = (HAS(COUNTED(l), 2) -> POSITION_KNOWN(l, 2) : 0)
    :: else
    fi
}

/* ---- invariants */

#define HOLDS_COMMITTED(b) (PREFIX(log[b], committedEnd) == committed)

#define HOLDERS (HOLDS_COMMITTED(0) | (HOLDS_COMMITTED(1) << 1) | (HOLDS_COMMITTED(2) << 2))

/* R3, and more: a replica that may lead without a comparison has all that any leader ever took for committed. */
inline checkMembers() {
#ifdef MAY_FORFEIT
    assert((MEMBERS & ~doubtful & ~HOLDERS) == 0);
    assert((MEMBERS & HOLDERS) != 0);
#else
    assert(((isr | eligible) & ~HOLDERS) == 0);
#endif
    /* Any two replicas that have kept their disks get a leader. */
    assert(!isQuorum || SIZE(MEMBERS) + LOST_DISKS >= BROKERS)
}

#ifdef MAY_FORFEIT
#define IS_EXCUSED(l) HAS(seesOwnReport, l)
#else
#define IS_EXCUSED(l) false
#endif

/* R2 for the log of b, which has grown. */
inline checkLog(b) {
    other = 0;
    do
    :: other < BROKERS ->
        place = 0;
        do
        :: place < end[b] && place < end[other] ->
            if
            :: EPOCH_OF(AT(log[b], place)) == EPOCH_OF(AT(log[other], place)) ->
                assert(PREFIX(log[b], place + 1) == PREFIX(log[other], place + 1))
            :: else
            fi;
            place++
        :: else -> break
        od;
        other++
    :: else -> break
    od;
    clearScratch()
}

/* R1 and R5 at the start of a leadership. It is the newest, so all that is committed was so in earlier epochs. */
inline checkStart(b) {
    assert(b == 0 || !IS_LEADING(0) || seenLeaderEpoch[0] != leaderEpoch);
    assert(b == 1 || !IS_LEADING(1) || seenLeaderEpoch[1] != leaderEpoch);
    assert(b == 2 || !IS_LEADING(2) || seenLeaderEpoch[2] != leaderEpoch);
#ifndef M_LEADER_EPOCH_REUSED
    assert(!isLed);
#endif
    isLed = 1;
    assert(HOLDS_COMMITTED(b) || IS_EXCUSED(b));
    assert(highWatermark[b] <= committedEnd)
}

/*
 * R5 at a commit by b, which may be deposed: those who lead later epochs by now have the record, too. Of what leaders of
 * later epochs still have committed they may lack some.
 */
#define HAS_COMMITTED_BY(l, b) (IS_EXCUSED(l) || PREFIX(log[l], highWatermark[b]) == PREFIX(committed, highWatermark[b]))
inline checkLaterLeaders(b) {
    assert(!IS_LEADING(0) || seenLeaderEpoch[0] <= seenLeaderEpoch[b] || HAS_COMMITTED_BY(0, b));
    assert(!IS_LEADING(1) || seenLeaderEpoch[1] <= seenLeaderEpoch[b] || HAS_COMMITTED_BY(1, b));
    assert(!IS_LEADING(2) || seenLeaderEpoch[2] <= seenLeaderEpoch[b] || HAS_COMMITTED_BY(2, b))
}

/* ---- the controller's decisions [PartitionChangeBuilder, LeaderAndIsrSelector] */

inline beginDraft() {
    oldLeader = leader;
    oldEpoch = leaderEpoch;
    oldIsr = isr;
    oldEligible = eligible;
    oldDoubtful = doubtful
}

inline keepDoubtful(kept) {
    doubtful = doubtful & (kept);
    tails = tails & doubtful;
    reported[0] = (HAS(doubtful, 0) -> reported[0] : 0);
    reported[1] = (HAS(doubtful, 1) -> reported[1] : 0);
    reported[2] = (HAS(doubtful, 2) -> reported[2] : 0)
}

/* A replica that leaves the ISR stays a member. */
inline changeIsr(next) {
    eligible = (eligible | isr) & ~(next) & ~doubtful;
    isr = next
}

/* The former members are no longer needed [PartitionChangeBuilder.acceptProposal]. */
inline confirm(members) {
    isr = members;
    eligible = 0;
    keepDoubtful(0)
}

#ifdef M_CONFIRMS_BELOW_MINIMUM
#define CONFIRMS(set) true
#else
#define CONFIRMS(set) (isQuorum -> (set) == ALL : SIZE(set) >= MINIMUM)
#endif

/* The comparison of logs [LogElection]. */
#ifdef M_FIRST_DOUBTFUL_LEADS
#define SUFFICE(set) ((set) != 0)
#else
#define SUFFICE(set) (((set) & ~tails) != 0 || (isQuorum && SIZE(set) >= 2))
#endif
#define HAS_SPARE(set) (SUFFICE((set) & ~1) && SUFFICE((set) & ~2) && SUFFICE((set) & ~4))
#define LIVE_REPORTS (doubtful & ~fenced)
#define RANK(b) (end[b] == 0 -> 0 : EPOCH_OF(AT(log[b], end[b] - 1)) * 8 + end[b])
#define OUTRANKS(b, other, set) (!HAS(set, other) || reported[b] >= reported[other])
#define IS_LONGEST(b, set) (HAS(set, b) && OUTRANKS(b, 0, set) && OUTRANKS(b, 1, set) && OUTRANKS(b, 2, set))
#define LONGEST(set) (IS_LONGEST(0, set) -> 1 : (IS_LONGEST(1, set) -> 2 : 4))

inline startLeader(b) {
    assert(HAS(isr, b));
#ifdef M_LEADER_EPOCH_REUSED
    leaderEpoch = (lastLeader == b -> leaderEpoch : leaderEpoch + 1);
    lastLeader = b;
#else
    leaderEpoch++;
#endif
    leader = b;
    isLed = 0;
    outdate(0);
    outdate(1);
    outdate(2);
    forsakeAll()
}

inline electAlone() {
#ifdef REACH_ELIGIBLE_LEADER
    assert(committedEnd == 0 || (live & eligible) == 0);
#endif
#ifdef REACH_DOUBTFUL_LEADER
    assert((live & doubtful) == 0 || (LIVE_REPORTS & ~HOLDERS) == 0);
#endif
    live = FIRST(live);
    changeIsr(BIT(live));
    startLeader(live)
}

#ifdef M_NO_TAKE_OVER
#define MAY_LOSE_TO_OTHERS false
#else
#define MAY_LOSE_TO_OTHERS HAS_WINNER
#endif

/* The partition has no leader if all members have lost power with flush.mode=os: unclean elections are left out. */
inline settle() {
    live = isr & ~fenced;
    if
    :: live != 0 && MAY_LOSE_TO_OTHERS && (eligible & ~fenced) != 0 ->
        live = eligible & ~fenced;
        electAlone()
    :: live != 0 && MAY_LOSE_TO_OTHERS && (eligible & ~fenced) == 0 && !IS_LONGEST(FIRST(isr), LIVE_REPORTS) ->
        live = LONGEST(LIVE_REPORTS);
        electAlone()
    :: live == 0 ->
        live = eligible & ~fenced;
        if
        :: live == 0 && SUFFICE(LIVE_REPORTS) && (HAS_SPARE(LIVE_REPORTS) || LIVE_REPORTS == MEMBERS) ->
            live = LONGEST(LIVE_REPORTS)
        :: else
        fi;
#ifdef M_LEADER_OUTSIDE_BOTH_SETS
        live = (live != 0 -> live : ALL & ~fenced);
#endif
        if
        :: live != 0 -> electAlone()
        :: else ->
            leader = NOBODY;
            forsakeAll()
        fi
    :: else ->
        changeIsr(live);
#ifdef M_SMALLER_ISR_NOT_CONFIRMED
        if
        :: isQuorum && SIZE(isr) == 2 ->
            confirm(isr);
            isQuorum = false
        :: else
        fi;
#endif
        if
        :: leader != NOBODY && HAS(live, leader)
        :: else -> startLeader(FIRST(live))
        fi
    fi;
    /* A winner's report goes when no other member is left to compare it with. */
    if
    :: MEMBERS == isr -> keepDoubtful(0)
    :: else
    fi
}

/* A fresh partition epoch: nobody knows it yet, and what was proposed before is refused. */
inline nextPartitionEpoch() {
    knowsPartition = 0;
#ifdef M_PARTITION_EPOCH_NOT_CHECKED
    joiners = (leaderEpoch == oldEpoch && leader != NOBODY -> joiners : 0)
#else
    joiners = 0
#endif
}

inline endSilently() {
    if
    :: leader == oldLeader && leaderEpoch == oldEpoch && isr == oldIsr && eligible == oldEligible &&
        doubtful == oldDoubtful
    :: else -> nextPartitionEpoch()
    fi
}

inline endDraft() {
    endSilently();
    fenced = fenced & MEMBERS; /* any other replica may as well be unfenced at once */
    checkMembers()
}

/* Within the bounds, whatever follows: without b no leadership need begin, or there may be one more. */
#define MAY_DO_WITHOUT(b) (leader != (b) || leaderEpoch < LEADER_EPOCHS)
#define MAY_LET_IN ((leader != NOBODY && !HAS_WINNER) || leaderEpoch < LEADER_EPOCHS)

/* ---- what a broker does when it hears of the metadata [PartitionReplica, LeaderRole, FollowerRole] */

inline forgetFollowers(b) {
#ifdef QUORUM
    END_KNOWN(b, 0) = 0;
    END_KNOWN(b, 1) = 0;
    END_KNOWN(b, 2) = 0;
#endif
    known[(b) * 3] = 0;
    known[(b) * 3 + 1] = 0;
    known[(b) * 3 + 2] = 0
}

inline endRoles(b) {
#ifndef M_POSITIONS_KEPT
    forgetFollowers(b);
#endif
    joining[b] = 0;
#ifdef QUORUM
    changing[b] = 0;
    seesQuorum = seesQuorum & ~BIT(b);
#endif
    seesCandidates = seesCandidates & ~BIT(b);
    seesOwnReport = seesOwnReport & ~BIT(b);
    refused[b] = 0;
    epochStart[b] = 0;
    seenIsr[b] = 0;
    knowsRegistration[b] = 0;
    knowsPartition = knowsPartition & ~BIT(b);
    following = following & ~BIT(b);
#ifndef MARKS
    highWatermark[b] = 0;
#endif
#ifdef M_LEAVERS_NOT_COUNTED
    leaving[b] = 0
#endif
}

inline forgetIfRegisteredAnew(b, f) {
#ifdef QUORUM
    END_KNOWN(b, f) = (HAS(knowsRegistration[b], f) -> END_KNOWN(b, f) : 0);
#endif
    POSITION_KNOWN(b, f) = (HAS(knowsRegistration[b], f) -> POSITION_KNOWN(b, f) : 0)
}

#ifdef M_FENCED_MEMBER_FOLLOWS
#define TO_REFUSE 0
#else
#define TO_REFUSE (HAS_WINNER -> fenced & MEMBERS : 0)
#endif

inline learn(b) {
    if
    :: seenLeaderEpoch[b] != leaderEpoch || seenLeader[b] != leader ->
        endRoles(b);
        seenLeader[b] = leader;
        seenLeaderEpoch[b] = (leader == NOBODY -> 0 : leaderEpoch);
        forsakeAll();
        if
        :: leader == b ->
            epochStart[b] = end[b];
            seesOwnReport = seesOwnReport | (HAS_WINNER << b);
            checkStart(b);
#ifdef REACH_LEADER_AFTER_COMMIT
            assert(committedEnd == 0);
#endif
        :: else
        fi
    :: else ->
        if
        :: !HAS(knowsPartition, b) ->
            joining[b] = 0;
#ifdef QUORUM
            changing[b] = 0;
#endif
#ifdef M_LEAVERS_NOT_COUNTED
            leaving[b] = 0;
#endif
        :: else
        fi;
#ifndef M_POSITION_OUTLIVES_REGISTRATION
        forgetIfRegisteredAnew(b, 0);
        forgetIfRegisteredAnew(b, 1);
        forgetIfRegisteredAnew(b, 2)
#endif
    fi;
    if
    :: leader == b ->
        seenIsr[b] = isr;
#ifdef QUORUM
        seesQuorum = seesQuorum & ~BIT(b) | (isQuorum << b);
#endif
#ifndef M_COMMITS_BEFORE_CONFIRMATION
        seesCandidates = seesCandidates & ~BIT(b) | ((MEMBERS != isr) << b);
#endif
        seesOwnReport = seesOwnReport & ~BIT(b) | (HAS_WINNER << b);
        refused[b] = TO_REFUSE;
        knowsRegistration[b] = ALL;
        knowsPartition = knowsPartition | BIT(b)
    :: else
    fi
}

#define HAS_NEWS(b) (seenLeader[b] != leader || (leader != NOBODY && seenLeaderEpoch[b] != leaderEpoch) \
    || (leader == (b) && (!HAS(knowsPartition, b) || knowsRegistration[b] != ALL || refused[b] != TO_REFUSE)))

/* ---- Follow and Following [EpochHistory] */

#ifdef M_UNKNOWN_BROKER_EPOCH_FOLLOWS
#define KNOWS_BROKER_EPOCH(l, f) true
#else
#define KNOWS_BROKER_EPOCH(l, f) HAS(knowsRegistration[l], f)
#endif

/* Sets `target`: the lesser end of the greatest epoch that both logs have, 0 where there is none. */
inline agree(f, l) {
    target = 0;
    isAgreed = 0;
    age = leaderEpoch;
    do
    :: age > 0 && !isAgreed ->
        mine = 0;
        theirs = 0;
        place = 0;
        do
        :: place < RECORDS ->
            mine = (place < end[l] && EPOCH_OF(AT(log[l], place)) == age -> place + 1 : mine);
            theirs = (place < end[f] && EPOCH_OF(AT(log[f], place)) == age -> place + 1 : theirs);
            place++
        :: else -> break
        od;
        if
        :: mine > 0 && theirs > 0 ->
            target = LESSER(mine, theirs);
            isAgreed = 1
        :: else
        fi;
        age--
    :: else -> break
    od
}

inline checkTruncation(f) {
    /* The replica would stop here, and loudly, rather than go below its own high watermark. */
    assert(target >= highWatermark[f]);
#ifdef REACH_TRUNCATION
    assert(target == end[f] || committedEnd == 0);
#endif
}

inline truncate(f) {
    log[f] = PREFIX(log[f], target);
    end[f] = target;
#ifdef POWER_CUTS
    flushed[f] = LESSER(flushed[f], target);
#endif
}

/* Its acknowledgement arrives at once. That it may come later, or never, is in what the leader then leaves undone. */
inline acknowledge(f) {
    if
    :: LEADER_ANSWERS(f) && HAS(following, f) ->
#ifdef QUORUM
        END_KNOWN(seenLeader[f], f) = end[f] + 1;
#endif
        POSITION_KNOWN(seenLeader[f], f) = POSITION(f) + 1
    :: else
    fi
}

/* ---- the in-sync set, as its leader wants it [IsrPolicy] */

#ifdef M_JOINS_AT_HIGH_WATERMARK
#define NEEDED(l) highWatermark[l]
#else
#define NEEDED(l) GREATER(highWatermark[l], epochStart[l])
#endif

#ifdef M_BROKER_EPOCH_NOT_CHECKED
#define IS_KNOWN(l, f) true
#else
#define IS_KNOWN(l, f) HAS(knowsRegistration[l], f)
#endif

/* A proposal under a partition epoch or broker epoch that has passed would be refused; it is not made. */
#define MAY_JOIN(l, f) (IS_LEADING(l) && (l) != (f) && HAS(knowsPartition, l) && IS_KNOWN(l, f) \
    && !HAS(seenIsr[l], f) && POSITION_KNOWN(l, f) > NEEDED(l) && !HAS(joiners & joining[l], f))

inline join(l, f) {
    joining[l] = joining[l] | BIT(f);
    joiners = joiners | BIT(f);
    printf("broker %d, leader of epoch %d, proposes that %d joins\n", l, seenLeaderEpoch[l], f)
}

#define IS_LARGE_ENOUGH(l) (SIZE(seenIsr[l]) >= MINIMUM)

#define HAS_POSITION(l, f, offset) ((f) == (l) || !HAS(COUNTED(l), f) || POSITION_KNOWN(l, f) > (offset))

#define ALL_HAVE_NEXT(l) (IS_LEADING(l) && IS_LARGE_ENOUGH(l) && POSITION(l) > highWatermark[l] \
    && HAS_POSITION(l, 0, highWatermark[l] + 1) && HAS_POSITION(l, 1, highWatermark[l] + 1) \
    && HAS_POSITION(l, 2, highWatermark[l] + 1))

#ifdef QUORUM
/* The commit mode QUORUM [IsrPolicy.maySkipOneFlush, FollowerTracker.quorumPosition]. */
#ifdef M_SKIPS_WHILE_PROPOSING
#define MAY_SKIP(l) (HAS(seesQuorum, l) && seenIsr[l] == ALL)
#else
#define MAY_SKIP(l) (HAS(seesQuorum, l) && seenIsr[l] == ALL && changing[l] == 0)
#endif
#define HAS_FLUSHED(l, f, offset) ((f) == (l) -> flushed[l] >= (offset) : POSITION_KNOWN(l, f) > (offset))
#define HAS_NEXT(l, f) ((f) == (l) -> end[l] > highWatermark[l] : END_KNOWN(l, f) > highWatermark[l] + 1)
#define FLUSHED_BY(l, offset) (HAS_FLUSHED(l, 0, offset) | (HAS_FLUSHED(l, 1, offset) << 1) | (HAS_FLUSHED(l, 2, offset) << 2))
#define QUORUM_HAS_NEXT(l) (IS_LEADING(l) && MAY_SKIP(l) && HAS_NEXT(l, 0) && HAS_NEXT(l, 1) && HAS_NEXT(l, 2) \
    && HAS_FLUSHED(l, 0, highWatermark[l] + 1) + HAS_FLUSHED(l, 1, highWatermark[l] + 1) \
    + HAS_FLUSHED(l, 2, highWatermark[l] + 1) >= 2)
#define MAY_COMMIT(l) (!HAS(seesCandidates, l) && (ALL_HAVE_NEXT(l) || QUORUM_HAS_NEXT(l)))

/* The other commit mode is proposed with a set whose members have flushed all that may be committed [IsrPolicy]. */
#ifdef M_CONFIRMS_BEFORE_FLUSH
#define IS_FLUSHED_IN(l, set) true
#else
#define IS_FLUSHED_IN(l, set) (((set) & ~FLUSHED_BY(l, NEEDED(l))) == 0)
#endif
#define MAY_CHANGE_MODE(l, set) (IS_LEADING(l) && HAS(knowsPartition, l) && changing[l] == 0 && HAS(set, l) \
    && ((set) & ~(seenIsr[l] | joining[l])) == 0 && (HAS(seesQuorum, l) || (set) == ALL) && IS_FLUSHED_IN(l, set))
#define CHANGE_MODE(set) :: d_step { \
    MAY_CHANGE_MODE(_pid, set) -> \
    changing[_pid] = set; \
    printf("broker %d proposes the other commit mode with the set %d\n", _pid, set) }
#else
#define MAY_COMMIT(l) (!HAS(seesCandidates, l) && ALL_HAVE_NEXT(l))
#endif

/* The high watermark moves by one; what waits for it is acknowledged, and consumers see it. */
inline commit(l) {
    if
    :: highWatermark[l] == committedEnd ->
        committed = committed | (AT(log[l], committedEnd) << (3 * committedEnd));
        committedEnd++
    :: else
    fi;
    highWatermark[l]++;
    printf("broker %d, leader of epoch %d, commits record %d at offset %d\n", l, seenLeaderEpoch[l],
        AT(log[l], highWatermark[l] - 1), highWatermark[l] - 1);
    assert(PREFIX(log[l], highWatermark[l]) == PREFIX(committed, highWatermark[l])); /* R4, and R5 for this leader */
    checkMembers();
    checkLaterLeaders(l);
#ifdef REACH_COMMIT
    assert(committedEnd < RECORDS);
#endif
#ifdef REACH_COMMIT_BY_DEPOSED
    assert(seenLeaderEpoch[l] == leaderEpoch);
#endif
#ifdef REACH_COMMIT_IN_LAST_EPOCH
    assert(EPOCH_OF(AT(log[l], highWatermark[l] - 1)) < LEADER_EPOCHS);
#endif
}

/* ---- crashes */

/*
 * A process dies, and a new one registers, by which its former self is fenced and leaves what others know; it is let in,
 * says what it has lost, and begins with the metadata of that moment [BrokerRegistrationHandler, BrokerFencingHandler.unfence]. All in
 * one step: a broker that is down for a while is one that does nothing for a while, and then dies.
 */
#define MAY_RESTART(b) (MAY_DO_WITHOUT(b) && MAY_LET_IN)

inline forgetRegistration(l, b) {
    knowsRegistration[l] = (seenLeaderEpoch[l] == leaderEpoch -> knowsRegistration[l] & ~BIT(b) : knowsRegistration[l])
}

inline restart(b, newEnd, cause) {
    endRoles(b);
    forgetFollowers(b);
    seenLeader[b] = NOBODY;
    seenLeaderEpoch[b] = 0;
    log[b] = PREFIX(log[b], newEnd);
    end[b] = newEnd;
#ifdef MARKS
    highWatermark[b] = LESSER(highWatermark[b], newEnd);
#endif
#ifdef POWER_CUTS
    flushed[b] = newEnd; /* the recovery of the log flushes what is there */
#endif
    /* The streams of its followers break. */
    following = (seenLeader[0] == b -> following & ~BIT(0) : following);
    following = (seenLeader[1] == b -> following & ~BIT(1) : following);
    following = (seenLeader[2] == b -> following & ~BIT(2) : following);

    beginDraft();
    fenced = fenced | BIT(b);
    settle();
    endSilently();
    forgetRegistration(0, b);
    forgetRegistration(1, b);
    forgetRegistration(2, b);
#ifndef M_BROKER_EPOCH_NOT_CHECKED
    joiners = joiners & ~BIT(b);
#endif

    beginDraft();
    fenced = fenced & ~BIT(b);
    if
    :: HAS(MEMBERS, b) ->
        isr = isr & ~BIT(b);
        eligible = eligible & ~BIT(b);
        if
        :: cause == LOST -> keepDoubtful(~BIT(b))
        :: else ->
            doubtful = doubtful | BIT(b);
            tails = tails | ((cause == TAIL) << b);
            reported[b] = RANK(b)
        fi
    :: else
    fi;
    settle();
    endDraft();
    learn(b);
    printf("broker %d restarts: log end %d, leader %d in epoch %d, in-sync set %d, eligible %d, doubtful %d\n", b, end[b],
        leader, leaderEpoch, isr, eligible, doubtful);
    clearScratch()
}

/* ---- the three brokers */

active [BROKERS] proctype Broker() {
endless:
    do

    /* As a leader. */
    :: d_step {
        IS_LEADING(_pid) && !HAS(seesOwnReport, _pid) && appended < RECORDS ->
        appended++;
        recordEpochs = recordEpochs | (seenLeaderEpoch[_pid] << (3 * (appended - 1)));
        log[_pid] = log[_pid] | (appended << (3 * end[_pid]));
        end[_pid]++;
        printf("broker %d, leader of epoch %d, appends record %d at offset %d\n", _pid, seenLeaderEpoch[_pid],
            appended, end[_pid] - 1);
        checkLog(_pid)
    }
    :: d_step { MAY_COMMIT(_pid) -> commit(_pid) }
    :: d_step { MAY_JOIN(_pid, 0) -> join(_pid, 0) }
    :: d_step { MAY_JOIN(_pid, 1) -> join(_pid, 1) }
    :: d_step { MAY_JOIN(_pid, 2) -> join(_pid, 2) }
#ifdef QUORUM
    CHANGE_MODE(3)
    CHANGE_MODE(5)
    CHANGE_MODE(6)
    CHANGE_MODE(7)
#endif
#ifdef M_LEAVERS_NOT_COUNTED
    :: d_step {
        IS_LEADING(_pid) && HAS(knowsPartition, _pid) && leaving[_pid] == 0 && seenIsr[_pid] == ALL ->
        leaving[_pid] = BIT((_pid + 1) % 3);
        printf("broker %d, leader of epoch %d, proposes that %d leaves\n", _pid, seenLeaderEpoch[_pid], (_pid + 1) % 3)
    }
#endif

    /* As a follower. The leader takes the Follow and the follower truncates, in one step. */
    :: d_step {
        LEADER_ANSWERS(_pid) && KNOWS_BROKER_EPOCH(seenLeader[_pid], _pid) && !HAS(following, _pid) &&
        !HAS(refused[seenLeader[_pid]], _pid) ->
        agree(_pid, seenLeader[_pid]);
#ifdef M_TRUNCATE_TO_HIGH_WATERMARK
        target = highWatermark[_pid];
#elif defined(M_TRUNCATION_SKIPPED)
        target = LESSER(end[_pid], end[seenLeader[_pid]]);
#else
        checkTruncation(_pid);
#endif
        printf("broker %d follows %d in epoch %d, truncates from %d to %d\n", _pid, seenLeader[_pid],
            seenLeaderEpoch[_pid], end[_pid], target);
        truncate(_pid);
        following = following | BIT(_pid);
        acknowledge(_pid);
        checkMembers();
        clearScratch()
    }
    /* A batch that the leader pushed arrives. */
    :: d_step {
        LEADER_ANSWERS(_pid) && HAS(following, _pid) && end[_pid] < end[seenLeader[_pid]] ->
        log[_pid] = log[_pid] | (AT(log[seenLeader[_pid]], end[_pid]) << (3 * end[_pid]));
        end[_pid]++;
        acknowledge(_pid);
        printf("broker %d gets record %d at offset %d\n", _pid, AT(log[_pid], end[_pid] - 1), end[_pid] - 1);
        checkLog(_pid)
    }
#ifdef MARKS
    /* It hears of the high watermark. */
    :: d_step {
        LEADER_ANSWERS(_pid) && HAS(following, _pid) &&
        highWatermark[_pid] < LESSER(end[_pid], highWatermark[seenLeader[_pid]]) ->
        highWatermark[_pid] = LESSER(end[_pid], highWatermark[seenLeader[_pid]]);
        printf("broker %d hears of the high watermark %d\n", _pid, highWatermark[_pid]);
        assert(PREFIX(log[_pid], highWatermark[_pid]) == PREFIX(committed, highWatermark[_pid])) /* R3, R4 */
    }
#endif

    /* In either role. */
#ifdef POWER_CUTS
    :: d_step {
        flushed[_pid] < end[_pid] ->
        flushed[_pid] = end[_pid];
        acknowledge(_pid);
        printf("broker %d has flushed up to %d\n", _pid, flushed[_pid])
    }
#endif
    :: d_step {
        HAS_NEWS(_pid) ->
        learn(_pid);
        printf("broker %d learns: leader %d in epoch %d, in-sync set %d\n", _pid, leader, leaderEpoch, isr)
    }

    /* Its process dies, with or without its machine. */
    :: d_step {
        MAY_CRASH && MAY_RESTART(_pid) ->
        COUNT_CRASH
        printf("broker %d crashes\n", _pid);
        restart(_pid, end[_pid], WHOLE)
    }
#ifdef MARKS
    :: d_step {
        MAY_CRASH && MAY_RESTART(_pid) && highWatermark[_pid] > 0 ->
        COUNT_CRASH
        printf("broker %d crashes, its high watermark was not recorded\n", _pid);
        highWatermark[_pid] = 0;
        restart(_pid, end[_pid], WHOLE)
    }
#endif
#ifdef POWER_CUTS
    :: d_step {
        MAY_CRASH && MAY_RESTART(_pid) && (flushed[_pid] < end[_pid] || isQuorum) ->
        COUNT_CRASH
        printf("broker %d loses power, and all that was not flushed\n", _pid);
        restart(_pid, flushed[_pid], CAUSE_OF_POWER_CUT)
    }
    :: d_step {
        MAY_CRASH && MAY_RESTART(_pid) && flushed[_pid] + 1 < end[_pid] ->
        COUNT_CRASH
        printf("broker %d loses power, and some that was not flushed\n", _pid);
        restart(_pid, flushed[_pid] + 1, CAUSE_OF_POWER_CUT)
    }
#endif
#ifdef LOSSES
    :: d_step {
        losses < LOSSES && MAY_RESTART(_pid) ->
        losses++;
        printf("broker %d cannot vouch for its log, which is whole by chance\n", _pid);
        restart(_pid, end[_pid], CAUSE_OF_LOSS)
    }
    :: d_step {
        losses < LOSSES && MAY_RESTART(_pid) && end[_pid] > 0 ->
        losses++;
        printf("broker %d loses its log\n", _pid);
        restart(_pid, 0, CAUSE_OF_LOSS)
    }
    :: d_step {
        losses < LOSSES && MAY_RESTART(_pid) && end[_pid] > 1 ->
        losses++;
        printf("broker %d loses its log but for the first record\n", _pid);
        restart(_pid, 1, CAUSE_OF_LOSS)
    }
#endif
    /* A process that was fenced resumes its session: the same command, without losses. */
    :: d_step {
        HAS(fenced, _pid) && MAY_LET_IN ->
        beginDraft();
        fenced = fenced & ~BIT(_pid);
        settle();
        endDraft();
        printf("broker %d is let in again: leader %d in epoch %d, in-sync set %d, eligible %d\n", _pid, leader,
            leaderEpoch, isr, eligible);
        clearScratch()
    }
    od
}

/* ---- the controller's own initiative, and the arrival of proposals */

inline fence(set) {
    beginDraft();
    fenced = fenced | (set);
    settle();
    endDraft();
    printf("the controller fences %d: leader %d in epoch %d, in-sync set %d, eligible %d\n", set, leader, leaderEpoch,
        isr, eligible);
    clearScratch()
}

/*
 * A proposal arrives: of the leader, computed from the present partition epoch, with new members that are unfenced and
 * have the broker epoch that it names [AlterIsrHandler]. Which of the members are in it is the leader's free choice, as time
 * decides who lags. To withdraw what it proposed it proposes the present set. Accepted, it gets a fresh partition epoch
 * even where nothing changes.
 */
#ifdef M_PARTITION_EPOCH_NOT_CHECKED
#define MAY_ARRIVE(set) ((set) & ~(seenIsr[leader] | joiners)) == 0
#else
#define MAY_ARRIVE(set) HAS(knowsPartition, leader) && ((set) & ~(isr | joiners)) == 0
#endif
/* After the fault no winner is confirmed, because that may lose records. It is the price of not waiting any longer. */
#ifdef MAY_FORFEIT
#define MAY_BE_CONFIRMED(set) (losses == 0 || !HAS_WINNER || SIZE(set) < MINIMUM)
#else
#define MAY_BE_CONFIRMED(set) true
#endif
#define MAY_ACCEPT(set) (leader != NOBODY && MAY_BE_CONFIRMED(set) && HAS(set, leader) && IS_LEADING(leader) && \
    seenLeaderEpoch[leader] == leaderEpoch && MAY_ARRIVE(set) && ((set) & ~isr & fenced) == 0 && \
    ((set) != isr || joining[leader] != 0 || (MEMBERS != isr && CONFIRMS(set))))

/* The ISR of a winner grows only by a confirmation. */
inline acceptProposal(members) {
    if
    :: CONFIRMS(members) -> confirm(members)
    :: !CONFIRMS(members) && !HAS_WINNER ->
        keepDoubtful(~members);
        changeIsr(members)
    :: else
    fi
}

#define ACCEPT(set) :: d_step { \
    MAY_ACCEPT(set) -> \
    beginDraft(); \
    acceptProposal(set); \
    settle(); \
    nextPartitionEpoch(); \
    checkMembers(); \
    printf("the controller accepts the in-sync set %d, eligible %d\n", isr, eligible); \
    clearScratch() }

/* A live member of the in-sync set takes over. */
#define MAY_TAKE_OVER(b) (leader != NOBODY && leader != (b) && HAS(isr & ~fenced, b) && leaderEpoch < LEADER_EPOCHS)
#define TAKE_OVER(b) :: d_step { \
    MAY_TAKE_OVER(b) -> \
    beginDraft(); \
    startLeader(b); \
    endDraft(); \
    printf("the controller moves leadership to %d in epoch %d\n", leader, leaderEpoch); \
    clearScratch() }

/* So does a live eligible one, alone in the in-sync set. */
#define TAKE_OVER_ELIGIBLE(b) :: d_step { \
    leader != NOBODY && HAS(eligible & ~fenced, b) && leaderEpoch < LEADER_EPOCHS -> \
    beginDraft(); \
    changeIsr(BIT(b)); \
    startLeader(b); \
    endDraft(); \
    printf("the controller moves leadership to the eligible %d in epoch %d\n", leader, leaderEpoch); \
    clearScratch() }

active proctype Controller() {
endless:
    do
    :: d_step { HAS(MEMBERS & ~fenced, 0) && MAY_DO_WITHOUT(0) -> fence(1) }
    :: d_step { HAS(MEMBERS & ~fenced, 1) && MAY_DO_WITHOUT(1) -> fence(2) }
    :: d_step { HAS(MEMBERS & ~fenced, 2) && MAY_DO_WITHOUT(2) -> fence(4) }
    /* All brokers fall silent at once: one command. */
    :: d_step { (MEMBERS & ~fenced) != 0 -> fence(ALL) }
#if !defined(SILENT) || defined(WAIT)
    :: d_step {
        leader == NOBODY && SUFFICE(LIVE_REPORTS) && leaderEpoch < LEADER_EPOCHS ->
        beginDraft();
        live = LONGEST(LIVE_REPORTS);
        electAlone();
        endDraft();
        printf("the controller stops waiting, and elects %d in epoch %d\n", leader, leaderEpoch);
        clearScratch()
    }
#endif
    ACCEPT(1)
    ACCEPT(2)
    ACCEPT(3)
    ACCEPT(4)
    ACCEPT(5)
    ACCEPT(6)
    ACCEPT(7)
#ifdef QUORUM
    :: d_step {
        leader != NOBODY && IS_LEADING(leader) && seenLeaderEpoch[leader] == leaderEpoch && changing[leader] != 0 &&
        MAY_ARRIVE(changing[leader]) && (changing[leader] & ~isr & fenced) == 0 && MAY_BE_CONFIRMED(changing[leader]) ->
        beginDraft();
        confirm(changing[leader]);
        isQuorum = !isQuorum;
        settle();
        nextPartitionEpoch();
        checkMembers();
        printf("the controller accepts the in-sync set %d, and QUORUM is %d\n", isr, isQuorum);
        clearScratch()
    }
#endif
#ifdef HAND_OVERS
    TAKE_OVER(0)
    TAKE_OVER(1)
    TAKE_OVER(2)
    TAKE_OVER_ELIGIBLE(0)
    TAKE_OVER_ELIGIBLE(1)
    TAKE_OVER_ELIGIBLE(2)
#endif
    od
}
