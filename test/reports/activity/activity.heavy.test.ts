import { inflateRawSync } from 'node:zlib'
import { join } from 'node:path'
import { readFileSync } from 'node:fs'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { activityOf } from '../../../reports/activity/readable.ts'
import { Secrets } from '../../../reports/activity/secrets.ts'
import { stepText } from '../../../reports/activity/step.ts'
import { activityLines } from '../../../reports/activity/terminal.ts'
import { PLAIN } from '../../../reports/text/style.ts'
import { fullTrace } from '../../../reports/trace/full-trace.ts'
import { simulation } from '../../../runner/testing/index.ts'
import type { World } from '../../../sim/world.ts'
import { runInline } from '../../nodejs/support/inline-client.ts'
import { output, project, run, runIn } from '../../nodejs/support/programs.ts'

const VIOLATION = { property: 'p', shape: 'in the end', summary: '', because: [], operations: [], atMs: 5000 }

const SERVER = `import { createServer } from 'node:http'
  import { gzipSync } from 'node:zlib'
  createServer((request, response) => {
    if (request.url === '/zip') response.setHeader('Content-Encoding', 'gzip').end(gzipSync('unzipped'))
    else if (request.url === '/stream') response.write('data: 1')
    else response.end('done')
  }).listen(80)`

const refusedCall = () => fetch('http://n1:81').catch(() => 'refused')

function texts(world: World): readonly string[] {
  return activityOf(world.trace)!
    .steps.filter(({ kind }) => kind !== 'process' && kind !== 'log')
    .map((step) => stepText(step) + (step.source === undefined ? '' : ` @${step.source.file}:${step.source.line}`))
}

describe('the program steps in a report', () => {
  test('show HTTP with bodies and source lines, also through a library', async () => {
    const folder = project({
      'n1.ts': SERVER,
      'node_modules/later/index.js': `exports.get = (url) =>
        new Promise((resolve) => setTimeout(() => process.nextTick(() => Promise.resolve(url).then(fetch).then(resolve))))`,
      'node_modules/later/package.json': '{}',
      'n2.ts': `import { get } from 'later'
        await (await fetch('http://n1/a', { method: 'PUT', body: 'é' })).text()
        await (await get('http://n1/zip')).text()
        await fetch('http://n1:81').catch(() => {})
        await fetch('http://n1/stream')`,
    })
    expect(texts(await runIn(folder, ['n1', 'n2']))).toEqual([
      'PUT /a é @n2.ts:2',
      '200 OK done @n1.ts:6',
      'GET /zip @n2.ts:3',
      '200 OK unzipped @n1.ts:4',
      'connect to n1:81 (fails: ECONNREFUSED) @n2.ts:4',
      'GET /stream @n2.ts:5',
      '200 OK data: 1 @n1.ts:5',
    ])
  })

  test('show unknown protocols as text or hex, with control characters escaped', async () => {
    const world = await run({
      n1: `import net from 'node:net'; net.createServer((socket) => socket.resume().write(Buffer.alloc(9))).listen(80)`,
      n2: `import net from 'node:net'; net.connect(80, 'n1').resume().write('hello \\x1b[2J' + 'x'.repeat(500))`,
    })
    const lines = activityLines(activityOf(world.trace)!.steps, VIOLATION, PLAIN)
    expect(lines.join('\n')).toMatch(/n2 -> n1 +TCP hello \\x1b\[2Jx[^]*n1 -> n2 +TCP (?:00 ){9}\|\.{9}\|/)
    expect(lines.filter((line) => !/^[ -~]{1,100}$/.test(line))).toEqual([])
    expect([...fullTrace(world.trace!, PLAIN)].join()).toContain('TCP hello')
  })

  test('report a write as discarded exactly if the power loss destroyed it', async () => {
    const folder = project({
      'n1.ts': `import { open } from 'node:fs/promises'
        const log = await open('log', 'a+')
        const old = await log.readFile('utf8')
        if (old === '') {
          await log.write('safe')
          await log.sync()
          await log.write('risky')
        } else console.log(old)
        setInterval(() => {}, 1000)`,
    })
    const outcomes = new Set<boolean>()
    for (let seed = 1; seed <= 12; seed++) {
      const world = await runIn(folder, ['n1'], {
        seed,
        faults: [{ id: 1, kind: 'power-loss', node: 'n1', atMs: 500, restartAfterMs: 1 }],
      })
      const kept = output(world)[0]!.slice(4).replaceAll('\0', '')
      const loss = `append log risky (${kept === '' ? '' : 'partly '}discarded: not synced before the power loss) @n1.ts:7`
      const written = [
        'create log @n1.ts:2',
        'append log safe @n1.ts:5',
        'fsync log @n1.ts:6',
        'append log risky @n1.ts:7',
      ]
      expect(texts(world)).toEqual(kept === 'risky' ? written : [...written, loss])
      outcomes.add(kept === 'risky')
    }
    expect(outcomes.size).toBe(2)
  })

  test('collapse repeated polls, but keep both attempts of an early retried request', async () => {
    const world = await run({
      n1: SERVER,
      n2: `const call = async (path, options) => (await fetch('http://n1' + path, options)).text()
        setInterval(() => call('/health'), 100)
        await call('/first')
        await call('/pay', { method: 'POST', signal: AbortSignal.timeout(1) }).catch(() => {})
        for (let item = 0; item < 60; item++) await (item === 30 ? call('/pay', { method: 'POST' }) : call('/' + item))`,
    })
    const report = activityLines(activityOf(world.trace)!.steps, VIOLATION, PLAIN).join('\n')
    expect(report.match(/n2 -> n1 +POST \/pay/g)).toHaveLength(2)
    expect(report).toContain('response lost: n2 closed the connection first')
    expect(report).toContain('GET /59')
    expect(report.split('GET /health').length).toBeLessThanOrEqual(2)
  })

  test.each([
    ['{"level":30,"id":9007199254740993,"msg":"paid"}', 'paid {"level":30,"id":9007199254740993,"msg":"paid"}'],
    ['{"message":"paid"}', 'paid {"message":"paid"}'],
    ['{"token":"abcdefgh","msg":"saw abcdefgh"}', 'saw [secret-1] {"token":"[secret-1]","msg":"saw [secret-1]"}'],
    ['{"msg":{"message":"nested"}}', '{"msg":{"message":"nested"}}'],
    ['{"msg":"cut', '{"msg":"cut'],
  ])('show the log line %s as %s', async (line, preview) => {
    const { trace } = await run({ n1: `${SERVER}; console.log('${line}')`, n2: `await fetch('http://n1')` })
    expect(activityOf(trace)!.steps.find(({ kind }) => kind === 'log')!.preview).toBe(preview)
  })

  test('give requests priority over log lines when rows are limited', async () => {
    const world = await run({
      n1: SERVER,
      n2: `for (let item = 0; item < 10; item++) {
          await (await fetch('http://n1/' + item)).text()
          for (let part = 0; part < 9; part++)
            console.log(JSON.stringify({ level: 30, time: Date.now(), pid: 1, hostname: 'x'.repeat(500), msg: 'got ' + item + part }))
        }`,
    })
    const report = activityLines(activityOf(world.trace)!.steps, VIOLATION, PLAIN).join('\n')
    expect(report.match(/GET \/\d|200 OK/g)).toHaveLength(20)
    expect(report).toContain('log: got 98')
  })

  test('of an inline client have source lines, although the client may not read files', async () => {
    const [traced, plain] = [await runInline(refusedCall, true), await runInline(refusedCall)]
    expect([traced.traceHash, traced.violations]).toEqual([plain.traceHash, []])
    const { code, line, firstLine } = activityOf(traced.trace)!.steps.find(
      ({ source }) => source !== undefined,
    )!.source!
    expect(code[line - firstLine]).toContain("fetch('http://n1:81')")
  })

  test('are captured without changing the run, even if it overflows the stack', async () => {
    const folder = project({
      'n1.ts': SERVER,
      'n2.ts': `import { inspect } from 'node:util'
        await fetch('http://n1', { method: 'POST', body: inspect(Promise.resolve(1)) + new Error().stack })
        const recurse = () => [Promise.resolve(), recurse()]
        try { recurse() } catch (error) { await fetch('http://n1/' + error.name) }`,
    })
    const traced = await runIn(folder, ['n1', 'n2'], { verify: true })
    const plain = await runIn(folder, ['n1', 'n2'], { verify: true, trace: false })
    expect(texts(traced).join()).toContain('GET /RangeError')
    expect([traced.hash.hex, traced.hash.contents]).toEqual([plain.hash.hex, plain.hash.contents])
  })
})

describe('credentials', () => {
  test.each([
    ['/a?API_KEY=abc&page=2', '/a?API_KEY=[secret-1]&page=2'],
    [
      '{"password":"a\\"b","refreshToken":"c","token":7}',
      '{"password":"[secret-1]","refreshToken":"[secret-2]","token":7}',
    ],
    ['postgres://me:hunter2@db, or hunter2', 'postgres://me:[secret-1]@db, or [secret-1]'],
    ["ALTER ROLE me PASSWORD 'secret'", "ALTER ROLE me PASSWORD '[secret-1]'"],
    ['/write?fencingToken=33&password=33', '/write?fencingToken=33&password=[secret-1]'],
    ['Bearer abcdefghijklmnop, or abcdefghijklm…', 'Bearer [secret-1], or [secret-1]…'],
    ['WHERE token=$1 AND author="me"', 'WHERE token=$1 AND author="me"'],
  ])('%s is redacted to %s', (text, masked) => {
    const secrets = new Secrets()
    expect([secrets.redact(text), secrets.redact(masked)]).toEqual([masked, masked])
  })

  test("appear neither in the test's error message nor in the HTML report", async () => {
    const folder = project({
      'api.ts': `import { createServer } from 'node:http'
        import { writeFileSync } from 'node:fs'
        createServer(({ headers }, response) => {
          console.log('saw', headers['x-api-key'], atob(headers.authorization.slice(6)))
          writeFileSync('seen', headers.cookie)
          response.setHeader('Set-Cookie', 'sid=LEAK-new; HttpOnly').end(headers['x-api-key'])
        }).listen(80)`,
    })
    vi.stubEnv('PETREL_REPORT_DIR', folder)
    onTestFinished(() => void vi.unstubAllEnvs())
    const basic = btoa('me:LEAK-basic')
    const error = await simulation({ services: { api: { run: join(folder, 'api.ts') } }, runs: 1 }, async () => {
      const headers = {
        Authorization: `Basic ${basic}`,
        'X-API-Key': 'LEAK-key',
        Cookie: 'a=1; b=LEAK-old',
        'Idempotency-Key': 'order-1',
      }
      const response = await fetch('http://api/?access_token=LEAK-query', {
        method: 'POST',
        headers,
        body: '{"password":"LEAK-body"}',
      })
      expect(await response.text()).toBe('')
    }).then(
      () => new Error('passed'),
      (thrown: Error) => thrown,
    )
    const html = readFileSync(/report +(\S+\.html)/.exec(error.message)![1]!, 'utf8')
    const [, packed] = /id="data">([^<]+)/.exec(html)!
    const data = inflateRawSync(Buffer.from(packed!, 'base64')).toString()
    expect(data).toContain('idempotency-key: order-1')
    expect(data).toMatch(/authorization: Basic \[secret-\d\]/)
    expect(error.message).toMatch(/Actual: +.?\[secret-\d\]/)
    expect([error.stack, html, data].join().match(new RegExp(`.{0,40}(?:LEAK-|${basic})`, 'g'))).toBeNull()
  })
})
