/** Loaded into each measured process before its program. It answers the benchmark's questions about its cost. */
import { isMainThread } from 'node:worker_threads'

/** `pause` stops watching for stalls, which costs a little CPU time itself. */
export interface ProbeRequest {
  readonly probe: 'read' | 'watch' | 'pause'
}

export interface Usage {
  readonly cpuMs: number
  readonly peakBytes: number
  /** The most CPU time that the main thread has spent without running a timer, while it was watched. */
  readonly longestStallMs: number
}

/** A busy process shows stalls of at least this length. */
const TICK_MS = 5

let longestStallMs = 0
let timer: NodeJS.Timeout | undefined

/** The thread's CPU time, unlike the clock, leaves out the time for which other processes had the core. */
function threadMs(): number {
  const { user, system } = process.threadCpuUsage()
  return (user + system) / 1000
}

function watch(): void {
  let lastMs = threadMs()
  const tick = (): void => {
    const nowMs = threadMs()
    longestStallMs = Math.max(longestStallMs, nowMs - lastMs)
    lastMs = nowMs
  }
  timer ??= setInterval(tick, TICK_MS).unref()
}

function readUsage(): Usage {
  const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage()
  return { cpuMs: (userCPUTime + systemCPUTime) / 1000, peakBytes: 1024 * maxRSS, longestStallMs }
}

function answer({ probe }: ProbeRequest): void {
  if (probe === 'watch') watch()
  if (probe === 'pause') {
    clearInterval(timer)
    timer = undefined
  }
  process.send!({ usage: readUsage() })
}

if (isMainThread) {
  process.on('message', answer)
  // A node that leaves its ring must be able to exit, and its last figures count too.
  process.channel?.unref()
  process.once('exit', () => process.connected && process.send!({ usage: readUsage() }))
}
