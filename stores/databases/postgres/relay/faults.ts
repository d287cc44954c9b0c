/** Faults and holds that follow the protocol, however a driver groups its messages. */
import { parseRequest } from '../../sql/script.ts'
import type { Backend } from './backend.ts'
import { FLUSH, INJECTED_ERROR, isStatement, type Message, message, query, SYNC } from './messages.ts'

/** The server fails these by itself, so it skips to the next Sync and aborts the transaction as for any other error. */
const FAILING_QUERY = query('EXECUTE petrel_fault')
const FAILING_EXECUTE = message('E', 'petrel_fault\0\0\0\0\0')

export async function exchangeFailing(backend: Backend, messages: readonly Message[]): Promise<Message[]> {
  const statement = messages.find(isStatement)
  // A COMMIT that fails has ended its transaction too.
  const [boundary] = parseRequest(statement?.sql ?? '', 'postgres').boundaries
  if (boundary === 'commit' || boundary === 'rollback') await backend.run('ROLLBACK')
  const failing = statement?.type === 'Q' ? FAILING_QUERY : FAILING_EXECUTE
  const answer = await backend.exchange(messages.map((one) => (one === statement ? failing : one)))
  return answer.map((one) => (one.type === 'E' ? INJECTED_ERROR : one))
}

/** For a statement outside a transaction. */
export async function exchangeHoldingCommit(
  backend: Backend,
  messages: readonly Message[],
  beforeCommit: () => Promise<void>,
): Promise<Message[]> {
  const last = messages.at(-1)!.type
  if (last === 'Q') await backend.exchange([query('BEGIN')])
  const work = await backend.exchange(last === 'S' ? [...messages.slice(0, -1), FLUSH] : messages)
  await beforeCommit()
  // After Flush, the client sends Sync itself.
  if (last === 'H') return work
  const end = await backend.exchange([last === 'Q' ? query('COMMIT') : SYNC])
  return [...work.filter(({ type }) => type !== 'Z'), ...end.filter(({ type }) => type !== 'C')]
}
