------------------------------- MODULE Kvorum -------------------------------
(* SPDX-License-Identifier: Apache-2.0

   The rules that Kvorum adds to Raft, with changes of the membership, slow appliers and a crash:

     1. The only voter reads without a round of messages        LocalReadsAreFresh
     2. A read request counts as its sender's confirmation      ConfirmedReadsAreFresh
     3. Closed connections start an election at once            EarlyVote
     4. The commit index is saved only with other data          Save, Crash
     5. A change in the log commits the previous one            Implied, CutWrite

   As in etcd, a change of the membership takes effect when a member applies it. Every member that is no voter is a learner. A member
   acknowledges a write when it applies the entry, so a read is fresh if it sees every index that any member has applied.

   Raft itself is simplified: an election is one step, a follower takes any first part of the leader's log in one step, and entries
   are durable at once, unless a crash cuts that write. The simulator covers what lies between these steps. *)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS Members, MaxTerm, MaxEntries, MaxCrashes,
          InitialMembers,     \* the first voters
          MaxChanges,   \* the most changes of the membership in a log
          Mistake       \* "none", or the name of a wrong rule that TLC must find

VARIABLES term,
          leaders,      \* the members that take themselves for leaders
          log,          \* each entry has its term, and the voters after it
          commit,
          saved,        \* the commit index on disk
          applied,
          acknowledged, \* the highest index that any member has ever applied
          asked,        \* asked[m][t]: the value of `acknowledged` when m was last in a term up to t; 0 while it still is
          crashes

vars == <<term, leaders, log, commit, saved, applied, acknowledged, asked, crashes>>

Max(a, b) == IF a < b THEN b ELSE a
Min(a, b) == IF a < b THEN a ELSE b
Last(m) == Len(log[m])
TermAt(m, n) == IF n = 0 THEN 1 ELSE log[m][n].term
VotersAt(m, n) == IF n = 0 THEN InitialMembers ELSE log[m][n].voters
Voters(m) == VotersAt(m, applied[m])
Changes(m, from, to) == {n \in from .. to : VotersAt(m, n) # VotersAt(m, n - 1)}
IsMajority(some, m) == 2 * Cardinality(some \cap Voters(m)) > Cardinality(Voters(m))
HasCommittedInTerm(m) == m \in leaders /\ TermAt(m, commit[m]) = term[m]

Init ==
    /\ leaders = {CHOOSE first \in InitialMembers : TRUE}
    /\ term = [m \in Members |-> 1]
    /\ log = [m \in Members |-> <<>>]
    /\ commit = [m \in Members |-> 0]
    /\ saved = commit /\ applied = commit
    /\ asked = [m \in Members |-> [t \in 1 .. MaxTerm |-> 0]]
    /\ acknowledged = 0 /\ crashes = 0

(* Rule 4: members that sync entries, a term or a vote save their commit index with them. A new commit index alone is not synced.
   After the last crash, the disk no longer matters. *)
Save(syncing, index) == saved' = [m \in Members |-> IF m \in syncing /\ crashes < MaxCrashes THEN index[m] ELSE saved[m]]

EnterTerm(some, next) ==
    /\ term' = [m \in Members |-> IF m \in some THEN next ELSE term[m]]
    /\ asked' = [m \in Members |-> [t \in 1 .. MaxTerm |->
        IF m \in some /\ term[m] <= t /\ t < next THEN acknowledged ELSE asked[m][t]]]

(* A write, or a change that adds or removes one voter. *)
Propose(m) ==
    /\ m \in leaders \cap Voters(m) /\ Last(m) < MaxEntries
    /\ LET now == VotersAt(m, Last(m))
           changed == {IF other \in now THEN now \ {other} ELSE now \cup {other} : other \in Members} \ {{}}
           mayChange == Changes(m, applied[m] + 1, Last(m)) = {} /\ Cardinality(Changes(m, 1, Last(m))) < MaxChanges
       IN \E voters \in {now} \cup (IF mayChange THEN changed ELSE {}) :
            log' = [log EXCEPT ![m] = Append(@, [term |-> term[m], voters |-> voters])]
    /\ Save({m}, commit)
    /\ UNCHANGED <<term, leaders, commit, applied, acknowledged, asked, crashes>>

(* The log of a follower that has taken the leader's entries up to n. Entries that it has already do not shorten it. *)
Taken(m, to, n) == IF n <= Last(to) /\ TermAt(to, n) = TermAt(m, n) THEN log[to] ELSE SubSeq(log[m], 1, n)

(* Rule 5: RaftLog.put. The index of the last change but one, or 0. *)
Implied(entries) ==
    LET changes == {n \in 1 .. Len(entries) : entries[n].voters # (IF n = 1 THEN InitialMembers ELSE entries[n - 1].voters)}
        followed == {n \in changes : \E later \in changes : n < later}
    IN IF followed = {} \/ Mistake = "a change commits nothing" THEN 0 ELSE CHOOSE n \in followed : \A other \in followed : other <= n

Replicate(m, to) ==
    /\ m \in leaders /\ to # m /\ term[to] <= term[m]
    /\ EnterTerm({to}, term[m])
    /\ leaders' = leaders \ {to}
    /\ \E n \in 0 .. Last(m) :
        /\ log' = [log EXCEPT ![to] = Taken(m, to, n)]
        /\ commit' = [commit EXCEPT ![to] = Max(Max(@, Min(n, commit[m])), Implied(log'[to]))]
    /\ Save(IF log'[to] # log[to] \/ term[to] # term[m] THEN {to} ELSE {}, commit')
    /\ UNCHANGED <<applied, acknowledged, crashes>>

Commit(m) ==
    /\ m \in leaders
    /\ \E n \in commit[m] + 1 .. Last(m) :
        /\ TermAt(m, n) = term[m]
        /\ IsMajority({v \in Members : term[v] = term[m] /\ n <= Last(v) /\ TermAt(v, n) = term[m]}, m)
        /\ commit' = [commit EXCEPT ![m] = n]
    /\ UNCHANGED <<term, leaders, log, saved, applied, acknowledged, asked, crashes>>

(* Nothing forces this step, so every applier can be as slow as it likes. *)
Apply(m) ==
    /\ applied[m] < commit[m]
    /\ applied' = [applied EXCEPT ![m] = @ + 1]
    /\ acknowledged' = Max(acknowledged, applied[m] + 1)
    /\ UNCHANGED <<term, leaders, log, commit, saved, asked, crashes>>

(* Rule 3: connections can close at any time, also those to a leader that is alive. So a vote waits for no timeout, and depends only on
   terms and logs. No other rule may rely on a follower that stays with its leader for some time. *)
EarlyVote(v, m) ==
    /\ term[v] <= term[m]
    /\ \/ TermAt(m, Last(m)) > TermAt(v, Last(v))
       \/ TermAt(m, Last(m)) = TermAt(v, Last(v)) /\ Last(m) >= Last(v)

Elect(m) ==
    /\ term[m] < MaxTerm /\ Last(m) < MaxEntries
    /\ m \in Voters(m) /\ Changes(m, applied[m] + 1, commit[m]) = {}
    /\ \E votes \in SUBSET Voters(m) :
        /\ m \in votes /\ IsMajority(votes, m) /\ \A v \in votes : EarlyVote(v, m)
        /\ EnterTerm(votes, term[m] + 1)
        /\ leaders' = (leaders \ votes) \cup {m}
        /\ Save(votes, commit)
    /\ log' = [log EXCEPT ![m] = Append(@, [term |-> term[m] + 1, voters |-> VotersAt(m, Last(m))])]
    /\ UNCHANGED <<commit, applied, acknowledged, crashes>>

(* The database is written behind, so it may have lost any number of applied entries. *)
Restart(m) ==
    /\ crashes < MaxCrashes /\ crashes' = crashes + 1
    /\ \E kept \in 0 .. applied[m] :
        /\ applied' = [applied EXCEPT ![m] = kept]
        /\ commit' = [commit EXCEPT ![m] = Max(Max(saved[m], kept), Implied(log'[m]))]
    /\ saved' = IF crashes' = MaxCrashes THEN [v \in Members |-> 0] ELSE saved
    /\ leaders' = leaders \ {m}
    /\ UNCHANGED acknowledged

Crash(m) == UNCHANGED <<term, log, asked>> /\ Restart(m)

(* A follower crashes within a write. It keeps any first part of the entries, but not the commit index, which is written after them.
   It restarts in the term of its last entry, if that is later than the saved one. *)
CutWrite(m, to) ==
    /\ m \in leaders /\ to # m /\ term[to] <= term[m]
    /\ \E n \in 1 .. Last(m) :
        /\ log' = [log EXCEPT ![to] = Taken(m, to, n)]
        /\ EnterTerm({to}, Max(term[to], TermAt(m, n)))
    /\ Restart(to)

Next ==
    \E m \in Members :
        \/ Propose(m) \/ Commit(m) \/ Apply(m) \/ Elect(m) \/ Crash(m)
        \/ \E to \in Members : Replicate(m, to) \/ CutWrite(m, to)

Spec == Init /\ [][Next]_vars

(* A constraint for a shorter search: the first leader makes all changes first, and no election comes before the crash. *)
ChangesFirst ==
    /\ \A m \in Members : Changes(m, 1, Min(MaxChanges, Last(m))) = 1 .. Min(MaxChanges, Last(m))
    /\ crashes = 0 => \A m \in Members : term[m] = 1
    /\ crashes > 0 => \E m \in Members : MaxChanges <= Last(m)

-----------------------------------------------------------------------------

(* Rule 1: Reads.isLocal *)
ReadsLocally(m) ==
    /\ HasCommittedInTerm(m) /\ Voters(m) = {m}
    /\ IF Mistake = "only this member acknowledges writes" THEN TermAt(m, applied[m]) = term[m] ELSE commit[m] <= applied[m]

LocalReadsAreFresh == \A m \in Members : ReadsLocally(m) => acknowledged <= applied[m]

(* Rule 2: Leader.confirmsLeadership. A request may arrive at any later time, and former leaders pass it on. So a leader can receive every
   request that was sent in its own term or an earlier one. It answers with its commit index, and the reader waits until it has applied that. *)
MustSee(from, m) ==
    IF term[from] <= term[m] \/ Mistake = "a request confirms later reads" THEN acknowledged ELSE asked[from][term[m]]

ConfirmedReadsAreFresh ==
    \A m, from \in Members :
        HasCommittedInTerm(m) /\ (IsMajority({m, from}, m) \/ Mistake = "any request confirms the leader") => MustSee(from, m) <= commit[m]

OneLeaderInATerm == \A a, b \in leaders : term[a] = term[b] => a = b

CommittedEntriesAgree ==
    \A a, b \in Members : commit[a] <= Last(a) /\ \A n \in 1 .. commit[a] : n <= commit[b] => log[a][n] = log[b][n]
=============================================================================
