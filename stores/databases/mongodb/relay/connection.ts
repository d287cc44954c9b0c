/** One connection of a suite. Each command names its database, so those of trials get the name of the copy. */
import { type Document, Long } from 'bson'
import { Obstructed } from '../../../contract/obstacle.ts'
import { commandOf, mongodbDecoder, type MongodbMessage } from '../../../../sim/protocols/mongodb.ts'
import type { ServerAddress } from '../../definition.ts'
import type { Execution, Relay, RelayClient, RelayedRequest } from '../../relay.ts'
import { opaqueRequest, uncopyable } from '../../relaying/requests.ts'
import { type Frame, Framer, NO_BYTES } from '../../relaying/wire.ts'
import { SYSTEM_DATABASES } from '../oplog.ts'
import { MongodbSteps } from '../steps.ts'
import { collectionsWrittenBy, WITHOUT_DATA } from './containment.ts'
import { findUncopiedState } from './copied-state.ts'
import type { MongodbDatabase, MongodbDatabases, Transaction } from './databases.ts'
import { errorReply, summarize, withDatabase, withoutCompression } from './messages.ts'
import { MongodbSession } from './session.ts'

interface Command extends Frame<MongodbMessage> {
  readonly name: string
  readonly body: Document
  /** Undefined for a command to the server as a whole. */
  readonly database: MongodbDatabase | undefined
  /** True if it belongs to a change stream or a tailable cursor of the tests. */
  readonly isTailing: boolean
}

const HANDSHAKE = /^(?:hello|isMaster)$/i
const ENDS_TRANSACTION = /^(?:commit|abort)Transaction$/

export class MongodbRelay implements Relay {
  private readonly server: MongodbDatabases
  private readonly client: RelayClient
  private readonly session: MongodbSession
  private readonly framer = new Framer(mongodbDecoder(), 'client')
  private connectionId: unknown
  private latest: MongodbDatabase | undefined

  constructor(address: ServerAddress, server: MongodbDatabases, client: RelayClient) {
    this.server = server
    this.client = client
    this.session = new MongodbSession(address, client)
  }

  get isInTransaction(): boolean {
    return this.openTransactions.length > 0
  }

  *split(bytes: Buffer): Iterable<RelayedRequest> {
    for (const message of this.framer.push(bytes)) yield this.requestOf(this.read(message))
    if (this.framer.isBroken)
      yield opaqueRequest(this.session.wire, this.framer.abandon(), 'MongoDB (a legacy operation)')
  }

  async isBlocked(): Promise<boolean> {
    const other = this.latest?.session
    if (!this.session.isServingClient || other === undefined) return false
    if (other.isServingClient) return [...this.server.transactions.values()].some((one) => one.usesCopy && one.holder)
    // A write outside a transaction is tried again and again until the document is free.
    const waits = { connectionId: this.connectionId, $or: [{ waitingForLock: true }, { writeConflicts: { $gt: 0 } }] }
    const pipeline = [{ $currentOp: {} }, { $match: waits }, { $project: { opid: 1 } }]
    return (await other.query<unknown[]>('admin', 'aggregate', [{ pipeline }])).length > 0
  }

  async leaveCopy(): Promise<void> {
    for (const transaction of this.openTransactions) if (transaction.usesCopy) await abort(transaction)
  }

  async close(): Promise<void> {
    await this.leaveCopy()
    this.server.release(this.session)
  }

  private get openTransactions(): readonly Transaction[] {
    return [...this.server.transactions.values()].filter(({ holder }) => holder === this)
  }

  private transactionOf({ lsid, txnNumber }: Document): Transaction | undefined {
    const latest = this.server.transactions.get(JSON.stringify(lsid))
    return String(latest?.fields['txnNumber']) === String(txnNumber) ? latest : undefined
  }

  private read(message: Frame<MongodbMessage>): Command {
    const body = message.document()
    const { name } = commandOf(body)
    const { $db = 'admin' } = body
    const isTailing = this.server.tailingCursors.has(String(body['getMore'] ?? body['cursors']?.[0]))
    const named = isTailing || WITHOUT_DATA.test(name) || SYSTEM_DATABASES.has($db) ? undefined : this.server.named($db)
    const database = ENDS_TRANSACTION.test(name) ? this.transactionOf(body)?.database : named
    database?.sessions.add(this.session)
    this.latest = database
    return { ...message, name, body, database, isTailing }
  }

  private requestOf(command: Command): RelayedRequest {
    const { name, id, moreToCome, database, isTailing, bytes } = command
    const reader = new MongodbSteps(database?.knowledge)
    const steps = WITHOUT_DATA.test(name) ? [] : reader.request(bytes)
    const error = (): Buffer => (moreToCome ? NO_BYTES : errorReply(id))
    // Any error ends a transaction.
    const fail = (): Promise<Buffer> => abort(this.transactionOf(command.body)).then(error)
    return {
      steps: isTailing ? steps.map((step) => ({ ...step, form: 'blocking' })) : steps,
      // This command is sent to admin, and writes to any number of databases.
      database: name === 'bulkWrite' ? uncopyable(new Obstructed('server-wide', 'MongoClient.bulkWrite')) : database,
      execute: async (execution) => {
        const reply = await (execution.fails === true ? fail() : this.execute(command, execution))
        reader.response(reply)
        return reply
      },
      findUncopiedState: () => database && findUncopiedState(name, command.body, database.knowledge),
      refuse: fail,
      withError: error,
      summarize,
    }
  }

  private async execute(command: Command, { usesCopy }: Execution): Promise<Buffer> {
    const { session } = this
    const { name, body, moreToCome, isTailing } = command
    const isHandshake = HANDSHAKE.test(name)
    const bytes = isHandshake ? withoutCompression(command.bytes) : usesCopy ? this.forCopy(command) : command.bytes
    // A monitor gets its replies whenever the topology changes, and nothing waits for them.
    const isMonitoring = isHandshake && 'maxAwaitTimeMS' in body
    if (isMonitoring || moreToCome) {
      session.wire.write(bytes)
      // An unacknowledged write is done once a later command has been answered.
      if (command.database !== undefined) await session.query('admin', 'ping')
      return NO_BYTES
    }
    this.followTransaction(command, usesCopy)
    session.isServingClient = true
    const reply = await session.exchange(bytes)
    session.isServingClient = false
    if (usesCopy && name === 'createIndexes' && reply !== undefined)
      command.database?.currentCopy?.refuseNewIndex(body[name], reply.document())
    if (!usesCopy && name === 'createIndexes' && Number(reply?.document()['ok']) === 1)
      command.database?.noteIndexes(body[name], body['indexes'])
    if (isHandshake) this.connectionId = reply?.document()['connectionId']
    const changeStream: Document | undefined = body['pipeline']?.[0]?.$changeStream
    if (!usesCopy && (changeStream !== undefined || body['tailable'] === true))
      this.server.tailingCursors.add(String(reply?.document()['cursor']?.id ?? 0))
    this.server.isWatchedAsWhole ||= changeStream?.['allChangesForCluster'] === true
    if (isTailing) await this.client.endOfCheck
    return reply?.bytes ?? NO_BYTES
  }

  private forCopy({ name, body, bytes, database, isTailing }: Command): Buffer {
    if (this.transactionOf(body)?.usesCopy === false) throw new Obstructed('open transaction')
    if (isTailing || WITHOUT_DATA.test(name) || ENDS_TRANSACTION.test(name)) return bytes
    const written = collectionsWrittenBy(name, body)
    const copy = database?.currentCopy
    const redirected = copy && withDatabase(bytes, body['$db'], copy.name)
    if (redirected === undefined) throw new Obstructed('server-wide', `the database ${body['$db']}`)
    for (const collection of written) copy!.written.add(collection)
    return redirected
  }

  private followTransaction({ name, body, database }: Command, usesCopy: boolean): void {
    const { lsid, txnNumber, startTransaction } = body
    if (startTransaction === true && database !== undefined) {
      const fields = { lsid, txnNumber: Long.fromString(String(txnNumber)), autocommit: false }
      this.server.transactions.set(JSON.stringify(lsid), { fields, database, usesCopy, holder: this })
    }
    const transaction = this.transactionOf(body)
    if (transaction?.holder !== undefined) transaction.holder = ENDS_TRANSACTION.test(name) ? undefined : this
  }
}

async function abort(transaction: Transaction | undefined): Promise<void> {
  if (transaction?.holder === undefined || !transaction.usesCopy) return
  transaction.holder = undefined
  // The server may have aborted it already.
  await Promise.allSettled([transaction.database.queryFor('admin')('abortTransaction', [transaction.fields])])
}
