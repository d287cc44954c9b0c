/** Accepts the agents of one run of a suite, and has what they share. */
import { once } from 'node:events'
import { createServer } from 'node:net'
import type { UnsupportedPackage } from '../../results/suite-results.ts'
import { setTimeout as delay } from 'node:timers/promises'
import type { RelayedServer, SuiteDatabase } from '../../../stores/databases/relay.ts'
import { isLoopback, STORES } from '../../../stores/databases/stores.ts'
import type { Peer } from '../../agent/protocol.ts'
import type { RecordedCall } from './providers.ts'
import { ResourceTurns } from './resource-turns.ts'
import { type Controller, SuiteProcess } from './suite-process.ts'
import type { TestRunner } from './test-runner.ts'

const POLL_MS = 5

function findResource(database: SuiteDatabase): object {
  return database.sharedResource ?? database
}

export class Hub {
  readonly processes = new Set<SuiteProcess>()
  readonly listeningPorts = new Set<number>()
  /** The servers other than stores that any process has talked to. */
  readonly outsidePeers: Peer[] = []
  /** The local ports of the connections on which a request is waiting for a provider. */
  readonly callingPorts = new Set<number>()
  /** The latest successful call of each kind, for a trial that takes another path than its original. */
  readonly recordedCalls = new Map<string, RecordedCall>()
  /** True if a request has done something that cannot be replayed, such as starting a process. */
  hasUnknownEffects = false
  /** The processes whose timers must not count the time that the relays take. */
  readonly backgroundCallers = new Set<SuiteProcess>()
  /**
   * The runners, keyed by the local port of each connection they have opened, so that a server can identify a sender.
   */
  readonly runnersByPort = new Map<number, TestRunner>()
  /** Maps each finished test file to true if it has passed. */
  readonly fileResults = new Map<string, boolean>()
  readonly failedTests = new Set<string>()
  readonly unsupportedPackages: UnsupportedPackage[] = []
  /** The calls outside any request, by processes that have had trials. They may carry what the trials have buffered. */
  readonly laterCalls = new Set<string>()
  /** The calls that may have flushed a buffer with data of trials, and that their servers did not get. */
  readonly withheldCalls = new Set<string>()
  /** The requests of all processes whose effect is still being observed. */
  readonly runningRequests = new Set<{ readonly writtenByOthers: Set<SuiteDatabase> }>()
  private readonly servers = new Map<string, Promise<RelayedServer>>()
  private readonly listener = createServer()
  private pauses = 0
  private lastStatement = 0
  private readonly turns = new ResourceTurns()

  async listen(path: string, watcherFor: (process: SuiteProcess) => Controller): Promise<void> {
    this.listener.on('connection', (socket) => {
      const process = new SuiteProcess(socket, async (link) => (await this.serverOf(link.peer)).relay(link))
      process.watcher = watcherFor(process)
      this.processes.add(process)
      for (const port of this.listeningPorts) process.send({ type: 'port of suite', port })
      if (this.isPaused) process.send({ type: 'pause' })
    })
    await once(this.listener.listen(path), 'listening')
  }

  addListeningPort(port: number): void {
    this.listeningPorts.add(port)
    for (const process of this.processes) process.send({ type: 'port of suite', port })
  }

  get isPaused(): boolean {
    return this.pauses > 0
  }

  /** Whether another run would repeat a call to something that the suite has not started itself. */
  get hasCalledOutside(): boolean {
    return this.hasUnknownEffects || this.outsidePeers.some((peer) => !this.isWithinSuite(peer))
  }

  isWithinSuite({ address, port }: Peer): boolean {
    return isLoopback(address) && this.listeningPorts.has(port)
  }

  /** The timeouts of all processes wait meanwhile. */
  async whilePaused<Result>(work: () => Promise<Result>): Promise<Result> {
    if (this.pauses++ === 0) for (const process of this.processes) process.send({ type: 'pause' })
    try {
      return await work()
    } finally {
      if (--this.pauses === 0) for (const process of this.processes) process.send({ type: 'resume' })
    }
  }

  /** The timers of a server would otherwise count the delay in the statements of its tests, which run in another process. */
  async whileRelaying(sender: SuiteProcess, work: () => Promise<void>): Promise<void> {
    const statement = ++this.lastStatement
    const others = [...this.backgroundCallers].filter((process) => process !== sender)
    for (const process of others) process.send({ type: 'relaying', statement })
    try {
      await work()
    } finally {
      for (const process of others) process.send({ type: 'relayed', statement })
    }
  }

  /**
   * Runs `work` when it is the turn of this process. Workers check at the same time, unless they need the same copy or
   * have the same goal.
   */
  inTurn(
    process: SuiteProcess,
    goalKey: string,
    databases: readonly SuiteDatabase[],
    work: () => Promise<void>,
  ): Promise<void> {
    return this.turns.take(process, [goalKey, ...databases.map(findResource)], work)
  }

  async dropUnusedCopies(process: SuiteProcess): Promise<void> {
    const isBusy = (database: SuiteDatabase): boolean => this.turns.isHeldByOther(findResource(database), process)
    // `close` reports a server that has gone, as that of a test container does.
    await Promise.allSettled(
      Array.from(this.servers.values(), async (server) => (await server).dropUnusedCopies(isBusy)),
    )
  }

  /** Returns why a copy could not be removed. */
  async close(): Promise<readonly string[]> {
    this.listener.close()
    await Promise.all(Array.from(this.processes, (process) => process.dismiss()))
    // A turn may be followed by another, which must record its goal before the report is made.
    while (this.isPaused) await delay(POLL_MS)
    const results = await Promise.allSettled(
      Array.from(this.servers.values(), async (server) => (await server).close()),
    )
    const errors = results.flatMap((result): NodeJS.ErrnoException[] =>
      result.status === 'rejected' ? [result.reason] : [],
    )
    // A server that the suite has stopped has taken its copies with it.
    return errors.filter(({ syscall }) => syscall !== 'connect').map(({ message }) => message)
  }

  private serverOf({ protocol, address, port }: Peer): Promise<RelayedServer> {
    // `localhost` resolves to either family.
    const key = JSON.stringify([protocol, address === '::1' ? '127.0.0.1' : address, port])
    const load = (): Promise<RelayedServer> => STORES[protocol as keyof typeof STORES].relay!({ host: address, port })
    // On a busy machine, loading a store's code outlasts the connection timeout of a pool.
    if (!this.servers.has(key)) this.servers.set(key, this.whilePaused(load))
    return this.servers.get(key)!
  }
}
