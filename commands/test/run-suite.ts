/** Runs the user's command once, with an agent in each of its processes. */
import type { ChildProcess } from 'node:child_process'
import { constants } from 'node:os'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { warn } from '../../runner/terminal/output.ts'
import { Checker } from '../../service-checks/in-suite/check/checker.ts'
import { prepareEnvironment } from '../../service-checks/agent/environment.ts'
import type { SchedulerOptions } from '../../service-checks/in-suite/check/scheduler.ts'
import { Hub } from '../../service-checks/in-suite/hub/hub.ts'
import { spawnCommand } from '../record/spawn-command.ts'
import type { TestOptions } from './test-options.ts'

export interface SuiteRun
  extends
    Pick<
      Hub,
      'hasCalledOutside' | 'fileResults' | 'laterCalls' | 'withheldCalls' | 'failedTests' | 'unsupportedPackages'
    >,
    Ending {
  readonly otherPrograms: readonly string[]
}

export interface Ending {
  readonly exitCode: number
  /** The end of what the command has printed. It stays in memory, since it may have secrets. */
  readonly output: string
  readonly wasStuck: boolean
}

export interface RunOptions
  extends SchedulerOptions, Pick<TestOptions, 'allowRemoteDatabase' | 'parallel' | 'verbose'> {
  readonly signal: AbortSignal
  readonly skippedFiles: readonly string[]
  readonly onlyFiles: readonly string[] | undefined
}

const MAX_OUTPUT_LENGTH = 200_000
/** Shells report a death by signal as this plus the signal's number. */
const SIGNAL_EXIT_BASE = 128
/** A suite that is silent for this long is stuck, if a trial has hung or has not released its connection. */
const SILENCE_MS = 90_000
/** The time for the suite's own teardown after Ctrl+C. */
const TEARDOWN_MS = 3000
/** A process that the command has left running may keep its output open. */
const LAST_OUTPUT_MS = 500
const HAS_PROCESS_GROUPS = process.platform !== 'win32'

export async function runSuite(command: readonly string[], options: RunOptions): Promise<SuiteRun> {
  const environment = prepareEnvironment({
    allowsRemoteDatabase: options.allowRemoteDatabase === true,
    skippedFiles: options.skippedFiles,
    onlyFiles: options.onlyFiles,
    isParallel: options.parallel,
    cacheRoot: options.results?.root,
  })
  const hub = new Hub()
  const checkers: Checker[] = []
  process.on('exit', environment.remove)
  try {
    await hub.listen(environment.hubPath, (process) => {
      const checker = new Checker(hub, process, options)
      checkers.push(checker)
      return checker.watcher
    })
    const ending = await supervise(start(command, environment.variables), hub.processes, options)
    const { fileResults, failedTests, unsupportedPackages } = hub
    const { hasCalledOutside, laterCalls, withheldCalls } = hub
    const effects = { hasCalledOutside, laterCalls, withheldCalls, otherPrograms: environment.listOtherPrograms() }
    return { ...ending, ...effects, fileResults, failedTests, unsupportedPackages }
  } finally {
    for (const reason of await hub.close())
      warn(`could not remove a copy of the database (${reason}). The next run removes it.`)
    for (const { scheduler } of checkers) scheduler.finish()
    environment.remove()
    process.off('exit', environment.remove)
  }
}

export function runWithoutAgent(
  command: readonly string[],
  options: Pick<RunOptions, 'signal' | 'verbose'>,
): Promise<Ending> {
  return supervise(start(command, process.env), new Set(), options)
}

function start(command: readonly string[], env: NodeJS.ProcessEnv): ChildProcess {
  return spawnCommand(command, { stdio: ['ignore', 'pipe', 'pipe'], env, detached: HAS_PROCESS_GROUPS })
}

function signalAll(child: ChildProcess, signal: NodeJS.Signals): void {
  if (child.exitCode !== null || child.signalCode !== null) return
  if (HAS_PROCESS_GROUPS) process.kill(-child.pid!, signal)
  else child.kill(signal)
}

async function supervise(
  child: ChildProcess,
  processes: Hub['processes'],
  options: Pick<RunOptions, 'signal' | 'verbose'>,
): Promise<Ending> {
  const streams = [child.stdout!, child.stderr!]
  let [output, chunks] = ['', 0]
  for (const stream of streams)
    stream.setEncoding('utf8').on('data', (text: string) => {
      chunks++
      output = (output + text).slice(-MAX_OUTPUT_LENGTH)
      if (options.verbose === true) process.stderr.write(text)
    })
  const stop = (): void => {
    signalAll(child, 'SIGINT')
    setTimeout(signalAll, TEARDOWN_MS, child, 'SIGKILL').unref()
  }
  let lastActivity = 0
  let wasStuck = false
  const watchdog = setInterval(() => {
    const activity = [...processes].reduce((sum, one) => sum + one.activity, chunks)
    wasStuck ||= activity === lastActivity && [...processes].some(({ mayBeStuck }) => mayBeStuck)
    if (wasStuck) stop()
    lastActivity = activity
  }, SILENCE_MS)
  options.signal.addEventListener('abort', stop)
  try {
    const exitCode = await new Promise<number>((resolve, reject) => {
      child.on('error', ({ code }: NodeJS.ErrnoException) =>
        reject(new UsageError('bad-command', `${child.spawnfile} cannot be started (${code}).`)),
      )
      child.on('exit', () => setTimeout(() => streams.forEach((stream) => stream.destroy()), LAST_OUTPUT_MS).unref())
      child.on('close', (code, signal) => resolve(code ?? SIGNAL_EXIT_BASE + constants.signals[signal!]))
    })
    return { exitCode, output, wasStuck }
  } finally {
    clearInterval(watchdog)
    options.signal.removeEventListener('abort', stop)
  }
}
