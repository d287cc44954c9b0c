import { readBindParameters } from '../../../sim/protocols/postgres-messages.ts'
import { Fields, postgresDecoder, type PostgresMessage } from '../../../sim/protocols/postgres.ts'
import type { StepReader, StepRequest } from '../../../sim/protocols/steps.ts'
import type { StoreRequest } from '../../contract/data-access.ts'
import type { Parameter } from '../sql/known-values.ts'
import { SqlRequest, Transactions } from '../sql/requests.ts'
import { sqlSteps } from '../sql/step-keys.ts'
import { commitHoldFor } from './commit-hold.ts'
import { Knowledge } from './knowledge.ts'
import type { Access } from './reports.ts'
import { startupParameters } from './startup.ts'

const READY_FOR_QUERY = Buffer.from('Z\0\0\0\x05')
const NOTIFICATION = 'A'.charCodeAt(0)

interface Pending {
  readonly step: StepRequest
  /** What the server has reported while the request was unanswered. Undefined if it is not a statement. */
  readonly observed?: Map<string, Access>
}

function routine(key: string): StepRequest {
  return { label: key, key, effect: 'routine', tables: [] }
}

function databaseOf(startup: Uint8Array): string {
  const parameters = startupParameters(startup)
  return parameters.get('database') || (parameters.get('user') ?? '')
}

/** The parameters of a Bind message. Those in binary format are unknown. */
function parametersOf(bind: Uint8Array | undefined): readonly Parameter[] {
  return readBindParameters(bind ?? new Uint8Array(0)).map(({ value, isText }) => {
    return value === null ? null : isText ? Buffer.from(value).toString() : undefined
  })
}

/** `onlyDatabase` replaces the name that the client logs in with. */
export function postgresSteps(knowledge = new Knowledge(false, []), socket = 0, onlyDatabase?: string): StepReader {
  const decoder = postgresDecoder()
  const stepOf = sqlSteps()
  const transactions = new Transactions()
  const bindsByPortal = new Map<string, Uint8Array>()
  let database = ''
  /** The unanswered requests, in batches that each get one ReadyForQuery. The last batch is still being sent. */
  const batches: Pending[][] = [[]]
  // A report does not say which of several pipelined statements it is about, so it counts for each of them.
  knowledge.listeners.set(socket, (accesses) => {
    const distinct = new Map(accesses.map((access) => [`${access.kind} ${access.relation}`, access]))
    for (const { observed } of batches.flat())
      for (const [key, access] of distinct) if (access.kind !== 'committed') observed?.set(key, access)
  })
  const statementOf = ({ type, body, sql = '' }: PostgresMessage): Pending => {
    const bind = type === 'E' ? bindsByPortal.get(new Fields(body).string()) : undefined
    const request = new SqlRequest('postgres', sql, () => parametersOf(bind))
    const observed = new Map<string, Access>()
    // The replies to a held simple query could not be told from those to earlier requests.
    const isHoldable = !transactions.isOpen && (type === 'E' || batches.every(({ length }) => length === 0))
    const holdCommit = isHoldable ? commitHoldFor(request, type === 'Q') : undefined
    const access = transactions.add(request.script.boundaries, () =>
      knowledge.accessOf(database, request, [...observed.values()]),
    )
    const step: StoreRequest = {
      ...stepOf(sql),
      access,
      isIsolated: () => knowledge.isIsolated(database, request),
      ...(holdCommit && { holdCommit, usesSnapshot: () => knowledge.usesSnapshot(database, request) }),
      describe: () => request.describe(),
      outline: () => request.outline(),
    }
    return { step, observed }
  }
  return {
    request: (bytes) =>
      decoder.push('client', bytes).map((message) => {
        const { type, body } = message
        if (type === 'startup') database = onlyDatabase ?? databaseOf(body)
        if (type === 'B') bindsByPortal.set(new Fields(body).string(), body)
        const isHandshake = type === 'p' || type.length > 1
        const pending =
          type === 'Q' || type === 'E'
            ? statementOf(message)
            : { step: routine(isHandshake ? 'handshake' : 'protocol message') }
        if (type !== 'p') batches.at(-1)!.push(pending)
        if (type === 'Q' || type === 'S' || type === 'startup') batches.push([])
        return pending.step
      }),
    response: (bytes) => {
      // Search the bytes for ReadyForQuery instead of decoding every row. A false match can only misname a step.
      const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
      let ends = 0
      for (let at = buffer.indexOf(READY_FOR_QUERY); at >= 0; at = buffer.indexOf(READY_FOR_QUERY, at + 1)) ends++
      if (ends === 0 && bytes[0] === NOTIFICATION)
        return [{ request: { label: 'NOTIFY', key: 'NOTIFY', effect: 'commit', tables: [] } }]
      const answered = ends === 0 ? batches[0]! : batches.splice(0, Math.min(ends, batches.length - 1)).flat()
      return answered.map(({ step }) => ({ request: step }))
    },
  }
}
