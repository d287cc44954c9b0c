import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import type { Millis, NodeId } from '../../../../sim/machine/machine.ts'
import { UnavailableError } from '../../../../runner/terminal/unavailable-error.ts'
import { readOpenNode } from '../../../ring/node-files.ts'
import { layoutOf, type Layout } from '../../../cluster/layout.ts'
import type { LogLine } from '../../../cluster/log-line.ts'
import { watchServers } from '../../../cluster/start-servers.ts'
import { isPermanentFailure, ProcessCluster } from '../../../cluster/process-cluster.ts'
import { RingOperator } from '../../../ring/ring-operator.ts'
import { setUp } from '../../../cluster/setup/set-up.ts'
import { freePorts } from '../../../../runtime/net/addresses/free-ports.ts'
import type { ProcessChange } from '../../../../runtime/supervisor/supervisor.ts'
import { searchAccess } from '../../access/operator.ts'
import { distriSearchSystem } from '../../system.ts'
import type { Shown } from '../../../cluster/system/shown.ts'
import type { Fetch } from '../../../../runtime/tls/node-fetch.ts'

export interface WholeNodesOptions {
  readonly directory: string
  readonly nodes: number
  readonly bug?: string | undefined
  readonly signal: AbortSignal
  /** Called when a node exits unexpectedly. */
  readonly onBroken: (node: NodeId, reason: string) => void
  /** Receives the process ids whenever they change. */
  readonly onProcesses: (pids: readonly number[]) => void
}

/** How long to wait for the cluster to recover. */
const RECOVERY_TIMEOUT_MS: Millis = 120_000
const REQUEST_TIMEOUT_MS: Millis = 5_000
const POLL_INTERVAL_MS: Millis = 200
const HOST = '127.0.0.1'
const LAST_LINES = 3

/** The cluster did not recover from a fault in time. */
export class NotSettled extends Error {}

/**
 * A real cluster, operated like a deployment: created by setup, run with `petrel node`, and changed by `RingOperator`.
 */
export class WholeNodes {
  readonly layout: Layout
  private readonly options: WholeNodesOptions
  private readonly cluster: ProcessCluster
  private readonly operator: RingOperator
  private readonly ask: Fetch
  /** The members' URLs. */
  private readonly urls = new Map<NodeId, string>()
  /** Nodes that are expected to exit. */
  private readonly ending = new Set<NodeId>()
  private readonly lastLines = new Map<NodeId, string[]>()
  private founders = 0
  private refusal: string | undefined
  private stopWatching = (): void => undefined

  constructor(options: WholeNodesOptions) {
    const { bug, directory, signal } = options
    const system = distriSearchSystem
    this.options = options
    this.layout = layoutOf(directory)
    this.ask = searchAccess.fetch(this.layout.keyFile)
    this.cluster = new ProcessCluster({
      layout: this.layout,
      system: system.name,
      isCleanExitFinal: system.membership.isCleanExitFinal,
      servers: [],
      restarts: false,
      more: () => (bug === undefined ? [] : ['--bug', bug]),
      onChange: (change) => this.changed(change),
      onLog: (node, line) => this.onLog(node, line),
    })
    this.operator = new RingOperator({
      layout: this.layout,
      system,
      patienceMs: RECOVERY_TIMEOUT_MS,
      say: () => {},
      signal,
    })
  }

  /** Sets up and starts the cluster. Resolves once all nodes are ready. */
  async open(): Promise<void> {
    const { nodes } = this.options
    const ports = await freePorts(nodes)
    const addresses = Object.fromEntries(ports.map((port, index) => [`n${index + 1}`, { host: HOST, port }]))
    const { servers } = setUp(this.layout, distriSearchSystem, { addresses, clients: 0 })
    this.founders = nodes
    for (const node of servers) this.include(node)
    this.stopWatching = watchServers(this.layout, distriSearchSystem, servers, {
      added: (node) => this.cluster.startServer(node),
      removed: (node) => void this.cluster.stopServer(node),
    })
    for (const node of servers) this.cluster.startServer(node)
    await this.settle()
  }

  /** The members' URLs, whether or not they are up. */
  get places(): readonly string[] {
    return [...this.urls.values()]
  }

  /** Picks a member, given a number from 0 to 1. */
  pick(fraction: number): NodeId {
    return among([...this.urls.keys()], fraction)
  }

  /** Picks a member that joined later. The initial nodes hold the registry and never leave. */
  pickJoined(fraction: number): NodeId | undefined {
    const joined = [...this.urls.keys()].slice(this.founders)
    return joined.length === 0 ? undefined : among(joined, fraction)
  }

  /** Kills a node with SIGKILL and restarts it after `forMs`. */
  async kill(node: NodeId, forMs: Millis): Promise<void> {
    const { supervisor } = this.cluster
    this.ending.add(node)
    supervisor.signal(node, 'SIGKILL')
    await this.until(() => supervisor.pidOf(node) === undefined, `the process of ${node} did not exit`)
    this.ending.delete(node)
    await this.wait(forMs)
    if (!this.options.signal.aborted) this.cluster.startServer(node)
  }

  async halt(node: NodeId, forMs: Millis): Promise<void> {
    this.cluster.supervisor.signal(node, 'SIGSTOP')
    await this.wait(forMs)
    this.cluster.supervisor.signal(node, 'SIGCONT')
  }

  async join(): Promise<void> {
    const [port] = await freePorts(1)
    const { document } = done(await this.operator.add(undefined, { host: HOST, port: port! }))
    this.include((document as { readonly server: NodeId }).server)
  }

  /** Removes a node gracefully, after it has handed over its data. */
  async leave(node: NodeId): Promise<void> {
    this.ending.add(node)
    done(await this.operator.remove(node))
    this.urls.delete(node)
  }

  /** Resolves once all nodes are ready and none is suspected. */
  async settle(): Promise<void> {
    for (const [node, url] of this.urls) {
      await this.until(async () => (await this.problemOf(url)) === undefined, `${node} takes no requests again`)
    }
    await this.until(async () => (await this.operator.status()).outcome === 'yes', 'nodes take another for silent')
  }

  /** Kills all nodes, leaving their data. */
  async close(): Promise<void> {
    this.stopWatching()
    const { supervisor } = this.cluster
    for (const { name } of supervisor.list()) {
      this.ending.add(name)
      supervisor.signal(name, 'SIGKILL')
    }
    await this.cluster.close()
  }

  private include(node: NodeId): void {
    this.urls.set(node, readOpenNode(this.layout, distriSearchSystem, node).url)
  }

  private async problemOf(url: string): Promise<string | undefined> {
    try {
      const { status } = await this.ask(`${url}/health/ready`, { signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) })
      return status === 200 ? undefined : `status ${status}`
    } catch (error) {
      return (error as Error).message
    }
  }

  private async until(condition: () => boolean | Promise<boolean>, otherwise: string): Promise<void> {
    const untilMs = performance.now() + RECOVERY_TIMEOUT_MS
    while (!this.options.signal.aborted && !(await condition())) {
      if (this.refusal !== undefined) throw new UnavailableError(`No verdict: ${this.refusal}`)
      if (performance.now() > untilMs) throw new NotSettled(otherwise)
      await this.wait(POLL_INTERVAL_MS)
    }
  }

  /** Returns early if the run is interrupted. */
  private async wait(forMs: Millis): Promise<void> {
    await pause(forMs, undefined, { signal: this.options.signal }).catch(() => undefined)
  }

  private onLog(node: NodeId, line: LogLine): void {
    const text = line.kind === 'words' ? line.text : line.message
    appendFileSync(join(this.layout.directory, `${node}.log`), `${JSON.stringify(line)}\n`)
    this.lastLines.set(node, [...(this.lastLines.get(node) ?? []), text].slice(-LAST_LINES))
  }

  private changed(change: ProcessChange): void {
    const { name, status, reason } = change
    const { supervisor } = this.cluster
    this.options.onProcesses(supervisor.list().flatMap((one) => supervisor.pidOf(one.name) ?? []))
    if (status !== 'given up' || this.ending.has(name)) return
    const words = `${reason}: ${(this.lastLines.get(name) ?? []).join(' ')}`
    if (isPermanentFailure(change)) this.refusal ??= `${name} has ended with ${words}`
    else {
      this.options.onBroken(name, words)
      // Restart it, so that the rest of the run is still checked.
      this.cluster.startServer(name)
    }
  }
}

function among(nodes: readonly NodeId[], fraction: number): NodeId {
  return nodes[Math.floor(fraction * nodes.length)]!
}

function done(shown: Shown): Shown {
  if (shown.outcome === 'yes') return shown
  throw new NotSettled(shown.text)
}
