import { join } from 'node:path'
import { expect, test } from 'vitest'
import { eventually } from '../../../checks/property.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { defineScenario } from '../../../explore/scenario/define-scenario.ts'
import { outsidePromises } from '../../../nodejs/host/microtasks.ts'
import { nodeProgram } from '../../../nodejs/node-program.ts'
import { project } from '../../nodejs/support/programs.ts'

test.each([
  ['recovers late', `setTimeout(() => console.log('ready'), 3000)`, 'ok', 1],
  ['never recovers', '', 'violated', 2],
  ['throws late', `setTimeout(() => { throw new Error('late') }, 3000)`, 'violated', 2],
])('a program that %s has the result of a repeated run', async (_name, source, verdict, expectedStarts) => {
  const folder = project({ 'server.js': `setInterval(() => {}, 100); ${source}` })
  let starts = 0
  const scenario = defineScenario({
    name: 'slow',
    about: 'Needs longer than its run',
    defaults: { nodes: 1, clients: 0, durationMs: 1_000 },
    server: () => {
      starts++
      return nodeProgram(join(folder, 'server.js'))
    },
    properties: [eventually('ready', (view) => (view.node('n1')!.output!.length > 0 ? undefined : 'not yet'))],
  })
  const plan = { ...planRun(scenario, 1, scenario.defaults), faults: [] }
  starts = 0
  const continued = await outsidePromises(() => executeRun(scenario, plan))
  expect([continued.verdict, starts]).toEqual([verdict, expectedStarts])
  // A run that keeps its final states is repeated instead.
  const repeated = await outsidePromises(() => executeRun(scenario, plan, { nodesAtEnd: true }))
  expect(continued).toEqual({ ...repeated, nodesAtEnd: undefined })
})
