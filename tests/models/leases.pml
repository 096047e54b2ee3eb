/*
 * The leases under which a silo answers reads from memory (rules H1 and H2). Silo 0 reads one subscriber, and silo 1 changes it WRITES times.
 *
 * A view names the subscriber's home, and changes at any moment. Any step may wait for any time, which is a pause. A lost probe or answer is a one-way
 * partition. Calls reach any silo, whatever the views say. The register is atomic, as register.pml shows. Joins and evictions are left to the settling time.
 *
 * Asserted: a read from memory includes every change that silo 1 has responded to.
 */
#define LENGTH 2
#define END 6
#define READER 0
#define WRITER 1
#define NONE 0
#define SENT 1
#define GRANTED 2

byte clock, stored, responded;
bit view[2];

/* The reader's lease, its probe, and its memory. isFresh: the memory was confirmed in the present run. */
byte heldUntil, probe, sentAt, memory, read;
bit sentView, isFresh, isReading, isReadInRun;

/* The writer's copy of the lease, and its change. isChecked: it has looked at the lease after the commit, and responds at respondAt. */
byte grantedUntil, waiting, respondAt;
bit grantedView, isAwaited, isChecked;

#define MAY_CHANGE_VIEW (grantedUntil <= clock || grantedView == sentView)
#ifdef WRONG_RENEWED
#define MAY_RENEW true
#else
#define MAY_RENEW (grantedUntil <= clock || !isAwaited)
#endif
#ifdef WRONG_FROM_ANSWER
#define COUNTED_FROM clock
#else
#define COUNTED_FROM sentAt
#endif
#ifdef WRONG_NO_WAIT
#define BINDS false
#else
#define BINDS (grantedView != WRITER && grantedUntil > clock)
#endif
#ifdef WRONG_NOT_HOME
#define IS_HOME true
#else
#define IS_HOME (view[READER] == READER)
#endif

#ifdef REACH
c_decl { static int busy_runs; }
#endif

inline endRun() {
#ifndef WRONG_GAP_IGNORED
  isFresh = 0; isReadInRun = 0;
#endif
  skip
}

active proctype Silos()
{
  do
  :: d_step { clock < END -> clock++ }
  :: d_step { view[WRITER] = 1 - view[WRITER] }
  :: d_step { view[READER] = 1 - view[READER];
#ifndef WRONG_VIEW_KEPT
       heldUntil = 0
#endif
     }

  :: d_step { probe == NONE -> probe = SENT; sentAt = clock; sentView = view[READER] }
  :: d_step { probe != NONE -> probe = NONE; sentAt = 0; sentView = 0 }
  :: d_step { probe == SENT && view[WRITER] == sentView && MAY_CHANGE_VIEW && MAY_RENEW ->
       grantedUntil = clock + LENGTH; grantedView = sentView; isAwaited = 0; probe = GRANTED }
  :: d_step { probe == GRANTED && sentView == view[READER] ->
       if
       :: heldUntil <= clock -> endRun()
       :: else
       fi;
       heldUntil = COUNTED_FROM + LENGTH; probe = NONE; sentAt = 0; sentView = 0 }

  :: d_step { !isReading -> isReading = 1; read = stored; isReadInRun = (heldUntil > clock) }
  :: d_step { isReading -> memory = (read > memory -> read : memory); isFresh = isFresh || isReadInRun; isReading = 0; read = 0 }
  :: d_step { IS_HOME && heldUntil > clock && isFresh ->
       assert(memory >= responded);
#ifdef REACH
       c_code { if (now.responded == WRITES && !busy_runs++) printf("busy run reached\n"); }
#endif
     }

  :: d_step { !waiting && stored < WRITES -> stored++; waiting = stored }
  :: d_step { waiting && !isChecked -> isChecked = 1; respondAt = (BINDS -> grantedUntil : 0); isAwaited = isAwaited || BINDS }
  :: d_step { isChecked && respondAt <= clock -> responded = waiting; waiting = 0; isChecked = 0; respondAt = 0 }
  od
}
