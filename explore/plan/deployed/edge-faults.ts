/** Draws faults for the edges of a deployed program: its starts, its stops and its file operations. */
import { type FaultKind, NOTED } from '../../../sim/faults/faults.ts'
import type { Millis, NodeId, Random } from '../../../sim/machine/machine.ts'
import { toMicros, type Unnumbered } from '../../faults/draft.ts'
import type { DEPLOYED_FAULT_KINDS } from './moments.ts'

export type EdgeKind = (typeof DEPLOYED_FAULT_KINDS)[number]

/** Where and when a fault strikes. */
export interface Strike {
  readonly node: NodeId
  readonly atMs: Millis
  /** How long an outage lasts. */
  readonly forMs: Millis
  /** The hosts that faults may touch. */
  readonly hosts: readonly NodeId[]
  readonly random: Random
}

/** As in Compose. */
const GRACE_MS = 10_000
/** A single error reaches code that an earlier one in a burst would have kept from running. */
const CHANCE_OF_ONE_ERROR = 0.7
const ONE_ERROR_WITHIN_MS = 10_000

/** @param call counts the host's file operations from 1 */
export function failOneCall(node: NodeId, atMs: Millis, call: number): Unnumbered {
  return { kind: 'disk-error', node, atMs, forMs: ONE_ERROR_WITHIN_MS, probability: 1, onlyCall: call }
}

/** Draws a number whose logarithm is uniform. */
export function drawScaled(random: Random, min: number, max: number): number {
  const doublings = 31 - Math.clz32(max / min)
  const lower = min * (1 << random.integer(0, doublings))
  return toMicros(Math.min(max, lower * (1 + random.float())))
}

function othersOf({ hosts, node }: Strike): readonly NodeId[] {
  return node === NOTED ? hosts : hosts.filter((id) => id !== node)
}

const DRAW: Readonly<Record<EdgeKind, (strike: Strike) => Unnumbered>> = {
  kill: ({ node, atMs, forMs }) => ({ kind: 'kill', node, atMs, restartAfterMs: forMs }),
  'power-loss': ({ node, atMs, forMs }) => ({ kind: 'power-loss', node, atMs, restartAfterMs: forMs }),
  'crash-in-output': ({ node, atMs, forMs, random }) => ({
    kind: 'crash-in-output',
    node,
    atMs,
    power: random.chance(0.5),
    writing: true,
    restartAfterMs: forMs,
  }),
  deploy: ({ node, atMs, forMs }) => ({ kind: 'deploy', node, atMs, graceMs: GRACE_MS, restartAfterMs: forMs }),
  pause: ({ node, atMs, forMs }) => ({ kind: 'pause', node, atMs, forMs }),
  'disk-error': ({ node, atMs, random }) => {
    if (random.chance(CHANCE_OF_ONE_ERROR)) return failOneCall(node, atMs, Math.floor(drawScaled(random, 1, 60)))
    const probability = random.pick([0.05, 0.3, 1])
    return { kind: 'disk-error', node, atMs, forMs: drawScaled(random, 20, 2000), probability }
  },
  'disk-full': ({ node, atMs, random }) => ({ kind: 'disk-full', node, atMs, forMs: drawScaled(random, 10, 1000) }),
  'slow-sync': ({ node, atMs, forMs, random }) => ({
    kind: 'slow-sync',
    node,
    atMs,
    forMs,
    byMs: random.pick([30, 150, 600]),
  }),
  partition: (strike) => ({
    kind: 'partition',
    atMs: strike.atMs,
    forMs: strike.forMs,
    groups: [[strike.node], othersOf(strike)],
  }),
  'one-way-partition': (strike) => {
    const [from, to] = strike.random.chance(0.5) ? [[strike.node], othersOf(strike)] : [othersOf(strike), [strike.node]]
    return { kind: 'one-way-partition', atMs: strike.atMs, forMs: strike.forMs, from, to }
  },
  'stream-reset': ({ node, atMs, hosts }) => ({ kind: 'stream-reset', atMs, from: [node], to: hosts }),
  delay: ({ node, atMs, forMs, hosts, random }) => ({
    kind: 'delay',
    atMs,
    forMs,
    from: [node],
    to: hosts,
    probability: 1,
    delay: { shape: 'constant', ms: random.pick([50, 300, 1500]) },
  }),
  'dns-failure': ({ node, atMs, forMs }) => ({ kind: 'dns-failure', node, atMs, forMs }),
  'clock-jump': ({ node, atMs, random }) => ({
    kind: 'clock-jump',
    node,
    atMs,
    byMs: random.pick([-20_000, -1000, 1000, 20_000]),
  }),
}

/** How often each kind is drawn, relative to the others. */
const WEIGHTS: Readonly<Record<EdgeKind, number>> = {
  'disk-error': 8,
  'power-loss': 6,
  deploy: 6,
  'disk-full': 4,
  kill: 3,
  'crash-in-output': 3,
  pause: 2,
  partition: 2,
  'slow-sync': 1,
  'one-way-partition': 1,
  'stream-reset': 1,
  delay: 1,
  'dns-failure': 1,
  'clock-jump': 1,
}

/** Undefined if none of the kinds applies. */
export function drawEdgeFault(kinds: readonly FaultKind[], strike: Strike): Unnumbered | undefined {
  const weighted = kinds.flatMap((kind) => Array<EdgeKind>(WEIGHTS[kind as EdgeKind] ?? 0).fill(kind as EdgeKind))
  return weighted.length === 0 ? undefined : DRAW[strike.random.pick(weighted)](strike)
}
