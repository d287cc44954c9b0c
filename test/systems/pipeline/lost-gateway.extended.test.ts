import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { dataDirectoryOf, layoutOf } from '../../../systems/cluster/layout.ts'
import { reservePorts } from '../../support/ports.ts'
import { petrelInProcess } from '../../cli/support/in-process.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { processesIn, type Running, running } from '../cluster/support/running.ts'
import { until } from '../../runtime/host/support/hosted.ts'

test('a client starts over and gets correct results when its gateway loses its disk', async () => {
  const folder = temporaryFolder()
  await petrelInProcess(folder, ['data', 'bike-rides', '--trips', '20000', '--out', 'rides'])
  const [port] = await reservePorts(1)
  const up = async (): Promise<Running> => {
    const rides = running(
      ['up', 'bike-rides', '--base-port', String(port), '--workers', '1', '--monitors', '0'],
      folder,
    )
    await until(
      () => processesIn(rides.text()).size === 3,
      () => rides.text(),
    )
    return rides
  }
  const before = await up()
  const ask = ['client', 'bike-rides', '--data', 'rides', '--results', 'answers']
  const killed = running(ask, folder)
  const sessions = (): readonly string[] => {
    const answers = join(folder, 'answers')
    return existsSync(answers) ? readdirSync(answers).filter((name) => name.startsWith('session_')) : []
  }
  const journal = (): string => join(folder, 'answers', sessions()[0] ?? '', 'client')
  await until(() => sessions().length === 1 && holdsWord(journal(), 'taken'))
  killed.signal('SIGKILL')
  await killed.closed
  before.signal('SIGINT')
  await before.closed
  rmSync(dataDirectoryOf(layoutOf(join(folder, 'petrel-data/bike-rides')), 'gateway'), { recursive: true })

  const after = await up()
  const client = running(ask, folder)
  expect([await client.closed, client.text()]).toEqual([
    0,
    expect.stringMatching(/a node lost its data.*Starting a new session/),
  ])
  await petrelInProcess(folder, ['compute', 'bike-rides', '--data', 'rides', '--results', 'plain'])
  const [answers] = sessions()
  for (const name of readdirSync(join(folder, 'plain')))
    expect(readFileSync(join(folder, 'answers', answers!, name), 'utf8')).toBe(
      readFileSync(join(folder, 'plain', name), 'utf8'),
    )
  after.signal('SIGINT')
  expect(await after.closed).toBe(0)
})

/** Whether any file in the folder contains the word. */
function holdsWord(folder: string, word: string): boolean {
  if (!existsSync(folder)) return false
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile())
  // Lock files may disappear before they are read.
  const lasting = files.filter(({ name }) => !name.startsWith('lock'))
  return lasting.some(({ parentPath, name }) => readFileSync(join(parentPath, name)).includes(word))
}
