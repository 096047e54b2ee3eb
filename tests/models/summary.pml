/*
 * Rule S1: a summary counts only if its sequence and hash are those of the head.
 *
 * The head is one atomic register here, which register.pml justifies. The state is one bit: whether a password is valid. A current writer stores
 * a summary with each entry. A writer of version 0.2 keeps the summary field unchanged, also when it rebuilds a damaged head at an earlier
 * entry, after which sequences repeat with other hashes. A poll must always see the bit of the head's own entry.
 */

#define ENTRIES 5

byte sequence = 1, hash = 1, entries = 1;
bool valid = true;
byte previous_hash;
bool previous_valid;
byte summary_sequence = 1, summary_hash = 1;
bool summary_valid = true;
bool was_stale;

#ifdef REACH
c_decl { static int busy_runs; }
#endif

#if defined(WRONG_UNCHECKED)
#define COUNTS true
#elif defined(WRONG_SEQUENCE_ONLY)
#define COUNTS (summary_sequence == sequence)
#else
#define COUNTS (summary_sequence == sequence && summary_hash == hash)
#endif

inline append() {
    previous_hash = hash;
    previous_valid = valid;
    entries++;
    sequence++;
    hash = entries;
    if
    :: valid = true
    :: valid = false
    fi
}

active proctype writers() {
end:
    do
    :: atomic { entries < ENTRIES -> append(); summary_sequence = sequence; summary_hash = hash; summary_valid = valid }
    :: atomic { entries < ENTRIES -> append(); was_stale = true }
    :: atomic { entries < ENTRIES && previous_hash > 0 -> sequence--; hash = previous_hash; valid = previous_valid; append() }
    od
}

active proctype poll() {
    atomic {
        assert(!COUNTS || summary_valid == valid);
#ifdef REACH
        if
        :: COUNTS && was_stale -> c_code { if (!busy_runs++) printf("busy run reached\n"); }
        :: else
        fi
#endif
    }
}
