/** Turns the payload of an earlier release's token into today's. No other code knows the versions of tokens. */
import type { Settings } from '../../explore/scenario/scenario.ts'
import type { Fault } from '../../sim/faults/faults.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import type { Payload } from './payload.ts'

export const TOKEN_VERSION = 8

/** The version in which script tests began to name their steps. Earlier ones describe each fault in a sentence. */
const SCRIPT_VERSION = 4
/** The version in which a rollback got a field of its own. Before it, each `upgrade` switched to the other code. */
const ROLLBACK_VERSION = 8

interface EarlierPayload extends Payload {
  /** In versions 5 to 7: the version that the run would have had without its newer faults. */
  readonly v?: string
  /** Version 7 says whether the socket rules applied. The scenario decides that now. */
  readonly s: Settings & { readonly socketRules?: boolean }
}

export function upgradePayload(version: number, { v: versionOfRun, s, ...rest }: EarlierPayload): Payload {
  const { socketRules: _, ...settings } = s
  const isScript = version === SCRIPT_VERSION || versionOfRun === `v${SCRIPT_VERSION}`
  const faults = version < ROLLBACK_VERSION ? withNamedRollbacks(rest.a) : rest.a
  return { ...rest, s: settings, a: faults, ...(isScript && { t: rest.t ?? { random: false } }) }
}

const RESTART_KINDS = ['kill', 'power-loss', 'crash-in-output', 'crash-in-recovery', 'deploy'] as const

type Restart = Extract<Fault, { readonly kind: (typeof RESTART_KINDS)[number] }>

/** Makes every second upgrade of a node a rollback. An upgrade had no effect if another restart came before its own. */
function withNamedRollbacks(faults: readonly Fault[]): readonly Fault[] {
  const restarts = faults.filter(isRestart).toSorted((one, other) => startMsOf(one) - startMsOf(other))
  const lastStartsMs = new Map<NodeId, number>()
  const upgradedNodes = new Set<NodeId>()
  const renamed = new Map<Fault, Fault>()
  for (const restart of restarts) {
    const { upgrade, ...plain } = restart
    // The time of a fault with a trigger is unknown.
    const isTimed = restart.when === undefined
    const isOvertaken = isTimed && restart.atMs < (lastStartsMs.get(restart.node) ?? 0)
    if (isTimed && !isOvertaken) lastStartsMs.set(restart.node, startMsOf(restart))
    if (upgrade !== true) continue
    if (isOvertaken || startMsOf(restart) === Infinity) renamed.set(restart, plain)
    else if (upgradedNodes.delete(restart.node)) renamed.set(restart, { ...plain, rollback: true })
    else upgradedNodes.add(restart.node)
  }
  return faults.map((fault) => renamed.get(fault) ?? fault)
}

function isRestart(fault: Fault): fault is Restart {
  return RESTART_KINDS.some((kind) => kind === fault.kind)
}

function startMsOf({ kind, atMs, restartAfterMs = kind === 'deploy' ? 0 : Infinity }: Restart): number {
  return atMs + restartAfterMs
}
