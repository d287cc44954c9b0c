/** The end of `command-thread.ts` that runs in the command's thread. */
import { parentPort, receiveMessageOnPort, workerData } from 'node:worker_threads'
import type { CommandEvent, CommandStart, StreamName, StreamTraits } from './command-thread.ts'
import { reportError } from './report-error.ts'

/** The first Ctrl+C or SIGTERM, as a command's thread learns of it. */
export interface Interruption {
  readonly signal: AbortSignal
  /** Aborts the signal if an interruption is waiting. Long synchronous work must call this. */
  readonly poll: () => void
}

/** Until the command calls `listen`, a signal simply ends the process. */
export type Command<Input> = (input: Input, listen: () => Interruption) => Promise<number>

/** Runs a command that returns its exit code, with the output streams of the process. */
export async function serveCommand<Input>(command: Command<Input>): Promise<void> {
  const { input, streams } = workerData as CommandStart<Input>
  forward('stdout', streams.stdout)
  forward('stderr', streams.stderr)
  process.on('uncaughtException', (error) => {
    tell({ kind: 'ended', exitCode: reportError(error) })
    process.exit()
  })
  const exitCode = await command(input, listen).catch(reportError)
  tell({ kind: 'ended', exitCode })
}

function tell(event: CommandEvent): void {
  parentPort!.postMessage(event)
}

/** A worker's own streams wait for the event loop between two chunks, and so could show no progress of synchronous work. */
function forward(stream: StreamName, traits: StreamTraits): void {
  const write = (chunk: string | Uint8Array, ...rest: readonly unknown[]): boolean => {
    tell({ kind: 'output', stream, chunk })
    const done = rest.at(-1)
    if (typeof done === 'function') process.nextTick(done)
    return true
  }
  Object.assign(process[stream], traits, { write })
}

function listen(): Interruption {
  const controller = new AbortController()
  const interrupt = (): void => {
    tell({ kind: 'interrupted' })
    controller.abort()
  }
  parentPort!.on('message', interrupt).unref()
  tell({ kind: 'listening' })
  const poll = (): void => {
    if (receiveMessageOnPort(parentPort!) !== undefined) interrupt()
  }
  return { signal: controller.signal, poll }
}
