import { readFileSync, utimesSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { searchAccess } from '../../../systems/distrisearch/access/operator.ts'
import { reservePorts } from '../../support/ports.ts'
import { petrelInProcess } from '../../cli/support/in-process.ts'
import { petrel } from '../../cli/support/petrel.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { isAlive, processesIn, running } from '../cluster/support/running.ts'

test(
  'petrel client finds the files of a watched folder, even after a node is killed',
  { timeout: 120_000 },
  async () => {
    const folder = temporaryFolder({ 'files/birds/gull.txt': 'a gull', 'files/tern.md': '# A tern' })
    // Backdate the files, because the watcher delays recently modified ones.
    for (const path of ['files/birds/gull.txt', 'files/tern.md'])
      utimesSync(join(folder, path), 1_700_000_000, 1_700_000_000)
    const [base] = await reservePorts(1)
    const words = ['--directory', 'ring', '--base-port', String(base), '--no-restart']
    const up = running(['up', 'distrisearch', '--nodes', '3', '--folder', 'files', ...words], folder)
    await up.says(/^n1 +has stored the 2 files of its folder/m)
    const client = async (...asked: readonly string[]) => {
      const { status, stdout, stderr } = await petrelInProcess(folder, [
        'client',
        'distrisearch',
        ...asked,
        '--directory',
        'ring',
      ])
      return [status, stdout + stderr] as const
    }
    await expect.poll(async () => (await client('search', 'gull'))[0], { timeout: 20_000 }).toBe(0)
    await expect.poll(async () => (await client('nodes'))[1], { timeout: 20_000 }).toContain('COORDINATOR')
    const [place] = /^\S+\/birds\/gull\.txt/.exec((await client('search', 'gull'))[1])!
    expect(await client('get', place, 'copy.txt')).toEqual([0, 'copy.txt\n'])
    expect(readFileSync(join(folder, 'copy.txt'), 'utf8')).toBe('a gull')
    expect(await client('get', place, 'copy.txt')).toEqual([64, expect.stringContaining('copy.txt already exists')])

    // The steps above can finish while the ring has only two members, and such a ring needs both for a quorum.
    const asOperator = searchAccess.fetch(join(folder, 'ring/configuration/access.key'))
    for (const port of [base!, base! + 1, base! + 2]) {
      const readiness = async () => (await asOperator(`https://127.0.0.1:${port}/health/ready`)).status
      await expect.poll(readiness).toBe(200)
    }
    await expect.poll(() => processesIn(up.text()).size, { timeout: 20_000 }).toBe(3)
    const processes = processesIn(up.text())
    process.kill(processes.get('n3')!, 'SIGKILL')
    await up.says(/^n3 +was killed/m)
    expect(await client('put', 'copy.txt', 'more/gull 2.txt')).toEqual([0, 'uploads/more/gull 2.txt\n'])
    await expect
      .poll(async () => (await client('search', 'gull'))[1], { timeout: 20_000 })
      .toContain('uploads/more/gull 2.txt')
    expect((await client('delete', 'uploads/more/gull 2.txt'))[0]).toBe(0)
    expect(await client('get', 'uploads/more/gull 2.txt', '-')).toEqual([1, 'there is no such file\n'])
    expect(await client('search', 'albatross')).toEqual([1, 'nothing was found\n'])
    expect((await client('nodes'))[1].match(/^\S+ +https:\S+/gm)).toHaveLength(3)
    up.signal('SIGINT')
    expect(await up.closed).toBe(0)
    expect([...processes.values()].filter(isAlive)).toEqual([])
  },
)

test('--folder rejects a missing folder and systems that store no files', () => {
  const folder = temporaryFolder()
  const refusal = (...words: readonly string[]) => {
    const { status, stderr } = petrel(folder, words)
    return [status, stderr]
  }
  expect(refusal('up', 'distrisearch', '--folder', 'nowhere')).toEqual([
    64,
    'petrel: --folder nowhere: there is no such folder.\n',
  ])
  expect(refusal('node', 'dht-kv', '--folder', '.')).toEqual([
    64,
    'petrel: --folder does not apply to a standalone node of dht-kv. Remove it.\n',
  ])
})
