import { type MysqlCommand, mysqlDecoder } from '../../../sim/protocols/mysql.ts'
import type { StepRequest, StepResponse } from '../../../sim/protocols/steps.ts'
import { sqlSteps } from '../engine/sql-steps.ts'
import type { DatabaseSteps } from '../engine/step-conversation.ts'

const MAX_EXAMINED_LENGTH = 65_536
const QUOTED = /`[^`]*`|'[^'\\]*(?:\\.[^'\\]*)*'?|"[^"\\]*(?:\\.[^"\\]*)*"?/gs

function routine(key: string): StepRequest {
  return { label: key, key, effect: 'routine', tables: [] }
}

export class MysqlSteps implements DatabaseSteps {
  private readonly decoder = mysqlDecoder()
  private readonly sqlStep = sqlSteps()
  private readonly pending: StepRequest[] = []
  private inTransaction = false
  private hasNamedLock = false

  get isHolding(): boolean {
    return this.inTransaction || this.hasNamedLock
  }

  request(bytes: Uint8Array): readonly StepRequest[] {
    const steps = this.decoder.push('client', bytes).map(({ command }) => this.stepOf(command!))
    this.pending.push(...steps)
    return steps
  }

  response(bytes: Uint8Array): readonly StepResponse[] {
    return this.decoder.push('server', bytes).map(({ command, response }) => {
      // Follow the server's status, because a transaction can start or end without BEGIN, COMMIT or ROLLBACK.
      if (response?.inTransaction === false && this.pending.length === 1)
        this.sqlStep(response.autocommit === false ? 'BEGIN' : 'ROLLBACK')
      this.inTransaction = response?.inTransaction ?? this.inTransaction
      return { request: (command && this.pending.shift()) ?? routine('handshake') }
    })
  }

  private stepOf({ name, sql }: MysqlCommand): StepRequest {
    if (sql === undefined || name === 'prepare') return routine(name === 'connect' ? 'handshake' : name)
    const text = sql.slice(0, MAX_EXAMINED_LENGTH)
    if (/(?:get|release(?:_all)?)_locks?\(/i.test(text)) this.hasNamedLock = /get_lock\(/i.test(text)
    // Unlike standard SQL, MySQL has backslash escapes and strings in double quotes.
    const step = this.sqlStep(text.replaceAll(QUOTED, (token) => (token.startsWith('`') ? token : "''")))
    return step.label === 'COMMIT' ? step : { ...step, label: text.replaceAll(/\s+/g, ' ').trim() }
  }
}
