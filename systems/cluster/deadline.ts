import { setTimeout as sleep } from 'node:timers/promises'
import type { Fetch } from '../../runtime/tls/node-fetch.ts'
import type { Millis } from '../../sim/machine/machine.ts'
import { printable } from './printable.ts'
import type { Shown } from './system/shown.ts'

export interface DeadlineOptions {
  /** The time for the whole command. Undefined sets no limit. */
  readonly timeoutMs: Millis | undefined
  /** Finds out, within about `withinMs`, whom the command is waiting for. Undefined if nobody is missing. */
  readonly diagnose: (withinMs: Millis, ended: AbortSignal) => Promise<string | undefined>
  readonly say: (message: string) => void
}

/** How long a command waits before it says why. A healthy cluster answers sooner, even on a busy host. */
const NOTICE_AFTER_MS: Millis = 2_000

/** How long a command may wait before it says why. A short timeout still leaves time to find the reason. */
export function chooseNoticeDelayMs(timeoutMs: Millis = Infinity): Millis {
  return Math.ceil(Math.min(NOTICE_AFTER_MS, timeoutMs / 2))
}

/** Runs a client command, which must end when its signal aborts, and tells the user whom it is waiting for. */
export async function runWithDeadline<Result extends Pick<Shown, 'outcome'>>(
  { timeoutMs, diagnose, say }: DeadlineOptions,
  work: (deadline: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const deadline = new AbortController()
  const ended = new AbortController()
  const timer = timeoutMs === undefined ? undefined : setTimeout(() => deadline.abort(), timeoutMs).unref()
  const delayMs = chooseNoticeDelayMs(timeoutMs)
  let lastReason: string | undefined
  let notice: Promise<void> | undefined
  const announce = async (): Promise<void> => {
    const reason = await diagnose(delayMs, ended.signal)
    if (reason !== undefined && reason !== lastReason && !ended.signal.aborted) say(printable(`Waiting: ${reason}.`))
    lastReason = reason
  }
  const watch = async (): Promise<never> => {
    for (;;) {
      await sleep(delayMs, undefined, { signal: ended.signal, ref: false })
      notice = announce()
      await notice
    }
  }
  try {
    const result = await Promise.race([work(deadline.signal), watch()])
    const isUnexplained = lastReason === undefined && (result.outcome === 'failed' || result.outcome === 'unknown')
    if (isUnexplained) await notice
    return result
  } finally {
    clearTimeout(timer)
    ended.abort()
  }
}

/** Returns a `fetch` whose requests also end when the signal aborts. */
export function fetchUntil(fetchFrom: Fetch, deadline: AbortSignal | undefined): Fetch {
  if (deadline === undefined) return fetchFrom
  return (url, options) => {
    const own = options?.signal
    return fetchFrom(url, { ...options, signal: AbortSignal.any(own ? [own, deadline] : [deadline]) })
  }
}

export function describeSilent(nodes: readonly string[]): string | undefined {
  if (nodes.length === 0) return undefined
  return `${nodes.join(', ')} ${nodes.length === 1 ? 'does' : 'do'} not respond`
}
