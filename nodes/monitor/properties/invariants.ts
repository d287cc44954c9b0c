import { always, type AlwaysProperty } from '../../../checks/property.ts'
import type { Millis } from '../../../sim/machine/machine.ts'
import type { MonitorOptions } from '../state/monitor.ts'
import { computerState, lifeOf, monitorState } from './looking.ts'

/** A node never runs on two hosts at once, where each copy would do its work with separate state. */
export const neverTwice: AlwaysProperty = always('no node lives twice', (view, _memory, changed) => {
  for (const guest of computerState(changed)?.guests ?? []) {
    const home = view.node(guest)
    if (home !== undefined && computerState(home)?.process !== undefined)
      return `${guest} runs on ${changed.id}, and lives at home as well`
  }
  return undefined
})

interface Followed {
  readonly life: string
  readonly epoch: number
}

/** A running monitor's epoch never decreases, so delayed messages cannot reinstate a former leader. */
export const neverBack: AlwaysProperty<Map<string, Followed>> = always(
  'no monitor goes back to an earlier epoch',
  (_view, known: Map<string, Followed>, changed) => {
    const epoch = monitorState(changed)?.epoch
    if (epoch === undefined) return undefined
    const life = lifeOf(changed)
    const before = known.get(changed.id)
    if (before?.life === life && epoch < before.epoch)
      return `${changed.id} went back from epoch ${before.epoch} to ${epoch}`
    if (before?.life !== life || epoch > before.epoch) known.set(changed.id, { life, epoch })
    return undefined
  },
  () => new Map(),
  { nodeByNode: true, implementationRule: true },
)

interface Starts {
  life: string
  startedAtMs: Millis
  /** The restarts by each monitor since the node was last stable. */
  byMonitor: Map<string, number>
}

/** A crash-looping node is restarted at most `maxRevivals` times per monitor, even across monitor restarts. */
export function noRestartLoop({
  maxRevivals,
  settledAfterMs,
}: Pick<MonitorOptions, 'maxRevivals' | 'settledAfterMs'>): AlwaysProperty<Map<string, Starts>> {
  // A clock can run twice as fast, so a monitor may consider the node stable after half the time.
  const stableAfterMs = settledAfterMs / 2
  return always(
    'no node is restarted for ever',
    (view, known: Map<string, Starts>, changed) => {
      const process = computerState(changed)?.process
      if (process === undefined) return undefined
      const starts = known.get(changed.id) ?? { life: '', startedAtMs: 0, byMonitor: new Map<string, number>() }
      known.set(changed.id, starts)
      const life = lifeOf(changed)
      if (view.nowMs - starts.startedAtMs >= stableAfterMs && starts.life === life) starts.byMonitor = new Map()
      if (starts.life === life) return undefined
      starts.life = life
      starts.startedAtMs = view.nowMs
      const { startedBy } = process
      if (startedBy === 'itself' || startedBy === 'operator') return undefined
      const count = (starts.byMonitor.get(startedBy) ?? 0) + 1
      starts.byMonitor.set(startedBy, count)
      return count > maxRevivals
        ? `${startedBy} has started ${changed.id} ${count} times in a row, and may do so ${maxRevivals} times`
        : undefined
    },
    () => new Map(),
  )
}
