import type { Lab, LabStage } from 'petrel'
import { labScenario, type Operation, serviceProperties, withFaults } from '../harness.ts'
import {
  blackouts,
  crashes,
  type Faults,
  lateMessages,
  leaderUnreachable,
  minorityUnreachable,
  oneOf,
} from './faults.ts'
import { partitions, shortTerms, slowNetwork, staleLeaders, unreliableNetwork, voterCrashes } from './faults.ts'
import { observeServer, raftClient } from './nodes.ts'
import { electionLiveness, electionSafety, reachesMajority } from './properties.ts'
import {
  longRunWithBlackouts,
  longRunWithLateRequests,
  readBeforeFirstCommit,
  reelectedLeader,
  type Script,
  frozenLeader,
} from './scripts.ts'
import { electionRules, watchElectionRules } from './election-rules.ts'

interface RaftStage extends Pick<LabStage, 'name' | 'points' | 'runs'> {
  readonly faults: Faults
  /** What clients do. The election stages have no clients. */
  readonly actions?: readonly Operation['action'][]
  readonly exactlyOnce?: boolean
  /** Replaces every n-th run. */
  readonly scripted?: readonly [every: number, script: Script]
}

function stage({ faults, actions, exactlyOnce = false, scripted, ...scoring }: RaftStage): LabStage {
  return {
    ...scoring,
    scenario: (submission) => ({
      ...labScenario({
        about: `Raft lab: ${scoring.name}`,
        nodes: 5,
        action: actions && ((random) => random.pick(actions)),
        server: ({ servers }) => {
          const server = observeServer(submission.machine('createServer', { servers }))
          return actions ? server : watchElectionRules(server)
        },
        client: (setup) => raftClient(setup, exactlyOnce),
        properties: [
          electionSafety,
          ...(actions ? serviceProperties(reachesMajority) : [electionRules, ...electionLiveness]),
        ],
      }),
      // The handout promises three or five servers, so shrinking must not try other sizes.
      nodesAreGiven: true,
    }),
    plan: (plan, random) => {
      if (scripted !== undefined && plan.seed % scripted[0] === 0) return scripted[1](plan, random)
      const servers = ['n1', 'n2', 'n3', 'n4', 'n5'].slice(0, random.pick([3, 3, 5]))
      return withFaults({ ...plan, settings: { ...plan.settings, nodes: servers.length } }, faults(random, servers))
    },
  }
}

const anyNetwork = oneOf([], [slowNetwork], [unreliableNetwork], [unreliableNetwork])
const anyPartitions = oneOf([partitions], [shortTerms])

const lab: Lab = {
  title: 'Raft',
  entry: 'raft.ts',
  stages: [
    stage({ name: 'election', points: 10, runs: 150, faults: oneOf([], [slowNetwork], [minorityUnreachable]) }),
    stage({
      name: 're-election',
      points: 15,
      runs: 400,
      faults: oneOf([leaderUnreachable, anyNetwork], [anyPartitions, unreliableNetwork], [shortTerms, lateMessages]),
    }),
    stage({
      name: 'replication',
      points: 15,
      runs: 100,
      actions: ['append'],
      faults: oneOf([], [minorityUnreachable], [leaderUnreachable]),
    }),
    stage({
      name: 'log-repair',
      points: 20,
      runs: 800,
      scripted: [8, reelectedLeader],
      actions: ['append'],
      faults: oneOf([anyPartitions, anyNetwork]),
    }),
    stage({
      name: 'persistence',
      points: 15,
      runs: 450,
      scripted: [75, longRunWithBlackouts],
      actions: ['append'],
      faults: oneOf([crashes, anyNetwork], [blackouts], [voterCrashes, shortTerms, slowNetwork]),
    }),
    stage({
      name: 'exactly-once',
      points: 10,
      runs: 150,
      actions: ['append'],
      exactlyOnce: true,
      scripted: [25, longRunWithLateRequests],
      faults: oneOf([anyPartitions, unreliableNetwork]),
    }),
    stage({
      name: 'reads',
      points: 15,
      runs: 450,
      scripted: [4, (plan, random) => random.pick([readBeforeFirstCommit, frozenLeader])(plan, random)],
      actions: ['append', 'get'],
      faults: oneOf([staleLeaders, anyNetwork], [anyPartitions, anyNetwork]),
    }),
  ],
}

export default lab
