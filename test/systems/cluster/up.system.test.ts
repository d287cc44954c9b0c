import { existsSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { petrel } from '../../cli/support/petrel.ts'
import { until } from '../../runtime/host/support/hosted.ts'
import { isAlive, processesIn, running, setUpFolder } from './support/running.ts'

const up = (folder: string, ...more: readonly string[]): ReturnType<typeof running> =>
  running(['up', 'raft-kv', '--directory', folder, ...more])

describe('petrel up', () => {
  test('reports servers and the leader, restarts a killed server and stops all on shutdown', async () => {
    const folder = await setUpFolder()
    const cluster = up(folder)
    const [, leader] = await cluster.says(/^(n\d) +leads in term \d+$/m)
    await until(
      () => processesIn(cluster.text()).size === 3,
      () => cluster.text(),
    )
    const killed = processesIn(cluster.text()).get(leader!)!
    process.kill(killed, 'SIGKILL')
    await cluster.says(new RegExp(`^${leader} +was killed \\(SIGKILL\\); starts again$`, 'm'))
    await cluster.says(/leads in[^]*leads in/)
    await until(
      () => processesIn(cluster.text()).get(leader!) !== killed,
      () => cluster.text(),
    )
    const second = petrel(dirname(folder), ['up', 'raft-kv', '--directory', folder])
    expect(second).toMatchObject({
      status: 64,
      stderr: expect.stringContaining('is already in use by another petrel up'),
    })
    cluster.signal('SIGINT')
    expect(await cluster.closed).toBe(0)
    expect(cluster.text()).toContain('All servers have ended.')
    expect([...processesIn(cluster.text()).values()].filter(isAlive)).toEqual([])
    expect(['n1', 'n2', 'n3'].filter((id) => existsSync(join(folder, 'data', id, 'lock')))).toEqual([])
  })

  test('leaves a killed server down with --no-restart, and leaves no servers behind when killed', async () => {
    const folder = await setUpFolder()
    const cluster = up(folder, '--no-restart')
    await until(
      () => processesIn(cluster.text()).size === 3,
      () => cluster.text(),
    )
    const pids = processesIn(cluster.text())
    process.kill(pids.get('n1')!, 'SIGKILL')
    await cluster.says(/^n1 +was killed \(SIGKILL\); stays down$/m)
    cluster.signal('SIGKILL')
    await until(() => ![...pids.values()].some(isAlive))
    expect(pids.size).toBe(3)
  })

  test('explains why a server cannot run and continues without it', async () => {
    const folder = await setUpFolder()
    writeFileSync(join(folder, 'data/n2/disk/raft/journal'), 'nothing of a journal at all')
    const cluster = up(folder)
    await cluster.says(/^n2 +cannot run: .*\.$/m)
    await cluster.says(/^n2 +ended \(exit code 69\); stays down$/m)
    await cluster.says(/^n[13] +leads in term \d+$/m)
    expect(cluster.text()).not.toMatch(/^n2 +is up[^]*^n2 +is up/m)
  })

  test('rejects a server count that differs from the setup', async () => {
    const folder = await setUpFolder()
    const more = petrel(folder, ['up', 'raft-kv', '--directory', folder, '--nodes', '5'])
    expect(more).toMatchObject({ status: 64, stderr: expect.stringContaining('is set up with 3 servers, not 5') })
    const moved = petrel(folder, ['up', 'raft-kv', '--directory', folder, '--base-port', '1'])
    expect(moved).toMatchObject({
      status: 64,
      stderr: expect.stringMatching(/\d, not 1\. .* with petrel setup raft-kv/),
    })
    const client = petrel(folder, ['node', 'raft-kv', 'c1', '--directory', folder])
    expect(client).toMatchObject({ status: 64, stderr: expect.stringMatching(/^petrel: c1 is not a server: /) })
  })

  test('reports a file system error with exit code 69', async () => {
    const folder = await setUpFolder(1)
    const file = join(folder, 'configuration', 'params.json')
    const { status, stderr } = petrel(folder, ['up', 'raft-kv', '--directory', file])
    expect(stderr).toMatch(/^petrel: A system call failed: E\w+: .*\.\n$/)
    expect(status).toBe(69)
  })
})

describe('petrel node', () => {
  test('runs one server with a locked directory and JSON logs, and exits gracefully on SIGTERM', async () => {
    const folder = await setUpFolder(1)
    const node = running(['node', 'raft-kv', 'n1', '--directory', folder])
    await node.says(/"note":"became leader"/)
    const second = petrel(folder, ['node', 'raft-kv', 'n1', '--directory', folder])
    expect(second).toMatchObject({ status: 69, stderr: expect.stringContaining(`in use by process ${node.pid}`) })
    node.signal('SIGTERM')
    expect(await node.closed).toBe(0)
    for (const line of node.text().trim().split('\n')) expect(JSON.parse(line)).toHaveProperty('time')
  })

  test('reports an address in use', async () => {
    const folder = await setUpFolder(1)
    const node = running(['node', 'raft-kv', 'n1', '--directory', folder, '--metrics', '0'])
    await node.says(/"serving":"127\.0\.0\.1:\d+"/)
    const [, port] = /"serving":"127\.0\.0\.1:(\d+)"/.exec(node.text())!
    expect(await (await fetch(`http://127.0.0.1:${port}/healthz`)).json()).toMatchObject({ node: 'n1', status: 'ok' })
    const other = await setUpFolder(1)
    const taken = petrel(other, ['node', 'raft-kv', 'n1', '--directory', other, '--metrics', port!])
    expect(taken.status).toBe(69)
    expect(taken.stderr).toContain(`n1 can't serve metrics at 127.0.0.1:${port}: the address is in use`)
  })
})
