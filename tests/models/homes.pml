/*
 * Resting ballots and terms (rules T1 to T3). The stores are abstract acceptors, as in resize.pml. The register of terms is atomic, as register.pml shows.
 *
 * Writers 0 and 1 are in the keeper's process, writer 2 appends entries elsewhere, and writer 3 writes a head without entries (gc). Writer 0 writes ATTEMPTS
 * times, writer 2 ATTEMPTS_1 times, and writers 1 and 3 once with SECOND and COLLECTOR. A writer may pause or stop at any step, and each request may be lost.
 *
 * HOSTILE: between turns, store 0 may switch to a state that it had before, and back. Turns then do not overlap: that is limit-replay-rival.
 * EMPTIED: the register of terms is lost or damaged at any moment, and continues empty.
 *
 * Asserted: (1) a kept head whose term is in force contains every acknowledged entry; (2) so does the highest record, which a read returns (rule V2d).
 */
#define KEEPS (me < 2)
#define RANK(record) ((record) >> 8)                    /* ballot * 8 + version */
#define TERM(record) (((record) >> 6) & 3)
#define ENTRIES(record) ((record) & 63)
#define RECORD(ballot, version, term, entries) ((((ballot) * 8 + (version)) << 8) | ((term) << 6) | (entries))
#define VERSION(record) (RANK(record) % 8)
#define MAX(one, other) (RANK(one) >= RANK(other) -> (one) : (other))
#define HIGHEST MAX(MAX(accepted[0], accepted[1]), accepted[2])
#define COUNT(set) (((set) & 1) + (((set) >> 1) & 1) + ((set) >> 2))
#define NOBODY 9

#ifndef SECOND
#define SECOND 0
#endif
#ifndef COLLECTOR
#define COLLECTOR 0
#endif

#ifdef WRONG_PROMISE_IGNORED
#define SHOWS(at) (accepted[at] == head)
#else
#define SHOWS(at) (accepted[at] == head && promised[at] == ballot)
#endif
#ifdef WRONG_QUORUM_SUFFICES
#define IS_UNTOUCHED (SHOWS(0) && SHOWS(1))
#else
#define IS_UNTOUCHED (SHOWS(0) && SHOWS(1) && SHOWS(2))
#endif

byte turns[4] = { ATTEMPTS, SECOND, ATTEMPTS_1, COLLECTOR };
byte promised[3];
short accepted[3];
byte ballots, acknowledged, next_entry = 1;
byte own_term = 1, listed = 2;                          /* bit t of listed: term t is in force */
short resting, kept;                                    /* 0: none */
byte kept_term, slot = NOBODY;
#ifdef HOSTILE
#define TURN atomic
byte past_promised;
short past_accepted;
#else
#define TURN
#endif

#ifdef REACH
c_decl { static int busy_runs; }
bool was_resumed;
#endif

inline check() {
    assert(!kept || !(listed >> kept_term & 1) || (acknowledged & ~ENTRIES(kept)) == 0);
    assert((acknowledged & ~ENTRIES(HIGHEST)) == 0)
}

#define PROMISE(at) atomic { !(set >> at & 1) && promised[at] < ballot -> promised[at] = ballot; head = MAX(head, accepted[at]); set = set | 1 << at }
#define ACCEPT(at) atomic { !(set >> at & 1) && promised[at] <= ballot -> promised[at] = ballot; accepted[at] = MAX(head, accepted[at]); set = set | 1 << at }

active [4] proctype writer() {
    byte me = _pid, ballot, set, needed, term;
    short head;
end:
    do
    :: TURN {
    atomic {
        turns[me] -> turns[me]--; needed = 2;
        if
        :: KEEPS && resting ->
            head = resting; ballot = RANK(resting) / 8;
#ifndef WRONG_BALLOT_COPIED
            resting = 0;                                /* T1: taken, never copied */
#endif
            if
            :: IS_UNTOUCHED ->
#ifdef REACH
                was_resumed = true;
#endif
                goto write
            :: else
            fi
        :: true
        fi;
        ballots++; ballot = ballots; head = HIGHEST
    }
        do
        :: PROMISE(0)
        :: PROMISE(1)
        :: PROMISE(2)
        :: COUNT(set) >= 2 -> break
        :: goto done
        od;
write:
        atomic {
            set = 0;
            if
            :: KEEPS ->
                slot = me; kept = 0; term = own_term;   /* T3, inside the process */
#ifdef WRONG_TERM_UNNAMED
                head = RECORD(ballot, VERSION(head) + 1, 0, ENTRIES(head) | next_entry);
#else
                head = RECORD(ballot, VERSION(head) + 1, term, ENTRIES(head) | next_entry);
#endif
                next_entry = next_entry * 2
            :: me == 2 ->
#ifndef WRONG_TERM_NOT_ENDED
                listed = listed & ~(1 << TERM(head));   /* T3 */
#endif
                head = RECORD(ballot, VERSION(head) + 1, 0, ENTRIES(head) | next_entry); next_entry = next_entry * 2
#ifdef WRONG_TERM_DROPPED
            :: me == 3 -> head = RECORD(ballot, VERSION(head) + 1, 0, ENTRIES(head))
#else
            :: me == 3 -> head = RECORD(ballot, VERSION(head) + 1, TERM(head), ENTRIES(head))
#endif
            fi
        }
        do
        :: ACCEPT(0)
        :: ACCEPT(1)
        :: ACCEPT(2)
        :: atomic {
            needed && COUNT(set) >= needed -> acknowledged = acknowledged | ENTRIES(head); needed = 0;
#ifdef WRONG_NO_SLOT
            if :: KEEPS -> kept = head; kept_term = term :: else fi;
#else
            if :: KEEPS && slot == me -> kept = head; kept_term = term :: else fi;      /* T2 */
#endif
#ifdef REACH
            if
            :: (was_resumed || ATTEMPTS == 1) && acknowledged == next_entry - 1 && !(turns[0] + turns[1] + turns[2] + turns[3]) ->
                c_code { if (!busy_runs++) printf("busy run reached\n"); }
            :: else
            fi;
#endif
            check()
        }
        :: atomic { KEEPS && !needed -> resting = head; goto done }
        :: goto done
        od;
done:
        atomic { ballot = 0; set = 0; needed = 0; head = 0; term = 0; check() }
    }
    od
}

/* The keeper notices the end of its term at any later time, and continues with the next one. */
active proctype terms() {
end:
    atomic { !(listed >> own_term & 1) -> own_term = 2; listed = listed | 4; kept = 0; slot = NOBODY }
}

#ifdef EMPTIED
active proctype fault() {
#ifdef WRONG_REMAINS
    atomic { listed = 2; check() }                      /* an older list */
#else
    listed = 0
#endif
}
#endif

#ifdef HOSTILE
active proctype owner() {
    short other;
end:
    do
    :: d_step { past_promised = promised[0]; past_accepted = accepted[0] }
    :: d_step {
        other = promised[0]; promised[0] = past_promised; past_promised = other;
        other = accepted[0]; accepted[0] = past_accepted; past_accepted = other;
        other = 0; check()
    }
    od
}
#endif
