import { behind, type Gate, sometimes, type SometimesProperty } from '../../../checks/property.ts'
import { risingCount } from '../../rising-count.ts'
import { dhtState } from './dht-state.ts'
import type { Tally } from '../state/state.ts'

/** Creates a coverage property from one of the nodes' counters. */
function counted(name: string, count: keyof Tally): SometimesProperty {
  return risingCount(name, (node) => dhtState(node)?.tally[count] ?? 0)
}

/** Opens when a counter changes, which few events cause. Counters only increase, so comparing the sum is enough. */
const tallyChanged: Gate<Map<string, { readonly tally: Tally | undefined; readonly sum: number }>> = {
  memory: () => new Map(),
  opens: (looks, changed) => {
    const tally = dhtState(changed)?.tally
    let sum = 0
    if (tally !== undefined) for (const count of Object.values(tally) as number[]) sum += count
    const last = looks.get(changed.id)
    if (last !== undefined && last.tally === tally && last.sum === sum) return false
    looks.set(changed.id, { tally, sum })
    return true
  },
}

const leftTheRing: SometimesProperty<Map<string, string>> = sometimes(
  'a member left',
  (_view, standings: Map<string, string>, changed) => {
    const standing = dhtState(changed)?.standing
    if (standing === undefined) return false
    const before = standings.get(changed.id)
    if (standing !== before) standings.set(changed.id, standing)
    return before === 'leaving' && standing === 'removed'
  },
  () => new Map(),
)

/** Coverage properties for scenarios that store large values in files. */
export const fileSightings: readonly SometimesProperty[] = [counted('a lost value was noticed', 'lostValues')]

/** Coverage properties for scenarios whose clocks may keep few old writers. */
export const clockSightings: readonly SometimesProperty[] = [counted('a clock was shortened', 'shortened')]

export const dhtSightings: readonly SometimesProperty[] = [
  ...behind(tallyChanged, [
    counted('request forwarded', 'forwarded'),
    counted('another view refused', 'refusedViews'),
    counted('a stand-in took a write', 'standIns'),
    counted('a copy handed over', 'handedOver'),
    counted('a copy fetched', 'fetched'),
    counted('read repair', 'readRepairs'),
    counted('replicas compared and repaired', 'repaired'),
    counted('a deletion forgotten', 'collected'),
    counted('siblings shown to a client', 'siblingsShown'),
    counted('quorums in several rings', 'jointQuorums'),
  ]),
  leftTheRing,
]
