import { sometimes, type SometimesProperty } from '../../../checks/property.ts'
import { risingCount } from '../../rising-count.ts'
import { computerState, leadersIn, lifeOf, monitorState } from './looking.ts'

const isMonitor = (name: string | undefined): boolean => name !== undefined && /^m\d/.test(name)

/** Creates a coverage property that counts each restart by a monitor once. */
function revived(name: string, isWanted: (node: string) => boolean): SometimesProperty<Map<string, string>> {
  return sometimes(
    name,
    (_view, lives: Map<string, string>, changed) => {
      const [{ id }, life] = [changed, lifeOf(changed)]
      const startedBy = computerState(changed)?.process?.startedBy
      if (!isWanted(id) || !isMonitor(startedBy) || lives.get(id) === life) return false
      lives.set(id, life)
      return true
    },
    () => new Map(),
  )
}

/** Coverage properties. A passing sweep means little unless it reached these situations. */
export const monitorSightings: readonly SometimesProperty[] = [
  revived('a worker was revived', (node) => !isMonitor(node)),
  revived('a monitor was revived by another', isMonitor),
  sometimes(
    'two monitors led at once',
    (view, _memory, changed) => monitorState(changed)?.standing === 'leading' && leadersIn(view).length > 1,
  ),
  risingCount(
    'a node was given up',
    (node) => [...(monitorState(node)?.watches.values() ?? [])].filter(({ givenUp }) => givenUp).length,
  ),
  risingCount('a node that was up for long is counted anew', (node) =>
    [...(monitorState(node)?.tallies.values() ?? [])].reduce((sum, { settled }) => sum + settled, 0),
  ),
]

/** Trace notes that mark rare, fragile steps. The search injects faults near them. */
export const monitorMoments: readonly string[] = [
  'calls an election',
  'leads',
  'follows',
  'takes a node for dead',
  'revives a node',
]
