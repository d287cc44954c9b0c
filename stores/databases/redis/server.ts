import fs from 'node:fs'
import { join } from 'node:path'
import { giveToServer } from '../engine/directories.ts'
import type { Server, Shutdown } from '../engine/driver.ts'
import {
  type Request,
  type Response,
  SERVER_DIRECTORY,
  type ServerEvent,
  type Supervisor,
  type Time,
} from '../engine/supervisor.ts'
import type { RedisPersistence } from '../types.ts'
import { LOSSES } from './losses.ts'

export const SOCKET_NAME = 'redis'
/** Redis looks for a SIGTERM at least once a second. */
const SHUTDOWN_US = 1_000_000

/** These keep the server private and its work on one thread. */
export const FIXED_SETTINGS: Readonly<Record<string, string>> = {
  port: '0',
  unixsocket: `${SERVER_DIRECTORY}/${SOCKET_NAME}`,
  dir: `${SERVER_DIRECTORY}/data`,
  daemonize: 'no',
  logfile: '',
  'cluster-enabled': 'no',
  'io-threads': '1',
  'jemalloc-bg-thread': 'no',
  appendfsync: 'no',
  'auto-aof-rewrite-percentage': '0',
}

/** Redis starts quickly, so each run and each restart gets a new process, which loads Redis's own files. */
export class RedisServer implements Server {
  readonly supervisor: Supervisor
  private readonly command: readonly string[]
  private readonly persistence: RedisPersistence
  private readonly data: string
  private readonly connections = new Set<number>()
  private seed = 0
  private syncedSecond = 0
  private syncedBytes = new Map<string, number>()

  constructor(
    supervisor: Supervisor,
    program: string,
    persistence: RedisPersistence,
    settings: Readonly<Record<string, string>>,
  ) {
    this.supervisor = supervisor
    this.persistence = persistence
    this.data = join(supervisor.directory, 'data')
    const appendonly = persistence === 'always' || persistence === 'everysec' ? 'yes' : 'no'
    const all = {
      maxclients: '900',
      loglevel: 'warning',
      ...(persistence === 'rdb' ? {} : { save: '' }),
      ...settings,
      ...FIXED_SETTINGS,
      appendonly,
    }
    this.command = [
      program,
      ...Object.entries(all).flatMap(([name, value]) => [
        `--${name}`,
        ...(name === 'requirepass' ? [value] : value.split(/ +/)),
      ]),
    ]
  }

  reset(seed: number, time: Time): void {
    this.supervisor.send({ kind: 'kill' })
    fs.rmSync(this.data, { recursive: true, force: true })
    fs.mkdirSync(this.data, 0o700)
    giveToServer(this.data)
    this.seed = seed
    this.syncedSecond = 0
    this.start(time)
  }

  close(): void {
    this.supervisor.close()
  }

  send(request: Request): Response {
    if (request.kind === 'open') this.connections.add(request.connection!)
    this.syncIfDue(request.time!)
    return this.supervisor.send(request)
  }

  restart(how: Shutdown, time: Time): ReturnType<Server['restart']> {
    const { supervisor } = this
    // An idle server may have an overdue snapshot.
    this.send({ kind: 'tick', time })
    if (how === 'graceful') {
      supervisor.send({ kind: 'end-sessions', time })
      supervisor.send({ kind: 'tick', time: { ...time, monotonicUs: time.monotonicUs + SHUTDOWN_US } })
      this.syncedSecond = 0
    }
    supervisor.send({ kind: 'kill' })
    const loss = this.loseWrites(how)
    const events = [...this.connections].map((connection): ServerEvent => ({
      kind: 'closed',
      connection,
      value: 0,
      bytes: Buffer.alloc(0),
    }))
    this.start(time)
    return {
      ...this.send({ kind: 'tick', time }),
      events,
      loss,
    }
  }

  private start(time: Time): void {
    this.connections.clear()
    this.supervisor.launch(this.command, { kind: 'start', value: this.seed++, time })
  }

  private loseWrites(how: Shutdown): string | undefined {
    if (this.persistence === 'none') return LOSSES.none
    if (this.persistence === 'rdb' && how !== 'graceful') return LOSSES.rdb
    if (this.persistence !== 'everysec' || how !== 'power-loss') return undefined
    const unsynced = [...this.logSizes()].filter(([path, bytes]) => bytes > (this.syncedBytes.get(path) ?? 0))
    for (const [path] of unsynced) fs.truncateSync(path, this.syncedBytes.get(path) ?? 0)
    return unsynced.length > 0 ? LOSSES.everysec : undefined
  }

  /** Redis would sync on another thread, in real time. Instead, its log counts as synced at each full virtual second. */
  private syncIfDue({ monotonicUs }: Time): void {
    const second = Math.floor(monotonicUs / 1_000_000)
    if (this.persistence !== 'everysec' || second === this.syncedSecond) return
    this.syncedSecond = second
    this.syncedBytes = this.logSizes()
  }

  private logSizes(): Map<string, number> {
    const names = fs
      .readdirSync(this.data, { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.incr.aof'))
    return new Map(names.map((name) => join(this.data, name)).map((path) => [path, fs.statSync(path).size]))
  }
}
