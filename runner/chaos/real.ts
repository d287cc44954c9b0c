import type { Fault, FaultKind } from '../../sim/faults/faults.ts'
import type { NodeId } from '../../sim/machine/machine.ts'

/** How a planned fault is injected into real processes. */
export type Making =
  /** Exactly as planned. */
  | 'real'
  /** As the weaker fault that `instead` describes. */
  | { readonly instead: string }
  /** Skipped. */
  | 'not made'

const REAL: ReadonlySet<FaultKind> = new Set([
  'loss',
  'duplication',
  'delay',
  'reordering',
  'partition',
  'one-way-partition',
  'clog',
  'slow-link',
  'bandwidth',
  'stream-reset',
  'kill',
  'spawn',
  'members',
] satisfies readonly FaultKind[])

const REAL_ON_SERVERS: ReadonlySet<FaultKind> = new Set([
  'deploy',
  'pause',
  'slow-sync',
  'disk-error',
  'disk-full',
] satisfies readonly FaultKind[])

/** Describes the substitute for each fault that cannot be injected exactly. */
export const INSTEAD: ReadonlyMap<string, string> = new Map<FaultKind | OnLinks['as'], string>([
  ['power-loss', 'a kill that loses unsynced writes, without torn writes'],
  ['crash-in-output', 'a kill between two events'],
  ['crash-in-recovery', 'a kill that is repeated as soon as the process is up'],
  ['rabbitmq-crash', "its connections break, and it can't be reached for a while"],
  ['rabbitmq-pause', 'all of its traffic is blocked meanwhile'],
])

/** Link faults that approximate a crash or pause of an external RabbitMQ, whose process Petrel does not control. */
export type OnLinks = { readonly as: 'rabbitmq-crash' | 'rabbitmq-pause'; readonly faults: readonly Fault[] }

export function onLinksOf(fault: Fault, nodes: readonly NodeId[]): OnLinks | undefined {
  const { id, atMs } = fault
  if (fault.kind === 'pause') {
    const { node, forMs } = fault
    const clog = { id, kind: 'clog', atMs, forMs } as const
    return {
      as: 'rabbitmq-pause',
      faults: [
        { ...clog, from: [node] },
        { ...clog, to: [node] },
      ],
    }
  }
  if (!isCrash(fault)) return undefined
  const { node, restartAfterMs: forMs = Infinity } = fault
  const others = nodes.filter((other) => other !== node)
  return {
    as: 'rabbitmq-crash',
    faults: [
      { id, kind: 'stream-reset', atMs, from: others, to: [node] },
      { id, kind: 'partition', atMs, forMs, groups: [[node], others] },
    ],
  }
}

export type Crash = Extract<Fault, { readonly kind: (typeof CRASHES)[number] }>

const CRASHES = ['kill', 'power-loss', 'crash-in-output', 'crash-in-recovery'] as const

export function isCrash(fault: Fault): fault is Crash {
  return (CRASHES as readonly FaultKind[]).includes(fault.kind)
}

/** Decides how to inject a fault. Real power loss, disk corruption and clock faults exist only in simulation. */
export function makingOf(fault: Fault, isServer: (node: string) => boolean): Making {
  const instead = INSTEAD.get(fault.kind)
  if (instead !== undefined) return { instead }
  if (REAL.has(fault.kind)) return 'real'
  return REAL_ON_SERVERS.has(fault.kind) && 'node' in fault && isServer(fault.node) ? 'real' : 'not made'
}
