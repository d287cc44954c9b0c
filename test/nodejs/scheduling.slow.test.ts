import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { planRun } from '../../explore/plan/plan-run.ts'
import { fingerprintOf } from '../../explore/run/fingerprint.ts'
import { executeRun } from '../../explore/run/run.ts'
import { readToken, writeToken } from '../../runner/tokens/token.ts'
import { thinCheckpoints } from '../../explore/run/token-content.ts'
import { defineScenario } from '../../explore/scenario/define-scenario.ts'
import type { FaultMenu, Scenario } from '../../explore/scenario/scenario.ts'
import { shrinkFailure } from '../../explore/shrinking/shrink.ts'
import { outsidePromises } from '../../nodejs/host/microtasks.ts'
import { nodeClient } from '../../nodejs/node-client.ts'
import { nodeProgram } from '../../nodejs/node-program.ts'
import { faultWords } from '../../reports/text/fault-words.ts'
import { type Fault, PROGRAM_FAULT_KINDS } from '../../sim/faults/faults.ts'
import { outcomes } from './support/outcomes.ts'
import { project } from './support/programs.ts'

/** The distinct values of an expression over 150 rounds in one process. */
const valuesOf = (round: string, setup: Parameters<typeof outcomes>[1] = {}) =>
  outcomes(
    `import { pbkdf2 } from 'node:crypto'; import { gzip } from 'node:zlib'; import { lookup } from 'node:dns'
    const first = async (count, call) => {
      const all = Array.from({ length: count }, (_, index) => new Promise((done) => call(() => done(index))))
      return (await Promise.all([Promise.race(all), ...all]))[0]
    }
    const seen = new Set(); fs.writeFileSync('a', 'x')
    for (let round = 0; round < 150; round++) seen.add(${round})
    console.log([...seen].sort().join())`,
    { seeds: 1, ...setup },
  )

function scenarioOf(
  server: string,
  faults: FaultMenu = { kinds: [] },
  client = 'export default async () => null',
): Scenario {
  const folder = project({ 'server.mjs': server, 'client.mjs': client })
  return defineScenario({
    name: 'program',
    about: 'A program',
    protocol: {},
    faults,
    properties: [],
    operation: () => null,
    defaults: { nodes: 1, clients: 1, operations: 5, durationMs: 1000 },
    server: () => nodeProgram(join(folder, 'server.mjs')),
    client: nodeClient(join(folder, 'client.mjs')),
  })
}

const plansOf = (scenario: Scenario) =>
  Array.from({ length: 60 }, (_, seed) => planRun(scenario, seed, scenario.defaults))

describe('without faults', () => {
  const twoWrites = `(await Promise.all([fsp.writeFile('a', '111'), fsp.writeFile('a', '2')]), fs.readFileSync('a', 'utf8'))`

  test.each([
    [twoWrites, '111,2,211'],
    [`(await Promise.all([fsp.writeFile('a', 'x'), fsp.readFile('a')]))[1].length`, '0,1'],
    [`await first(2, (done) => pbkdf2('a', 'b', 1, 8, 'sha1', done))`, '0,1'],
    [`await first(2, (done) => gzip('a', done))`, '0,1'],
    [`await first(2, (done) => lookup('localhost', done))`, '0,1'],
  ])('concurrent thread pool calls finish in varying order: %s gives %s', async (round, values) => {
    expect(await valuesOf(round)).toEqual([values])
  })

  test('a call queued behind a full thread pool never finishes first', async () => {
    const round = `await first(6, (done) => fs.stat('a', done))`
    expect(await valuesOf(round)).toEqual(['0,1,2,3'])
    expect(await valuesOf(round, { options: { env: { UV_THREADPOOL_SIZE: '1' } } })).toEqual(['0'])
  })

  test('fixed scheduling completes concurrent writes in call order', async () => {
    expect(await valuesOf(twoWrites, { scheduling: 'fixed' })).toEqual(['2'])
  })

  test('a write that is not awaited is lost at exit', async () => {
    const source = `process.on('exit', () => console.log(fs.statSync('a', { throwIfNoEntry: false })?.size ?? 0))
      fsp.writeFile('a', 'data'); process.exit(0)`
    expect(await outcomes(source, { seeds: 5 })).toEqual(['0'])
  })

  test('callbacks keep their async context, also after waiting for a thread', async () => {
    const source = `import { AsyncLocalStorage } from 'node:async_hooks'
      const storage = new AsyncLocalStorage()
      const write = (id) => new Promise((done) => storage.run(id, () => fs.writeFile(id, 'x', { flush: true }, () => done(storage.getStore()))))
      console.log((await Promise.all([...'abcdefg'].map(write))).join(''))`
    expect(await outcomes(source, { seeds: 3 })).toEqual(['abcdefg'])
  })

  test('a file system race shrinks to one delay that names both calls, and its token replays', async () => {
    const scenario = scenarioOf(`import fs from 'node:fs/promises'
      for (let round = 0; round < 5; round++) await fs.writeFile('other', 'x')
      fs.mkdir('d'); await fs.writeFile('d/file', 'x')`)
    await outsidePromises(() => {
      const failing = plansOf(scenario).find((plan) => executeRun(scenario, plan).verdict === 'violated')!
      const fingerprint = fingerprintOf(scenario.name, executeRun(scenario, failing).violations[0]!)
      const { plan, result } = shrinkFailure(scenario, failing, fingerprint, { maxReplays: 10 })
      expect(result.violations[0]!.summary).toMatch(/ENOENT.*server\.mjs:3/)
      expect(plan.faults.map((fault) => faultWords(fault))).toEqual([
        expect.stringMatching(
          /^n1: fs.mkdir\('d'\) is delayed by .* and races with fs.writeFile\('d\/file'\) \[open\]$/,
        ),
      ])
      const { traceHash, seed } = result
      const content = {
        scenario: scenario.name,
        seed,
        plan,
        code: '0000000',
        traceHash,
        checkpoints: thinCheckpoints([]),
      }
      const token = writeToken(scenario, content)
      expect(executeRun(scenario, readToken(scenario, token).plan).traceHash).toBe(traceHash)
    })
  })

  test('a request on an idle connection can race with the keep-alive timeout of the server and fail', async () => {
    const server = `import http from 'node:http'; http.createServer((_, response) => response.end()).listen(80)`
    const client = `import http from 'node:http'; const agent = new http.Agent({ keepAlive: true })
      export default () => new Promise((done, fail) => http.get('http://n1', { agent }, (r) => r.resume().on('end', done)).on('error', fail))`
    const scenario = scenarioOf(server, { kinds: [] }, client)
    const withGap = plansOf(scenario).filter(({ endMs }) => endMs > 1000)
    const history = await outsidePromises(() => withGap.flatMap((plan) => executeRun(scenario, plan).history))
    expect(history.map(({ reason }) => reason)).toContainEqual(expect.stringMatching(/hang up|ECONNRESET/))
    expect(plansOf(scenarioOf(server, { bounds: { idleMs: 0 } })).every(({ endMs }) => endMs === 1000)).toBe(true)
  })
})

describe('faults of programs', () => {
  test('a kill can come between the truncation and the write of writeFile', async () => {
    const source = `if (fs.existsSync('a')) console.log(fs.statSync('a').size); else for (;;) await fsp.writeFile('a', 'x')`
    const faults: Fault[] = [{ id: 1, kind: 'kill', node: 'n1', atMs: 21, restartAfterMs: 1 }]
    expect(await outcomes(source, { faults, untilMs: 30 })).toEqual(['0', '1'])
  })

  test.each([
    ['', '0 | 110'],
    [`process.on('SIGTERM', () => setTimeout(process.exit, 50, 0))`, '0 | 160'],
    [`process.on('SIGTERM', (name) => console.log(name))`, '0 | SIGTERM | 610'],
    [`process.on('SIGTERM', () => { throw new Error('in shutdown') })`, '0 | Error: in shutdown'],
  ])(
    'a deploy sends SIGTERM and waits for exit or the grace period (handler "%s", output %s)',
    async (handler, expected) => {
      const faults: Fault[] = [{ id: 1, kind: 'deploy', node: 'n1', atMs: 100, graceMs: 500, restartAfterMs: 10 }]
      const source = `console.log(Date.now() % 10000); setInterval(() => {}, 1000); ${handler}`
      expect(await outcomes(source, { faults, seeds: 1 })).toEqual([expected])
    },
  )

  test.each<Fault>([
    { id: 1, kind: 'dns-failure', node: 'n1', atMs: 0, forMs: 6000 },
    { id: 1, kind: 'partition', groups: [['n1'], ['n2']], atMs: 0, forMs: 6000 },
  ])('names do not resolve during a $kind', async (fault) => {
    const source = `if (process.env.HOSTNAME === 'n1') for (const waitMs of [10, 7000]) {
      await sleep(waitMs); await fetch('http://n2').catch(({ cause }) => console.log(cause.code)) }`
    expect(await outcomes(source, { on: ['n1', 'n2'], faults: [fault], seeds: 1, untilMs: 20_000 })).toEqual([
      'EAI_AGAIN | ECONNREFUSED',
    ])
  })

  test('a dropped idle connection is noticed only by writing to it', async () => {
    const source = `import net from 'node:net'
      if (process.env.HOSTNAME === 'n2') net.createServer((socket) => socket.on('data', () => console.log('arrived'))).listen(80)
      else {
        const socket = net.connect(80, 'n2').on('error', ({ code }) => console.log(code))
        await sleep(1000); console.log(socket.readyState); socket.write('x')
      }`
    const faults: Fault[] = [{ id: 1, kind: 'idle-drop', atMs: 500, forMs: 1000, idleMs: 100 }]
    expect(await outcomes(source, { on: ['n1', 'n2'], faults, seeds: 1 })).toEqual(['open | ECONNRESET'])
  })

  test.each<[FaultMenu, readonly string[]]>([
    [{}, PROGRAM_FAULT_KINDS],
    [{ without: ['kill', 'dns-failure'] }, ['idle-drop']],
    [{ kinds: ['deploy'] }, ['deploy']],
    [{ kinds: ['kill'] }, []],
  ])('the fault options %j enable the kinds %j', (faults, kinds) => {
    const drawn = new Set(plansOf(scenarioOf('', faults)).flatMap((plan) => plan.faults.map(({ kind }) => kind)))
    expect(PROGRAM_FAULT_KINDS.filter((kind) => drawn.has(kind))).toEqual(kinds)
  })
})
