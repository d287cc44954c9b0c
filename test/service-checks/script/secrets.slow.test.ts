import assert from 'node:assert/strict'
import { join } from 'node:path'
import { inflateRawSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { type FaultGroup, simulation } from '../../../runner/testing/index.ts'
import { petrel } from '../../cli/support/petrel.ts'
import { project } from '../../nodejs/support/programs.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { useTemporaryReports } from './support.ts'

useTemporaryReports()

/** It has no digit, so it does not look like an id either. */
const SECRET = 'leaked-credential'

/** The service puts the caller's credential into a path, a query, a header and the name of a file. */
function services() {
  const folder = project({
    'api.ts': `import { appendFile } from 'node:fs/promises'
      import { createServer } from 'node:http'
      createServer(async ({ headers: { 'x-api-key': key } }, response) => {
        const work = async () => {
          await appendFile(key + '.log', 'used')
          await fetch('http://bank/keys/' + key + '/charges?token=' + key, { method: 'POST', headers: { 'x-api-key': key } })
        }
        response.end(await work().then(() => 'done', () => 'failed'))
      }).listen(80)`,
    'bank.ts': `import { createServer } from 'node:http'
      createServer((_request, response) => response.end()).listen(80)`,
  })
  return { api: { run: join(folder, 'api.ts') }, bank: { run: join(folder, 'bank.ts') } }
}

function payloadOf(report: string): string {
  const [token] = /v\d\.keys\.\w+\.[\w-]+/.exec(report)!
  return String(inflateRawSync(Buffer.from(token.split('.').at(-1)!, 'base64url').subarray(4)))
}

test.each<FaultGroup>(['network', 'disk'])(
  'the token of a failure under %s faults has no credential',
  async (fault) => {
    const run = simulation({ name: 'keys', services: services() }, async (sim) => {
      const request = { method: 'POST', headers: { 'x-api-key': SECRET } }
      const send = () => fetch('http://api/pay', request).then((response) => response.text(), String)
      assert.notEqual(await sim.withFaults([fault], send), 'failed')
    })
    const report = await run.then(() => 'it passed', String)
    const payload = payloadOf(report)
    expect(payload).toContain('"choice"')
    expect(payload).not.toContain(SECRET)
    expect(report).not.toContain(SECRET)
  },
)

test('the token of a failure that needs a delayed file operation has no credential', async () => {
  const folder = project({
    'api.ts': `import { writeFile } from 'node:fs/promises'
      import { createServer } from 'node:http'
      createServer(async ({ headers: { 'x-api-key': key } }, response) => {
        response.end(await Promise.race(['first', 'second'].map((name) => writeFile(key + name, '').then(() => name))))
      }).listen(80)`,
  })
  const run = simulation({ name: 'keys', services: { api: { run: join(folder, 'api.ts') } } }, async () => {
    const response = await fetch('http://api/pay', { headers: { 'x-api-key': SECRET } })
    assert.equal(await response.text(), 'first')
  })
  const payload = payloadOf(await run.then(() => 'it passed', String))
  expect(payload).toContain('[secret]first')
  expect(payload).not.toContain(SECRET)
})

/** `body` is the code of a client, in a scenario whose server repeats the key in its response. */
function runWithClient(body: string, ...options: readonly string[]): string {
  const folder = temporaryFolder({
    'package.json': '{ "type": "module" }',
    'api.ts': `import { createServer } from 'node:http'
      createServer(({ headers }, response) => response.end('refused ' + headers['x-api-key'])).listen(80)`,
    'petrel.config.ts': `import { defineScenario, inHistory, nodeClient, nodeProgram } from 'petrel'
      import { threadId } from 'node:worker_threads'
      // A sweep verifies its runs in another thread.
      let calls = 1000 * threadId
      const send = (path) => fetch('http://n1/' + path, { headers: { 'x-api-key': '${SECRET}' } }).then((one) => one.text())
      export default defineScenario({
        name: 'keys',
        about: 'One request with an API key',
        protocol: {},
        defaults: { nodes: 1, clients: 1, operations: 1, durationMs: 5000 },
        server: () => nodeProgram('./api.ts'),
        client: nodeClient(() => ${body}),
        operation: () => null,
        properties: [inHistory('accepted', ([call]) => call?.output && { summary: call.output, operations: [call.id] })],
        faults: { kinds: [] },
      })`,
  })
  const { stdout, stderr } = petrel(folder, ['run', '--runs', '1', '--jobs', '1', ...options])
  return stdout + stderr
}

test('--verify masks the credentials of the call that differed', () => {
  const output = runWithClient('send(calls++)', '--verify')
  expect(output).toMatch(/the first call that differed[^]*x-api-key/)
  expect(output).not.toContain(SECRET.slice(0, 8))
})

test('the summary of a failure that was not shrunk is masked', () => {
  const output = runWithClient("send('pay')", '--no-shrink', '--json')
  expect(output).toContain('refused [secret-1]')
  expect(output).not.toContain(SECRET)
})
