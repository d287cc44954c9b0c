import type { Millis } from '../../sim/machine/machine.ts'
import type { ProcessKernel } from '../../sim/process/process-kernel.ts'
import { readRequestLine } from '../../sim/traffic/conversation.ts'
import type { CallSite } from '../../sim/process/call-site.ts'
import { asPetrel } from '../../nodejs/host/inline-client.ts'
import type { Program } from '../../nodejs/host/program.ts'
import type { Timeout } from '../../nodejs/host/timers.ts'
import { type Capture, captureStack, type Sites } from './sites.ts'

export interface PendingTimer {
  readonly lengthMs: Millis
  readonly remainingMs: Millis
  readonly repeats: boolean
  /** Undefined if Node has set it, as it does for an idle socket. */
  readonly site: CallSite | undefined
}

/** Capturing stacks would be a fifth of a run, so it happens only where a site can matter. */
export interface SiteNeeds {
  readonly locatesSteps: boolean
  /** A timer that fires before this time is not looked at. */
  readonly timersFromMs: Millis
  /** Whether the run is about to fail for its work, so that every site matters. */
  readonly isSampling: () => boolean
  readonly sampleTimer: (site: CallSite | undefined) => void
}

/** Finds where one process sends, writes and sets timers. */
export class ProcessSites {
  private readonly program: Program
  private readonly sites: Sites
  private readonly locatesSteps: () => boolean
  /** The site of the latest call of `fetch`, by method and path. Its request leaves when the caller has returned. */
  private readonly requests = new Map<string, CallSite | undefined>()
  private readonly captures = new WeakMap<object, Capture>()
  private readonly timers = new WeakMap<Timeout, CallSite | undefined>()

  constructor(program: Program, sites: Sites, { locatesSteps, timersFromMs, isSampling, sampleTimer }: SiteNeeds) {
    this.program = program
    this.sites = sites
    this.locatesSteps = () => locatesSteps || isSampling()
    const kernel = program.ctx.kernel as ProcessKernel
    const sample = (): void => (isSampling() ? sampleTimer(this.find(captureStack())) : undefined)
    kernel.findSite = (bytes) => (this.locatesSteps() ? this.findForCall(bytes) : undefined)
    program.onImmediateSet = sample
    program.onTimeoutSet = (timer) => {
      sample()
      const { _idleTimeout: lengthMs, _repeat: periodMs } = timer as Timeout
      if (periodMs !== null || kernel.elapsedMs + lengthMs >= timersFromMs) this.captures.set(timer, captureStack())
    }
  }

  /** Call this while the code that makes the request is on the stack. */
  remember(method: string, path: string): void {
    if (this.locatesSteps()) this.requests.set(`${method} ${path}`, this.find(captureStack()))
  }

  ofTimer(timer: Timeout): CallSite | undefined {
    const capture = this.captures.get(timer)
    if (capture !== undefined && !this.timers.has(timer))
      this.timers.set(timer, this.find(capture, timer._repeat ?? undefined))
    return this.timers.get(timer)
  }

  private findForCall(bytes: Uint8Array | undefined): CallSite | undefined {
    const request = bytes && readRequestLine(bytes)
    return (request && this.requests.get(request.join(' '))) ?? this.find(captureStack())
  }

  private find(capture: Capture, periodMs?: Millis): CallSite | undefined {
    // The first frame of a file reads its source map.
    return asPetrel(() => this.sites.find(capture, this.program.stackOf, periodMs))
  }
}
