import type { SometimesProperty } from '../../../checks/property.ts'
import { risingCount } from '../../rising-count.ts'
import type { Tally } from '../state/state.ts'
import { brokerState } from './looking.ts'

/** Creates a coverage property from one of the broker's counters. */
function counted(name: string, count: keyof Tally): SometimesProperty {
  return risingCount(name, (node) => brokerState(node)?.tally[count] ?? 0)
}

export const brokerSightings: readonly SometimesProperty[] = [
  counted('a message came back to its queue', 'requeued'),
  counted('a message was dead-lettered', 'deadLettered'),
  counted('a full queue refused a message', 'refused'),
  counted('a body was left to the disk', 'evicted'),
  counted('an old message moved to the end of the log', 'moved'),
  counted('a segment was given back', 'removedSegments'),
  counted('publishers had to wait', 'alarms'),
]

/** Trace notes that mark rare, fragile steps. The search injects faults near them. */
export const brokerMoments: readonly string[] = ['recovered', 'moved old messages', 'publishers wait']
