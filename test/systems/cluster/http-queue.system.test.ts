import { readFileSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import { layoutOf } from '../../../systems/cluster/layout.ts'
import { fetchOnce } from '../../support/fetch-once.ts'
import { processesIn, running, setUpFolder } from './support/running.ts'

const SESSIONS = 64
const WAITING = 256

/** Starts Raft's HTTP API, pauses its only server, and sends more writes than can run and wait. */
async function overloadedApi(TIME_TO_RETRY: string) {
  const folder = await setUpFolder(1)
  const { parametersFile } = layoutOf(folder)
  writeFileSync(parametersFile, JSON.stringify({ ...JSON.parse(readFileSync(parametersFile, 'utf8')), TIME_TO_RETRY }))
  const up = running(['up', 'raft-kv', '--directory', folder])
  const api = running(['client', 'raft-kv', '--directory', folder, '--http', '0'])
  const [url] = await api.says(/http:\S+/)
  await up.says(/leads in term/)
  const server = processesIn(up.text()).get('n1')!
  const resume = () => void process.kill(server, 'SIGCONT')
  onTestFinished(async () => {
    resume()
    api.signal('SIGTERM')
    await api.closed
  })
  process.kill(server, 'SIGSTOP')
  const body = '{"value":"x"}'
  const writes = Array.from({ length: SESSIONS + WAITING + 1 }, (_, key) => {
    const socket = connect(Number(new URL(url).port), '127.0.0.1')
    const headers = `host: 127.0.0.1\r\nconnection: close\r\ncontent-length: ${body.length}`
    socket.write(`PUT /api/value?key=${key} HTTP/1.1\r\n${headers}\r\n\r\n${body}`)
    return { socket, response: text(socket) }
  })
  return { url, writes, resume }
}

test('writes that wait when their clients hang up never take effect', async () => {
  const { url, writes, resume } = await overloadedApi('5m')
  const refusal = await Promise.race(writes.map(({ response }) => response))
  expect(refusal).toMatch(/^HTTP\S+ 503.*retry-after: 1.*too many requests/s)
  // The server sees the same as after a full close, and the test can still read the responses.
  for (const { socket } of writes) socket.end()
  let dropped = 0
  for (const { response } of writes) void response.then((answer) => (dropped += Number(answer.includes('hung up'))))
  await expect.poll(() => dropped, { timeout: 60_000 }).toBe(WAITING)
  resume()
  const responses = await Promise.all(writes.map(({ response }) => response))
  const written = responses.map((response) => response.startsWith('HTTP/1.1 200'))
  const found = await Promise.all(writes.slice(1).map((_, key) => fetchOnce(`${url}api/value?key=${key}`)))
  expect(found.map(({ ok }) => ok)).toEqual(written.slice(0, -1))
  expect(written.filter(Boolean)).toHaveLength(SESSIONS)
})

test('writes that wait for most of their time are refused without having started', async () => {
  const { writes } = await overloadedApi('3s')
  const responses = await Promise.all(writes.map(({ response }) => response))
  expect(responses.filter((response) => !/^HTTP\S+ 503.*retry-after: 1/s.test(response))).toEqual([])
  expect(responses.join()).toContain('could not start in time')
})
