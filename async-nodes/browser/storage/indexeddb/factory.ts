/** `indexedDB`, and the globals that come with it. */
import { TAB_STEPS } from '../../../../sim/faults/tab-faults.ts'
import type { SourceLine } from '../../../../sim/machine/kernel.ts'
import { adopt } from '../../../../nodejs/host/realm/adopt.ts'
import type { PagePipes } from '../../pipes.ts'
import { endTransactionsAtReads } from './body-reads.ts'
import { CLASS_NAMES, DOMStringList, IDBVersionChangeEvent } from './classes.ts'
import { Client } from './client.ts'
import { Connection } from './connection.ts'
import type { Databases } from './databases.ts'
import { type Failure, refuseIf, toInteger } from './errors.ts'
import { createRangeMethods } from './key-range.ts'
import { compareKeys, toKey } from './keys.ts'
import type * as protocol from './protocol.ts'
import { Request } from './request.ts'
import { copySchema } from './schema.ts'
import { Backing, createErrorEvent, PathEvent } from './targets.ts'

export const INDEXED_DB_GLOBALS = ['indexedDB', 'DOMStringList', 'IDBVersionChangeEvent', ...CLASS_NAMES]

const UPGRADE_ABORTED = {
  name: 'AbortError',
  message: 'Version change transaction was aborted in upgradeneeded event handler.',
}

export function createIndexedDb(pipes: PagePipes, databases: Databases): Readonly<Record<string, unknown>> {
  const client = new Client(pipes, databases)
  Object.assign(client.classes.IDBKeyRange, createRangeMethods(client))
  endTransactionsAtReads(client)
  const indexedDB = client.expose('IDBFactory', new Factory(client)).api
  return { ...client.classes, DOMStringList, IDBVersionChangeEvent, indexedDB }
}

class Factory extends Backing {
  private readonly client: Client

  constructor(client: Client) {
    super()
    this.client = client
  }

  open(name: unknown, given: unknown): Request {
    const version = given === undefined ? undefined : toInteger(given, Number.MAX_SAFE_INTEGER)
    refuseIf(version === 0, 'TypeError', 'The version provided must not be 0.')
    return this.send(String(name), version)
  }

  deleteDatabase(name: unknown): Request {
    return this.send(String(name), null)
  }

  cmp(a: unknown, b: unknown): number {
    return compareKeys(toKey(a), toKey(b))
  }

  databases(): Promise<unknown> {
    const { client } = this
    client.pipes.host.guard()
    return new Promise((resolve) =>
      client.call(() => {
        const list = client.databases.list()
        client.send('the list of databases', () => resolve(adopt(list)))
      }),
    )
  }

  private send(name: string, version: protocol.Opening['version']): Request {
    const { client } = this
    client.pipes.host.guard()
    const opening = client.expose('IDBOpenDBRequest', new OpenRequest(client, name, version))
    client.call(() => client.databases.open(opening))
    return opening
  }
}

class OpenRequest extends Request implements protocol.Opening {
  readonly page: Client
  readonly name: string
  readonly version: protocol.Opening['version']
  private readonly line: SourceLine | undefined

  constructor(client: Client, name: string, version: protocol.Opening['version']) {
    super(null, null)
    this.page = client
    this.name = name
    this.version = version
    this.line = client.pipes.trace(
      `${version === null ? 'deletes' : 'opens'} the database`,
      () => `"${name}" ${version ?? ''}`,
    )
  }

  onFailure(failure: Failure): void {
    this.finish(undefined, this.page.toException(failure))
    this.page.dispatch(createErrorEvent(), [this])
  }

  onBlocked(oldVersion: number, newVersion: number | null): void {
    this.page.pipes.trace('is blocked from changing', () => `"${this.name}"`, this.line)
    this.page.dispatch(new IDBVersionChangeEvent('blocked', { oldVersion, newVersion }), [this])
  }

  onDeleted(oldVersion: number): void {
    this.finish(undefined)
    this.page.dispatch(new IDBVersionChangeEvent('success', { oldVersion }), [this])
  }

  onConnected(
    remote: protocol.Connection,
    schema: protocol.Schema,
    oldVersion: number,
    upgrade?: protocol.Transaction,
  ): void {
    const { page } = this
    const connection = page.expose('IDBDatabase', new Connection(page, remote, upgrade ? copySchema(schema) : schema))
    if (upgrade === undefined) return this.succeed(connection)
    const transaction = connection.beginUpgrade(upgrade, oldVersion)
    // This is not a message of its own, because a versionchange event that is already on its way must follow it.
    transaction.onFinished = () => {
      this.transaction = null
      connection.isClosing ||= transaction.isAborted
      if (connection.isClosing) this.onFailure(UPGRADE_ABORTED)
      else this.succeed(connection)
    }
    page.pipes.trace('upgrades the database', () => `"${this.name}" from ${oldVersion} to ${remote.version}`, this.line)
    page.pipes.reach(TAB_STEPS.upgrade)
    this.finish(connection)
    this.transaction = transaction
    transaction.dispatchActive(new IDBVersionChangeEvent('upgradeneeded', { oldVersion, newVersion: remote.version }), [
      this,
    ])
  }

  private succeed(connection: Connection): void {
    this.finish(connection)
    this.page.dispatch(new PathEvent('success'), [this])
  }
}
