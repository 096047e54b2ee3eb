/* Three regions become five (or, with SHRINK, five become three) in two steps. In each step one store joins or leaves, so the quorums before and after it
   intersect. Quorums that are two steps apart do not, and so a step must end all decisions by the voters before it (rule V4):

     1. The configuration announces the next voters, under the next id. A proposer may use any voters that were ever announced.
     2. The markers of a quorum get the id. Under a lower id, a hole or a write over a hole does not count there.
     3. A quorum of the marked stores is listed. If any has the register, a quorum of the next voters promises, and accepts the value under their id.
        A proposer with a lower id neither counts nor overwrites such a record.
     4. The configuration ends the step.

   Any store may be left out of any part, so the failure of a region at any step is included. No store loses data. A register that exists at the start is
   in every listing and needs no marker, so part 2 is modelled only with START_ABSENT.

   register.pml shows that reads and conditional writes implement a Paxos acceptor, so here a promise or an acceptance is one step, at any later time.
   Ballots are chosen in every order. A proposer under the next id that stops halfway is also what an interrupted or second coordinator leaves behind.

   Proposer 0 has the first voters and proposer 1 the last; with ATTEMPTS above 1, each has any. With WRITES above 1, proposer 0 may pause between any
   two stores. Otherwise a proposer pauses only between its phases, or where a store refuses it. The coordinator pauses between its parts, and
   between its acceptances.
   Switches: SHRINK; START_ABSENT; WRONG_*, which each remove one part. */

#define STORES        5
#define BIT(r)        (1 << (r))
#define COUNT(m)      (((m) & 1) + (((m) >> 1) & 1) + (((m) >> 2) & 1) + (((m) >> 3) & 1) + (((m) >> 4) & 1))
#ifdef SHRINK
#define FIRST         31
#define LAST          7
#else
#define FIRST         7
#define LAST          31
#endif
#ifdef WRONG_ONE_STEP
#define MIDDLE        LAST
#else
#define MIDDLE        15
#endif
#define VOTERS(id)    ((id) == 0 -> FIRST : ((id) == 1 -> MIDDLE : LAST))
#define IS_QUORUM(m, voters) (2 * COUNT((m) & (voters)) > COUNT(voters))
#define WIDEST        (VOTERS(current) | VOTERS(announced))
#define COORDINATOR   2

/* A value is a set of writes: bit 0 is the initial one, bit 1 + p that of proposer p. Ballot 0 means that nothing is accepted. */
byte promised[STORES], accepted[STORES], value[STORES], label[STORES], marker[STORES];
byte early;                     /* stores whose blank is unchanged since before their marker: a proposer may have read both in time */
byte current, announced;
byte acknowledged;
byte acknowledgers;
bool found;

byte id[3], ballot[3], granted[3], highest[3], proposal[3];
byte r, below;

#define IS_HOLE(r)    (accepted[r] == 0)
#ifdef WRONG_NO_LABEL
#define OPEN(p, r)    ((VOTERS(id[p]) & BIT(r)) && promised[r] <= ballot[p])
#else
#define OPEN(p, r)    ((VOTERS(id[p]) & BIT(r)) && promised[r] <= ballot[p] && label[r] <= id[p])
#endif
#ifdef WRONG_NO_MARKER
#define COUNTS(p, r)  true
#else
#define COUNTS(p, r)  (!IS_HOLE(r) || marker[r] <= id[p])
#endif

#ifdef REACH
c_decl { static int busy_runs; }
#endif

/* No quorum of the current or the announced voters has a highest value that lacks an acknowledged write. */
#define UP_TO(r)      ((accepted[0] <= accepted[r]) | (accepted[1] <= accepted[r]) << 1 | (accepted[2] <= accepted[r]) << 2 \
                       | (accepted[3] <= accepted[r]) << 3 | (accepted[4] <= accepted[r]) << 4)
#define LOSES(voters) (((voters) & BIT(r)) && IS_QUORUM(below, voters))
inline check(store) {
    if
    :: (value[store] & acknowledged) != acknowledged ->
        r = store; below = UP_TO(r); assert(!LOSES(VOTERS(current)) && !LOSES(VOTERS(announced))); r = 0; below = 0
    :: else
    fi
}

inline check_all() {
    check(0); check(1); check(2); check(3); check(4)
}

/* A quorum is visited in ascending order, except by a proposer that may pause anywhere. */
#define IN_TURN(p, r) (((p) == 0 && WRITES > 1) || (granted[p] < BIT(r) && IS_QUORUM(granted[p] | (32 - BIT(r)), VOTERS(id[p]))))
/* The stores 0 to 2 are interchangeable, so proposer 0 takes the lowest of them. */
#define IS_LOWEST(p, r) ((p) != 0 || WRITES > 1 || (r) == 0 || (r) > 2 || (granted[p] & (BIT(r) >> 1)))
#define PROMISE(p, r) \
    :: d_step { OPEN(p, r) && IN_TURN(p, r) && IS_LOWEST(p, r) && promised[r] < ballot[p] && !IS_QUORUM(granted[p], VOTERS(id[p])) -> \
        if \
        :: COUNTS(p, r) || (early & BIT(r)) -> \
            granted[p] = granted[p] | BIT(r); \
            if :: accepted[r] > highest[p] -> highest[p] = accepted[r]; proposal[p] = value[r] :: else fi \
        :: else \
        fi; \
        if :: promised[r] == 0 -> label[r] = id[p] :: else fi; \
        promised[r] = ballot[p]; early = early & ~BIT(r); \
        printf("store %d: promises ballot %d of proposer %d, id %d\n", r, ballot[p], p, id[p]) }

#define ACCEPT(p, r) \
    :: d_step { OPEN(p, r) && IN_TURN(p, r) && accepted[r] != ballot[p] && !IS_QUORUM(granted[p], VOTERS(id[p])) -> \
        if :: COUNTS(p, r) -> granted[p] = granted[p] | BIT(r) :: else fi; \
        promised[r] = ballot[p]; accepted[r] = ballot[p]; value[r] = proposal[p]; label[r] = id[p]; early = early & ~BIT(r); \
        printf("store %d: accepts value %d of proposer %d, id %d\n", r, proposal[p], p, id[p]); \
        check_all() }

#define EACH(STEP, p) STEP(p, 0) STEP(p, 1) STEP(p, 2) STEP(p, 3) STEP(p, 4)

inline begin(p) {
    if
    :: p == 0 || ATTEMPTS > 1 -> id[p] = 0
    :: ATTEMPTS > 1 && announced >= 1 -> id[p] = 1
    :: (p == 1 || ATTEMPTS > 1) && announced == 2 -> id[p] = 2
    fi;
    /* The coordinator has the ballots 5 and 9. */
    if
    :: id[p] < 2 -> ballot[p] = 3 - p
    :: ballot[p] = 7 - p
    :: ballot[p] = 11 - p
    fi
}

inline acquire(p) {
    do
    EACH(PROMISE, p)
    :: atomic { IS_QUORUM(granted[p], VOTERS(id[p])) -> granted[p] = 0; highest[p] = 0; break }
    od
}

inline write(p) {
    do
    EACH(ACCEPT, p)
    :: atomic { IS_QUORUM(granted[p], VOTERS(id[p])) -> granted[p] = 0; break }
    od
}

inline acknowledge(p) {
    assert((proposal[p] & acknowledged) == acknowledged || (proposal[p] & acknowledged) == proposal[p]);
    acknowledged = acknowledged | proposal[p]; acknowledgers = acknowledgers | BIT(p);
    printf("proposer %d: value %d is acknowledged\n", p, proposal[p]);
    check_all()
}

proctype Proposer(byte p) {
    if
    :: atomic { p == 0 && WRITES > 1 -> begin(p) }
        acquire(p);
        proposal[p] = proposal[p] | BIT(1 + p);
        write(p);
        atomic { acknowledge(p) }
    :: atomic { (p == 1 || WRITES == 1) && (p == 0 || ATTEMPTS > 1 || announced == 2) -> begin(p); acquire(p); proposal[p] = proposal[p] | BIT(1 + p) }
        atomic { write(p); acknowledge(p) }
    fi
}

inline mark(r) {
    marker[r] = announced;
    if :: IS_HOLE(r) && promised[r] > 0 -> early = early | BIT(r) :: else fi;
    printf("store %d: its marker gets id %d\n", r, announced)
}

/* The worst case is a listing directly after the marker: an earlier marker refuses more, and a later listing finds more. */
inline list(r) {
#ifndef WRONG_LIST_UNMARKED
    if
    :: announced == 1 || ATTEMPTS > 1 -> mark(r)
    :: else                     /* No proposer has the id that the second step ends. */
    fi;
#endif
    granted[COORDINATOR] = granted[COORDINATOR] | BIT(r);
    found = found || promised[r] > 0;
    printf("store %d: is listed, and has the register: %d\n", r, promised[r] > 0)
}

#define LIST(p, r) \
    :: d_step { (WIDEST & BIT(r)) && granted[p] < BIT(r) && IS_QUORUM(granted[p] | (32 - BIT(r)), WIDEST) && !IS_QUORUM(granted[p], WIDEST) -> list(r) }

proctype Coordinator() {
announce:
    atomic {
        announced++; id[COORDINATOR] = announced; ballot[COORDINATOR] = 1 + 4 * announced;
        printf("coordinator: announces the voters %d\n", VOTERS(announced));
        check_all()
    }
#ifdef START_ABSENT
#ifdef WRONG_LIST_UNMARKED
    d_step { mark(0); mark(1); mark(3) }
#endif
    atomic {
        do
        EACH(LIST, COORDINATOR)
        :: IS_QUORUM(granted[COORDINATOR], WIDEST) -> granted[COORDINATOR] = 0; break
        od;
        if
        :: found -> found = false
        :: else -> goto finish
        fi
    }
#endif
    atomic { acquire(COORDINATOR) }
    if
#ifdef WRONG_NOT_ACCEPTED
    :: goto finish
#else
    :: proposal[COORDINATOR] == 0 -> goto finish
    :: else
#endif
    fi;
    write(COORDINATOR);
finish:
    atomic { current = announced; granted[COORDINATOR] = 0; proposal[COORDINATOR] = 0; printf("coordinator: ends the step\n") }
    if
    :: current < 2 -> goto announce
    :: else
    fi;
#ifdef REACH
    atomic { acknowledgers == 3 -> c_code { if (!busy_runs++) printf("busy run reached\n"); } }
#else
    skip
#endif
}

init {
#ifndef START_ABSENT
    d_step {
        for (r : 0 .. STORES - 1) {
            if
            :: FIRST & BIT(r) -> promised[r] = 1; accepted[r] = 1; value[r] = 1
            :: else
            fi
        }
        r = 0; acknowledged = 1
    }
#endif
    atomic { run Proposer(0); run Proposer(1); run Coordinator() }
}
