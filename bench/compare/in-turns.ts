import { type ChildProcess, execFile } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { promisify } from 'node:util'

/** Short beside the seconds in which a shared machine changes its speed, long beside the filling of its caches. */
const TURN_MS = 120
const OWN_CLOCK = new URL('./own-clock.js', import.meta.url).href

/** A process of Node that runs only in its turns, with all its threads. */
class Program {
  readonly output: Promise<{ readonly stdout: string }>
  private readonly child: ChildProcess
  private readonly file: string
  private stoppedAtMs = performance.now()
  private stoppedMs = 0

  constructor(words: readonly string[], file: string) {
    this.file = file
    writeFileSync(file, '0')
    const env = { ...process.env, PETREL_STOPPED_MS_FILE: file }
    const output = promisify(execFile)(process.execPath, ['--import', OWN_CLOCK, ...words], { env })
    this.output = output
    this.child = output.child
    this.child.kill('SIGSTOP')
  }

  get isOver(): boolean {
    return this.child.exitCode !== null || this.child.signalCode !== null
  }

  async takeTurn(): Promise<void> {
    this.stoppedMs += performance.now() - this.stoppedAtMs
    writeFileSync(this.file, String(this.stoppedMs))
    this.child.kill('SIGCONT')
    await setTimeout(TURN_MS)
    this.child.kill('SIGSTOP')
    this.stoppedAtMs = performance.now()
  }

  end(): void {
    this.child.kill('SIGKILL')
  }
}

/**
 * Runs Node once for each list of arguments, one process at a time, and gives what each printed. A machine that slows down
 * slows all alike, and unlike programs in one process they share neither a heap nor a compiler. Throws where one fails.
 */
export async function runInTurns(commands: readonly (readonly string[])[]): Promise<readonly string[]> {
  const folder = mkdtempSync(join(tmpdir(), 'petrel-turns-'))
  const programs = commands.map((words, place) => new Program(words, join(folder, String(place))))
  // One that is stopped would stay for ever.
  const cleanUp = (): void => {
    for (const program of programs) program.end()
    rmSync(folder, { recursive: true, force: true })
  }
  process.once('exit', cleanUp)
  try {
    const [outputs] = await Promise.all([Promise.all(programs.map(({ output }) => output)), giveTurns(programs)])
    return outputs.map(({ stdout }) => stdout)
  } finally {
    process.off('exit', cleanUp)
    cleanUp()
  }
}

async function giveTurns(programs: readonly Program[]): Promise<void> {
  while (programs.some(({ isOver }) => !isOver))
    for (const program of programs) if (!program.isOver) await program.takeTurn()
}
