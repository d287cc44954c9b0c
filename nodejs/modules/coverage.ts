/** The files hidden from coverage by a `sourceURL` comment, for which V8 also ignores `lineOffset`. */
export const hiddenFromCoverage = new Set<string>()

/**
 * A comment that hides a compiled module from V8 coverage, while coverage is being collected. The tools select scripts by
 * their file URL and would apply the offsets of Petrel's instrumented code to their own, which marks the wrong lines.
 */
export function coverageOptOut(file: string): string {
  const vitest = Reflect.get(globalThis, '__vitest_worker__') as
    | { config?: { coverage?: { enabled?: boolean } } }
    | undefined
  const isCollecting = vitest?.config?.coverage?.enabled === true || Boolean(process.env['NODE_V8_COVERAGE'])
  if (isCollecting) hiddenFromCoverage.add(file)
  return isCollecting ? `\n//# sourceURL=simulated:${encodeURI(file).replaceAll("'", '%27')}` : ''
}
