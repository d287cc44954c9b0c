import { bugBehind, messageOf } from '../../nodejs/client-errors.ts'
import type { PlainFact } from './evidence.ts'
import type { ScriptRun } from './script-run.ts'

const OUTCOME_MEMBERS = ['status', 'ok', 'statusText', 'headers', 'json', 'text', 'body', 'clone']
const MAX_MESSAGE_LENGTH = 160

/** Records whether the test inspects error responses, to distinguish expected rejections from mistaken requests. */
export function watchFetch(run: ScriptRun, scope: typeof globalThis): void {
  const { evidence } = run
  const { fetch: send } = scope
  scope.fetch = function fetch(...items) {
    const windows = [...run.windows]
    if (windows.length === 0 || evidence.faults > 0) return send(...items)
    const add = (kind: PlainFact, ...details: string[]): void =>
      windows.forEach(({ number }) => evidence.add(kind, number, ...details))
    const answered = (response: Response): Response => {
      if (response.status < 400) return response
      add('watched')
      for (const name of OUTCOME_MEMBERS) {
        const own = Object.getOwnPropertyDescriptor(response, name)
        const get = (): unknown => {
          add('examined')
          if (name === 'status' || name === 'ok') add('status read')
          return Reflect.get(Object.getPrototypeOf(response) as object, name, response)
        }
        const set = (value: unknown): void => void Object.defineProperty(response, name, { value, writable: true })
        if (own === undefined) Object.defineProperty(response, name, { get, set, configurable: true })
      }
      return response
    }
    return send(...items).then(answered, (error: unknown) => {
      if (!evidence.hasHadFault) {
        add('refused', messageOf(error).slice(0, MAX_MESSAGE_LENGTH))
        if (/ENOTFOUND|ECONNREFUSED|Invalid URL/.test(messageOf(error))) add('watched')
      }
      throw error
    })
  }
}

/** Returns a wrapper for the body's turns, which notices the assertions that `Promise.allSettled` swallows. */
export function watchAllSettled(run: ScriptRun, { Promise: owner }: typeof globalThis): (turn: () => void) => void {
  const { allSettled } = owner
  function watched(this: PromiseConstructor, values: Iterable<unknown>): Promise<unknown> {
    return allSettled.call(this, values).then((results) => {
      for (const result of results) {
        const bug = result.status === 'rejected' ? bugBehind(result.reason) : undefined
        const text = bug && `${bug.name}: ${bug.message}`.replaceAll(/\s+/g, ' ').slice(0, MAX_MESSAGE_LENGTH)
        if (text === undefined) continue
        const remedy = 'Use sim.allSettled, which tolerates only network errors, or catch the error.'
        run.evidence.doubt({ problem: `Promise.allSettled caught "${text.trim()}".`, remedy })
      }
      return results
    })
  }
  return (turn) => {
    owner.allSettled = watched as typeof allSettled
    try {
      turn()
    } finally {
      owner.allSettled = allSettled
    }
  }
}
