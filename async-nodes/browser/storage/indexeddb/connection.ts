import { DOMStringList, IDBVersionChangeEvent } from './classes.ts'
import type { Client } from './client.ts'
import { refuseIf, toEnum } from './errors.ts'
import { requireValidPath, toKeyPath } from './key-paths.ts'
import { ObjectStore } from './object-store.ts'
import * as protocol from './protocol.ts'
import * as schemas from './schema.ts'
import { StoreTable } from './tables.ts'
import { type Backing, PathEvent, Target } from './targets.ts'
import { DURABILITIES, type Owner, Transaction } from './transaction.ts'

/** An open database in a page. */
export class Connection extends Target implements Owner {
  readonly name: string
  readonly schema: protocol.Schema
  version: number
  isClosing = false
  private readonly client: Client
  private readonly remote: protocol.Connection
  private readonly unfinished = new Set<Transaction>()
  private upgrade: Transaction | undefined
  private isClosed = false
  /** Whether the browser has closed it, and not the page. */
  private isForced = false

  constructor(client: Client, remote: protocol.Connection, schema: protocol.Schema) {
    super()
    this.client = client
    this.remote = remote
    this.name = remote.database.name
    this.version = remote.version
    this.schema = schema
    remote.onVersionChange = (oldVersion, newVersion) => {
      client.pipes.trace('is asked to close', () => `"${this.name}"`)
      if (!this.isClosing)
        client.dispatch(new IDBVersionChangeEvent('versionchange', { oldVersion, newVersion }), [this])
      return !this.isClosing
    }
    remote.onForcedClose = () => {
      this.isForced = !this.isClosing
      this.close()
    }
  }

  get objectStoreNames(): DOMStringList {
    return new DOMStringList(this.schema.keys())
  }

  createObjectStore(
    givenName: unknown,
    given?: { readonly keyPath?: unknown; readonly autoIncrement?: unknown },
  ): Backing {
    const name = String(givenName)
    const keyPath = (given?.keyPath ?? null) === null ? null : toKeyPath(given!.keyPath)
    const options = { keyPath, autoIncrement: Boolean(given?.autoIncrement) }
    const upgrade = this.requireActiveUpgrade()
    if (keyPath !== null) requireValidPath(keyPath)
    schemas.requireFreeName(this.schema, name)
    const excludesGenerator = keyPath === '' || Array.isArray(keyPath)
    refuseIf(options.autoIncrement && excludesGenerator, 'InvalidAccessError', 'This keyPath excludes autoIncrement.')
    const schema = {
      ...options,
      name,
      isNew: true,
      isDeleted: false,
      indexes: new Map(),
      table: new StoreTable(options),
    }
    schemas.add(this.schema, schema, upgrade.revert)
    return upgrade.objectStore(name)
  }

  deleteObjectStore(name: unknown): void {
    const { revert } = this.requireActiveUpgrade()
    schemas.remove(this.schema, schemas.find(this.schema, name), revert)
  }

  transaction(names: unknown, givenMode: unknown, options?: { readonly durability?: unknown }): Transaction {
    const { client } = this
    client.pipes.host.guard()
    const scope = [...new Set([toKeyPath(names)].flat())]
    const mode = toEnum(givenMode, ['readonly', 'readwrite', 'versionchange'])
    const durability = toEnum(options?.durability, DURABILITIES)
    refuseIf(this.upgrade !== undefined, 'InvalidStateError', 'A version change transaction is running.')
    if (this.isForced) client.pipes.noteStorageFailure()
    const closing = "Failed to execute 'transaction' on 'IDBDatabase': The database connection is closing."
    refuseIf(this.isClosing, 'InvalidStateError', closing)
    for (const name of scope) schemas.find(this.schema, name)
    refuseIf(scope.length === 0, 'InvalidAccessError', 'The storeNames parameter was empty.')
    toEnum(mode, ['readonly', 'readwrite'])
    const source = mode === 'readwrite' ? client.pipes.locate() : undefined
    const transaction = this.begin(protocol.createTransaction(this.remote, mode, scope, source), durability)
    client.created.push(transaction)
    client.call(() => client.databases.transactions.begin(transaction.remote))
    return transaction
  }

  close(): void {
    this.isClosing = true
    this.closeIfIdle()
  }

  beginUpgrade(remote: protocol.Transaction, oldVersion: number): Transaction {
    this.upgrade = this.begin(remote, 'default')
    this.upgrade.revert.push(() => void (this.version = oldVersion))
    return this.upgrade
  }

  openStore(transaction: Transaction, schema: protocol.StoreSchema): Backing {
    return this.client.expose('IDBObjectStore', new ObjectStore(transaction, schema))
  }

  transactionEnding(transaction: Transaction): void {
    if (this.upgrade === transaction) this.upgrade = undefined
    this.unfinished.delete(transaction)
  }

  closeIfIdle(): void {
    const { client } = this
    if (!this.isClosing || this.unfinished.size > 0 || this.isClosed) return
    this.isClosed = true
    if (this.isForced) client.send('a close event', () => void client.dispatch(new PathEvent('close'), [this]))
    else client.call(() => client.databases.close(this.remote))
  }

  private begin(remote: protocol.Transaction, durability: Transaction['durability']): Transaction {
    const transaction = this.client.expose('IDBTransaction', new Transaction(this.client, this, remote, durability))
    this.unfinished.add(transaction)
    return transaction
  }

  private requireActiveUpgrade(): Transaction {
    refuseIf(
      this.upgrade === undefined,
      'InvalidStateError',
      'The database is not running a version change transaction.',
    )
    this.upgrade!.requireActive()
    return this.upgrade!
  }
}
