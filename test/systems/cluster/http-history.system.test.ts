import { readFileSync, writeFileSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import type { Operation } from '../../../checks/history.ts'
import { check } from '../../../checks/linearizability/linearizable.ts'
import { foundDictionary, type FoundDictionaryInput } from '../../../checks/models/found-dictionary.ts'
import { EXTENDED, sized } from '../../support/extended.ts'
import { processesIn, running, setUpFolder } from './support/running.ts'
import { layoutOf } from '../../../systems/cluster/layout.ts'

const SERVERS = 3
/** A leader with a backlog drops repeated requests, so only with few clients do they reach the log. */
const FEW_CLIENTS = 4
const KEYS = 2
const OPERATIONS_PER_PHASE = 200
/** While followers stall, requests time out and are sent again, but the leader does not yet step down. */
const STALL_MS = 800
/** A write that is applied twice shows only if another write comes between. About one stall in three causes that. */
const STALLS_PER_KILL = sized(1, 6)
const TIMEOUTS = { SERVER_TIMEOUT: '100ms', ELECTION_INTERVAL: ['1s', '2s'] }
const PATIENT = { timeout: 120_000 }

type Request = Operation<FoundDictionaryInput>

async function send(url: string, input: FoundDictionaryInput): Promise<Pick<Request, 'outcome' | 'output'>> {
  const options = input.action === 'set' ? { method: 'PUT', body: JSON.stringify({ value: input.value }) } : {}
  const response = await fetch(`${url}api/value?key=${input.key}`, options)
  const { value, previous } = (await response.json()) as { value?: string | null; previous?: string | null }
  if (response.status === 503) return { outcome: 'fail' }
  if (response.status === 504) return { outcome: 'info' }
  const output = input.action === 'set' ? previous : value
  expect(output).toBeDefined()
  return { outcome: 'ok', output }
}

/** Every write has a value of its own and returns the previous one, so a write that is applied twice shows. */
async function recordUnderKills(clientCount: number, kills: number, ...upFlags: string[]): Promise<readonly Request[]> {
  const folder = await setUpFolder(SERVERS)
  const { parametersFile } = layoutOf(folder)
  writeFileSync(parametersFile, JSON.stringify({ ...JSON.parse(readFileSync(parametersFile, 'utf8')), ...TIMEOUTS }))
  const up = running(['up', 'raft-kv', '--directory', folder, ...upFlags])
  const api = running(['client', 'raft-kv', '--directory', folder, '--http', '0'])
  // A killed client would leave its folder behind.
  onTestFinished(async () => {
    api.signal('SIGTERM')
    await api.closed
  })
  const [url] = await api.says(/http:\S+/)
  const history: Request[] = []
  const over = new AbortController()
  let nextId = 0
  const clients = Array.from({ length: clientCount }, async () => {
    while (!over.signal.aborted) {
      const id = nextId++
      const key = `k${id % KEYS}`
      const input: FoundDictionaryInput =
        id % 3 === 0 ? { action: 'get', key } : { action: 'set', key, value: `v${id}` }
      const invokedAtMs = performance.now()
      const result = await send(url, input)
      history.push({ id, process: `p${id}`, input, invokedAtMs, returnedAtMs: performance.now(), ...result })
    }
  })
  const countAnswers = (): number => history.filter(({ outcome }) => outcome === 'ok').length
  const progress = async (): Promise<void> => {
    await expect.poll(countAnswers, PATIENT).toBeGreaterThan(countAnswers() + OPERATIONS_PER_PHASE)
  }
  const findLeader = (): string => [...up.text().matchAll(/^(n\d) +leads/gm)].at(-1)![1]!
  const stallFollowers = async (): Promise<void> => {
    const leader = findLeader()
    const followers = [...processesIn(up.text())].filter(([server]) => server !== leader)
    for (const [, pid] of followers) process.kill(pid, 'SIGSTOP')
    await setTimeout(STALL_MS)
    for (const [, pid] of followers) process.kill(pid, 'SIGCONT')
  }
  await progress()
  for (let kill = 0; kill < kills; kill++) {
    await expect.poll(() => up.text().match(/is up at/g)?.length, PATIENT).toBe(SERVERS + kill)
    for (let stall = 0; stall < STALLS_PER_KILL; stall++) {
      await stallFollowers()
      await progress()
    }
    process.kill(processesIn(up.text()).get(findLeader())!, 'SIGKILL')
    await progress()
  }
  over.abort()
  await Promise.all(clients)
  return history.sort((one, other) => one.id - other.id)
}

test.each([FEW_CLIENTS, 32])("Raft's HTTP API is linearizable and exactly-once for %i clients", async (clients) => {
  expect(check(await recordUnderKills(clients, sized(1, 4)), foundDictionary)).toMatchObject({ verdict: 'ok' })
})

test.runIf(EXTENDED)('the same check fails if servers apply a repeated write again', async () => {
  const history = await recordUnderKills(FEW_CLIENTS, 4, '--bug', 'R19')
  expect(check(history, foundDictionary)).toMatchObject({ verdict: 'violated' })
})
