/**
 * Multiplies every duration in a system's options, so that a short run keeps their ratios. A duration is a field whose
 * name ends in `Ms`, or a range of two. The results are whole milliseconds.
 */
export function scaleTime<Options extends object>(options: Options, factor: number): Options {
  const scaled = (ms: number): number => Math.round(ms * factor)
  const entries = Object.entries(options).map(([name, value]: [string, unknown]) => {
    if (!name.endsWith('Ms') || value === undefined) return [name, value]
    return [name, Array.isArray(value) ? value.map(scaled) : scaled(value as number)]
  })
  return Object.fromEntries(entries) as Options
}
