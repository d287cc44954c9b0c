import { checkOperations, type SimulationSummary } from '../../../runner/testing/index.ts'
import { reportOf } from '../script/support.ts'

type Options = Parameters<typeof checkOperations>[0]

export const notifier = (env: Record<string, string> = {}) => ({
  run: new URL('apps/notifier.mjs', import.meta.url),
  env,
  faults: false,
})

/** Checks one route of the service `api`. */
export async function checkRoute(
  path: string,
  options: Omit<Options, 'operations'>,
): Promise<{ report: string; summary: SimulationSummary }> {
  let summary!: SimulationSummary
  const operations = { order: () => fetch(`http://api${path}`, { method: 'POST' }) }
  const onSummary = (given: SimulationSummary) => (summary = given)
  const report = await reportOf(checkOperations({ name: 'orders', operations, onSummary, ...options }))
  return { report, summary }
}
