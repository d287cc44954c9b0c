/** Decides whether a command of a trial stays within the database that it is sent to. */
import type { Document } from 'bson'
import { Obstructed } from '../../../contract/obstacle.ts'
import { fieldsIn } from '../knowledge.ts'

const READS = /^(?:find|count|distinct|aggregate|getMore|killCursors|listCollections|listIndexes|collStats|dbStats)$/
/** Libraries create their collections and indexes on first use. */
const WRITES = /^(?:insert|update|delete|findAndModify|create|createIndexes)$/i
const CHANGES_SCHEMA = /^(?:drop|dropIndexes|collMod|renameCollection)$/
/** These use no database of the suite. */
export const WITHOUT_DATA =
  /^(?:hello|isMaster|ping|buildInfo|saslStart|saslContinue|authenticate|endSessions|serverStatus|connectionStatus|getParameter|replSetGetStatus)$/i

/** Returns the collections that the command may write. Throws unless it is contained. */
export function collectionsWrittenBy(name: string, body: Document): readonly string[] {
  if (CHANGES_SCHEMA.test(name)) throw new Obstructed('schema change')
  if (WRITES.test(name)) return [String(body[name])]
  if (!READS.test(name)) throw new Obstructed('server-wide', name)
  return [...fieldsIn(body['pipeline'])].flatMap(([stage, value]) => {
    if (stage === '$changeStream') throw new Obstructed('server-wide', stage)
    if (stage !== '$out' && stage !== '$merge') return []
    const target: unknown = (value as Document | null)?.['into'] ?? value
    if (typeof target !== 'string') throw new Obstructed('server-wide', stage)
    return target
  })
}
