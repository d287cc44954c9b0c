/** Follows the Node.js programs that exit again and again: each waits longer for its restart, and fails the run in the end. */
import type { Crash } from '../machine/kernel.ts'
import type { Millis } from '../machine/machine.ts'
import type { SimulatedNode } from '../node/node.ts'

/** The parts of the world that decide whether something excuses an exit. */
export interface RestartLoopHost {
  readonly nowUs: number
  readonly nodes: readonly SimulatedNode[]
  readonly faultDriver: { readonly hasActiveFault: boolean }
  finding(property: string, summary: string, node: SimulatedNode, thrownAt?: string, crash?: Crash): boolean
}

/** A process that stays up this long ends a series of exits. */
const STEADY_AFTER_US = 10_000_000
/** The least wait after each exit of a series. */
const BACKOFFS_MS: readonly Millis[] = [0, 200, 400, 800, 1600, 3200]
const MAX_BACKOFF_MS: Millis = 5000
const LOOP_EXITS = 5
/** A program may exit until another node is ready, so a series that ends sooner than this is no loop. */
const LOOP_US = 5_000_000
const SHOWN_LINES = 5
/** The lines of a printed error that follow its message. */
export const STACK_LINE = /^\s+at |^\s*[}\]],?$/

/** The exits of one program, each soon after the supervisor started it. */
interface Series {
  exits: number
  /** The times of those since the last one that a fault may have caused. */
  unexcusedAtUs: number[]
  /** The latest start, and the number of lines that the program had printed before it. */
  startedAtUs: number
  earlierLines: number
  isWaiting: boolean
}

export class RestartLoops {
  private readonly host: RestartLoopHost
  private readonly series = new Map<SimulatedNode, Series>()

  constructor(host: RestartLoopHost) {
    this.host = host
  }

  /** A start that is not the supervisor's begins a new series. */
  started(node: SimulatedNode, isBySupervisor: boolean): void {
    const { exits = 0, unexcusedAtUs = [] } = (isBySupervisor ? this.series.get(node) : undefined) ?? {}
    const start = { startedAtUs: this.host.nowUs, earlierLines: node.output.length, isWaiting: false }
    this.series.set(node, { exits, unexcusedAtUs, ...start })
  }

  /** Counts an exit with an error, and returns the least time until the restart. */
  exited(node: SimulatedNode, reason: string): Millis {
    const { nowUs } = this.host
    const series = this.series.get(node)!
    const wasSteady = nowUs - series.startedAtUs >= STEADY_AFTER_US
    series.isWaiting = true
    series.exits = wasSteady ? 1 : series.exits + 1
    series.unexcusedAtUs = wasSteady || this.isDisturbed() ? [] : [...series.unexcusedAtUs, nowUs]
    const isLoop = series.unexcusedAtUs.length >= LOOP_EXITS && nowUs - series.unexcusedAtUs[0]! >= LOOP_US
    if (isLoop) this.report(node, reason, series)
    return BACKOFFS_MS[series.exits - 1] ?? MAX_BACKOFF_MS
  }

  /** Whether a fault is active, or keeps a node down. */
  private isDisturbed(): boolean {
    const isKeptDown = (node: SimulatedNode): boolean =>
      !node.up && !node.ended && this.series.get(node)?.isWaiting !== true
    return this.host.faultDriver.hasActiveFault || this.host.nodes.some(isKeptDown)
  }

  private report(node: SimulatedNode, reason: string, { earlierLines }: Series): void {
    const lines = node.output.slice(earlierLines).filter((line) => line.trim() !== '' && !STACK_LINE.test(line))
    const shape = `${node.id} keeps exiting soon after its start (${reason})`
    const summary = lines.length === 0 ? shape : `${shape}: ${lines.at(-1)!}`
    const because = lines.slice(-SHOWN_LINES).map((line) => `${node.id} printed: ${line}`)
    if (this.host.finding('no restart loop', summary, node, undefined, { place: undefined, shape, because }))
      node.ended = true
  }
}
