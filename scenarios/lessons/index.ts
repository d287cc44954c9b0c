import type { Lesson } from '../../explore/session/lesson.ts'
import { lesson as exactlyOnce } from './1-exactly-once.ts'
import { lesson as quorum } from './2-quorum.ts'
import { lesson as splitVote } from './3-split-vote.ts'
import { lesson as logRepair } from './4-log-repair.ts'
import { lesson as staleLeader } from './5-stale-leader.ts'
import { lesson as splitBrain } from './6-split-brain.ts'
import { lesson as twoPhaseCommit } from './7-two-phase-commit.ts'
import { lesson as mutualExclusion } from './8-mutual-exclusion.ts'
import { lesson as snapshot } from './9-snapshot.ts'
import { lesson as failureDetection } from './10-phi-accrual.ts'
import { lesson as hashRing } from './11-hash-ring.ts'
import { lesson as gossip } from './12-gossip.ts'
import { lesson as replication } from './13-replication.ts'
import { lesson as circuitBreaker } from './14-circuit-breaker.ts'
import { lesson as coffeeShop } from './15-coffee-shop.ts'
import { lesson as bikeRides } from './16-bike-rides.ts'
import { lesson as distriSearch } from './17-distrisearch.ts'

/** Keyed by the number passed to `petrel learn`. */
export const lessons: ReadonlyMap<number, Lesson> = new Map([
  [1, exactlyOnce],
  [2, quorum],
  [3, splitVote],
  [4, logRepair],
  [5, staleLeader],
  [6, splitBrain],
  [7, twoPhaseCommit],
  [8, mutualExclusion],
  [9, snapshot],
  [10, failureDetection],
  [11, hashRing],
  [12, gossip],
  [13, replication],
  [14, circuitBreaker],
  [15, coffeeShop],
  [16, bikeRides],
  [17, distriSearch],
])
