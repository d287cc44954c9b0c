/**
 * Runs a command in a thread of its own. The main thread loads neither the simulator nor the user's code, so it can
 * answer a signal while the command is busy. `serve-command.ts` is the other end.
 */
import { type ResourceLimits, Worker } from 'node:worker_threads'
import { COMMAND_THREAD_NAME } from '../../nodejs/helpers/command-thread.ts'
import { ExitCode } from './exit-code.ts'
import { listenForInterruption } from './interruption.ts'
import { warn } from './output.ts'

export type StreamName = 'stdout' | 'stderr'

/** What a thread cannot find out about an output stream of the process. */
export interface StreamTraits {
  readonly isTTY: boolean
  readonly columns: number
}

export interface CommandStart<Input> {
  readonly input: Input
  readonly streams: Readonly<Record<StreamName, StreamTraits>>
}

export type CommandEvent =
  | { readonly kind: 'output'; readonly stream: StreamName; readonly chunk: string | Uint8Array }
  /** The command now has partial results to print if it is interrupted. */
  | { readonly kind: 'listening' }
  | { readonly kind: 'interrupted' }
  | { readonly kind: 'ended'; readonly exitCode: number }

/** A command takes note of a signal between two events. One that needs longer than this is probably in an endless loop. */
const MAX_REACTION_MS = 3000

/** Returns the command's exit code once its thread has ended. */
export async function runInThread<Input>(entry: URL, input: Input, resourceLimits: ResourceLimits): Promise<number> {
  const streams = { stdout: traitsOf(process.stdout), stderr: traitsOf(process.stderr) }
  const workerData: CommandStart<Input> = { input, streams }
  const options = { name: COMMAND_THREAD_NAME, workerData, env: process.env, resourceLimits }
  const thread = new Worker(entry, options)
  let exitCode: number | undefined
  let reactionTimer: NodeJS.Timeout | undefined
  const interrupt = (): void => {
    thread.postMessage('interrupt')
    if (exitCode === undefined) reactionTimer = setTimeout(abandon, MAX_REACTION_MS).unref()
  }
  thread.on('message', (event: CommandEvent) => {
    if (event.kind === 'output') process[event.stream].write(event.chunk)
    else if (event.kind === 'listening') listenForInterruption().signal.addEventListener('abort', interrupt)
    else if (event.kind === 'interrupted') clearTimeout(reactionTimer)
    else exitCode = event.exitCode
  })
  await new Promise((resolve, reject) => thread.once('exit', resolve).once('error', reject))
  clearTimeout(reactionTimer)
  if (exitCode === undefined) throw new Error('the command ended without a result, as after a call of process.exit')
  return exitCode
}

function traitsOf({ isTTY, columns }: NodeJS.WriteStream): StreamTraits {
  return { isTTY, columns }
}

function abandon(): never {
  warn(
    `interrupted. There is no report, because a handler or a check went on for ${MAX_REACTION_MS / 1000} more seconds.`,
  )
  process.exit(ExitCode.interrupted)
}
