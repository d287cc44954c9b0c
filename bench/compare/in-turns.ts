import { type ChildProcess, execFile } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { promisify } from 'node:util'

/** Shorter than the speed fluctuations of a shared host (seconds), but much longer than CPU cache warm-up. */
const TURN_MS = 120
const OWN_CLOCK = new URL('./own-clock.js', import.meta.url).href

/** A Node process that is suspended outside its turns. */
class Program {
  readonly output: Promise<{ readonly stdout: string }>
  private readonly child: ChildProcess
  private readonly file: string
  private stoppedAtMs = performance.now()
  private stoppedMs = 0

  constructor(args: readonly string[], file: string) {
    this.file = file
    writeFileSync(file, '0')
    const env = { ...process.env, PETREL_STOPPED_MS_FILE: file }
    const output = promisify(execFile)(process.execPath, ['--import', OWN_CLOCK, ...args], { env })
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
 * Runs one Node process per argument list in alternating time slices and returns their output. Host load then affects
 * all equally, and they share no heap or JIT state. Throws if a process fails.
 */
export async function runInTurns(commands: readonly (readonly string[])[]): Promise<readonly string[]> {
  const folder = mkdtempSync(join(tmpdir(), 'petrel-turns-'))
  const programs = commands.map((args, place) => new Program(args, join(folder, String(place))))
  // A suspended process would never exit by itself.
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
