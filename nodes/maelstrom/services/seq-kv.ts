import { samePlain } from '../../../checks/plain.ts'
import type { AnyMachine, PlainData } from '../../../sim/machine/machine.ts'
import { keyOf, onKey } from './key-values.ts'
import { service } from './service.ts'

/** The number of recent states that a stale read can see. */
const MAX_STALENESS = 32

interface Version {
  readonly change: number
  readonly value: PlainData
}

interface State {
  /** Each key's recent values with their change numbers, oldest first. */
  readonly versions: Map<string, Version[]>
  /** The total number of changes. */
  changes: number
  /** The latest change that each client has seen. It never sees an older state. */
  readonly seen: Map<string, number>
}

/**
 * `seq-kv`: a sequentially consistent store. Reads can be stale, but never go back in time for one client. Writes apply
 * to the latest state.
 */
export function seqKv(): AnyMachine {
  return service<State>(
    () => ({ versions: new Map(), changes: 0, seen: new Map() }),
    (state, request, from, ctx) => {
      const key = keyOf(request)
      const versions = state.versions.get(key) ?? []
      const oldest = Math.max(state.seen.get(from) ?? 0, state.changes - MAX_STALENESS + 1)
      const shown = ctx.random.integer(oldest, Math.max(oldest, state.changes))
      const then = versions.reduce<Version | undefined>(
        (last, version) => (version.change <= shown ? version : last),
        undefined,
      )
      const past = onKey(request, then)
      // A write of the existing value changes nothing, so it can be ordered in the past like a read.
      if (past?.written === undefined || (then !== undefined && samePlain(then.value, past.written.value))) {
        state.seen.set(from, shown)
        return past?.answer
      }
      const present = onKey(request, versions.at(-1))!
      if (present.written !== undefined) {
        versions.push({ change: ++state.changes, value: present.written.value })
        if (versions.length > MAX_STALENESS) versions.shift()
        state.versions.set(key, versions)
      }
      state.seen.set(from, state.changes)
      return present.answer
    },
  )
}
