import { randomInt } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { MeasuredProcess } from './measured-process.ts'
import type { ProbeRequest, Usage } from './probe.ts'

/** `petrel setup` gives the nodes consecutive ports. A site keeps the upper half of its block for their metrics. */
const PORTS = 24
const FIRST_PORT = 15_000
const LAST_PORT = 32_000
const POLL_MS = 250
const PATIENCE_MS = 15 * 60_000

/** What a node has used. Only its runtime knows the handlers. */
export interface NodeUsage extends Usage {
  readonly longestHandlerMs: number
}

type Words = readonly (string | number)[]

/** A temporary folder and a block of free ports, with the processes that one measurement starts in them. */
export class Site {
  readonly folder = mkdtempSync(join(tmpdir(), 'petrel-bench-'))
  readonly basePort: number
  /** The measured nodes. */
  readonly nodes: MeasuredProcess[] = []
  private readonly all: MeasuredProcess[] = []
  /** The processes that may exit. */
  private readonly released = new Set<MeasuredProcess>()

  private readonly longestHandlersMs: number[] = []

  private constructor(basePort: number) {
    this.basePort = basePort
  }

  static async open(): Promise<Site> {
    for (;;) {
      const basePort = randomInt(FIRST_PORT, LAST_PORT)
      const areFree = await Promise.all(Array.from({ length: PORTS }, (_, place) => isFree(basePort + place)))
      if (areFree.every(Boolean)) return new Site(basePort)
    }
  }

  metricsPort(node: number): number {
    return this.basePort + PORTS / 2 + node
  }

  /** Starts a process whose cost does not count. */
  start(...words: Words): MeasuredProcess {
    const started = new MeasuredProcess(this.folder, words)
    this.all.push(started)
    return started
  }

  startNode(...words: Words): MeasuredProcess {
    const node = this.start('node', ...words, '--metrics', this.metricsPort(this.nodes.length))
    this.nodes.push(node)
    return node
  }

  /** Runs a command to its end. */
  async run(...words: Words): Promise<void> {
    const command = this.start(...words)
    this.release(command)
    await this.until(`petrel ${words[0]} has ended`, () => command.hasExited)
    const code = await command.exited
    if (code !== 0) throw command.describeFailure(`exited with ${code}`)
  }

  release(process: MeasuredProcess): void {
    this.released.add(process)
  }

  /** Throws if a process exits meanwhile, so that no figure comes from a cluster that has lost a node. */
  async until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
    const deadlineMs = performance.now() + PATIENCE_MS
    for (;;) {
      const dead = this.all.find((one) => one.hasExited && !this.released.has(one))
      if (dead !== undefined) throw dead.describeFailure('has exited')
      if (await holds()) return
      if (performance.now() > deadlineMs) throw new Error(`gave up waiting until ${what}`)
      await sleep(POLL_MS)
    }
  }

  /** Waits for the nodes, and then watches them for stalls. A start reads the whole store, so it is left out. */
  async untilReady(): Promise<readonly Usage[]> {
    for (const node of this.nodes.keys())
      await this.until('the nodes are ready', async () => (await this.read(node, '/readyz')) !== undefined)
    return await this.ask('watch')
  }

  /** What the nodes have used. Pass `atStart` to leave out the CPU time of an empty start, which would flatter the larger size. */
  async readUsages(atStart: readonly Usage[] = []): Promise<readonly NodeUsage[]> {
    const usages = await this.ask('read')
    for (const node of this.nodes.keys()) await this.noteLongestHandler(node)
    return usages.map((usage, node) => ({
      ...usage,
      cpuMs: usage.cpuMs - (atStart[node]?.cpuMs ?? 0),
      longestHandlerMs: this.longestHandlersMs[node] ?? Number.NaN,
    }))
  }

  /** A node that is about to exit must be asked in time. */
  async noteLongestHandler(node: number): Promise<void> {
    const seconds = await this.readGauge(node, 'petrel_longest_handler_seconds')
    if (seconds !== undefined) this.longestHandlersMs[node] = 1000 * seconds
  }

  async readGauge(node: number, name: string): Promise<number | undefined> {
    const metrics = (await this.read(node, '/metrics')) ?? ''
    const value = new RegExp(`^${name}(?:\\{.*\\})? (\\S+)`, 'm').exec(metrics)?.[1]
    return value === undefined ? undefined : Number(value)
  }

  /** A page of a node's metrics port. Undefined unless it has answered with success. */
  async read(node: number, path: string): Promise<string | undefined> {
    const response = await fetch(`http://127.0.0.1:${this.metricsPort(node)}${path}`).catch(() => undefined)
    const text = await response?.text().catch(() => undefined)
    return response?.ok === true ? text : undefined
  }

  async ask(probe: ProbeRequest['probe']): Promise<readonly Usage[]> {
    await this.until('the nodes are up', () => true)
    return await Promise.all(this.nodes.map((node) => node.ask(probe)))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.all.map((one) => one.kill()))
    rmSync(this.folder, { recursive: true, force: true })
  }
}

function isFree(port: number): Promise<boolean> {
  const server = createServer()
  return new Promise((resolve) => {
    server.once('error', () => resolve(false))
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)))
  })
}
