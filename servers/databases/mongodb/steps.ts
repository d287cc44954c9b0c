import type { Document } from 'bson'
import { commandOf, mongodbDecoder } from '../../../sim/protocols/mongodb.ts'
import { shortKey, type StepRequest, type StepResponse, withoutIds } from '../../../sim/protocols/steps.ts'
import type { DatabaseSteps } from '../engine/step-conversation.ts'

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
  private readonly pending = new Map<number, StepRequest>()

  request(bytes: Uint8Array): readonly StepRequest[] {
    return this.decoder.push('client', bytes).map(({ id, moreToCome, document }) => {
      const step = this.stepOf(document())
      if (!moreToCome) this.pending.set(id, step)
      return step
    })
  }

  response(bytes: Uint8Array): readonly StepResponse[] {
    return this.decoder.push('server', bytes).flatMap(({ id, responseTo, moreToCome }) => {
      const request = this.pending.get(responseTo)
      if (request === undefined) return []
      this.pending.delete(responseTo)
      if (moreToCome) this.pending.set(id, request)
      return { request }
    })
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
