import type { Property } from '../../checks/property.ts'
import { causesPermanentLoss } from '../../explore/faults/draw-members.ts'
import type { AdjustablePlan, Scenario } from '../../explore/scenario/scenario.ts'
import { serverState } from '../../nodes/raft/properties/server-state.ts'
import { lastIndex } from '../../nodes/raft/state/log.ts'
import type { Fault } from '../../sim/faults/faults.ts'
import { independentStream } from '../../sim/random/random.ts'
import type { PlainData, Random } from '../../sim/machine/machine.ts'
import { addressOf, raftKv, raftKvTopology } from '../raft-kv.ts'
import { withDashboard } from './dashboard.ts'
import { overlapsOf, serversOf, withChoices, withDecay, withSlowDisks } from './overlap.ts'

/** Keys that are seldom written make snapshots longer, and are still wrong when a read comes after a bad one. */
const COLD_KEYS = 12
const COLD_SHARE = 0.4
/** Well below the election timeout, so that a leader with a slow disk stays leader. */
const MAX_SYNC_MS = 15

const CHOICES = {
  'snapshot after': [5, 15],
  'entries behind a snapshot': [0, 0, 5],
  // Plain Raft is disrupted forever by a server that never learns of its removal.
  'leader checks': ['both'],
}

function varied(input: PlainData, random: Random): PlainData {
  const { action, server } = input as { readonly action: string; readonly server?: string }
  if (action === 'add server') return { action, server: server!, address: { ...addressOf(server!) } }
  if (server !== undefined) return input
  return random.chance(COLD_SHARE) ? { ...(input as object), key: `cold ${random.integer(1, COLD_KEYS)}` } : input
}

/** Adds a server that starts empty, in runs with crashes but no permanent loss, for which the majority was counted. */
function withNewServer(plan: AdjustablePlan, seed: number): AdjustablePlan {
  const { faults, settings, calmAtMs } = plan
  if (!faults.some(({ kind }) => kind === 'kill')) return plan
  if (faults.some((fault) => fault.kind === 'members' || causesPermanentLoss(fault))) return plan
  const random = independentStream(seed, 'new server')
  const change: Fault = {
    id: Math.max(...faults.map(({ id }) => id)) + 1,
    kind: 'members',
    atMs: Math.floor(random.float() * calmAtMs),
    index: 0,
    change: random.pick(['add', 'replace'] as const),
    node: random.pick(serversOf(settings)),
  }
  return { ...plan, faults: [...faults, change].sort((one, other) => one.atMs - other.atMs) }
}

const overlap = overlapsOf(serverState)

const OVERLAPS: readonly Property[] = [
  overlap(
    'an entry was applied during a snapshot',
    ({ underWay, lastApplied }) => lastApplied > (underWay?.lastIndex ?? Infinity),
  ),
  overlap('the log grew while it was being copied', ({ underWay, log }) => {
    const copy = underWay?.journal
    return copy !== undefined && copy !== null && lastIndex(log) > copy.lastIndex
  }),
  overlap(
    'the term changed while the log was being copied',
    ({ underWay, term }) => term > (underWay?.journal?.recorded.term ?? Infinity),
  ),
  overlap(
    'the members changed during a snapshot',
    ({ underWay, configuration }) => configuration.index > (underWay?.lastIndex ?? Infinity),
  ),
  overlap(
    'a snapshot arrived while another was being written',
    ({ underWay, incoming }) => underWay !== null && incoming !== null,
  ),
  overlap('a leader took a snapshot while sending an older one', ({ leadership, snapshot }) =>
    (leadership?.followers ?? []).some(({ transfer }) => transfer !== null && transfer.snapshot !== snapshot),
  ),
  overlap('a read waited while a snapshot arrived', ({ incoming, reads }) => incoming !== null && reads.length > 0),
]

/** `raft-kv` with snapshots that are frequent and slow, small limits, and an operator who replaces servers. */
export const raftKvOverlaps: Scenario = {
  ...raftKv,
  name: 'raft-kv-overlaps',
  about: 'raft-kv with slow snapshots that overlap writes, elections, membership changes and each other',
  // The planted bugs are measured in the original scenario.
  bugs: [],
  controls: [],
  workload: (client, count, random, settings, choose) =>
    raftKv
      .workload(client, count, random, settings, choose)
      .map((one) => ({ ...one, input: varied(one.input, random) })),
  topology: (input) => {
    const { choose, settings } = input
    const topology = raftKvTopology(withChoices(input, CHOICES), (server) => ({
      // A leader with large slices can send a whole snapshot while a follower with small ones still writes its own.
      snapshotSliceBytes: choose(`bytes of a snapshot at a time on ${server}`, [15, 60, Infinity]),
      maxBytesPerMessage: choose('bytes a message', [200, 32_768]),
      maxWaitingReads: choose('waiting reads', [1, 1_000]),
      maxUncommittedEntries: choose('uncommitted entries', [4, 1_000]),
      unopenedSessions: choose('unopened sessions', [false, true]),
    }))
    return withDashboard(topology, serversOf(settings), (_random, serial) => ({
      type: 'Status',
      serial,
    }))
  },
  adjustPlan: (plan, seed) =>
    withSlowDisks(withDecay(withNewServer(plan, seed), seed), seed, serversOf(plan.settings), MAX_SYNC_MS),
  properties: (settings) => [
    // The original scenario makes the long runs.
    ...raftKv.properties(settings).filter(({ kind }) => kind !== 'bounded'),
    ...OVERLAPS,
  ],
  // Slow disks and small limits leave fewer operations time to succeed.
  evidence: 0.3,
}
