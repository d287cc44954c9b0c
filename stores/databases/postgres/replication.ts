/** Real hot standbys, to which Petrel ships the log of the primary. See contributing/databases.md. */
import type { Driver, Failover, Server } from '../engine/driver.ts'
import { unavailable } from '../engine/installation.ts'
import type { DatabaseNode } from '../engine/node.ts'
import { leaseServer, RUN_START } from '../engine/pool.ts'
import { Session, valueOf } from '../engine/session.ts'
import { frozenFilesOf } from './server.ts'
import { endOfLog, readLog, type WalChunk, type WalCursor, writeLog } from './wal.ts'

/** Pausing is the only way in SQL to wake the process that replays the log. It then finds itself resumed. */
const WAKE_UP = 'SELECT pg_catalog.pg_wal_replay_pause(), pg_catalog.pg_wal_replay_resume()'
/** Anywhere but in its wait for more log, that process is waiting for a query that conflicts with it. */
const IS_BLOCKED = `SELECT wait_event <> 'RecoveryRetrieveRetryInterval' AS "isBlocked"
  FROM pg_catalog.pg_stat_get_activity(NULL) WHERE backend_type = 'startup'`
/** The timers of background processes never fire, but the signal to reload interrupts their sleep. */
const INTERRUPT = 'SELECT pg_catalog.pg_reload_conf()'
/** For the same reason nothing writes an asynchronous commit to the log's files, except a later synchronous one. */
const FLUSH = `SET synchronous_commit = local; SELECT pg_catalog.pg_logical_emit_message(true, 'petrel', '')
  WHERE pg_catalog.pg_current_wal_insert_lsn() > pg_catalog.pg_current_wal_lsn()`
const PROMOTE = 'SELECT pg_catalog.pg_promote(false)'
const IS_STANDBY = 'SELECT pg_catalog.pg_is_in_recovery() AS "isStandby"'

/** Creates the driver of the standbys of a primary, which has this host name. */
export type StandbyDrivers = (primary: Server, name: string) => Driver

/** The log of one primary during one run. It is read when a standby needs it, so a run without one pays nothing. */
export class WalShipping implements Failover {
  readonly standbyDriver: Driver
  private readonly node: DatabaseNode
  private readonly primary: Session
  private readonly channel: number
  private readonly name: string
  private readonly chunks: WalChunk[] = []
  private cursor: WalCursor
  private isStalled = false
  private promotions = 0
  private collectedRequests = -1

  constructor(node: DatabaseNode, name: string, standbyDrivers: StandbyDrivers) {
    const primary = node.session
    this.node = node
    this.channel = primary.addChannel(() => node.driver.codec(false))
    this.primary = primary
    this.name = name
    this.standbyDriver = primary.onServer((server) => standbyDrivers(server, name))
    this.cursor = primary.onServer((server) => endOfLog(frozenFilesOf(server)))
  }

  /** Returns a function that makes the standby replay all that the primary has sent. */
  follower(standby: Session): () => void {
    const channel = standby.addChannel(() => this.standbyDriver.codec(false))
    let replayed = 0
    let isBlocked = false
    return () => {
      this.collect()
      const chunks = this.chunks.slice(replayed)
      if (chunks.length === 0 && !isBlocked) return
      replayed = this.chunks.length
      standby.onServer((server) => writeLog(server, chunks))
      if (isBlocked) ask(standby, INTERRUPT, channel)
      ask(standby, WAKE_UP, channel)
      isBlocked = (ask(standby, IS_BLOCKED, channel) as { isBlocked: boolean }[])[0]!.isBlocked
    }
  }

  stall(): void {
    this.collect()
    this.isStalled = true
  }

  promote(): void {
    const { standbyDriver, primary } = this
    const perform = leaseServer(standbyDriver, `${this.name} ${++this.promotions}`)
    perform((server) => server.reset(this.promotions, RUN_START))
    const standby = new Session(standbyDriver, perform, () => primary.now())
    this.follower(standby)()
    ask(standby, PROMOTE)
    if ((ask(standby, IS_STANDBY) as { isStandby: boolean }[])[0]!.isStandby)
      throw unavailable(`The standby of ${this.name} has not finished its promotion.`)
    standby.closeQueries()
    primary.moveTo(perform)
    this.isStalled = false
  }

  private collect(): void {
    if (this.isStalled || this.primary.requests === this.collectedRequests) return
    ask(this.primary, FLUSH, this.channel)
    this.collectedRequests = this.primary.requests
    this.node.afterQuery()
    const from = this.cursor
    const { chunks, cursor } = this.primary.onServer((server) => readLog(server, from))
    this.chunks.push(...chunks)
    this.cursor = cursor
  }
}

/** The server runs until all its processes sleep, so the work that a statement has asked for is done when this returns. */
function ask(session: Session, sql: string, channel?: number): unknown {
  const { outcome } = session.query(sql, [], channel)
  return outcome && valueOf(outcome)
}
