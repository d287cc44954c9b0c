import type { Millis } from '../../sim/machine/machine.ts'
import type { ProcessStatus } from '../../nodes/supervisor/messages.ts'
import { processes, type Launched, type Launcher, type ProcessExit, type ProcessSpec } from './launcher.ts'

export interface SupervisorOptions {
  readonly launcher?: Launcher
  /** The first and longest restart delay. It doubles on each attempt. */
  readonly backoffMs?: readonly [first: Millis, longest: Millis]
  /** The supervisor gives up on a process that exits this many times within the period. */
  readonly most?: { readonly restarts: number; readonly withinMs: Millis }
  /** How long a process has to exit before it is killed. */
  readonly graceMs?: Millis
  readonly onChange?: (change: ProcessChange) => void
}

export interface ProcessChange {
  readonly name: string
  readonly status: ProcessStatus
  /** The number of times that it has started. */
  readonly starts: number
  readonly reason: string | null
  /** How the process ended, if its launcher knows. */
  readonly exit?: ProcessExit
}

interface Supervised {
  readonly spec: ProcessSpec
  status: ProcessStatus
  starts: number
  running: Launched | undefined
  wanted: boolean
  backoffMs: Millis
  /** The times of its recent unexpected exits. */
  endedAtMs: Millis[]
  waiting: NodeJS.Timeout | undefined
}

/**
 * Restarts processes that exit, with exponential backoff, and gives up on those that exit too often. All of them stop
 * on `close` or when this process exits.
 */
export class Supervisor {
  private readonly supervised = new Map<string, Supervised>()
  private readonly options: Required<SupervisorOptions>
  private readonly onExit = (): void => {
    for (const { running } of this.supervised.values()) running?.signal('SIGKILL')
  }

  constructor(options: SupervisorOptions = {}) {
    this.options = {
      launcher: processes,
      backoffMs: [100, 5_000],
      most: { restarts: 10, withinMs: 60_000 },
      // A machine has five seconds to stop, and its host needs a moment more.
      graceMs: 8_000,
      onChange: () => undefined,
      ...options,
    }
    process.on('exit', this.onExit)
  }

  /** Starts a process unless it is running. A known name keeps its original specification. */
  start(spec: ProcessSpec): void {
    let one = this.supervised.get(spec.name)
    if (one === undefined) {
      const [backoffMs] = this.options.backoffMs
      one = {
        spec,
        status: 'stopped',
        starts: 0,
        running: undefined,
        wanted: false,
        backoffMs,
        endedAtMs: [],
        waiting: undefined,
      }
      this.supervised.set(spec.name, one)
    }
    one.wanted = true
    one.endedAtMs = []
    clearTimeout(one.waiting)
    if (one.running === undefined) this.launch(one)
  }

  /** Asks a process to exit and kills it after the grace period. Resolves once it has exited. */
  async stop(name: string): Promise<void> {
    const one = this.supervised.get(name)
    if (one === undefined) return
    one.wanted = false
    clearTimeout(one.waiting)
    const { running } = one
    if (running === undefined) {
      this.change(one, 'stopped', null)
      return
    }
    running.signal('SIGTERM')
    // A paused process cannot handle SIGTERM until it is resumed.
    running.signal('SIGCONT')
    const killing = setTimeout(() => running.signal('SIGKILL'), this.options.graceMs)
    await running.ended
    clearTimeout(killing)
  }

  /** Sends a signal, or returns false if the process is not running. A process killed by the signal is restarted. */
  signal(name: string, signal: NodeJS.Signals): boolean {
    const running = this.supervised.get(name)?.running
    running?.signal(signal)
    return running !== undefined
  }

  /** Returns the process id, or undefined if it is not running. */
  pidOf(name: string): number | undefined {
    return this.supervised.get(name)?.running?.pid
  }

  list(): readonly ProcessChange[] {
    return [...this.supervised.values()].map(({ spec, status, starts }) => ({
      name: spec.name,
      status,
      starts,
      reason: null,
    }))
  }

  /** Stops all processes and resolves once they have exited. */
  async close(): Promise<void> {
    await Promise.all([...this.supervised.keys()].map((name) => this.stop(name)))
    process.off('exit', this.onExit)
  }

  private launch(one: Supervised): void {
    const running = this.options.launcher.launch(one.spec)
    one.running = running
    one.starts++
    this.change(one, 'running', null)
    void running.ended.then((reason) => this.ended(one, reason, running.exit?.()))
  }

  private ended(one: Supervised, reason: string, exit: ProcessExit | undefined): void {
    one.running = undefined
    if (!one.wanted) {
      this.change(one, 'stopped', reason, exit)
      return
    }
    const { backoffMs, most } = this.options
    const nowMs = performance.now()
    one.endedAtMs = [...one.endedAtMs.filter((atMs) => nowMs - atMs < most.withinMs), nowMs]
    if (one.endedAtMs.length > most.restarts) {
      this.change(one, 'given up', reason, exit)
      return
    }
    const waitMs = Math.min(backoffMs[1], backoffMs[0] * 2 ** (one.endedAtMs.length - 1))
    one.waiting = setTimeout(() => this.launch(one), waitMs)
    this.change(one, 'restarting', reason, exit)
  }

  private change(one: Supervised, status: ProcessStatus, reason: string | null, exit?: ProcessExit): void {
    one.status = status
    this.options.onChange({ name: one.spec.name, status, starts: one.starts, reason, ...(exit && { exit }) })
  }
}
