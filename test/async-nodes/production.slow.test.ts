import { expect, test } from 'vitest'
import { readToken } from '../../runner/tokens/token.ts'
import * as petrel from '../../index.ts'
import { sized } from '../support/extended.ts'
import { define, sleep, sweep } from './support.ts'
import { createClients } from '../../bench/async/project/clients.mjs'

const clients = createClients(petrel)

const FINDINGS = [
  ['repeats a batch that it sends every 30 s', 'exactly once', /took effect 2 times/],
  ['takes a 502 for success', 'exactly once', /is lost/],
  ['caches a rejected promise', 'actions succeed again', /add on app never succeeds again/],
  ['reuses an aborted controller', 'actions succeed again', /never succeeds again: .*abort/i],
  ['does not reconnect after a clean close', 'replicas converge', /reader has/],
  ['never looks for the answer to a ping', 'dead connections are noticed', /dead connection to feed/],
  ['gains a heartbeat with each reconnect', 'timers settle', /set at clients\.mjs:\d+.*, and 1 without faults/],
  ['catches up and is then deaf', 'replicas converge', /reader has/],
  ['applies a row before its checkpoint', 'replicas converge', /reader has/],
  ['completes a job under a lease of 30 s that has expired', 'exactly once', /took effect 2 times/],
  ["orders edits by the browser's clock", 'edits are ordered', /returned false/],
  ['forgets a socket that is connecting when it goes offline', 'the tab is connected', /returned false/],
]

test.each(FINDINGS)(
  'a default sweep finds a client that %s, and its token replays',
  async (flaw, property, summary) => {
    const scenario = clients[flaw](false)
    const [failure] = (await sweep(scenario, 100)).failures
    expect(failure.violation).toMatchObject({ property, summary: expect.stringMatching(summary) })

    const { plan } = readToken(scenario, failure.token)
    const replayed = await petrel.outsidePromises(() => petrel.executeRun(scenario, plan))
    expect(replayed.traceHash).toBe(failure.shrunk.result.traceHash)
  },
)

test.each(FINDINGS)('the fix passes for a client that %s', async (flaw) => {
  expect(await sweep(clients[flaw](true), sized(25, 1000))).toMatchObject({ verdict: 'ok', unknown: 0 })
})

test.each([
  [false, 'violated'],
  [true, 'ok'],
])('a request can arrive after its timeout and its retry. The server checks revisions: %s', async (checks, verdict) => {
  const api = petrel.role({
    start(node) {
      const saved = { text: '', revision: 0 }
      node.serve(async (request) => {
        const next = await request.json()
        if (!checks || next.revision > saved.revision) Object.assign(saved, next)
        return new Response('saved')
      })
      return saved
    },
    read: ({ text }) => text,
  })
  async function edit(draft, draw) {
    const body = JSON.stringify(Object.assign(draft, { text: draw.unique(), revision: draft.revision + 1 }))
    const put = () => fetch('http://api/draft', { method: 'PUT', body, signal: AbortSignal.timeout(3000) })
    while (!(await put().catch(() => undefined))?.ok) await sleep(100)
  }
  const editor = petrel.role({ start: () => ({ text: '', revision: 0 }), actions: { edit }, read: ({ text }) => text })
  const scenario = define({ api, editor }, { newcomer: false, faults: { kinds: ['delay'] } })
  expect(await sweep(scenario, 100)).toMatchObject({ verdict })
})
