import real from 'node:perf_hooks'
import { simulated } from './refused.ts'

interface Entry {
  readonly name: string
  readonly entryType: 'mark' | 'measure'
  readonly startTime: number
  readonly duration: number
  readonly detail: unknown
  toJSON(): object
}

interface MeasureOptions {
  readonly start?: string | number
  readonly end?: string | number
  readonly duration?: number
  readonly detail?: unknown
}

/** `performance` on the clock of the node. */
export function performanceOf(now: () => number, timeOrigin: number): object {
  let entries: Entry[] = []
  const keep = (
    entryType: Entry['entryType'],
    name: string,
    startTime: number,
    duration: number,
    detail: unknown = null,
  ): Entry => {
    const entry: Entry = { name, entryType, startTime, duration, detail, toJSON: () => ({ ...entry }) }
    entries.push(entry)
    return entry
  }
  const timeOf = (mark: string | number): number => {
    if (typeof mark === 'number') return mark
    const found = [...entries].reverse().find(({ name, entryType }) => entryType === 'mark' && name === mark)
    if (found === undefined) throw new DOMException(`The "${mark}" performance mark has not been set`, 'SyntaxError')
    return found.startTime
  }
  const clear = (type: Entry['entryType'], named?: string): void => {
    entries = entries.filter(({ name, entryType }) => entryType !== type || (named !== undefined && name !== named))
  }
  const sorted = (isWanted: (entry: Entry) => boolean): readonly Entry[] =>
    entries.filter(isWanted).sort((a, b) => a.startTime - b.startTime)
  const nothing = (): void => {}
  return {
    now,
    timeOrigin,
    mark: (name: string, options: { readonly startTime?: number; readonly detail?: unknown } = {}) =>
      keep('mark', String(name), options.startTime ?? now(), 0, options.detail),
    measure: (name: string, from: string | MeasureOptions = {}, until?: string) => {
      const options = typeof from === 'string' ? { start: from } : from
      const { duration, detail } = options as MeasureOptions
      const given = until ?? (options as MeasureOptions).end
      const end = given === undefined ? now() : timeOf(given)
      const start = options.start === undefined ? (duration === undefined ? 0 : end - duration) : timeOf(options.start)
      return keep('measure', name, start, duration ?? end - start, detail)
    },
    clearMarks: (name?: string) => clear('mark', name),
    clearMeasures: (name?: string) => clear('measure', name),
    getEntries: () => sorted(() => true),
    getEntriesByName: (name: string, type?: string) =>
      sorted((entry) => entry.name === name && (type === undefined || entry.entryType === type)),
    getEntriesByType: (type: string) => sorted(({ entryType }) => entryType === type),
    timerify: (work: unknown) => work,
    nodeTiming: { name: 'node', entryType: 'node', startTime: 0, duration: 0, idleTime: 0 },
    eventLoopUtilization: () => ({ idle: 0, active: 0, utilization: 0 }),
    markResourceTiming: nothing,
    clearResourceTimings: nothing,
    setResourceTimingBufferSize: nothing,
    addEventListener: nothing,
    removeEventListener: nothing,
    toJSON: () => ({ timeOrigin }),
  }
}

/** Reports no entries, because those of the real engine would differ between runs. */
export class PerformanceObserver {
  static readonly supportedEntryTypes = ['function', 'gc', 'http', 'mark', 'measure', 'net', 'resource']
  observe(): void {}
  disconnect(): void {}
  takeRecords(): readonly never[] {
    return []
  }
}

/**
 * Shows an event loop that is never late: while it is enabled, it has one sample of its resolution. An empty one has a
 * mean of NaN, which load shedders such as @fastify/under-pressure take for a blocked loop.
 */
function monitorEventLoopDelay({ resolution: resolutionMs = 10 } = {}): object {
  const histogram = real.createHistogram()
  const clear = histogram.reset.bind(histogram)
  let isEnabled = false
  const sample = (): void => {
    if (isEnabled) histogram.record(resolutionMs * 1_000_000)
  }
  const switchTo = (wanted: boolean): boolean => {
    if (isEnabled === wanted) return false
    isEnabled = wanted
    sample()
    return true
  }
  const reset = (): void => {
    clear()
    sample()
  }
  return Object.assign(histogram, { enable: () => switchTo(true), disable: () => switchTo(false), reset })
}

/** `PerformanceMark`, whose start defaults to the clock of the node. */
export function performanceMarkOf(now: () => number): object {
  return new Proxy(Reflect.get(real, 'PerformanceMark') as new () => object, {
    construct: (target, [name, options], newTarget) =>
      Reflect.construct(target, [name, { ...options, startTime: options?.startTime ?? now() }], newTarget) as object,
  })
}

function histogramOf(now: () => number, options?: real.CreateHistogramOptions): object {
  const histogram = real.createHistogram(options)
  let previousMs: number | undefined
  const recordDelta = (): void => {
    if (previousMs !== undefined) histogram.record(Math.max(1, Math.round(1_000_000 * (now() - previousMs))))
    previousMs = now()
  }
  return Object.assign(histogram, { recordDelta })
}

/** `node:perf_hooks`. */
export function perfHooksOf(performance: object, PerformanceMark: unknown): object {
  const { now, timerify, eventLoopUtilization } = performance as typeof real.performance
  const createHistogram = (options?: real.CreateHistogramOptions): object => histogramOf(now, options)
  const own = {
    performance,
    PerformanceMark,
    createHistogram,
    PerformanceObserver,
    monitorEventLoopDelay,
    timerify,
    eventLoopUtilization,
  }
  return simulated(
    'perf_hooks',
    real,
    own,
    Object.keys(real).filter((name) => name.startsWith('Performance') && !(name in own)),
  )
}
