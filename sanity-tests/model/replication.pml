/*
 * The core of the replication protocol for one block of one volume: the record, compare-and-sets whose answers are lost
 * and which land late, promises, leases, the tail, members that leave and join, coordinators that die or are overtaken.
 * docs/internals/model.md says which step stands for which code, and what is left out.
 *
 * One process takes steps in any order; a message that is late or lost is a step that comes late or never. BUG plants
 * a mistake, each of which the checker must find.
 */

#define MEMBERS 3
#define ALL 7 /* the set of all members; sets are bit masks */
#ifndef COORDINATORS
#define COORDINATORS 2
#endif
#ifndef EPOCHS
#define EPOCHS 4
#endif
#ifndef WRITES
#define WRITES 1
#endif
#ifndef BUG
#define BUG 0
#endif

#define ONE(r) (1 << (r))
#define HAS(set, r) (((set) >> (r)) & 1)
#define SELF(c) ((c) + 1) /* 0 is nobody */

/* what a coordinator does */
#define OFF 0
#define SEALING 1
#define CONVERGING 2
#define SERVING 3
#define RECONFIGURING 4
#define ENDED 5

/* what has become of a compare-and-set */
#define NONE 0
#define SENT 1
#define LANDED 2
#define REFUSED 3

/* the record */
byte epoch = 1;
byte revision = 0;
byte inSync = ALL;
byte coordinator = 0;

/* the members: what they have promised, who has a lease, the version of the block that they hold */
byte promise[MEMBERS];
byte lease[MEMBERS];
byte version[MEMBERS];

typedef Coordinator {
  byte state;
  byte epoch;
  byte revision; /* of the record, as it knows it */
  byte view;     /* who is in sync, as it knows it */
  byte sealed;   /* who has promised its epoch */
  byte highest;  /* what all have to get while it converges */
  byte next;     /* set that a compare-and-set of unknown fate names; 0 without one */
  byte fate;
  byte landedEpoch;
  byte write;    /* version of the write in flight; 0 without one */
  byte applied;  /* who has it */
  byte writes;   /* so many it has begun */
  byte joiner;   /* who is copied to, plus 1 */
  bool joinerLive;   /* it got a write of the live stream */
  bool joinerCopied;
};
Coordinator c[COORDINATORS];

/* what the world has seen */
byte acknowledged = 0;
byte seen = 0;
byte begun = 0;

/* An acknowledgement needs every set that the record may hold. */
#if BUG == 1
#define REQUIRED(i) (c[i].view)
#else
#define REQUIRED(i) (c[i].view | c[i].next)
#endif

#if BUG == 2
#define ACCEPTS(r, i) (true)
#else
#define ACCEPTS(r, i) (promise[r] == c[i].epoch)
#endif

#if BUG == 3
#define MAY_PROMISE(r, i) (promise[r] <= c[i].epoch)
#else
#define MAY_PROMISE(r, i) (promise[r] <= c[i].epoch && (lease[r] == 0 || lease[r] == SELF(i)))
#endif

#define ALIVE(i) (c[i].state != OFF && c[i].state != ENDED)

/* Opens: a compare-and-set of the record, whose fate is known here. */
inline open(i) {
  d_step {
    c[i].state == OFF && epoch < EPOCHS ->
    epoch++;
    revision++;
    coordinator = SELF(i);
    c[i].epoch = epoch;
    c[i].revision = revision;
    c[i].view = inSync;
    c[i].state = SEALING
  }
}

inline seal(i, r) {
  d_step {
    (c[i].state == SEALING || c[i].state == RECONFIGURING) && HAS(c[i].view, r) && !HAS(c[i].sealed, r) &&
      MAY_PROMISE(r, i) ->
    promise[r] = c[i].epoch;
#if BUG != 3
    lease[r] = SELF(i);
#endif
    c[i].sealed = c[i].sealed | ONE(r)
  }
}

/* All have told their tails: the highest version goes to whoever lacks it. */
inline sealedAll(i) {
  d_step {
    c[i].sealed == c[i].view && (c[i].state == SEALING || c[i].state == RECONFIGURING) ->
    if
    :: c[i].state == RECONFIGURING -> c[i].state = SERVING
    :: else ->
      c[i].highest = 0;
      r = 0;
      do
      :: r < MEMBERS ->
        if
        :: HAS(c[i].view, r) && version[r] > c[i].highest -> c[i].highest = version[r]
        :: else
        fi;
        r++
      :: else -> break
      od;
      assert(c[i].highest >= acknowledged);
      c[i].sealed = 0; /* from here on: who has the highest */
#if BUG == 4
      c[i].state = SERVING
#else
      c[i].state = CONVERGING
#endif
    fi;
    r = 0
  }
}

inline converge(i, r) {
  d_step {
    c[i].state == CONVERGING && HAS(c[i].view, r) && !HAS(c[i].sealed, r) && ACCEPTS(r, i) ->
    version[r] = c[i].highest;
    c[i].sealed = c[i].sealed | ONE(r);
    if
    :: c[i].sealed == c[i].view -> c[i].state = SERVING
    :: else
    fi
  }
}

/* A version is epoch, then sequence. */
inline issue(i) {
  d_step {
    c[i].state == SERVING && c[i].write == 0 && begun < WRITES && !c[i].joinerCopied ->
    begun++;
    c[i].writes++;
    c[i].write = c[i].epoch * 4 + c[i].writes;
    c[i].applied = 0
  }
}

/* The frame of the write arrives, perhaps after its sender's end. */
inline apply(i, r) {
  d_step {
    c[i].write != 0 && !HAS(c[i].applied, r) && ACCEPTS(r, i) &&
      (HAS(c[i].view | c[i].next, r) || c[i].joiner == r + 1) ->
    if
    :: version[r] < c[i].write -> version[r] = c[i].write
    :: else
    fi;
    c[i].applied = c[i].applied | ONE(r);
    if
    :: c[i].joiner == r + 1 -> c[i].joinerLive = true
    :: else
    fi
  }
}

inline acknowledge(i) {
  d_step {
    c[i].state == SERVING && c[i].write != 0 && (c[i].applied & REQUIRED(i)) == REQUIRED(i) ->
    if
    :: c[i].write > acknowledged -> acknowledged = c[i].write
    :: else
    fi;
    c[i].write = 0;
    c[i].applied = 0
  }
}

/* From any copy in sync, under the leases of all; a version that is not acknowledged yet is waited for. */
inline read(i, r) {
  d_step {
    c[i].state == SERVING && HAS(c[i].view, r) && (c[i].write == 0 || version[r] != c[i].write) &&
      (!HAS(REQUIRED(i), 0) || lease[0] == SELF(i)) && (!HAS(REQUIRED(i), 1) || lease[1] == SELF(i)) &&
      (!HAS(REQUIRED(i), 2) || lease[2] == SELF(i)) ->
    assert(version[r] >= acknowledged);
    assert(version[r] >= seen);
    seen = version[r]
  }
}

inline renew(i, r) {
  d_step {
    ALIVE(i) && lease[r] == 0 && promise[r] == c[i].epoch -> lease[r] = SELF(i)
  }
}

/* The coordinator counts from when it asked, the member from when it answered: it is over here when it is over there. */
inline expire(r) {
  d_step { lease[r] != 0 -> lease[r] = 0 }
}

/* ---- changes of the set */

inline propose(i, set) {
  c[i].next = set;
  c[i].fate = SENT
}

inline shrink(i, r) {
  d_step {
    ALIVE(i) && c[i].state != CONVERGING && c[i].fate == NONE && HAS(c[i].view, r) && c[i].view != ONE(r) &&
      epoch < EPOCHS ->
    propose(i, c[i].view & ~ONE(r));
#if BUG == 6
    c[i].view = c[i].next
#endif
  }
}

/* Somebody who is not in sync enters the live stream, then is copied to. */
inline join(i, r) {
  d_step {
    c[i].state == SERVING && c[i].joiner == 0 && c[i].fate == NONE && !HAS(c[i].view, r) && c[i].write == 0 &&
      epoch < EPOCHS && MAY_PROMISE(r, i) ->
    promise[r] = c[i].epoch;
    c[i].joiner = r + 1;
    c[i].joinerLive = false;
    c[i].joinerCopied = false
  }
}

inline copy(i, r, from) {
  d_step {
    c[i].state == SERVING && c[i].joiner == r + 1 && !c[i].joinerCopied && HAS(c[i].view, from) && ACCEPTS(r, i) &&
      c[i].write == 0 ->
#if BUG != 5
    if
    :: !c[i].joinerLive -> version[r] = version[from]
    :: else
    fi;
#endif
    c[i].joinerCopied = true
  }
}

inline commitJoin(i) {
  d_step {
    c[i].state == SERVING && c[i].joinerCopied && c[i].fate == NONE ->
    assert(version[c[i].joiner - 1] >= acknowledged || coordinator != SELF(i));
    propose(i, c[i].view | ONE(c[i].joiner - 1));
    c[i].joiner = 0;
    c[i].joinerCopied = false
  }
}

/* The store decides, whenever the request arrives. */
inline land(i) {
  d_step {
    c[i].fate == SENT ->
    if
    :: revision == c[i].revision && coordinator == SELF(i) && epoch < EPOCHS ->
      revision++;
      epoch++;
      inSync = c[i].next;
      c[i].landedEpoch = epoch;
      c[i].fate = LANDED
    :: else -> c[i].fate = REFUSED
    fi
  }
}

/* The new set has to promise the new epoch before anything relies on it. */
inline reconfigure(i, set, number) {
  c[i].view = set;
  c[i].epoch = number;
  c[i].revision++;
  c[i].next = 0;
  c[i].fate = NONE;
  c[i].landedEpoch = 0;
  c[i].sealed = 0;
  c[i].joiner = 0;
  c[i].joinerCopied = false;
  if
  :: c[i].state == SERVING -> c[i].state = RECONFIGURING
  :: c[i].state == CONVERGING -> c[i].state = SEALING
  :: else
  fi
}

inline learn(i) {
  d_step {
    ALIVE(i) && (c[i].fate == LANDED || c[i].fate == REFUSED) ->
    if
    :: c[i].fate == LANDED -> reconfigure(i, c[i].next, c[i].landedEpoch)
    :: else -> c[i].state = ENDED
    fi
  }
}

/* No answer: another compare-and-set, which keeps the old set, settles the fate of the first one. */
inline settle(i) {
  d_step {
    ALIVE(i) && c[i].fate == SENT && revision == c[i].revision && coordinator == SELF(i) && epoch < EPOCHS ->
    revision++;
    epoch++;
    reconfigure(i, c[i].view, epoch)
  }
}

inline end(i) {
  d_step { ALIVE(i) -> c[i].state = ENDED }
}

#define EACH_MEMBER(step, i) :: step(i, 0) :: step(i, 1) :: step(i, 2)

#define STEPS(i)            \
  :: open(i)                \
  EACH_MEMBER(seal, i)      \
  :: sealedAll(i)           \
  EACH_MEMBER(converge, i)  \
  :: issue(i)               \
  EACH_MEMBER(apply, i)     \
  :: acknowledge(i)         \
  EACH_MEMBER(read, i)      \
  EACH_MEMBER(renew, i)     \
  EACH_MEMBER(shrink, i)    \
  EACH_MEMBER(join, i)      \
  :: copy(i, 0, 1) :: copy(i, 0, 2) :: copy(i, 1, 0) :: copy(i, 1, 2) :: copy(i, 2, 0) :: copy(i, 2, 1) \
  :: commitJoin(i)          \
  :: land(i)                \
  :: learn(i)               \
  :: settle(i)              \
  :: end(i)

active proctype world() {
  byte r = 0;
  if
  :: skip
  :: inSync = ALL & ~ONE(2) /* or one has been away */
  fi;
end_of_steps:
  do
  STEPS(0)
  STEPS(1)
#if COORDINATORS > 2
  STEPS(2)
#endif
  :: expire(0)
  :: expire(1)
  :: expire(2)
  od
}
