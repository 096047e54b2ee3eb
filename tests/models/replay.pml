/*
 * Rule V2d: an acquisition beside a store whose owner puts old records back, with their version tokens.
 *
 * A rival leads under ballot 1, which all stores have promised, and commits WRITES values; its writes land at any time or never. The acquirer reads the stores,
 * waits for any time (so the reads may be those of an earlier step of the request), collects promises for ballot 2, and commits the highest value that it saw.
 * Store 0 may return to any of its earlier states, at any time.
 *
 * DISTANT: the acquirer decides on the first quorum of promises. The rival commits until the acquirer's first read; with RIVAL_LATE until its
 * first promise; with RIVAL_ACTIVE at any time.
 *
 * CONFIRMS (rule B5): the rival stays in memory. The acquirer stops at any step, and what it has sent may still land. The rival then reads all stores, and
 * continues under ballot 1 unless a response ends its leadership. After that it would be an acquirer itself. With UNCONFIRMED it continues without the read.
 *
 * Asserted: the acquirer's acknowledged value contains every value that was acknowledged to the rival, before or afterwards. With CONFIRMS, so does a value
 * of the acquirer that only one store ever had: store 0 can show it again, and the highest record wins a read.
 */
#define STORES 3
#define QUORUM 2

/* A token is the whole record, because a record's bytes never repeat except by a replay. */
#define RECORD(promised, version) ((promised) * 8 + (version))
#define PROMISED(record) ((record) / 8)
#define VERSION(record) ((record) % 8)
#define COMMITTED 7

byte record[STORES] = RECORD(1, 0);
byte newest_at_0;               /* the highest version that store 0 ever had from the rival */
byte sent, acknowledged;        /* the rival's versions */
byte accepted[STORES];          /* the newest version that each store confirmed to the rival */
byte adopted;
bool is_reading, is_promising, is_committed, was_replayed;
bool is_stopped, is_confirmed;  /* CONFIRMS: the acquirer has stopped; the rival continues */
bool is_stored;                 /* CONFIRMS: a store has had the acquirer's value */
byte promise_at_0, value_at_0;  /* CONFIRMS: the records that the acquirer wrote to store 0 */

#ifdef REACH
c_decl { static int busy_runs; }
#endif

#if defined(RIVAL_ACTIVE)
#define RIVAL_MAY true
#elif defined(RIVAL_LATE)
#define RIVAL_MAY (!is_promising)
#elif defined(CONFIRMS)
#define RIVAL_MAY (!is_reading && !is_stopped || is_confirmed)
#else
#define RIVAL_MAY (!is_reading)
#endif

#ifdef CONFIRMS
#define REMEMBER(variable, value) variable = value
#else
#define REMEMBER(variable, value) skip
#endif

#ifdef WRONG_PROMISE_IGNORED
#define DEPOSES(record) (VERSION(record) == COMMITTED)
#else
#define DEPOSES(record) (PROMISED(record) > 1)
#endif

/* The rival's lanes read a store again after a lost race (B2), so a write lands wherever no higher ballot is promised. It may land after the rival stopped. */
#define LAND(at) atomic { PROMISED(record[at]) == 1 && VERSION(record[at]) < sent -> record[at] = RECORD(1, sent); accepted[at] = sent; \
    newest_at_0 = (at == 0 -> sent : newest_at_0) }

active proctype rival() {
end:
    do
    :: atomic { RIVAL_MAY && sent == acknowledged && sent < WRITES -> sent++ }
    :: LAND(0)
    :: LAND(1)
    :: LAND(2)
    :: atomic {
        RIVAL_MAY && sent > acknowledged && (accepted[0] == sent) + (accepted[1] == sent) + (accepted[2] == sent) >= QUORUM ->
        acknowledged = sent;
        assert(!is_committed && !is_stored || adopted >= acknowledged);
#if defined(REACH) && defined(CONFIRMS)
        if
        :: is_confirmed && promise_at_0 && was_replayed && acknowledged == WRITES -> c_code { if (!busy_runs++) printf("busy run reached\n"); }
        :: else
        fi
#endif
    }
    od
}

#ifdef CONFIRMS
#define CONFIRM(at) atomic { !(heard & 1 << at) && !DEPOSES(record[at]) -> heard = heard | 1 << at }

/* The rival's read. A response that ends the leadership blocks it for good, or until store 0 shows another record. */
active proctype confirmation() {
    byte heard;
end_idle:
    atomic { sent == acknowledged -> is_stopped = true };
#ifndef UNCONFIRMED
end:
    do
    :: CONFIRM(0)
    :: CONFIRM(1)
    :: CONFIRM(2)
    :: heard == 7 -> break
    od;
#endif
    is_confirmed = true
}
#endif

#ifndef HONEST
active proctype owner() {
    byte version;
end:
    do
    :: atomic {
        do
        :: version < newest_at_0 -> version++
        :: break
        od;
        record[0] = RECORD(1, version);
        version = 0;
        was_replayed = true
    }
    :: atomic { promise_at_0 -> record[0] = promise_at_0 }
    :: atomic { value_at_0 -> record[0] = value_at_0 }
    od
}
#endif

inline see(at) {
    adopted = (VERSION(record[at]) > adopted -> VERSION(record[at]) : adopted)
}

#define READ(at) atomic { !token[at] -> is_reading = true; token[at] = record[at]; see(at); count++ }

/* A promise that loses its race is followed by a read of that store (step 4). */
#define PROMISE(at) atomic { token[at] && !answered[at] -> is_promising = true; answered[at] = true; count++; \
    if :: record[at] == token[at] -> record[at] = RECORD(2, VERSION(record[at])); granted++; \
    REMEMBER(promise_at_0, (at == 0 -> record[0] : promise_at_0)) :: else -> see(at) fi }

#define ACCEPT(at) atomic { VERSION(record[at]) != COMMITTED && !stored[at] -> record[at] = RECORD(2, COMMITTED); stored[at] = true; count++; \
    REMEMBER(is_stored, true); REMEMBER(value_at_0, (at == 0 -> record[0] : value_at_0)); assert(!is_stored || adopted >= acknowledged) }

active proctype acquirer() {
    byte token[STORES];
    bool answered[STORES], stored[STORES];
    byte count, granted, asked;
    do
    :: READ(0)
    :: READ(1)
    :: READ(2)
#ifdef WRONG_FIRST_QUORUM
    :: count >= QUORUM -> break
#endif
    :: count == STORES -> break
    od;
    atomic { asked = count; count = 0 };
end:
    do
    :: PROMISE(0)
    :: PROMISE(1)
    :: PROMISE(2)
#ifdef DISTANT
    :: granted >= QUORUM && !is_stopped -> break
#else
    :: granted >= QUORUM && count == asked && !is_stopped -> break
#endif
    od;
    count = 0;
    do
    :: ACCEPT(0)
    :: ACCEPT(1)
    :: ACCEPT(2)
    :: count >= QUORUM -> break
    od;
    atomic {
        is_committed = true;
        assert(adopted >= acknowledged);
#if defined(REACH) && !defined(CONFIRMS)
        if
#ifdef HONEST
        :: acknowledged == WRITES -> c_code { if (!busy_runs++) printf("busy run reached\n"); }
#else
        :: acknowledged == WRITES && was_replayed -> c_code { if (!busy_runs++) printf("busy run reached\n"); }
#endif
        :: else
        fi
#endif
    }
}
