import { judgementOf } from '../finding.ts'
import type { History } from '../../history.ts'
import { HistoryError } from '../../history-error.ts'
import { withActions } from '../input.ts'
import { asProperty } from '../judge.ts'
import type { Judgement, JudgeOptions } from '../judge.ts'
import { staleWrites, tokensOutOfOrder, unknownTokens } from './fencing.ts'
import { holdsOf, inOrder, overlapping, releasedUnheld } from './holds.ts'
import { bothHeld, notHeld, staleAccepted, tokenNotHigher, tokenUnknown } from './mutex-words.ts'
import { identity } from '../identity.ts'
import type { MutexInput } from './mutex-input.ts'
import { entriesOf } from '../../linearizability/calls/entry.ts'
import type { Entry } from '../../linearizability/calls/entry.ts'
import type { HistoryProperty } from '../../property.ts'

export interface MutexOptions extends JudgeOptions {
  /** The lease for grants that do not specify one. Default: no expiry. */
  readonly leaseMs?: number
}

const NAME = 'mutex'

/**
 * Checks that no two clients hold a lock at once. A client holds the lock from the response to its acquire until it
 * invokes release or its lease expires. Leases are counted from the invocation, because their exact start is unknown. A
 * client that crashes without a lease holds the lock forever. An acquire with an unknown outcome may not have
 * succeeded.
 *
 * With fencing tokens, later grants must have higher tokens, and a resource must reject a token lower than one it has
 * accepted (M. Kleppmann, "How to do distributed locking", 2016).
 */
export function judgeMutex(history: History<any, any>, options: MutexOptions = {}): Judgement {
  const { name = NAME, leaseMs = Infinity } = options
  const concerned = withActions<MutexInput>(history, 'acquire', 'release', 'write')
  const entries = entriesOf(concerned.filter(({ outcome, output }) => outcome !== 'fail' && output !== false))
  const findings = [...byLock(entries).values()].flatMap((ofLock) => {
    const holds = holdsOf(ofLock, leaseMs)
    return [
      bothHeld(overlapping(inOrder(holds))),
      notHeld(releasedUnheld(ofLock, leaseMs)),
      tokenNotHigher(tokensOutOfOrder(holds)),
      staleAccepted(staleWrites(ofLock)),
      tokenUnknown(unknownTokens(ofLock, holds)),
    ]
  })
  const count = (action: string) => entries.filter(({ input }) => input.action === action).length
  return judgementOf(name, entries.length, findings, [
    {
      name: 'acquired',
      value: entries.filter(({ input, output }) => input.action === 'acquire' && output !== undefined).length,
    },
    { name: 'released', value: count('release') },
    { name: 'writes', value: count('write') },
  ])
}

/** Creates a property that checks mutual exclusion and any fencing tokens. */
export function mutex(options: MutexOptions = {}): HistoryProperty {
  return asProperty(NAME, judgeMutex, options, true, ['acquire', 'write'])
}

function byLock(entries: readonly Entry<MutexInput, unknown>[]): ReadonlyMap<unknown, Entry<MutexInput, unknown>[]> {
  const locks = new Map<unknown, Entry<MutexInput, unknown>[]>()
  for (const entry of entries) {
    if (entry.input.action === 'write' && typeof entry.input.token !== 'number') {
      throw new HistoryError(entry.operation, 'a write under a lock needs the token of its grant, a number')
    }
    const lock = identity(entry.input.lock)
    const others = locks.get(lock)
    if (others === undefined) locks.set(lock, [entry])
    else others.push(entry)
  }
  return locks
}
