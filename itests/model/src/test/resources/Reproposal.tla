----------------------------- MODULE Reproposal -----------------------------
(* SPDX-License-Identifier: Apache-2.0

   A member, the origin, proposes a write again after an election, and the write is never applied twice (decision 17):

     1. Only the leader of its term appends a bound proposal          Receive
     2. Nobody forwards a bound proposal                              Receive
     3. etcd and older versions cannot act on a bound proposal        Receive
     4. Only a bound proposal is proposed again                       IsLost
     5. ... when the origin has applied an entry of a later term      IsLost
     6. ... and has responded to all requests up to that entry        IsLost
     7. ... and has installed no snapshot in between                  Install

   Raft is reduced to its guarantees, which Kvorum.tla checks: each term has one leader, whose log begins with all
   committed entries. So a term stands for its leader, which may be the origin itself, and there can be any number of
   members. A former leader may continue to append. Messages are delayed, reordered and lost, but not duplicated.

   The origin knows nothing about the programs of the others: it binds a proposal or not as it likes, and each receiver
   may have been rolled back to etcd. An origin that restarts forgets the write, which is the same as taking no step. *)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS MaxTerm,
          Mistake       \* "none", or the name of a wrong rule that TLC must find

VARIABLES logs,         \* logs[t]: the log of the leader of term t
          committed,    \* the committed entries
          network,      \* the proposals in transit
          applied,      \* the applied index of the origin
          seen,         \* whether the origin has applied the write as an entry
          responded,    \* whether its client has the response
          sent          \* the last proposal; term 0 before the first one

vars == <<logs, committed, network, applied, seen, responded, sent>>

Entry(t, isWrite) == [term |-> t, write |-> isWrite]
TermAt(n) == IF n = 0 THEN 0 ELSE committed[n].term
StartsWith(log, prefix) == Len(prefix) <= Len(log) /\ SubSeq(log, 1, Len(prefix)) = prefix
Writes == Cardinality({n \in 1 .. Len(committed) : committed[n].write})

Init ==
    /\ logs = << <<Entry(1, FALSE)>> >> /\ committed = <<>> /\ network = {}
    /\ applied = 0 /\ seen = FALSE /\ responded = FALSE
    /\ sent = [term |-> 0, bound |-> FALSE]

(* The new leader may have uncommitted entries of any earlier one. *)
Elect ==
    /\ Len(logs) < MaxTerm
    /\ \E t \in 1 .. Len(logs) : \E n \in Len(committed) .. Len(logs[t]) :
        /\ StartsWith(logs[t], committed)
        /\ logs' = Append(logs, Append(SubSeq(logs[t], 1, n), Entry(Len(logs) + 1, FALSE)))
    /\ UNCHANGED <<committed, network, applied, seen, responded, sent>>

(* A former leader can still commit the entries that all later ones have. *)
Commit ==
    /\ \E t \in 1 .. Len(logs) : \E n \in Len(committed) + 1 .. Len(logs[t]) :
        /\ logs[t][n].term = t
        /\ committed' = SubSeq(logs[t], 1, n)
        /\ \A later \in t .. Len(logs) : StartsWith(logs[later], committed')
    /\ UNCHANGED <<logs, network, applied, seen, responded, sent>>

(* Proposals.takeLost *)
IsLost ==
    /\ sent.bound \/ Mistake = "an unbound proposal is proposed again"
    /\ CASE Mistake = "a new leader is enough" -> sent.term < Len(logs)
         [] Mistake = "a committed entry is enough" -> sent.term < TermAt(Len(committed))
         [] Mistake = "an entry of the same term is enough" -> sent.term <= TermAt(applied)
         [] OTHER -> sent.term < TermAt(applied)
    /\ seen = responded \/ Mistake = "responses may be pending"
    /\ ~responded

Propose ==
    /\ sent.term = 0 \/ IsLost
    /\ \E t \in 1 .. Len(logs), bound \in BOOLEAN :
        /\ sent.term <= t /\ TermAt(applied) <= t
        /\ sent' = [term |-> t, bound |-> bound]
        /\ network' = network \cup {sent'}
    /\ UNCHANGED <<logs, committed, applied, seen, responded>>

(* The receiver is in term t. A proposal that it ignores stays in the network. *)
Receive ==
    /\ \E proposal \in network, t \in 1 .. Len(logs), leads, etcd \in BOOLEAN :
        /\ \/ ~proposal.bound
           \/ ~etcd /\ leads /\ (proposal.term = t \/ Mistake = "a later leader appends it")
           \/ ~etcd /\ ~leads /\ Mistake = "a former leader forwards it"
           \/ etcd /\ Mistake = "etcd takes it for an ordinary proposal"
        /\ logs' = IF leads THEN [logs EXCEPT ![t] = Append(@, Entry(t, TRUE))] ELSE logs
        /\ network' = (network \ {proposal}) \cup (IF leads THEN {} ELSE {[proposal EXCEPT !.bound = FALSE]})
    /\ UNCHANGED <<committed, applied, seen, responded, sent>>

Apply ==
    /\ applied < Len(committed) /\ applied' = applied + 1
    /\ seen' = (seen \/ committed[applied + 1].write)
    /\ UNCHANGED <<logs, committed, network, responded, sent>>

(* The responses follow at the end of a batch. *)
Respond == responded' = seen /\ UNCHANGED <<logs, committed, network, applied, seen, sent>>

(* Proposals.unbindAll *)
Install ==
    /\ applied' \in applied + 1 .. Len(committed)
    /\ sent' = IF Mistake = "a snapshot hides nothing" THEN sent ELSE [sent EXCEPT !.bound = FALSE]
    /\ UNCHANGED <<logs, committed, network, seen, responded>>

Spec == Init /\ [][Elect \/ Commit \/ Propose \/ Receive \/ Apply \/ Respond \/ Install]_vars

-----------------------------------------------------------------------------

AppliedAtMostOnce == Writes <= 1
=============================================================================
