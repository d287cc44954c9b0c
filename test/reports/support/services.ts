import { join } from 'node:path'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { fingerprintOf } from '../../../explore/run/fingerprint.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { outsidePromises } from '../../../nodejs/host/microtasks.ts'
import { failureReport } from '../../../reports/failure/failure.ts'
import { PLAIN } from '../../../reports/text/style.ts'
import { defineSimulation, type ServiceOptions, type SimulationBody } from '../../../runner/testing/index.ts'
import { project } from '../../nodejs/support/programs.ts'

/** A service for each top-level file: `api.js` runs as `api`. */
export function servicesOf(
  files: Readonly<Record<string, string>>,
  options: Partial<ServiceOptions> = {},
): Record<string, ServiceOptions> {
  const folder = project(files)
  const programs = Object.keys(files).filter((name) => !name.includes('/'))
  return Object.fromEntries(programs.map((name) => [name.split('.')[0], { run: join(folder, name), ...options }]))
}

/** One run of a script test that must fail. */
export async function failingRun(
  services: NonNullable<Parameters<typeof defineSimulation>[0]['services']>,
  body: SimulationBody,
  trace = true,
) {
  const scenario = defineSimulation({ name: 'sample', services, timeLimit: '20s' }, body)
  await scenario.prepare?.()
  const plan = planRun(scenario, 1, scenario.defaults)
  const result = await outsidePromises(() => executeRun(scenario, plan, { trace }))
  const violation = result.violations[0]!
  const story = { scenario: 'sample', seed: 1, token: 'TOKEN', violation, plan, result }
  const fingerprint = fingerprintOf('sample', violation)
  return { scenario, story, violation, fingerprint, report: failureReport(story, PLAIN) }
}
