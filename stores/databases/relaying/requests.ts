/** What the requests of all relays share. */
import type { ReplySummary } from '../../contract/statements.ts'
import { Obstructed } from '../../contract/obstacle.ts'
import type { RelayedRequest, SuiteDatabase } from '../relay.ts'
import { NO_BYTES, type Wire } from './wire.ts'

export const INJECTED_MESSAGE = 'connection failure (injected)'

/** Stands for data that cannot be copied. A request of the tests that uses it is reported with this obstacle. */
export function uncopyable(reason: Obstructed): SuiteDatabase {
  const refuse = (): Promise<never> => Promise.reject(reason)
  return { image: refuse, describeSchema: refuse, copy: refuse }
}

/** Bytes that a relay cannot follow. They may do anything, so only those of the tests reach the server. */
export function opaqueRequest(wire: Pick<Wire<object>, 'passThrough'>, bytes: Buffer, subject: string): RelayedRequest {
  const reason = new Obstructed('unknown protocol', subject)
  return {
    steps: [{ label: subject, key: subject, effect: 'commit' }],
    database: uncopyable(reason),
    execute: async ({ usesCopy, fails }) => {
      if (usesCopy || fails === true) throw reason
      wire.passThrough(bytes)
      return NO_BYTES
    },
    withError: (reply) => reply,
    summarize: () => undefined,
  }
}

export function countOf(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`
}

export function summaryOfRow(cells: readonly (readonly [name: string, formatted: string])[]): ReplySummary | undefined {
  const shown = cells.map(([name, formatted]) => `${name}: ${formatted}`)
  return { text: `{ ${shown.join(', ')} }`, rows: 1 }
}
