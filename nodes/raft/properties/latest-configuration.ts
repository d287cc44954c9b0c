import { always, type AlwaysProperty } from '../../../checks/property.ts'
import type { Entry } from '../messages/messages.ts'
import { entryAt, lastIndex, type Log } from '../state/log.ts'
import { serverState } from './server-state.ts'

/** Where a log ended when it was last looked at, and the index of its latest configuration by then; 0: it had none. */
interface Looked {
  length: number
  last: Entry | undefined
  index: number
}

/**
 * A server goes by the latest configuration that it holds, committed or not: also after a start, a snapshot or a conflict
 * (dissertation, section 4.1). One that goes by another counts majorities that need not overlap with those of the rest.
 */
export const latestConfiguration: AlwaysProperty<Map<string, Looked>> = always(
  'a server goes by its latest configuration',
  (_view, memory: Map<string, Looked>, changed) => {
    const state = serverState(changed)
    if (state === undefined) return undefined
    let looked = memory.get(changed.id)
    if (looked === undefined) memory.set(changed.id, (looked = { length: 0, last: undefined, index: 0 }))
    lookAgain(looked, state.log)
    const latest = Math.max(looked.index, state.snapshot?.configuration.index ?? 0)
    const { index } = state.configuration
    return index === latest
      ? undefined
      : `${changed.id} goes by the configuration of entry ${index}, and its latest is that of entry ${latest}`
  },
  () => new Map(),
  { nodeByNode: true },
)

function lookAgain(looked: Looked, log: Log): void {
  const hasOnlyGrown = looked.last !== undefined && entryAt(log, looked.length) === looked.last
  if (!hasOnlyGrown) looked.index = 0
  const length = lastIndex(log)
  for (let index = (hasOnlyGrown ? looked.length : log.baseIndex) + 1; index <= length; index++)
    if (entryAt(log, index)!.servers !== null) looked.index = index
  // The snapshot answers for what the log no longer has.
  if (looked.index <= log.baseIndex) looked.index = 0
  looked.length = length
  looked.last = entryAt(log, length)
}
