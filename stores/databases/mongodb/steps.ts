import type { Document } from 'bson'
import { commandOf, mongodbDecoder } from '../../../sim/protocols/mongodb.ts'
import { isWrite, shortKey, type StepRequest, type StepResponse, withoutIds } from '../../../sim/protocols/steps.ts'
import { type DataAccess, type StoreRequest, unionOf } from '../../contract/data-access.ts'
import { committing, NO_ACCESS, uncommitted, WRITES_EVERYTHING } from '../data/access.ts'
import type { DatabaseSteps } from '../engine/step-conversation.ts'
import { Knowledge } from './knowledge.ts'
import { describeCommand, outlineCommand } from './statement.ts'

interface Pending {
  readonly step: StepRequest
  /** Decodes the reply to a write, which is empty until it has been sent. */
  readonly reply: { decode: () => Document }
}

/** Saved tokens depend on this guess, which names messages and aims faults. knowledge.ts says what a command does. */
const WRITE = /^(?:insert|update|delete|findAndModify|bulkWrite|commitTransaction|create\w*|drop\w*|renameCollection)$/i

/** The field names of the filter and the update tell apart commands on the same collection. */
function shapeOf(body: Document): string {
  const first = body['updates']?.[0] ?? body['deletes']?.[0]
  const update: unknown = first?.u ?? body['update']
  const changes = Object.entries(update ?? {}).flatMap(([operator, fields]) =>
    operator.startsWith('$') ? [fields] : [],
  )
  const names = [first?.q ?? body['filter'] ?? body['query'], ...changes].flatMap((part) => Object.keys(part ?? {}))
  const distinct = new Set(names.map((name) => withoutIds(name.split('.')[0]!)).sort())
  return distinct.size === 0 ? '' : ` {${[...distinct].join(', ')}}`
}

export class MongodbSteps implements DatabaseSteps {
  isHolding = false
  private readonly decoder = mongodbDecoder()
  private readonly pending = new Map<number, Pending>()
  private readonly knowledge: Knowledge

  constructor(knowledge = new Knowledge('', 'server')) {
    this.knowledge = knowledge
  }

  request(bytes: Uint8Array): readonly StepRequest[] {
    return this.decoder.push('client', bytes).map(({ id, moreToCome, document }) => {
      const [body, reply] = [document(), { decode: (): Document => ({}) }]
      const named = this.stepOf(body)
      const describe: StoreRequest['describe'] = () => describeCommand(commandOf(body).name, body)
      const outline: StoreRequest['outline'] = () => outlineCommand(commandOf(body).name, body)
      const step: StepRequest | StoreRequest =
        named.effect === 'routine'
          ? named
          : { ...named, access: this.accessOf(body, () => reply.decode()), describe, outline }
      if (!moreToCome) this.pending.set(id, { step, reply })
      return step
    })
  }

  response(bytes: Uint8Array): readonly StepResponse[] {
    return this.decoder.push('server', bytes).flatMap(({ id, responseTo, moreToCome, document }) => {
      const pending = this.pending.get(responseTo)
      if (pending === undefined) return []
      this.pending.delete(responseTo)
      if (moreToCome) this.pending.set(id, pending)
      if (isWrite(pending.step)) pending.reply.decode = document
      return { request: pending.step }
    })
  }

  private accessOf(body: Document, reply: () => Document): () => DataAccess {
    const { knowledge } = this
    const { name, inTransaction } = commandOf(body)
    const alone = (): DataAccess => knowledge.accessOf(name, body, reply)
    if (body['autocommit'] !== false) return alone
    const id = `${JSON.stringify(body['lsid'])} ${body['txnNumber']}`
    if (body['startTransaction'] === true) knowledge.transactions.set(id, [])
    // The commands are kept after a commit, because drivers repeat one whose reply is lost.
    const commands = knowledge.transactions.get(id)
    if (inTransaction) commands?.push(alone)
    if (name !== 'commitTransaction') return () => uncommitted(alone())
    return () => (commands ? unionOf([NO_ACCESS, ...commands.map((one) => committing(one()))]) : WRITES_EVERYTHING)
  }

  private stepOf(body: Document): StepRequest {
    const { name, collection, isRoutine, inTransaction } = commandOf(body)
    this.isHolding = inTransaction
    if (isRoutine) return { label: name, key: name, effect: 'routine', tables: [] }
    const stages: string[] = [body['pipeline']].flat().flatMap((stage) => Object.keys(stage ?? {}))
    const writes = WRITE.test(name) || stages.includes('$out') || stages.includes('$merge')
    // A transaction moves between the connections of a pool, so the collections of a commit are unknown.
    const isKnown = collection !== undefined && !stages.some((stage) => /out|merge|lookup|union|facet/i.test(stage))
    const label = collection === undefined ? name : `${name} ${collection}`
    return {
      label,
      key: shortKey(label + shapeOf(body)),
      effect: writes ? (inTransaction ? 'write' : 'commit') : 'read',
      tables: isKnown ? [collection.toLowerCase()] : undefined,
    }
  }
}
