import type { MysqlValue } from '../../../sim/protocols/mysql-values.ts'
import { type MysqlCommand, mysqlDecoder, type MysqlResponse } from '../../../sim/protocols/mysql.ts'
import type { StepRequest, StepResponse } from '../../../sim/protocols/steps.ts'
import type { DataAccess, StoreRequest } from '../../contract/data-access.ts'
import { NO_ACCESS } from '../data/access.ts'
import type { DatabaseSteps } from '../engine/step-conversation.ts'
import type { Parameter } from '../sql/known-values.ts'
import { SqlRequest, Transactions } from '../sql/requests.ts'
import { sqlSteps } from '../sql/step-keys.ts'
import { Knowledge } from './knowledge.ts'

const MAX_EXAMINED_LENGTH = 65_536
const QUOTED = /`[^`]*`|'[^'\\]*(?:\\.[^'\\]*)*'?|"[^"\\]*(?:\\.[^"\\]*)*"?/gs
const QUOTED_OR_COMMENT = new RegExp(`${QUOTED.source}|(?:#|-- )[^\\n]*|/\\*.*?\\*/`, 'gs')

interface Pending {
  readonly step: StepRequest
  hasFoundRow?: boolean
  /** Notes that the statement has committed its transaction without saying so, as DDL does. */
  readonly commit?: () => void
}

function routine(key: string): StepRequest {
  return { label: key, key, effect: 'routine', tables: [] }
}

/** Unlike standard SQL, MySQL has backslash escapes and strings in double quotes. */
function blanked(token: string): string {
  return token.startsWith('`') ? token : /^['"]/.test(token) ? "''" : ' '
}

function parameterOf(value: MysqlValue): Parameter {
  if (typeof value === 'string') return /^-?\d+$/.test(value) ? BigInt(value) : undefined
  return value && Buffer.from(value).toString()
}

export class MysqlSteps implements DatabaseSteps {
  /** Of the database that the client uses now. */
  knowledge: Knowledge
  private readonly onRequest: ((request: SqlRequest) => void) | undefined
  private readonly decoder = mysqlDecoder()
  private readonly sqlStep = sqlSteps()
  private readonly transactions = new Transactions()
  private readonly pending: Pending[] = []
  private inTransaction = false
  private hasNamedLock = false

  constructor(knowledge = new Knowledge(undefined), onRequest?: (request: SqlRequest) => void) {
    this.knowledge = knowledge
    this.onRequest = onRequest
  }

  get isHolding(): boolean {
    return this.inTransaction || this.hasNamedLock
  }

  /** Whether a request that it has seen can still take effect. */
  get isBusy(): boolean {
    return this.inTransaction || this.pending.length > 0
  }

  request(bytes: Uint8Array): readonly StepRequest[] {
    const requests = this.decoder.push('client', bytes).map(({ command }) => this.pendingOf(command!))
    this.pending.push(...requests)
    // A request that cannot be decoded may do anything.
    if (this.decoder.isBroken) this.onRequest?.(new SqlRequest('mysql', 'unknown'))
    return requests.map(({ step }) => step)
  }

  response(bytes: Uint8Array): readonly StepResponse[] {
    return this.decoder.push('server', bytes).map(({ command, response }) => {
      if (response !== undefined) this.follow(response)
      const answered = command && this.pending.shift()
      if (answered === undefined) return { request: routine('handshake') }
      const [result, ...others] = response?.results ?? []
      answered.hasFoundRow =
        result !== undefined && others.length === 0 && result.rows.length + result.affectedRows! > 0
      return { request: answered.step }
    })
  }

  /** A relay has ended the transaction and released the locks, without the client. */
  rolledBack(): void {
    this.inTransaction = this.hasNamedLock = false
    this.sqlStep('ROLLBACK')
    this.transactions.add(['rollback'], () => NO_ACCESS)
  }

  /** Follows the server's status, because a transaction can start or end without BEGIN, COMMIT or ROLLBACK. */
  private follow({ inTransaction, autocommit, error }: MysqlResponse): void {
    this.inTransaction = inTransaction ?? this.inTransaction
    if (inTransaction !== false || this.pending.length !== 1) return
    if (error === undefined) this.pending[0]!.commit?.()
    this.sqlStep(autocommit === false ? 'BEGIN' : 'ROLLBACK')
    this.transactions.add(autocommit === false ? ['rollback', 'begin'] : ['rollback'], () => NO_ACCESS)
  }

  private pendingOf({ name, sql, parameters = [] }: MysqlCommand): Pending {
    if (sql === undefined || name === 'prepare') return { step: routine(name === 'connect' ? 'handshake' : name) }
    const request = new SqlRequest('mysql', sql, () => parameters.map(parameterOf))
    this.onRequest?.(request)
    const { boundaries, keywords } = request.script
    const alone = (): DataAccess => this.knowledge.accessOf(request, pending.hasFoundRow === true)
    // BEGIN commits the open transaction.
    const commitsFirst = boundaries[0] === 'begin' && !keywords.has('set')
    let access = this.transactions.add(commitsFirst ? ['commit', ...boundaries] : boundaries, alone)
    const step: StoreRequest = {
      ...this.namesOf(sql),
      access: () => access(),
      describe: () => request.describe(),
      outline: () => request.outline(),
    }
    const commit = (): void => void (access = this.transactions.add(['commit'], alone))
    const pending: Pending = { step, ...(boundaries.length === 0 && { commit }) }
    return pending
  }

  private namesOf(sql: string): StepRequest {
    const text = sql.slice(0, MAX_EXAMINED_LENGTH)
    if (/(?:get|release(?:_all)?)_locks?\(/i.test(text)) this.hasNamedLock = /get_lock\(/i.test(text)
    const step = this.sqlStep(text.replaceAll(QUOTED, blanked))
    if (step.label === 'COMMIT') return step
    // A quote in a comment garbles the key, which saved tokens contain all the same.
    const { key: name } = /#|--|\/\*/.test(text) ? sqlSteps()(text.replaceAll(QUOTED_OR_COMMENT, blanked)) : step
    const isGarbled = name !== step.key && !step.key.startsWith('COMMIT')
    return { ...step, label: text.replaceAll(/\s+/g, ' ').trim(), ...(isGarbled && { name }) }
  }
}
