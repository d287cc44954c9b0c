import { AsyncResource } from 'node:async_hooks'
import type { ChoiceType } from '../../sim/machine/choices.ts'
import { mustBeFunction } from '../host/arguments.ts'
import type { Program } from '../host/program.ts'
import type { ProgramTimers } from '../host/timers.ts'
import { rememberSource, resumeSource } from '../host/source-lines.ts'

type Call = (...items: never[]) => unknown
type Done = (error: unknown, value?: unknown) => void

/** One task for the thread pool. The code after its `yield` is what the thread does. */
export interface Step {
  /** Set for file system calls, where the program can observe when the task takes effect. */
  readonly syscall?: string
  /** The task's duration beyond that of a trivial task. */
  readonly costMs?: number
  /** The thread waits for the disk or the network. The argument of `resume` becomes the value of the `yield`. */
  readonly wait?: (resume: (value?: unknown) => void) => void
  /** Takes the place of `wait` in a synchronous call. */
  readonly block?: () => unknown
  /** Whether the task continues on the previous task's thread, instead of queueing again. */
  readonly keepsThread?: boolean
  /** Whether the task waits without occupying a pool thread. */
  readonly isOnMainThread?: boolean
}

/** A call of Node's API. It validates its arguments before the first step. */
export type Work<Result = unknown> = Generator<Step, Result, unknown>

interface Job {
  readonly name: string
  readonly work: Work
  readonly done: Done
  /** The call's next step, or its result once it has finished. */
  state: IteratorResult<Step, unknown>
  error: unknown
  steps: number
}

/**
 * The default duration of a call. Unless the seed delays them, calls complete in the order in which they were made, and
 * their steps do not interleave. Every race therefore needs a scheduling choice, which the report can name.
 */
const THREAD_MS = 0.05
const NEXT_CALL_MS = 0.01
const NEXT_STEP_MS = 0.001

const CHANCE_OF_DELAY = 0.45
const CHANCE_OF_LATE_CALLBACK = 0.15
const CHANCE_OF_EARLY = 0.05
/** Each run picks one of these as the fraction of its delays that are long. */
const LONG_SHARES = [0.03, 0.03, 0.1, 0.3] as const
/** Delays above 0.1 ms come out of a budget, so that a correct program that makes many calls does not time out. */
const BUDGET_MS = 100
const BUDGET_SHARE_OF_TIME = 0.2

/** Node's thread pool, which runs asynchronous fs, DNS, crypto and zlib calls. */
export class Later {
  readonly program: Program
  readonly timers: ProgramTimers
  private readonly queued: (() => void)[] = []
  private idleThreads: number | undefined
  private lastStartMs = -Infinity
  /** When the budget for delays is full again. */
  private refilledAtMs = 0

  constructor(program: Program, timers: ProgramTimers) {
    this.program = program
    this.timers = timers
  }

  /** Calls back with a result that is already known. */
  call(done: (...items: never[]) => void, ...items: unknown[]): void {
    this.complete('an asynchronous call', () => Reflect.apply(done, undefined, items))
  }

  /** Calls back after one thread pool task. `name` identifies the call in reports. */
  complete(name: string, done: () => void): void {
    this.run(name, oneStep(), done)
  }

  /** Turns a synchronous function without side effects into one that takes a callback. */
  callback(atOnce: Call, name = atOnce.name.replace(/Sync$/, '')): Call {
    return (...items: unknown[]) => {
      const done = items.pop()
      mustBeFunction(typeof done === 'function' ? done : undefined)
      let outcome: Parameters<Done>
      try {
        outcome = [null, Reflect.apply(atOnce, undefined, items)]
      } catch (error) {
        // As in Node, invalid arguments throw, and failures reach the callback.
        const { errno, code } = error as Partial<NodeJS.ErrnoException>
        if (errno === undefined && code !== 'ERR_BUFFER_TOO_LARGE') throw error
        outcome = [error]
      }
      this.complete(name || 'an asynchronous call', () => (done as Done)(...outcome))
    }
  }

  /** Like `callback`, for a function that is synchronous when it gets no callback. */
  maybe(atOnce: Call, name?: string): Call {
    const withCallback = this.callback(atOnce, name)
    return (...items: unknown[]) =>
      Reflect.apply(typeof items.at(-1) === 'function' ? withCallback : atOnce, undefined, items)
  }

  /** Runs the steps one after the other, with room for other events between them. */
  run(name: string, work: Work, done: Done): void {
    if (this.program.hasEnded) return
    const job: Job = { name, work, done, state: work.next(), error: null, steps: 0 }
    rememberSource(job)
    if (job.state.done === true) process.nextTick(() => this.submit(job))
    else this.submit(job)
  }

  private submit(job: Job): void {
    const { state } = job
    if (state.done === true) {
      job.done(job.error, state.value)
      return
    }
    const { env } = this.program.process as unknown as NodeJS.Process
    this.idleThreads ??= Math.max(1, Number.parseInt(env['UV_THREADPOOL_SIZE'] ?? '4', 10) || 1)
    if (state.value.isOnMainThread === true) perform(job, () => this.submit(job))
    else if (this.idleThreads === 0) this.queued.push(AsyncResource.bind(() => this.start(job, state.value)))
    else this.start(job, state.value)
  }

  private start(job: Job, { syscall, costMs = 0, wait }: Step): void {
    const { now, kernel } = this.program.ctx
    const name = syscall === undefined || job.name.includes(`.${syscall}(`) ? job.name : `${job.name} [${syscall}]`
    this.idleThreads!--
    const isFirst = job.steps++ === 0
    if (isFirst) this.lastStartMs = Math.max(now + THREAD_MS, this.lastStartMs + NEXT_CALL_MS)
    const usualMs = costMs + (isFirst ? this.lastStartMs - now : NEXT_STEP_MS)
    const release = (): void => {
      this.idleThreads!++
      if (job.state.done === true || job.state.value.keepsThread !== true) this.queued.shift()?.()
      this.submit(job)
    }
    const takeEffect = (leftMs: number): void => {
      kernel.choices.happened(name)
      perform(job, () => {
        const afterMs = leftMs + (syscall === undefined ? 0 : this.delayMs('late-callback', name))
        if (afterMs === 0) release()
        else this.timers.after(afterMs, release)
      })
    }
    const mayBeEarly = isFirst && syscall !== undefined && wait === undefined
    if (mayBeEarly && kernel.choices.choose('early', name, (random) => Number(random() < CHANCE_OF_EARLY)) > 0)
      takeEffect(usualMs)
    else this.timers.after(usualMs + this.delayMs('delay', name), () => takeEffect(0))
  }

  private delayMs(type: ChoiceType, name: string): number {
    const { now, kernel } = this.program.ctx
    return kernel.choices.choose(type, name, (random, ofRun) => {
      if (random() >= (type === 'delay' ? CHANCE_OF_DELAY : CHANCE_OF_LATE_CALLBACK)) return 0
      const size = random() / LONG_SHARES[Math.floor(ofRun * LONG_SHARES.length)]!
      const isSpent = (this.refilledAtMs - now) * BUDGET_SHARE_OF_TIME > BUDGET_MS
      if (isSpent || size > 5) return 0.01 + 0.09 * random()
      const ms = size < 1 ? 3 + 17 * random() : 0.1 + 2 * random()
      this.refilledAtMs = Math.max(now, this.refilledAtMs) + ms / BUDGET_SHARE_OF_TIME
      return ms
    })
  }
}

/** Runs all steps on the main thread, as the functions whose names end in `Sync` do. */
export function runBlocking<Result>(work: Work<Result>): Result {
  let state = work.next()
  while (state.done !== true) state = work.next(state.value.block?.())
  return state.value
}

function* oneStep(): Work<void> {
  yield {}
}

function perform(job: Job, then: () => void): void {
  const { wait } = job.state.value as Step
  const resume = (value?: unknown): void => {
    advance(job, value)
    then()
  }
  if (wait === undefined) resume()
  else wait(resume)
}

function advance(job: Job, value?: unknown): void {
  resumeSource(job)
  try {
    job.state = job.work.next(value)
  } catch (error) {
    job.state = { done: true, value: undefined }
    job.error = error
  }
}
