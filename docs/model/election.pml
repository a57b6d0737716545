/*
 * The elections of one partition, with restarts, power cuts, one faulty disk and reassignments. README.md says what is
 * checked, and check.sh runs the checker. Names in brackets are the Java classes that do the same.
 *
 * replication.pml has the messages and each broker's view of the metadata. This model leaves them out, to reach longer
 * histories. It uses these simplifications, whose reasons are arguments and not proofs:
 *
 * - Fencing is no state. A broker can be fenced and unfenced at any time, so each election picks its live brokers freely.
 * - A crash and the report that follows it are one step. A dead broker is the same as an idle one.
 * - A proposal is made and accepted in one step. So are a commit and its acknowledgements, except with STALE_LEADERS.
 * - A replica fsyncs only when a commit or a proposal needs it. A power cut may spare any part of the rest.
 * - An epoch without records passes its number on. So elections are unbounded, and a leader sees no gap where no record
 *   can be.
 *
 * A winner is a leader that was elected for its report, and has not confirmed an ISR yet.
 *
 * Sets of brokers are bit masks. A log is a number with three bits for each offset, which hold the epoch of that record.
 */

/* ---- bounds and variants, to be set with -D */

#ifndef BROKERS
#define BROKERS 3           /* 3 or 4; the partition begins with three replicas */
#endif
#ifndef RECORDS
#define RECORDS 3           /* appended in all, by all leaders together; at most 4 */
#endif
#define MINIMUM 2           /* min.insync.replicas */
/*
 * QUORUM, OS       flush.mode, which is commit otherwise
 * LOSS             the fault is a loss that the replica knows of
 * SHORT_LOG        the fault is a silent loss of any tail
 * OLD_COPY         the fault is a silent return to records that the replica has truncated or deleted
 * FAULT            any one of these three; with OS, a power cut then counts as the fault too
 * WAIT             the controller may stop waiting for a spare report
 * MARKS            a winner refuses no Follow, so only the followers' high watermarks protect their records
 * STALE_LEADERS    a leader may finish a commit after any changes of the metadata
 * REASSIGNMENTS    reassignments start, finish and are cancelled
 * SYMMETRY         states that differ only in the numbers of the brokers are merged; trails are then unreadable
 * M_...            deliberate mistakes: the checker must find them
 * REACH_...        claims that something interesting never happens: the checker must refute them
 */
#ifdef FAULT
#define LOSS
#define SHORT_LOG
#define OLD_COPY
#endif
/* Only with both can a leader lack committed records. */
#if defined(WAIT) && (defined(SHORT_LOG) || defined(OLD_COPY))
#define MAY_FORFEIT
#endif

#define NOBODY 7
#define BIT(b) (1 << (b))
#define HAS(set, b) (((set) >> (b)) & 1)
#define SIZE(set) (HAS(set, 0) + HAS(set, 1) + HAS(set, 2) + HAS(set, 3))
#define IS_WITHIN(set, other) (((set) & ~(other)) == 0)
#define LESSER(a, b) ((a) < (b) -> (a) : (b))
#define GREATER(a, b) ((a) > (b) -> (a) : (b))

/* The set of the brokers b for which test(b, argument) holds. A macro cannot be nested in itself, so there are two. */
#if BROKERS == 3
#define THOSE(test, argument) (test(0, argument) | (test(1, argument) << 1) | (test(2, argument) << 2))
#define OTHERS(test, argument) (test(0, argument) | (test(1, argument) << 1) | (test(2, argument) << 2))
#else
#define THOSE(test, argument) (test(0, argument) | (test(1, argument) << 1) | (test(2, argument) << 2) \
    | (test(3, argument) << 3))
#define OTHERS(test, argument) (test(0, argument) | (test(1, argument) << 1) | (test(2, argument) << 2) \
    | (test(3, argument) << 3))
#endif

#define AT(log, offset) (((log) >> (3 * (offset))) & 7)
#define PREFIX(log, end) ((log) & (BIT(3 * (end)) - 1))
#define END(log) (((log) > 0) + ((log) > 7) + ((log) > 63) + ((log) > 511))
#define LAST_EPOCH(log) ((log) > 511 -> (log) >> 9 : ((log) > 63 -> (log) >> 6 : ((log) > 7 -> (log) >> 3 : (log))))
#define RANK(log) (LAST_EPOCH(log) * 8 + END(log))
#define IS_PREFIX(log, other) (PREFIX(other, END(log)) == (log))
#define SHARES(log, other, end) (END(log) >= (end) && PREFIX(log, end) == PREFIX(other, end))
#define SHARED_END(log, other) (SHARES(log, other, 1) + SHARES(log, other, 2) + SHARES(log, other, 3) \
    + SHARES(log, other, 4))

/* ---- the metadata [PartitionImage] */

byte leader = 0;
byte epoch = 1;
bit isEpochUsed = 0;        /* a record has this epoch, so the next leader needs another */
byte replicas = 7;
byte isr = 7;
byte eligible = 0;
byte doubtful = 0;          /* the members with a report; a winner is in the ISR too, until it is confirmed */
byte tails = 0;             /* the doubtful replicas that may have lost an unflushed tail */
byte report[BROKERS] = 0;   /* the least rank that a doubtful replica's log had at a restart */
byte gapAfter = 0;          /* no member's log ends with an epoch strictly between these two [EpochGap] */
byte gapBefore = 0;
byte target = 0;            /* of the reassignment in progress */
byte added = 0;
#ifdef QUORUM
bit isQuorum = 1;           /* the commit mode is QUORUM */
#else
bit isQuorum = 0;
#endif

#define MEMBERS (isr | eligible | doubtful)
#define HAS_WINNER ((isr & doubtful) != 0)

/* ---- the disks */

short log[BROKERS] = 0;
byte flushed[BROKERS] = 0;
short oldCopy = 0;          /* a log from before a truncation, to which the fault may return */
byte oldCopyOwner = 0;      /* as a set */

/* ---- a commit whose leader still waits for acknowledgements, and has stopped reading the metadata */

short pending = 0;
byte committer = 0;         /* as a set */
byte awaited = 0;
byte excused = 0;           /* the awaited follower whose fsync is skipped */

/* ---- what only an observer knows */

byte appended = 0;
short committed = 0;
bit hasFailed = 0;          /* the one fault has happened */
bit isExposed = 0;          /* by a mistake, a winner that lacks committed records has let a replica join unconfirmed */

/* ---- scratch, which is 0 between steps */

byte i;
byte j;
short value;
byte witnesses;
byte needed;
bit nextQuorum;

/* ---- the comparison of logs [LogElection] */

#ifdef M_ONE_TAIL_SUFFICES
#define SUFFICE(set) (((set) & ~tails) != 0 || (isQuorum && (set) != 0))
#else
#define SUFFICE(set) (((set) & ~tails) != 0 || (isQuorum && SIZE(set) >= 2))
#endif
#define SUFFICE_WITHOUT(b, set) SUFFICE((set) & ~BIT(b))
#define HAS_SPARE(set) IS_WITHIN(set, OTHERS(SUFFICE_WITHOUT, set))
#define IS_COMPLETE(set) ((set) == MEMBERS)

#if defined(M_WAITS_FOR_ALL)
#define IS_CLEAN_AT_ONCE(set) (SUFFICE(set) && IS_COMPLETE(set))
#elif defined(M_NO_SPARE)
#define IS_CLEAN_AT_ONCE(set) SUFFICE(set)
#elif defined(M_ALWAYS_A_SPARE)
#define IS_CLEAN_AT_ONCE(set) (SUFFICE(set) && HAS_SPARE(set))
#else
#define IS_CLEAN_AT_ONCE(set) (SUFFICE(set) && (HAS_SPARE(set) || IS_COMPLETE(set)))
#endif

#if defined(WAIT) && !defined(M_WAITS_FOR_ALL) && !defined(M_WAIT_NEVER_ENDS)
#define IS_CLEAN(set) SUFFICE(set)
#else
#define IS_CLEAN(set) IS_CLEAN_AT_ONCE(set)
#endif

#ifdef M_NEVER_UNCLEAN
#define IS_UNCLEAN(set) false
#else
#define IS_UNCLEAN(set) ((set) != 0 && IS_COMPLETE(set) && !SUFFICE(set) && !isQuorum)
#endif

#define OUTRANKS(other, b) (report[other] > report[b])
#ifdef M_LOGS_NOT_COMPARED
#define IS_LONGEST(b, set) HAS(set, b)
#else
#define IS_LONGEST(b, set) (HAS(set, b) && ((set) & OTHERS(OUTRANKS, b)) == 0)
#endif

/* The members that lead without a comparison. */
#ifdef M_ELIGIBLE_NEVER_LEADS
#define TRUSTED isr
#else
#define TRUSTED (isr | eligible)
#endif

/* ---- invariants */

#define HOLDS(b, records) IS_PREFIX(records, log[b])
#define HOLDERS THOSE(HOLDS, committed)
#define HAS_LEADER_WITHOUT(b, unused) ((TRUSTED & ~BIT(b)) != 0 || IS_CLEAN(doubtful & ~isr & ~BIT(b)))

inline checkRecords() {
    value = HOLDERS;
#ifdef MAY_FORFEIT
    /* A winner may lack records. But a member still has them, and would take over if it returned. */
    assert((MEMBERS & value) != 0);
    assert(isExposed || IS_WITHIN(MEMBERS & ~doubtful, value));
    assert(isExposed || MEMBERS != doubtful || IS_WITHIN(THOSE(IS_LONGEST, doubtful), value))
#else
    assert(IS_WITHIN(isr | eligible, value))
#endif
}

inline checkAvailability() {
    /* Once all brokers are back, there is a leader, without an operator and without a wait. */
    assert(TRUSTED != 0 || IS_CLEAN_AT_ONCE(doubtful) || IS_UNCLEAN(doubtful));
#if defined(WAIT) && !defined(OS)
    /* On healthy disks, there is one after the wait even if any one broker never returns. */
    assert(hasFailed || THOSE(HAS_LEADER_WITHOUT, 0) == BIT(BROKERS) - 1)
#endif
}

/* ---- the end of each step */

#ifdef SYMMETRY
#define KEY(b) ((log[b] << 18) | (report[b] << 12) | (flushed[b] << 9) | ((leader == (b)) << 8) | (HAS(isr, b) << 7) \
    | (HAS(eligible, b) << 6) | (HAS(doubtful, b) << 5) | (HAS(tails, b) << 4) | (HAS(oldCopyOwner, b) << 3) \
    | (HAS(replicas & ~added, b) << 2) | (HAS(target, b) << 1) | HAS(committer, b))
#define SWAP_IN(set) set = (HAS(set, j) == HAS(set, j + 1) -> set : set ^ (3 << j))
#define SWAP(array) value = array[j]; array[j] = array[j + 1]; array[j + 1] = value

inline sortBrokers() {
    for (i : 1 .. BROKERS - 1) {
        for (j : 0 .. BROKERS - 1 - i) {
            if
            :: KEY(j) < KEY(j + 1) ->
                SWAP(log); SWAP(flushed); SWAP(report);
                SWAP_IN(replicas); SWAP_IN(isr); SWAP_IN(eligible); SWAP_IN(doubtful); SWAP_IN(tails);
                SWAP_IN(target); SWAP_IN(added); SWAP_IN(oldCopyOwner);
                SWAP_IN(committer); SWAP_IN(awaited); SWAP_IN(excused);
                leader = (leader == j -> j + 1 : (leader == j + 1 -> j : leader))
            :: else
            fi
        }
    }
}
#endif

inline endStep() {
    /* A winner's report goes when no other member is left to compare it with. */
    doubtful = (MEMBERS == isr -> 0 : doubtful);
    tails = tails & doubtful;
    for (i : 0 .. BROKERS - 1) {
        report[i] = (HAS(doubtful, i) -> report[i] : 0);
        flushed[i] = (HAS(MEMBERS, i) -> flushed[i] : 0) /* no rule relies on the fsyncs of other replicas */
    }
    if
    :: awaited == 0 -> pending = 0; committer = 0; excused = 0
    :: else
    fi;
    checkRecords();
    checkAvailability();
#ifdef SYMMETRY
    sortBrokers();
#endif
    i = 0;
    j = 0;
    value = 0;
    witnesses = 0;
    needed = 0;
    nextQuorum = 0
}

/* The pending commit fails if it needs one of these brokers, which have left its epoch. */
inline leaveOldEpoch(set) {
    awaited = (((set) & (awaited | committer)) != 0 -> 0 : awaited)
}

/* ---- the controller [PartitionChangeBuilder, LeaderAndIsrSelector] */

inline changeIsr(next) {
#ifdef M_FORMER_MEMBERS_DROPPED
    eligible = (SIZE(next) < MINIMUM -> (eligible | isr) & ~(next) & ~doubtful : 0);
    doubtful = (SIZE(next) < MINIMUM -> doubtful : 0);
#else
    eligible = (eligible | isr) & ~(next) & ~doubtful;
#endif
    isr = next
}

inline elect(b) {
    leader = b;
    epoch = epoch + isEpochUsed;
    isEpochUsed = 0;
    awaited = (HAS(awaited, b) -> 0 : awaited);
    printf("the controller elects %d in epoch %d: in sync %d, eligible %d, doubtful %d\n", b, epoch, isr, eligible,
        doubtful)
}

inline electAlone(b) {
    changeIsr(BIT(b));
    elect(b)
}

inline remove(set) {
    isr = isr & ~(set);
    eligible = eligible & ~(set);
    doubtful = doubtful & ~(set);
    leader = (HAS(set, leader) -> NOBODY : leader)
}

/* The brokers of `set` are live and doubtful. All other members are fenced. */
#define MAY_WIN(b, set) (HAS(set, b) && IS_WITHIN(set, doubtful & ~isr) && IS_LONGEST(b, set) \
    && (IS_CLEAN(set) || IS_UNCLEAN(set)))

inline win(b, set) {
    printf("the controller compares the reports of the set %d\n", set);
    if
    :: IS_UNCLEAN(set) ->
#if !defined(OS) || defined(FAULT) || defined(REACH_UNCLEAN)
        assert(false);
#endif
        assert(IS_WITHIN(MEMBERS, tails));
        printf("the controller begins an unclean epoch\n");
        doubtful = 0;
        gapAfter = 0;
        gapBefore = 0;
        committed = 0;
        awaited = 0
    :: else ->
#ifdef REACH_INTACT_WINNER
        assert(IS_WITHIN(set, HOLDERS) || !hasFailed);
#endif
        skip
    fi;
    electAlone(b)
}

#ifdef M_GAP_IGNORED
#define IS_IN_GAP(records) false
#else
#define IS_IN_GAP(records) (gapAfter < LAST_EPOCH(records) && LAST_EPOCH(records) < gapBefore)
#endif

#ifdef M_ALL_REPLICAS_COMPARED
#define REPORTERS replicas
#else
#define REPORTERS MEMBERS
#endif

/* The controller takes the report of a restarted replica [PartitionChangeBuilder.markLost]. */
inline takeReport(b, hasTail) {
    if
    :: HAS(MEMBERS, b) && IS_IN_GAP(log[b]) ->
#ifdef REACH_OLD_COPY_EXPOSED
        assert(false);
#endif
        printf("the controller takes %d for an old copy\n", b);
        assert(hasFailed);
        remove(BIT(b))
#ifdef M_DOUBTFUL_ONLY_AFTER_A_CUT
    :: HAS(REPORTERS & ~doubtful, b) && !IS_IN_GAP(log[b]) && !(hasTail) -> leader = (leader == b -> NOBODY : leader)
#endif
    :: !HAS(REPORTERS, b)
    :: else ->
#ifdef M_FIRST_REPORT_KEPT
        report[b] = (HAS(doubtful, b) -> report[b] : RANK(log[b]));
#elif defined(M_REPORT_GROWS)
        report[b] = RANK(log[b]);
#else
        report[b] = (HAS(doubtful, b) -> LESSER(report[b], RANK(log[b])) : RANK(log[b]));
#endif
        remove(BIT(b));
        doubtful = doubtful | BIT(b);
#if defined(M_CAUSE_FORGOTTEN)
        tails = (tails & ~BIT(b)) | ((hasTail) << b)
#elif !defined(M_TAILS_IGNORED)
        tails = tails | ((hasTail) << b)
#endif
    fi
}

/* ---- restarts */

#ifdef OS
#define RISKS_TAIL true
#else
#define RISKS_TAIL isQuorum
#endif

inline restartWith(b, records) {
    log[b] = records;
    flushed[b] = LESSER(flushed[b], END(log[b]));
    leaveOldEpoch(BIT(b))
}

inline spendFault() {
    hasFailed = 1;
    oldCopy = 0;
    oldCopyOwner = 0
}

#if defined(OS) && defined(FAULT)
#define MAY_LOSE_POWER (!hasFailed)
#define COUNT_POWER_CUT spendFault();
#else
#define MAY_LOSE_POWER true
#define COUNT_POWER_CUT
#endif

#define POWER_CUT(end) :: d_step { \
    MAY_LOSE_POWER && flushed[_pid] <= end && end < END(log[_pid]) + (RISKS_TAIL && HAS(MEMBERS, _pid)) -> \
    printf("broker %d loses power, and keeps %d records\n", _pid, end); \
    COUNT_POWER_CUT \
    restartWith(_pid, PREFIX(log[_pid], end)); \
    takeReport(_pid, RISKS_TAIL) }

/* A fault together with a power cut is this step and the one above. */
#define SILENT_FAULT(records, end, condition) :: d_step { \
    !hasFailed && condition -> \
    restartWith(_pid, PREFIX(records, end)); \
    printf("broker %d restarts, and its disk silently has the log %o\n", _pid, log[_pid]); \
    spendFault(); \
    takeReport(_pid, false) }
#define SHORTEN(end) SILENT_FAULT(log[_pid], end, end < END(log[_pid]))
#define RESTORE(end) SILENT_FAULT(oldCopy, end, HAS(oldCopyOwner, _pid) && end <= END(oldCopy))

#ifdef M_LOST_REPLICA_COUNTS
#define REPORT_LOSS takeReport(_pid, false)
#else
#define REPORT_LOSS remove(BIT(_pid))
#endif
#define LOSE(end) :: d_step { \
    !hasFailed && end <= END(log[_pid]) -> \
    printf("broker %d keeps %d records, and reports a loss\n", _pid, end); \
    restartWith(_pid, PREFIX(log[_pid], end)); \
    spendFault(); \
    REPORT_LOSS }

#if RECORDS == 1
#define FOR_EACH_END(step) step(0) step(1)
#elif RECORDS == 2
#define FOR_EACH_END(step) step(0) step(1) step(2)
#elif RECORDS == 3
#define FOR_EACH_END(step) step(0) step(1) step(2) step(3)
#else
#define FOR_EACH_END(step) step(0) step(1) step(2) step(3) step(4)
#endif

/* ---- followers [FollowerRole] */

/*
 * A winner refuses the Follow of a fenced member. Once that member is unfenced, it takes over if it is eligible or has the
 * longer report. So only the other members ever follow a winner.
 */
#define BEATS_WINNER(b, unused) (HAS(eligible, b) || (HAS(doubtful, b) && (isr & OTHERS(IS_OUTRANKED_BY, b)) != 0))
#define IS_OUTRANKED_BY(other, b) (report[b] > report[other])
#if defined(MARKS) || defined(M_FENCED_MEMBER_FOLLOWS)
#define MAY_FOLLOW(b) (leader != NOBODY && leader != (b) && HAS(replicas, b))
#else
#define MAY_FOLLOW(b) (leader != NOBODY && leader != (b) && HAS(replicas, b) && !(HAS_WINNER && BEATS_WINNER(b, 0)))
#endif
#define DIVERGES(b) (!IS_PREFIX(log[b], log[leader]))

#define WOULD_CUT_COMMITTED(b) (SHARED_END(log[b], committed) > SHARED_END(log[b], log[leader]))
#ifdef M_ANY_REPLICA_DEPOSES_WINNER
#define MAY_DEPOSE_WINNER(b) (HAS_WINNER && WOULD_CUT_COMMITTED(b))
#else
#define MAY_DEPOSE_WINNER(b) (HAS_WINNER && HAS(MEMBERS, b) && WOULD_CUT_COMMITTED(b))
#endif

/* A follower may know no high watermark. It knows the latest one only where nothing else protects its records. */
#if defined(M_CUTS_BELOW_HIGH_WATERMARK)
#define OBJECTS(b) false
#elif defined(MARKS)
#define OBJECTS(b) (HAS(MEMBERS, b) && WOULD_CUT_COMMITTED(b))
#else
#define OBJECTS(b) (isExposed && HAS(MEMBERS, b) && WOULD_CUT_COMMITTED(b))
#endif

inline truncate(b) {
    value = SHARED_END(log[b], log[leader]);
    printf("broker %d follows %d, and truncates to %d records\n", b, leader, value);
    restartWith(b, PREFIX(log[b], value))
}

inline keepOldCopy(b) {
    oldCopy = log[b];
    oldCopyOwner = BIT(b)
}

/* ---- leaders [LeaderRole, IsrPolicy] */

#define IS_OLD(offset) (AT(log[leader], offset) != 0 && AT(log[leader], offset) < epoch)
#define EPOCH_START (IS_OLD(0) + IS_OLD(1) + IS_OLD(2) + IS_OLD(3))
#define PREVIOUS_EPOCH (EPOCH_START == 0 -> 0 : AT(log[leader], EPOCH_START - 1))
/* The greater of the epoch's first offset and the high watermark. */
#define NEEDED (HOLDS(leader, committed) -> GREATER(EPOCH_START, END(committed)) : EPOCH_START)

#define IS_MATCHING(b, unused) IS_PREFIX(log[b], log[leader])
#define HAS_END(b, end) (log[b] >= BIT(3 * (end)) / 8)
#define HAVE_REACHED(set, end) (IS_WITHIN(set, THOSE(HAS_END, end)) && IS_WITHIN(set, THOSE(IS_MATCHING, 0)))

inline flush(set, end) {
#ifndef OS
    for (i : 0 .. BROKERS - 1) {
        flushed[i] = (HAS(set, i) -> GREATER(flushed[i], end) : flushed[i])
    }
#endif
    skip
}

/* An old copy that ends in an epoch between the last committed record's and this one must not win an election. */
#define IS_GAP_RECORDED (gapBefore == epoch && gapAfter == PREVIOUS_EPOCH)
#if defined(M_COMMITS_WITHOUT_GAP)
#define IS_PROTECTED(end) true
#elif defined(M_COMMITS_BELOW_EPOCH_START)
#define IS_PROTECTED(end) (end > EPOCH_START || IS_GAP_RECORDED || PREVIOUS_EPOCH == epoch - 1)
#else
#define IS_PROTECTED(end) (end > EPOCH_START || IS_GAP_RECORDED || (PREVIOUS_EPOCH == epoch - 1 && end == EPOCH_START))
#endif

#ifdef M_COMMITS_BESIDE_DOUBTFUL
#define IS_CONFIRMED (SIZE(isr) >= MINIMUM && eligible == 0)
#else
#define IS_CONFIRMED (SIZE(isr) >= MINIMUM && MEMBERS == isr)
#endif

/* The high watermark may move to `end`. In a steady QUORUM, it does so without the fsync of broker b. */
#define MAY_SKIP (isQuorum && isr == replicas && target == 0)
#define MAY_COMMIT(b, end) (leader != NOBODY && (MAY_SKIP -> HAS(isr, b) : b == leader) && IS_CONFIRMED \
    && end > END(committed) && end <= END(log[leader]) && IS_PROTECTED(end))
#define SKIPPED(b) (MAY_SKIP -> BIT(b) : 0)

inline commit(records) {
    printf("the leader commits the log %o\n", records);
    assert(IS_PREFIX(committed, records) || IS_PREFIX(records, committed));
    committed = GREATER(committed, records);
#ifdef REACH_COMMIT_AFTER_FAULT
    assert(!hasFailed || LAST_EPOCH(committed) < 2 || END(committed) < 2)
#endif
}

#define COMMIT(end) :: d_step { \
    MAY_COMMIT(_pid, end) && HAVE_REACHED(isr, end) -> \
    witnesses = isr & ~SKIPPED(_pid); \
    flush(witnesses, end); \
    leaveOldEpoch(isr); \
    value = PREFIX(log[leader], end); \
    commit(value) }

#define BEGIN_COMMIT(end) :: d_step { \
    awaited == 0 && MAY_COMMIT(_pid, end) && HAVE_REACHED(isr, 0) && !HAVE_REACHED(isr, end) -> \
    pending = PREFIX(log[leader], end); \
    committer = BIT(leader); \
    awaited = isr & ~THOSE(HAS_END, end); \
    excused = awaited & SKIPPED(_pid); \
    witnesses = isr & ~awaited & ~SKIPPED(_pid); \
    flush(witnesses, end); \
    printf("broker %d stops reading the metadata, and waits for the set %d to commit %d records\n", leader, awaited, end) }

/* ---- proposals [IsrPolicy, IsrConfirmationPolicy, PartitionChangeBuilder.acceptProposal] */

#define CONFIRMS(set, quorum) ((quorum) -> (set) == replicas : SIZE(set) >= MINIMUM)

#if defined(M_ANY_PROPOSAL_ENDS_DOUBT)
#define WINNER_MAY_PROPOSE(set, quorum) true
#elif defined(M_JOINS_WINNER_UNCONFIRMED)
#define WINNER_MAY_PROPOSE(set, quorum) (SIZE(set) >= 2)
#else
#define WINNER_MAY_PROPOSE(set, quorum) CONFIRMS(set, quorum)
#endif

#ifdef QUORUM
#define MAY_CHANGE_MODE(set) (isQuorum || ((set) == replicas && SIZE(set) >= 3 && target == 0))
#else
#define MAY_CHANGE_MODE(set) false
#endif

#define MAY_PROPOSE(set, quorum) (leader != NOBODY && HAS(set, leader) && IS_WITHIN(set, replicas) \
    && (!HAS_WINNER || (WINNER_MAY_PROPOSE(set, quorum) && MAY_JOIN_WINNER(set))))
#if defined(MARKS) || defined(M_FENCED_MEMBER_FOLLOWS)
#define MAY_JOIN_WINNER(set) true
#else
#define MAY_JOIN_WINNER(set) (((set) & THOSE(BEATS_WINNER, 0)) == 0)
#endif

/* The `witnesses` have followed this leader, and have fsynced up to `needed`. The proposal names `nextQuorum`. */
inline acceptProposal(set) {
    flush(witnesses, needed);
    leaveOldEpoch(witnesses);
    awaited = (HAS(committer, leader) && witnesses != 0 -> 0 : awaited);
    doubtful = doubtful & ~(set);
    changeIsr(set);
    if
    :: CONFIRMS(set, nextQuorum) ->
        eligible = 0;
        doubtful = 0;
        isQuorum = nextQuorum;
        isExposed = 0
    :: else
    fi;
#ifdef MAY_FORFEIT
    /* A second replica has copied a log that lacks committed records. After a confirmation they are gone for good. */
    if
    :: !HOLDS(leader, committed) && SIZE(set) >= 2 ->
#ifdef REACH_LOSS_AFTER_WAIT
        assert(false);
#endif
        isExposed = (MEMBERS != isr);
        committed = (isExposed -> committed : 0)
    :: else
    fi;
#endif
    printf("the controller accepts the in-sync set %d: eligible %d, doubtful %d, QUORUM %d\n", isr, eligible, doubtful,
        isQuorum)
}

/* ---- reassignments [ReassignmentCommandHandler, LeaderAndIsrSelector.finishReassignment] */

#ifdef M_FINISHES_IN_QUORUM
#define MAY_DROP true
#else
#define MAY_DROP (!isQuorum)
#endif
#define MAY_FINISH(b) (leader != NOBODY && HAS(target, b) && IS_WITHIN(target, isr) && !HAS_WINNER \
    && (target == replicas || MAY_DROP))

#ifdef M_CANCEL_IGNORES_DOUBTFUL
#define COUNTED (isr | eligible)
#else
#define COUNTED MEMBERS
#endif
#define MAY_CANCEL (target != 0 && ((MEMBERS & added) == 0 \
    || ((isr & ~added) != 0 && SIZE(COUNTED & ~added) >= LESSER(MINIMUM, SIZE(COUNTED)))))

inline assign(next) {
    replicas = next;
    remove(15 & ~replicas);
    target = 0;
    added = 0
}

/* ---- the brokers, and the controller's decisions about each of them */

active [BROKERS] proctype Broker() {
endless:
    do
    :: atomic {
        if
        :: d_step {
            leader == _pid && appended < RECORDS ->
            appended++;
            isEpochUsed = 1;
            log[_pid] = log[_pid] | (epoch << (3 * END(log[_pid])));
            printf("broker %d appends, and has the log %o\n", _pid, log[_pid])
        }
        FOR_EACH_END(COMMIT)
#ifdef STALE_LEADERS
        FOR_EACH_END(BEGIN_COMMIT)
        :: d_step {
            HAS(awaited, _pid) ->
            log[_pid] = pending;
            witnesses = BIT(_pid) & ~excused;
            needed = END(pending);
            flush(witnesses, needed);
            awaited = awaited & ~BIT(_pid);
            printf("broker %d acknowledges the log %o to the stale leader\n", _pid, pending);
            if
            :: awaited == 0 ->
#ifdef REACH_COMMIT_BY_DEPOSED
                assert(!HAS_WINNER);
#endif
                commit(pending)
            :: else
            fi
        }
#endif

        :: d_step { MAY_FOLLOW(_pid) && DIVERGES(_pid) && !OBJECTS(_pid) -> truncate(_pid) }
#ifdef OLD_COPY
        :: d_step {
            MAY_FOLLOW(_pid) && DIVERGES(_pid) && !OBJECTS(_pid) && !hasFailed ->
            keepOldCopy(_pid);
            truncate(_pid)
        }
#endif
        :: d_step {
            MAY_FOLLOW(_pid) && !DIVERGES(_pid) && log[_pid] != log[leader] ->
            log[_pid] = PREFIX(log[leader], END(log[_pid]) + 1);
            leaveOldEpoch(BIT(_pid));
            printf("broker %d copies a record, and has the log %o\n", _pid, log[_pid])
        }
        /* [MissingRecordsHandler] The report of a replica that is no member changes at most the leader epoch. */
        :: d_step {
            MAY_FOLLOW(_pid) && (OBJECTS(_pid) || MAY_DEPOSE_WINNER(_pid)) ->
            printf("broker %d reports that its leader lacks committed records\n", _pid);
#ifdef REACH_OBJECTION
            assert(false);
#endif
            value = BIT(leader);
            remove(value)
        }

        :: d_step {
            HAS(REPORTERS, _pid) ->
            printf("broker %d is killed, and restarts\n", _pid);
            restartWith(_pid, log[_pid]);
            takeReport(_pid, false)
        }
        FOR_EACH_END(POWER_CUT)
#ifdef LOSS
        FOR_EACH_END(LOSE)
#endif
#ifdef SHORT_LOG
        FOR_EACH_END(SHORTEN)
#endif
#ifdef OLD_COPY
        FOR_EACH_END(RESTORE)
#endif

        :: d_step {
            HAS(isr, _pid) && leader != _pid && SIZE(isr) > 1 ->
            value = isr & ~BIT(_pid);
            changeIsr(value);
            printf("the controller fences %d\n", _pid)
        }
        :: d_step { HAS(isr, _pid) && (leader != _pid || isEpochUsed) -> elect(_pid) }
        :: d_step {
            HAS(TRUSTED & ~isr, _pid) || (HAS_WINNER && BEATS_WINNER(_pid, 0)) ->
#ifdef REACH_TAKE_OVER
            assert(leader == NOBODY || HOLDS(leader, committed) || !HOLDS(_pid, committed));
#endif
            electAlone(_pid)
        }

#ifdef REASSIGNMENTS
        :: d_step {
            MAY_FINISH(_pid) ->
            printf("the controller finishes the reassignment to the set %d\n", target);
#ifdef REACH_MOVE
            assert(committed == 0 || added == 0 || target == replicas);
#endif
            assign(target);
            elect(_pid)
        }
        :: d_step {
            MAY_CANCEL && (leader != NOBODY && HAS(added, leader) -> HAS(isr & ~added, _pid) : _pid == 0) ->
            printf("the controller cancels the reassignment, and drops the set %d\n", added);
#ifdef REACH_CANCEL
            assert(committed == 0 || (added & doubtful) == 0);
#endif
            value = (leader != NOBODY && HAS(added, leader) -> _pid : leader);
            assign(replicas & ~added);
            if
            :: value != NOBODY -> elect(value)
            :: else
            fi
        }
        /* A broker deletes a replica that was dropped, unless it is added again before the broker has noticed. */
        :: d_step {
            !HAS(replicas & ~added, _pid) && !HAS(MEMBERS, _pid) && log[_pid] != 0 ->
            printf("broker %d deletes its log\n", _pid);
            restartWith(_pid, 0)
        }
#ifdef OLD_COPY
        :: d_step {
            !HAS(replicas & ~added, _pid) && !HAS(MEMBERS, _pid) && log[_pid] != 0 && !hasFailed ->
            printf("broker %d deletes its log\n", _pid);
            keepOldCopy(_pid);
            restartWith(_pid, 0)
        }
#endif
#endif
        fi;
        d_step { endStep() }
    }
    od
}

/* ---- the controller's decisions about a set of brokers, with one process for each set */

#if BROKERS == 3
#define SETS 7
#else
#define SETS 15
#endif
#define SET (_pid - BROKERS + 1)
#define WIN(b) :: d_step { MAY_WIN(b, SET) -> win(b, SET) }

#ifdef M_GAP_RECORDED_EARLY
#define GAP_WITNESSES (SET & ~isr)
#else
#define GAP_WITNESSES SET
#endif
#ifdef M_CONFIRMS_BEFORE_FLUSH
#define MODE_WITNESSES (SET & ~isr)
#else
#define MODE_WITNESSES SET
#endif

active [SETS] proctype Controller() {
endless:
    do
    :: atomic {
        if
        WIN(0)
        WIN(1)
        WIN(2)
#if BROKERS == 4
        WIN(3)
#endif
        /* A proposal that keeps the commit mode asks something only of the replicas that join. */
        :: d_step {
            MAY_PROPOSE(SET, isQuorum) && (SET != isr || MEMBERS != isr) && HAVE_REACHED(SET & ~isr, NEEDED) ->
            nextQuorum = isQuorum;
            witnesses = SET & ~isr;
            needed = NEEDED;
            acceptProposal(SET)
        }
        :: d_step {
            MAY_CHANGE_MODE(SET) && MAY_PROPOSE(SET, !isQuorum) && CONFIRMS(SET, !isQuorum) &&
            HAVE_REACHED(MODE_WITNESSES, NEEDED) ->
            nextQuorum = !isQuorum;
            witnesses = MODE_WITNESSES;
            needed = NEEDED;
            acceptProposal(SET)
        }
        /* A proposal that both changes the ISR and records the gap is one of the steps above, and then this one. */
        :: d_step {
            SET == isr && leader != NOBODY && MEMBERS == isr && CONFIRMS(SET, isQuorum) && PREVIOUS_EPOCH < epoch - 1 &&
            !IS_GAP_RECORDED && HAVE_REACHED(GAP_WITNESSES, EPOCH_START) ->
            gapAfter = PREVIOUS_EPOCH;
            gapBefore = epoch;
            printf("the controller records the gap between the epochs %d and %d\n", gapAfter, gapBefore);
            nextQuorum = isQuorum;
            witnesses = GAP_WITNESSES;
            needed = EPOCH_START;
            acceptProposal(SET)
        }
#ifdef REASSIGNMENTS
        :: d_step {
            target == 0 && SET != replicas && SIZE(SET) >= MINIMUM && SIZE(SET) <= 3 ->
            target = SET;
            added = SET & ~replicas;
            replicas = replicas | SET;
            printf("the controller starts a reassignment to the set %d\n", target)
        }
#endif
        fi;
        d_step { endStep() }
    }
    od
}
