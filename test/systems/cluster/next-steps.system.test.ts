import { readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { petrelInProcess } from '../../cli/support/in-process.ts'
import { fetchOnce } from '../../support/fetch-once.ts'
import { reservePorts } from '../../support/ports.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { running } from './support/running.ts'

/** Starts a system in a directory and on a port that are not the defaults, and returns the commands that it suggests. */
async function up(words: string, ready: RegExp) {
  const folder = temporaryFolder()
  const [port] = await reservePorts(1)
  const cluster = running(`up ${words} --directory other --base-port ${port}`.split(' '), folder)
  await cluster.says(ready)
  const steps = [...cluster.text().matchAll(/^ {2}petrel ([^#\n]+)/gm)].map(([, step]) => step!.trim())
  const run = (line: string) => petrelInProcess(folder, line.split(' '))
  return { folder, cluster, port, steps, run }
}

test.each([
  ['raft-kv', /leads in term/, 'ok'],
  ['dht-kv --tls', /is a member/, 'ok'],
  ['distrisearch', /login link/, '/#login='],
])('the first step after up %s works', async (words, ready, output) => {
  const { steps, run } = await up(`${words} --nodes 1`, ready)
  expect(await run(steps[0]!)).toMatchObject({ status: 0, stdout: expect.stringContaining(output) })
})

test('a ring names its page, leads a browser there, and has a client for keys', async () => {
  const { cluster, port, steps, run } = await up('dht-kv --nodes 1', /is a member/)
  const client = (request: string) => run(`client dht-kv ${request} --directory other`)
  const page = await fetchOnce(`http://127.0.0.1:${port}/`)
  expect([page.status, page.url]).toEqual([200, `http://127.0.0.1:${port}/ui`])
  expect(cluster.text()).toContain(page.url)
  await run(steps[0]!)
  expect(await client('get bird')).toMatchObject({ status: 0, stdout: 'petrel\n' })
  expect(await client('delete bird')).toMatchObject({ status: 0 })
  expect(await client('get bird')).toMatchObject({ status: 1, stdout: '' })
  cluster.signal('SIGTERM')
  await cluster.closed
  expect(await client('set bird gull')).toMatchObject({ status: 69 })
})

test('the steps of a pipeline work, and both ways to compute count the rows that a join lacks', async () => {
  const { folder, steps, run } = await up('coffee-shop --workers 1 --monitors 0', /gateway +is up/)
  const [, compute] = /Next: petrel (.*)/.exec((await run(steps[0]!)).stdout)!
  const input = join(folder, 'coffee-shop-input')
  rmSync(
    join(
      input,
      readdirSync(input).find((name) => name.startsWith('users'))!,
    ),
    { recursive: true },
  )
  writeFileSync(join(input, 'users.csv'), 'user_id,birthdate\n99999999,2000-01-01\n')
  for (const command of [compute!, steps[1]!]) {
    const { status, stderr } = await run(command)
    expect(status).toBe(0)
    expect(stderr).toMatch(/Rows of query_4.csv with no birthdate: (\d+) of \1\./)
    expect(stderr).not.toContain('no item_name')
  }
})
