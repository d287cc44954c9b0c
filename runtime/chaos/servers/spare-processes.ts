import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { availableParallelism } from 'node:os'
import { fileURLToPath } from 'node:url'
import type { LoadedCode } from './server-messages.ts'

const ENTRY = fileURLToPath(new URL('server-process.js', import.meta.url))

/** Spares are replaced just when servers are recovering, which need the processors more. */
const LOADING_AT_ONCE = Math.max(1, availableParallelism() >> 1)

/** If this process ends before its servers do, they end with it, those that are halted as well. */
const alive = new Set<ChildProcess>()
process.on('exit', () => {
  for (const child of alive) child.kill('SIGKILL')
})

/**
 * Processes that have loaded the code of a scenario, and wait to be a server. Loading takes much longer than the pause
 * between a crash and the next start that a plan has: without these, servers would mostly be down in a storm.
 */
export class SpareProcesses {
  private readonly code: LoadedCode
  private readonly spares: ChildProcess[] = []
  private readonly loading = new Set<ChildProcess>()
  private wanted = 0

  constructor(code: LoadedCode) {
    this.code = code
  }

  /** From now on there are so many, or will be soon. */
  keep(count: number): void {
    this.wanted = count
    while (this.spares.length < count && this.loading.size < LOADING_AT_ONCE) this.spares.push(this.begin())
  }

  /** The one that has had the most time to load. */
  take(): ChildProcess {
    const spare = this.spares.shift()
    // One that could not load its code has ended: whoever took it would never hear why.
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
