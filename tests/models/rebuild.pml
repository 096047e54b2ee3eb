/*
 * A rebuilt store votes before its content is copied, and the silos record their work in a shared progress register.
 *
 * The head, the configuration and the progress are atomic registers here, which register.pml justifies. There is one range of registers and one
 * blob of content. Any store may be silent for any single request. The progress may be lost, or replaced by its previous value.
 * A disk fails at any time. An operator destroys a store only while the configuration shows a quorum of other stores that vote and lack nothing.
 * With LEFTOVERS the last pass may skip the blob while it is unreferenced. That relies on the rebuild's promise for the head, which fences the writer.
 * ATTEMPTS + 1 stores are lost in all. PROGRESS has the registers and no content; the other variants have the content, FIVE in five stores.
 *
 * Asserted:
 * 1. A store is admitted only if its registers were filled under its current incarnation.
 * 2. A referenced blob has a copy, unless more stores than tolerated were incomplete at once. Without the early vote, that is a lost quorum.
 * 3. Even then, the early vote adds no victim: a change that began while all stores voted, and was acknowledged, survives the next loss.
 * 4. A read reports the blob as lost only if no store has it.
 */
#ifdef FIVE
#define STORES 5
#define QUORUM 3
#define SUM(f) (f(0) + f(1) + f(2) + f(3) + f(4))
#else
#define STORES 3
#define QUORUM 2
#define SUM(f) (f(0) + f(1) + f(2))
#endif
#define LOSSES (ATTEMPTS + 1)

bool copy[STORES];
bool filled[STORES];    /* the registers, under the current incarnation */
byte life[STORES];      /* the incarnation in the marker */
byte named[STORES];     /* the incarnation in the configuration */
bool pending[STORES];   /* the configuration says that the named incarnation lacks content */
bool referenced;
byte progress[STORES];  /* the progress: the incarnation whose registers are filled; 0: none */
byte progress_before[STORES];
byte losses;
bool exceeded;          /* more stores were incomplete at once than the deployment tolerates */
bool promised;          /* assertion 3 applies */
byte losses_at_change;

#define HAS(s) copy[s]
#define VOTES(s) (life[s] == named[s])
#define WHOLE(s) (VOTES(s) && !pending[s])
#define NAME(s) named[s]
#ifdef LEFTOVERS
#define DIGEST (SUM(NAME) + losses)
byte fences;
#else
#define DIGEST SUM(NAME)
#endif
#ifdef WRONG_MARK_IGNORED
#define LOOKS_WHOLE(s) VOTES(s)
#else
#define LOOKS_WHOLE(s) WHOLE(s)
#endif

#ifdef REACH
c_decl { static int busy_runs; }
#endif

inline check() {
    assert(!referenced || exceeded || SUM(HAS) > 0);
    assert(!referenced || !promised || losses > losses_at_change + 1 || SUM(HAS) > 0)
}

/* Selects one of the first stores for which a condition holds, and waits until there is one. By symmetry, only those stores are lost. */
#ifdef FIVE
#define CHOOSE(f) if :: f(0) -> s = 0 :: f(1) -> s = 1 :: f(2) -> s = 2 fi
#else
#define CHOOSE(f) if :: f(0) -> s = 0 :: f(1) -> s = 1 fi
#endif
#define ANY(s) true
#define LOST(s) (!VOTES(s))
#define UNFINISHED(s) (VOTES(s) && pending[s])
#ifndef PROGRESS
#define READY(s) LOST(s)
#elif defined(WRONG_PROGRESS_UNBOUND)
#define READY(s) (LOST(s) && progress[s] != 0)
#else
#define READY(s) (LOST(s) && progress[s] == life[s])
#endif

inline wipe(s) {
    losses++;
    life[s]++;
    copy[s] = false;
    filled[s] = false
}

proctype faults() {
    byte s;
end:
    do
    :: atomic {
        losses < LOSSES;
        CHOOSE(ANY);
        if
        :: wipe(s); exceeded = exceeded || SUM(WHOLE) < QUORUM
        :: SUM(LOOKS_WHOLE) - LOOKS_WHOLE(s) >= QUORUM -> wipe(s)
        fi;
        s = 0;
        check()
    }
#ifdef PROGRESS
    :: atomic {
        CHOOSE(ANY);
        if
        :: progress[s] = progress_before[s]
        :: progress[s] = 0
        fi;
        s = 0
    }
#endif
    od
}

/* Any quorum of the stores that vote. */
inline upload() {
    count = SUM(VOTES);
    do
    :: s < STORES && VOTES(s) -> copy[s] = true; s++
    :: s < STORES && (!VOTES(s) || count > QUORUM) -> count = count - VOTES(s); s++
    :: s == STORES -> break
    od;
    s = 0;
    count = 0
}

/* A phone uploads the blob, and references it in a later request. The grain remembers the upload (rule G4). */
proctype writer() {
    byte s, count, seen;
    atomic {
        SUM(VOTES) >= QUORUM;
        upload();
        seen = DIGEST
    };
    atomic {
        promised = SUM(VOTES) == STORES;
        losses_at_change = losses * promised;
        if
#ifndef WRONG_UPLOAD_REMEMBERED
        :: seen != DIGEST ->
            if
            :: SUM(HAS) > 0 && SUM(VOTES) >= QUORUM -> upload()
            :: else -> goto refused
            fi
#endif
        :: else
        fi;
#ifdef LEFTOVERS
        seen = fences
#else
        seen = 0
#endif
    };
    atomic {
        SUM(VOTES) >= QUORUM;
#if defined(LEFTOVERS) && !defined(WRONG_UNFENCED)
        if :: seen != fences -> goto refused :: else fi;
#endif
        referenced = true;
        check()
    };
refused:
    skip
}

#ifdef PROGRESS
/* One silo fills the range, and another admits the store. Either may be paused between any two steps. */
proctype filler() {
    byte s, mine;
end:
    do
    :: atomic { CHOOSE(LOST); mine = life[s] };
#ifdef WRONG_CLAIM_COUNTS
        progress[s] = mine;
#endif
        atomic { SUM(VOTES) - VOTES(s) >= QUORUM; filled[s] = filled[s] || life[s] == mine };
        atomic { progress_before[s] = progress[s]; progress[s] = mine; s = 0; mine = 0 }
    od
}
#endif

proctype admitter() {
    byte s, mine;
end:
    do
    :: atomic {
        CHOOSE(READY);
        mine = life[s];
#ifdef LEFTOVERS
        fences++;
#endif
#ifndef PROGRESS
        filled[s] = true
#endif
    };
        atomic {
            SUM(VOTES) - VOTES(s) >= QUORUM;
            named[s] = mine;
            assert(!VOTES(s) || filled[s]);
#ifndef PROGRESS
            pending[s] = true;
#elif defined(REACH)
            if
            :: losses == LOSSES && life[s] > 2 && VOTES(s) -> c_code { if (!busy_runs++) printf("busy run reached\n"); }
            :: else
            fi;
#endif
            s = 0;
            mine = 0
        }
    od
}

/* The last pass: lists the other stores one at a time, copies what it finds, and removes the mark. */
proctype completer() {
    byte s, mine, other, listed, trusted;
    bool found;
end:
    do
    :: atomic { CHOOSE(UNFINISHED); mine = named[s] };
        do
        :: atomic {
            other < STORES;
            if
            :: other != s && VOTES(other) ->
                listed++;
                found = found || copy[other];
#ifdef WRONG_PENDING_SOURCE
                trusted++
#else
                trusted = trusted + !pending[other]
#endif
#ifdef WRONG_TARGET_COUNTS
            :: other == s -> trusted++
#endif
            :: skip
            fi;
            other++
        }
        :: other == STORES -> break
        od;
#ifdef LEFTOVERS
        atomic { if :: !referenced -> found = false :: true fi };
#endif
        atomic { copy[s] = copy[s] || (found && SUM(HAS) > 0) };
        atomic {
            if
#ifdef WRONG_MARK_UNBOUND
            :: trusted >= QUORUM || listed == STORES - 1 ->
#else
            :: (trusted >= QUORUM || listed == STORES - 1) && named[s] == mine ->
#endif
                pending[s] = false;
#ifdef REACH
                if
                :: referenced && losses == LOSSES && copy[s] -> c_code { if (!busy_runs++) printf("busy run reached\n"); }
                :: else
                fi
#endif
            :: else
            fi;
            s = 0; mine = 0; other = 0; listed = 0; trusted = 0; found = false
        }
    od
}

/* Every store is asked, with or without a vote. A silent store makes the blob unavailable, and not lost. */
proctype reader() {
    byte s, absent;
end:
    do
    :: atomic {
        referenced;
        do
        :: s < STORES -> absent = absent + !copy[s]; s++
        :: s < STORES -> s++
        :: s == STORES -> break
        od;
#ifdef WRONG_ABSENT_QUORUM
        assert(absent < QUORUM || SUM(HAS) == 0);
#else
        assert(absent < STORES || SUM(HAS) == 0);
#endif
        s = 0;
        absent = 0
    }
    od
}

init {
    byte s;
    atomic {
        do
        :: s < STORES -> life[s] = 1; named[s] = 1; filled[s] = true; s++
        :: s == STORES -> break
        od;
        run faults();
        run admitter();
#ifdef PROGRESS
        run filler()
#else
        run writer();
        run completer();
        run reader()
#endif
    }
}
