import { type ChildProcess, fork } from 'node:child_process'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import type { ProbeRequest, Usage } from './probe.ts'

const COMMAND = fileURLToPath(new URL('../../cli.js', import.meta.url))
const PROBE = new URL('./probe.js', import.meta.url).href
const KEPT_LINES = 10

/** A `petrel` command in a process of its own, whose cost can be read. */
export class MeasuredProcess {
  /** Resolves to the exit code, or to null after a signal. */
  readonly exited: Promise<number | null>
  onLine: ((line: string) => void) | undefined
  hasExited = false
  private readonly words: readonly string[]
  private readonly child: ChildProcess
  private readonly lastLines: string[] = []
  private usage: Usage = { cpuMs: 0, peakBytes: 0, longestStallMs: 0 }
  private onUsage: (() => void) | undefined

  constructor(folder: string, words: readonly (string | number)[]) {
    this.words = words.map(String)
    this.child = fork(COMMAND, this.words, {
      cwd: folder,
      execArgv: ['--import', PROBE],
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    })
    this.exited = new Promise((resolve) => this.child.once('close', resolve))
    this.child.once('exit', () => (this.hasExited = true))
    this.child.on('message', ({ usage }: { readonly usage?: Usage }) => {
      if (usage === undefined) return
      this.usage = usage
      this.onUsage?.()
    })
    createInterface({ input: this.child.stderr! }).on('line', (line) => {
      if (this.lastLines.push(line) > KEPT_LINES) this.lastLines.shift()
      this.onLine?.(line)
    })
  }

  /** A process that has exited gives its last figures. */
  async ask(probe: ProbeRequest['probe']): Promise<Usage> {
    const answered = new Promise<void>((resolve) => (this.onUsage = resolve))
    // Sending fails only if the process has exited, which ends the wait too.
    this.child.send({ probe }, () => undefined)
    await Promise.race([answered, this.exited])
    return this.usage
  }

  describeFailure(what: string): Error {
    return new Error(`petrel ${this.words.join(' ')} ${what}:\n${this.lastLines.join('\n')}`)
  }

  async kill(): Promise<void> {
    this.child.kill('SIGKILL')
    await this.exited
  }
}
