import { join } from 'node:path'
import { expect, test } from 'vitest'
import { defineScenario, nodeClient, nodeProgram } from '../../index.ts'
import { simulate } from '../../runner/vitest/simulate.ts'
import { output, project, run } from './support/programs.ts'

function scenarioOf(source: string) {
  const folder = project({ 'server.ts': source })
  return defineScenario({
    name: 'programs',
    about: 'A program on two nodes',
    protocol: {},
    defaults: { nodes: 2, clients: 1, operations: 1, durationMs: 100 },
    server: () => nodeProgram(join(folder, 'server.ts')),
    client: nodeClient(async () => null),
    operation: () => null,
    properties: [],
    faults: { kinds: [] },
  })
}

test.each([
  [
    'state left on a built-in class',
    `import { EventEmitter } from 'node:events'\n\nEventEmitter.known = (EventEmitter.known ?? 0) + 1\nconsole.log('known', EventEmitter.known)`,
    /note\("known \d+"\), then note\("known \d+"\)/,
  ],
  [
    'the real time',
    `const real = Buffer.constructor('return process.hrtime.bigint()')\n\nconst wait = 1 + Number(real() % 50n)\nsetTimeout(() => {}, wait)`,
    /setTimer\(.*, \d+\), then setTimer\(/,
  ],
])('a run that depends on %s reports the node and line of the first differing call', async (_what, source, call) => {
  const error = await simulate(scenarioOf(source), { runs: 1 }, '').catch((thrown) => thrown)
  expect(error.message).toMatch(/ran twice and differed first at event/)
  expect(error.message).toMatch(/the first call that differed is that of n\d at .*server\.ts:4:\d+: /)
  expect(error.message).toMatch(call)
})

test('Event and File timestamps use virtual time', async () => {
  const source = `
    setTimeout(() => console.log(new Event('x').timeStamp, new File([], 'a').lastModified === Date.now()), 10)
    console.log(new File(['ab'], 'a', { lastModified: 5 }).lastModified, new File([], 'a') instanceof File)`
  expect(output(await run({ n1: source }))).toEqual(['5 true', '10 true'])
})

test('the failure of a program that throws an Event shows virtual time', async () => {
  const source = `setTimeout(() => { throw { event: new Event('close') } }, 10)`
  const { findings } = await run({ n1: source })
  expect(findings[0]!.summary).toContain('was thrown')
  expect(findings[0]!.summary).toMatch(/timeStamp: 10\b(?!\.)/)
})
