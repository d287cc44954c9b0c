import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { role } from '../../index.ts'
import { temporaryFolder } from '../support/temp-folder.ts'
import { define, runWith, sleep, sweep } from './support.ts'
import { api, call } from './systems/http.mjs'

const idle = () => {}
const work = () => call('http://api')
const service = (code) => ({ run: join(temporaryFolder({ 'package.json': '{}', 'main.cjs': code }), 'main.cjs') })

describe('a start that fails without faults', () => {
  test('is reported at its first failure, although a fault explains that one', async () => {
    const start = () => work().finally(() => Promise.reject(new Error('no dashboard')))
    const faults = [{ kind: 'stream-reset', atMs: 0, aim: { type: 'request', role: 'app' } }]
    const { violations, virtualMs } = await runWith(define({ api, app: role({ start, actions: { work } }) }), {
      faults,
    })
    expect(violations).toMatchObject([{ summary: 'app: start failed: no dashboard' }])
    expect(virtualMs).toBeLessThan(1000)
  })

  test.each([
    [70_000, []],
    [Infinity, [expect.stringMatching(/app: start failed: .*ECONNREFUSED/)]],
  ])('is restarted only if its server comes up, after %d ms', async (readyMs, summaries) => {
    const late = role({ start: (node) => void (readyMs < Infinity && sleep(readyMs).then(() => api.start(node))) })
    const { violations, virtualMs } = await runWith(
      define({ api: late, app: role({ start: work, actions: { work } }) }),
    )
    expect(violations.map(({ summary }) => summary)).toEqual(summaries)
    expect(virtualMs < 1000).toBe(readyMs === Infinity)
  })

  test('can be that of a service, whose output is shown', async () => {
    const services = { api: service("console.error('DATABASE_URL is missing'); process.exit(1)") }
    const { violations } = await runWith(define({ app: role({ start: idle, actions: { work } }) }, { services }))
    expect(violations).toMatchObject([{ summary: 'api: start failed: exit code 1' }])
    expect(violations[0].because.join()).toContain('DATABASE_URL is missing')
  })
})

describe('a client that has a server', () => {
  const silent = (options = {}) => role({ start: idle, actions: { idle }, ...options })
  const talking = (options = {}) => role({ start: idle, actions: { work }, ...options })
  const inBrowser = { browser: 'default' }

  test.each([
    ['a node', { api, app: silent() }],
    ['a tab', { api, app: silent(inBrowser) }],
    ['a tab beside another client', { api, app: silent(inBrowser), worker: talking() }],
  ])('is unknown if it sends nothing: %s', async (_name, roles) => {
    const reason = expect.stringContaining('app sent nothing to api')
    expect(await sweep(define(roles), 2)).toMatchObject({ verdict: 'unknown', reason })
  })

  test.each([
    ['it sends something', { api, app: talking() }],
    ['another tab of its browser does', { api, app: talking(inBrowser), popup: silent(inBrowser) }],
    ['it is no tab, and the server has another client', { api, app: talking(), local: silent() }],
    ['there is no server', { app: silent(inBrowser) }],
  ])('passes if %s', async (_name, roles) => {
    expect(await sweep(define(roles), 2)).toMatchObject({ verdict: 'ok' })
  })

  test('is told of the port on which nothing listens', async () => {
    const services = { api: service("require('node:http').createServer((_, response) => response.end()).listen(3000)") }
    const app = role({ start: idle, actions: { work: () => work().catch(idle) } })
    expect((await sweep(define({ app }, { services }), 2)).reason).toContain('Nothing listens on port 80 of api')
  })
})
