import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { availableParallelism } from 'node:os'
import { fileURLToPath } from 'node:url'
import type { LoadedCode } from './server-messages.ts'

const ENTRY = fileURLToPath(new URL('server-process.js', import.meta.url))

/** Spares load while restarted servers are recovering, so they may use only half of the CPUs. */
const LOADING_AT_ONCE = Math.max(1, availableParallelism() >> 1)

/** All child processes, including paused ones, are killed when this process exits. */
const alive = new Set<ChildProcess>()
process.on('exit', () => {
  for (const child of alive) child.kill('SIGKILL')
})

/**
 * A pool of processes that have preloaded a scenario's code. Loading takes much longer than a planned restart delay, so
 * without the pool, servers would be down for most of the fault phase.
 */
export class SpareProcesses {
  private readonly code: LoadedCode
  private readonly spares: ChildProcess[] = []
  private readonly loading = new Set<ChildProcess>()
  private wanted = 0

  constructor(code: LoadedCode) {
    this.code = code
  }

  /** Sets the pool size and starts filling the pool. */
  keep(count: number): void {
    this.wanted = count
    while (this.spares.length < count && this.loading.size < LOADING_AT_ONCE) this.spares.push(this.begin())
  }

  /** Takes the spare that has had the most time to load. */
  take(): ChildProcess {
    const spare = this.spares.shift()
    // Replace a spare that has already exited, because the caller would never see its error.
    const taken = spare === undefined || hasEnded(spare) ? this.begin() : spare
    this.keep(this.wanted)
    return taken
  }

  async close(): Promise<void> {
    this.wanted = 0
    const running = this.spares.splice(0).filter((spare) => !hasEnded(spare))
    const ends = running.map((spare) => once(spare, 'exit'))
    for (const spare of running) spare.kill('SIGKILL')
    await Promise.all(ends)
  }

  private begin(): ChildProcess {
    const child = spawn(process.execPath, [ENTRY, JSON.stringify(this.code)], {
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    })
    alive.add(child)
    this.loading.add(child)
    const loaded = (): void => {
      if (this.loading.delete(child)) this.keep(this.wanted)
    }
    const end = (): void => {
      alive.delete(child)
      loaded()
    }
    child.once('message', loaded)
    child.once('exit', end)
    child.once('error', end)
    return child
  }
}

function hasEnded({ pid, exitCode, signalCode }: ChildProcess): boolean {
  return pid === undefined || exitCode !== null || signalCode !== null
}
