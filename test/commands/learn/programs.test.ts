import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { Keeper } from '../../../commands/learn/keeper.ts'
import { Viewer } from '../../../commands/learn/viewer.ts'
import { differenceOf } from '../../../explore/causes/difference.ts'
import { defineScenario, executeRun, nodeClient, nodeProgram, outsidePromises, planRun } from '../../../index.ts'
import { differenceReport } from '../../../reports/difference.ts'
import { PLAIN } from '../../../reports/text/style.ts'
import { project } from '../../nodejs/support/programs.ts'

/** The key appears in an operation, a header, a log line, a response and an uncaught error. */
function charges(apiKey: string) {
  const folder = project({
    'api.ts': `import { createServer } from 'node:http'
      createServer(({ headers: { 'x-api-key': key } }, response) => {
        console.log('saw', key)
        response.end(key)
        setTimeout(() => { throw new Error('revoked ' + key) }, 100)
      }).listen(80)`,
  })
  const scenario = defineScenario({
    name: 'charges',
    about: 'One request with an API key',
    protocol: {},
    defaults: { nodes: 1, clients: 1, operations: 1, durationMs: 1000 },
    server: () => nodeProgram(join(folder, 'api.ts')),
    client: nodeClient(async () => {
      const response = await fetch('http://n1/charges', { method: 'POST', headers: { 'X-API-Key': apiKey } })
      return await response.text()
    }),
    operation: () => ({ apiKey }),
    properties: [],
    faults: { kinds: [] },
  })
  return { scenario, plan: planRun(scenario, 1, scenario.defaults) }
}

test('the viewer shows and finds the requests of programs, with credentials masked', async () => {
  const { scenario, plan } = charges('LEAK-key')
  const [found, ...screens] = await outsidePromises(() => {
    const viewer = new Viewer('charges', { scenario } as Keeper, plan)
    const after = (...keys: string[]): string => {
      for (const key of keys) viewer.press(key)
      return viewer.draw({ columns: 200, rows: 40 }, PLAIN).join('\n')
    }
    const steps = Array.from({ length: viewer.session.playback.length }, () => after('n') + after('w'))
    return [after('g', '/', ...'POST', 'enter'), ...steps]
  })
  const text = screens.join('\n')
  expect(found).toMatch(/#\d+ +n1 POST \/charges/)
  expect(text).toContain('c1 -> n1 POST /charges')
  expect(text).toContain('200 OK [secret-1]')
  expect(text).toMatch(/VIOLATED .*revoked \[secret-1\]/)
  expect(text.match(/.*LEAK.*/g)).toBeNull()
})

test('the viewer masks credentials in the operations that it offers', async () => {
  const { scenario, plan } = charges('LEAK-key')
  const screens = await outsidePromises(() => {
    const viewer = new Viewer('charges', { scenario } as Keeper, plan)
    return ['o', 'enter'].map((key) => {
      viewer.press(key)
      return viewer.draw({ columns: 200, rows: 40 }, PLAIN).join('\n')
    })
  })
  expect(screens).toEqual([expect.stringContaining('Which operation'), expect.stringContaining('apiKey: type it')])
  expect(screens.join('\n').match(/.*LEAK.*/g)).toBeNull()
})

test('a diff masks the credentials of both runs', async () => {
  const runs = ['LEAK-one', 'LEAK-other'].map(charges)
  const [a, b] = await outsidePromises(() =>
    runs.map(({ scenario, plan }) => ({
      plan,
      result: executeRun(scenario, plan, { trace: true, verify: true, nodesAtEnd: true }),
    })),
  )
  const text = differenceReport(differenceOf(a!, b!), { a: a!.result.trace, b: b!.result.trace }, PLAIN)
  expect(text).toMatch(/OPS[^]*\[secret-\d\]/)
  expect(text).not.toContain('LEAK')
})
