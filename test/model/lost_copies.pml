/* A scaled-down model of declaring copies lost (docs/internals/quorum.md). Four places, a write quorum of three and two
   survivors stand for six places, four and three. As in the real volume, two sets of survivors can be disjoint. Copies
   0 to 3 are the founding members of the volume, and copy 4 is a spare.

   No copy ever fails here, because a failed copy is merely one that takes no steps. Every copy that is declared lost
   can therefore return at any time, together with its old writer. A declaration is stored by a single survivor, which
   is what a crash of the command leaves behind.

   quorum.pml and membership.pml cover the steps that are merged here. A candidate collects its promises in one step. A
   writer has one batch in flight, and in one step its whole log reaches either a write quorum, or a single copy after
   which the writer stops. */

#ifndef K
#define K 2 /* writers, in the order of their epochs; writer 0 is open at the start */
#endif
#ifndef BATCHES
#define BATCHES 3 /* commits and membership records of all writers together */
#endif
#ifndef DECLARATIONS
#define DECLARATIONS 1
#endif
#define COPIES 5
#define FOUNDERS 15
#define SPARE 4
#define PLACES 4
#define VW 3
#define VR 2

#define bit(b) (1 << (b))
#define among(i, Set) (((Set) >> (i)) & 1)
#define size(Set) (among(0, Set) + among(1, Set) + among(2, Set) + among(3, Set) + among(4, Set))

/* A membership record is a number, and the higher number is the newer record (Membership::NewerThan). */
#define vacancies(Members, Next) (PLACES - size(Members) + ((Next) == 0 -> 0 : PLACES - size(Next)))
#define record(Epoch, Version, Members, Next) \
  ((Epoch) << 17 | (Version) << 13 | vacancies(Members, Next) << 10 | (Members) << 5 | (Next))
#define next_of(r) ((r) & 31)
#define members_of(r) (((r) >> 5) & 31)
#define has_vacancies(r) ((((r) >> 10) & 7) != 0)
#define version_of(r) (((r) >> 13) & 15)
#define epoch_of(r) (((r) >> 17) & 7)
#define copies_of(r) (members_of(r) | next_of(r))
#ifdef BREAK_DECLARATION_ORDER
#define OUTRANKS bit(20)
#else
#define OUTRANKS 0
#endif

/* WriteQuorumOf, Membership::IsWriteQuorum, Membership::IsReadQuorum */
#define quorum_of(Places, Set) (size((Places) & (Set)) >= VW || ((Places) & ~(Set)) == 0)
#define write_quorum(r, Set) (quorum_of(members_of(r), Set) && quorum_of(next_of(r), Set))
#if defined(BREAK_SURVIVORS)
#define read_quorum(r, Set) (size(members_of(r) & (Set)) >= VR - 1 && next_of(r) == 0)
#elif defined(BREAK_SURVIVORS_OF_BOTH_SETS)
#define read_quorum(r, Set) (size(members_of(r) & (Set)) >= VR)
#else
#define read_quorum(r, Set) (size(members_of(r) & (Set)) >= VR && (next_of(r) == 0 || size(next_of(r) & (Set)) >= VR))
#endif

/* A log is a set of batches. Writer k's opening is bit k * W, and its other batches follow. The log with the higher
   number has the newer epoch or is longer. */
#define W (BATCHES + 1)
#define older(k) (bit((k) * W) - 1)

byte promised[COPIES];
int held[COPIES];
int newest[COPIES]; /* the record in the superblock */

int known[K]; /* the record that defines the writer's quorums */
int logs[K];
byte length[K];
mtype = {candidate, sending, idle, stopped};
mtype phase[K];
int opened[K]; /* the log with which the writer opened its epoch */
int durable;
byte batches, declarations, last_survivors;

hidden byte c;
hidden int r, best, m, n;
hidden byte acknowledged_is_lost; /* always 0; labels an assertion in SPIN's output */

/* Sets r to the newest record and best to the best log among the copies of Set. */
inline survey(Set) {
  r = 0; best = 0; c = 0;
  do
  :: c == COPIES -> break
  :: else ->
    if :: among(c, Set) && newest[c] > r -> r = newest[c] :: else fi;
    if :: among(c, Set) && held[c] > best -> best = held[c] :: else fi;
    c++
  od;
  c = 0
}

/* VolumeOpener, RecoverySession. The candidate may have heard a record from any copy, whether or not that copy
   promises; a newer record among the promises makes it start over. */
#define accepts(i, k) ((promised[i] <= (k)) << (i))
#define accepting(k) (accepts(0, k) | accepts(1, k) | accepts(2, k) | accepts(3, k) | accepts(4, k))
inline recover(k, Set, Informant) {
  survey(Set);
  if
  :: newest[Informant] >= r && write_quorum(newest[Informant], Set) ->
    printf("writer %d has the promises of %d\n", k, Set);
    known[k] = newest[Informant]; logs[k] = best | bit(k * W); phase[k] = sending;
    do :: c == COPIES -> break :: else -> if :: among(c, Set) -> promised[c] = k :: else fi; c++ od
  :: else
  fi
}

/* CopyHost::OnAppend, TakeMembership; AppendTracker. A copy that was not asked before promises now. */
inline append(k, Set) {
  if
  :: write_quorum(known[k], Set) || size(Set) == 1 ->
    printf("copies %d take the log of writer %d\n", Set, k);
    c = 0;
    do
    :: c == COPIES -> break
    :: else ->
      if
      :: among(c, Set) ->
        promised[c] = k; held[c] = logs[k];
        if :: epoch_of(known[k]) == k && known[k] > newest[c] -> newest[c] = known[k] :: else fi
      :: else
      fi;
      c++
    od;
    if
    :: write_quorum(known[k], Set) ->
      phase[k] = idle; durable = durable | logs[k];
      if :: length[k] == 0 -> opened[k] = logs[k] :: else fi
    :: else -> phase[k] = stopped; known[k] = 0; logs[k] = 0; length[k] = 0
    fi
  :: else
  fi
}

inline add_batch(k) {
  batches++; length[k]++; logs[k] = logs[k] | bit(k * W + length[k]); phase[k] = sending
}
inline log_record(k, Members, Next) {
  m = Members; n = Next;
  printf("writer %d logs members %d, next %d\n", k, m, n);
  known[k] = record(k, version_of(known[k]) + 1, m, n);
  add_batch(k)
}
#define may_write(k) (phase[k] == idle && batches < BATCHES)
/* QuorumWriter::OnOpened, LookForNewcomers. A writer first logs an unfinished change or a declaration again. */
#define must_log_again(k) (length[k] == 0 && (next_of(known[k]) != 0 || has_vacancies(known[k])))
inline write(k) {
  if
  :: may_write(k) && must_log_again(k) -> log_record(k, members_of(known[k]), next_of(known[k]))
  :: may_write(k) && !must_log_again(k) && next_of(known[k]) != 0 -> log_record(k, next_of(known[k]), 0)
  :: may_write(k) && !must_log_again(k) && next_of(known[k]) == 0 -> printf("writer %d commits\n", k); add_batch(k)
  :: else
  fi
}
/* A vacant place goes to the spare or to a copy that was declared lost. Otherwise the spare replaces copy 0: the
   founders are interchangeable. */
inline admit(k, i) {
  if
  :: may_write(k) && !must_log_again(k) && next_of(known[k]) == 0 && !among(i, members_of(known[k])) ->
    if
    :: has_vacancies(known[k]) -> log_record(k, members_of(known[k]), members_of(known[k]) | bit(i))
    :: !has_vacancies(known[k]) && i == SPARE -> log_record(k, members_of(known[k]), members_of(known[k]) & ~1 | bit(i))
    :: else
    fi
  :: else
  fi
}

/* PlanLossDeclaration and LossDeclarer, where Set answers and copy i stores the result. The operator never declares
   all survivors of an earlier declaration lost. */
#ifdef BREAK_SURVIVORS_OVERLAP
#define overlaps(Set) 1
#else
#define overlaps(Set) (last_survivors == 0 || (last_survivors & (Set)) != 0)
#endif
/* Copies 1 to 3 are interchangeable, so the first declaration keeps the lowest of them. */
#define is_canonical(Set) (declarations > 0 || among(1, Set) >= among(2, Set) && among(2, Set) >= among(3, Set))
inline declare(Set, i) {
  survey(Set);
  if
  :: (Set & ~copies_of(r)) == 0 && overlaps(Set) &&
     !write_quorum(r, Set) && read_quorum(r, Set) ->
    printf("copy %d stores that only %d survive\n", i, Set);
    m = members_of(r) & Set; n = next_of(r) & Set;
    newest[i] = record(epoch_of(r), version_of(r), m, n) | OUTRANKS;
    declarations++;
    last_survivors = (declarations < DECLARATIONS -> Set : 0)
  :: else
  fi
}

/* Checks that every batch that a writer reported as durable is in the log of each later epoch that opens. */
inline check() {
  c = 1;
  do
  :: c == K -> break
  :: else -> assert(opened[c] == 0 || (durable & older(c) & ~opened[c]) == 0 || acknowledged_is_lost); c++
  od;
  c = 0
}

/* Writers that can do nothing more are forgotten, which merges states. */
inline forget() {
  c = 0;
  do
  :: c == K -> break
  :: else ->
    if
    :: phase[c] == idle && batches == BATCHES -> phase[c] = stopped; known[c] = 0; logs[c] = 0; length[c] = 0
    :: else
    fi;
    c++
  od
}

byte writer, copy, set; /* the arguments of the next step; 0 between steps */
#define ONE_WRITER(k, Phase) :: k < K && phase[k % K] == Phase -> writer = k
#define PICK_WRITER(Phase) if ONE_WRITER(0, Phase) ONE_WRITER(1, Phase) ONE_WRITER(2, Phase) fi
#define ONE_COPY(i, Set) :: among(i, Set) -> copy = i
#define PICK_COPY(Set) if ONE_COPY(0, Set) ONE_COPY(1, Set) ONE_COPY(2, Set) ONE_COPY(3, Set) ONE_COPY(4, Set) fi
#define PICK_BIT(i, Set) if :: among(i, Set) -> set = set | bit(i) :: skip fi
#define PICK_SUBSET(Set) PICK_BIT(0, Set); PICK_BIT(1, Set); PICK_BIT(2, Set); PICK_BIT(3, Set); PICK_BIT(4, Set)
/* The copies whose record differs from that of the copy before them: enough to offer every record. */
#define differs(i) ((newest[i] != newest[i - 1]) << i)
#define INFORMANTS (1 | differs(1) | differs(2) | differs(3) | differs(4))

init {
  d_step {
    known[0] = record(0, 1, FOUNDERS, 0);
    c = 0;
    do :: c == COPIES -> break :: else -> newest[c] = known[0]; held[c] = 1; phase[c % K] = candidate; c++ od;
    logs[0] = 1; phase[0] = idle; durable = 1
  }
  do
  :: atomic {
    if
    :: PICK_WRITER(sending); PICK_SUBSET(copies_of(known[writer]) & accepting(writer));
      d_step { append(writer, set); c = 0 }
    :: PICK_WRITER(idle); d_step { write(writer); c = 0 }
    :: PICK_WRITER(idle); PICK_COPY(~members_of(known[writer])); d_step { admit(writer, copy); c = 0 }
    :: PICK_WRITER(candidate); PICK_COPY(INFORMANTS); PICK_SUBSET(copies_of(newest[copy]) & accepting(writer));
      d_step { recover(writer, set, copy); c = 0 }
    :: declarations < DECLARATIONS -> PICK_SUBSET(31);
      if
      :: set != 0 && size(set) <= VW && is_canonical(set) -> PICK_COPY(set); d_step { declare(set, copy); c = 0 }
      :: else
      fi
    fi;
    d_step { check(); forget(); writer = 0; copy = 0; set = 0 }
  }
  od
}
