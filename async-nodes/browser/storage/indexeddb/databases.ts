/** The databases of one profile, with their queues of opens. They go on while tabs are frozen or gone. */
import type { StorageFault } from '../../../../sim/faults/tab-faults.ts'
import type { Failure } from './errors.ts'
import { type Connection, createTransaction, type Database, type Opening, type Remote } from './protocol.ts'
import { type BrowserClock, FAILURES, TransactionScheduler } from './scheduler.ts'

/** The connections that an upgrade or a deletion has asked to close. */
interface Negotiation {
  readonly unanswered: Set<Connection>
  readonly stillOpen: Set<Connection>
}

export class Databases {
  /** The pages whose calls arrive. */
  readonly pages = new Set<Remote>()
  readonly transactions: TransactionScheduler
  private readonly byName = new Map<string, Database>()
  private readonly negotiations = new Map<Opening, Negotiation>()
  private lostFaults = 0

  constructor(clock: BrowserClock) {
    this.transactions = new TransactionScheduler(clock, (database) => this.advance(database))
  }

  list(): readonly { readonly name: string; readonly version: number }[] {
    return [...this.byName.values()]
      .filter(({ version }) => version > 0)
      .map(({ name, version }) => ({ name, version }))
  }

  open(opening: Opening): void {
    const { name } = opening
    if (this.lostFaults > 0) return refuse(opening, FAILURES.lost)
    const empty = { version: 0, schema: new Map(), connections: new Set<Connection>(), transactions: [], openings: [] }
    const database: Database = this.byName.get(name) ?? { name, ...empty, isWatched: false }
    this.byName.set(name, database)
    database.openings.push(opening)
    this.advance(database)
  }

  close(connection: Connection): void {
    connection.database.connections.delete(connection)
    this.advance(connection.database)
  }

  leave(page: Remote): void {
    this.pages.delete(page)
    this.disconnect((one) => one === page, FAILURES.aborted)
  }

  /** Closes all connections, and deletes all databases. */
  clear(): void {
    this.disconnect(() => true, FAILURES.aborted)
    this.byName.clear()
    this.transactions.flush()
  }

  /** Begins (`isOn`) or ends a fault. */
  apply(fault: StorageFault, isOn: boolean): void {
    switch (fault.kind) {
      case 'storage-abort':
        return void this.transactions.doomed.add(fault.node)
      case 'storage-full':
        return void (this.transactions.fullFaults += isOn ? 1 : -1)
      case 'storage-lost':
        this.lostFaults += isOn ? 1 : -1
        return isOn ? this.disconnect(() => true, FAILURES.lost) : undefined
      case 'browser-power-loss':
        this.disconnect(() => true, FAILURES.aborted)
        this.pages.clear()
        return this.transactions.loseUnflushed(fault.keptShare)
      default:
        return fault satisfies never
    }
  }

  private advance(database: Database): void {
    while (database.openings.length > 0 && database.transactions[0]?.mode !== 'versionchange') {
      const opening = database.openings[0]!
      const version = opening.version === undefined ? database.version || 1 : opening.version
      const isChange = version === null || version > database.version
      if (isChange && this.isBlocked(database, opening, version)) return
      database.openings.shift()
      this.negotiations.delete(opening)
      if (version === null) this.delete(database, opening)
      else this.connect(database, opening, version)
    }
  }

  private delete(database: Database, opening: Opening): void {
    const { version } = database
    Object.assign(database, { version: 0, schema: new Map() })
    this.transactions.flush()
    opening.page.send('the deletion of a database', () => opening.onDeleted(version))
  }

  private connect(database: Database, opening: Opening, version: number): void {
    const { version: oldVersion, schema } = database
    const message = `The requested version (${version}) is less than the existing version (${oldVersion}).`
    if (version < oldVersion) return refuse(opening, { name: 'VersionError', message })
    const connection = { database, page: opening.page, version }
    const upgrade = version > oldVersion ? createTransaction(connection, 'versionchange', []) : undefined
    database.connections.add(connection)
    opening.page.send('the opening of a database', () => opening.onConnected(connection, schema, oldVersion, upgrade))
    if (upgrade !== undefined) this.transactions.begin(upgrade)
  }

  /** `blocked` follows once each other connection has handled its `versionchange` event, and one has not closed. */
  private isBlocked(database: Database, opening: Opening, version: number | null): boolean {
    const { version: oldVersion, connections } = database
    const { unanswered, stillOpen } = this.negotiations.get(opening) ?? this.askToClose(database, opening, version)
    const hasOpen = (group: ReadonlySet<Connection>): boolean => [...group].some((one) => connections.has(one))
    if (!hasOpen(unanswered) && hasOpen(stillOpen)) {
      stillOpen.clear()
      opening.page.send('a blocked event', () => opening.onBlocked(oldVersion, version))
    }
    return connections.size > 0
  }

  private askToClose(database: Database, opening: Opening, version: number | null): Negotiation {
    const { version: oldVersion, connections } = database
    const negotiation = { unanswered: new Set(connections), stillOpen: new Set<Connection>() }
    this.negotiations.set(opening, negotiation)
    for (const connection of connections)
      connection.page.send('a versionchange event', () => {
        const staysOpen = connection.onVersionChange!(oldVersion, version)
        connection.page.call(() => {
          negotiation.unanswered.delete(connection)
          if (staysOpen) negotiation.stillOpen.add(connection)
          this.advance(database)
        })
      })
    return negotiation
  }

  /** Ends all that these pages have begun. Waiting transactions go first, so that none starts and commits meanwhile. */
  private disconnect(matches: (page: Remote) => boolean, failure: Failure): void {
    for (const database of this.byName.values()) {
      for (const opening of database.openings) if (matches(opening.page)) refuse(opening, failure)
      database.openings = database.openings.filter(({ page }) => !matches(page))
      const connections = [...database.connections].filter(({ page }) => matches(page))
      for (const transaction of database.transactions.filter(({ connection }) => matches(connection.page)).reverse()) {
        if (transaction.undo.length > 0) transaction.connection.page.hasLost(transaction)
        this.transactions.abort(transaction, failure)
      }
      for (const connection of connections) {
        connection.page.send('a close event', () => connection.onForcedClose!())
        this.close(connection)
      }
    }
  }
}

function refuse(opening: Opening, failure: Failure): void {
  opening.page.send('an IndexedDB error', () => opening.onFailure(failure))
}
