/** Runs the user's command with the recorder, and collects what its processes have captured. */
import type { ChildProcess } from 'node:child_process'
import { constants } from 'node:os'
import { setImmediate } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { wishes } from '../../runtime/host/wishes.ts'
import { prepareAgent } from '../../service-checks/agent/environment.ts'
import { Dumper } from '../../service-checks/agent/recorder/dumper.ts'
import {
  type CaptureEvent,
  type RecordOrder,
  type Settings,
  SUFFIXES,
} from '../../service-checks/agent/recorder/protocol.ts'
import { SharedFolder } from '../../service-checks/agent/recorder/shared-folder.ts'
import { type Captured, readCaptured } from './captured.ts'
import { spawnCommand } from './spawn-command.ts'

export interface Capture extends Captured {
  readonly exitCode: number
  /** True if Petrel got a signal while the command ran. */
  readonly wasInterrupted: boolean
}

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const
/** Shells report a death by signal as this plus the signal's number. */
const SIGNAL_EXIT_BASE = 128

/**
 * Signals go to the command while it runs. After that, the first one lets `save` finish, and a second one exits.
 * `isStopping` is true if there has been one.
 */
export async function captureCommand(
  command: readonly string[],
  order: RecordOrder,
  save: (capture: Capture) => Promise<Capture>,
): Promise<{ readonly capture: Capture; readonly isStopping: boolean }> {
  const dumpWorkerFile = fileURLToPath(new URL('../../service-checks/agent/recorder/dump-worker.js', import.meta.url))
  const { settings, variables, remove } = prepareAgent('record', (folder, preloadOption): Settings => ({
    ...order,
    folder,
    preloadOption,
    dumpWorkerFile,
  }))
  const isNewWish = wishes()
  let child: ChildProcess | undefined
  let [wasInterrupted, isStopping] = [false, false]
  const onSignal = (signal: NodeJS.Signals): void => {
    const isNew = isNewWish()
    if (child?.exitCode === null && child.signalCode === null) {
      wasInterrupted = true
      // A terminal sends Ctrl+C to the command too, and a second signal would cut its shutdown short.
      if (signal !== 'SIGINT' || !process.stdin.isTTY) child.kill(signal)
    } else if (isNew && (isStopping || child === undefined)) process.exit(SIGNAL_EXIT_BASE + constants.signals[signal])
    else if (isNew) isStopping = true
  }
  // The folder holds raw credentials.
  process.on('exit', remove)
  for (const signal of SIGNALS) process.on(signal, onSignal)
  try {
    await readInitialRows(settings)
    child = spawnCommand(command, { stdio: 'inherit', env: variables })
    const exitCode = await exitCodeOf(child, command[0]!)
    const captured = await readCaptured(settings.folder)
    remove()
    const capture = await save({ ...captured, exitCode, wasInterrupted })
    // Node handles a signal that came during synchronous work in the next turn of its loop.
    await setImmediate()
    return { capture, isStopping }
  } finally {
    remove()
    process.off('exit', remove)
    for (const signal of SIGNALS) process.off(signal, onSignal)
  }
}

/** The command may reach a database that the user has named in a way that its processes cannot see. */
async function readInitialRows(settings: Settings): Promise<void> {
  const dumper = new Dumper(settings)
  for (const address of settings.databases ?? []) {
    const dump = await dumper.dump({ address, needsSchema: false, keepsConnection: false })
    const event: CaptureEvent = { type: 'initial rows', rows: 'id' in dump ? { [address.kind]: dump.id } : undefined }
    new SharedFolder(settings.folder).append(SUFFIXES.events, [event])
  }
}

function exitCodeOf(child: ChildProcess, program: string): Promise<number> {
  return new Promise((resolve, reject) => {
    child.on('error', ({ code }: NodeJS.ErrnoException) =>
      reject(new UsageError('bad-command', `${program} cannot be started (${code}).`)),
    )
    child.on('exit', (code, signal) => resolve(code ?? SIGNAL_EXIT_BASE + constants.signals[signal!]))
  })
}
