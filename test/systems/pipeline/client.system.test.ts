import {
  cpSync,
  existsSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { beforeEach, expect, test } from 'vitest'
import { ANSWER_NAMES } from '../../../nodes/coffee-shop/answers.ts'
import { reservePorts } from '../../support/ports.ts'
import { petrelInProcess } from '../../cli/support/in-process.ts'
import { petrel } from '../../cli/support/petrel.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { processesIn, running, type Running } from '../cluster/support/running.ts'
import { until } from '../../runtime/host/support/hosted.ts'
import { EXTENDED } from '../../support/extended.ts'
import { failing } from '../cluster/support/failing.ts'

const CLIENT = ['client', 'coffee-shop', '--data', 'sales', '--results', 'answers', '--top', '2']

let folder: string
beforeEach(async () => {
  folder = temporaryFolder()
  await petrelInProcess(folder, ['data', 'coffee-shop', '--transactions', '4000', '--out', 'sales'])
  const [port] = await reservePorts(1)
  const shop = running(['up', 'coffee-shop', '--base-port', String(port), '--workers', '1', '--monitors', '0'], folder)
  await until(
    () => ['broker', 'gateway', 'worker-1'].every((node) => processesIn(shop.text()).has(node)),
    () => shop.text(),
  )
})

function foldersOfSessions(): readonly string[] {
  const answers = join(folder, 'answers')
  return existsSync(answers) ? readdirSync(answers) : []
}

/** Starts a client and sends it the signal after it has uploaded some batches. */
async function killedClient(signal: NodeJS.Signals): Promise<Running> {
  const client = running(CLIENT, folder)
  const journalOf = (name: string): string => join(folder, 'answers', name, 'client/disk/upload')
  await until(
    () => foldersOfSessions().some((name) => existsSync(journalOf(name)) && statSync(journalOf(name)).size > 700),
    () => client.text(),
  )
  client.signal(signal)
  await client.closed
  return client
}

/** Runs the client again and compares its results with `petrel compute` on the current files. */
async function rerunClient(): Promise<string> {
  const client = running(CLIENT, folder)
  expect([await client.closed, client.text()]).toEqual([0, expect.any(String)])
  await petrelInProcess(folder, ['compute', 'coffee-shop', '--data', 'sales', '--results', 'plain', '--top', '2'])
  const [session, ...others] = foldersOfSessions()
  expect(others).toEqual([])
  const answersIn = (place: string): readonly string[] =>
    ANSWER_NAMES.map((name) => readFileSync(join(folder, place, `${name}.csv`), 'utf8'))
  expect(answersIn(join('answers', session!))).toEqual(answersIn('plain'))
  return client.text()
}

test('a killed client resumes its session even if its files were replaced by copies', async () => {
  await killedClient('SIGKILL')
  expect(foldersOfSessions()).toEqual([expect.stringMatching(/^session_.*\.unfinished$/)])
  cpSync(join(folder, 'sales'), join(folder, 'copy'), { recursive: true })
  rmSync(join(folder, 'sales'), { recursive: true })
  renameSync(join(folder, 'copy'), join(folder, 'sales'))
  const text = await rerunClient()
  expect(text).toMatch(/^petrel: Resuming session \S+\.$/m)
  expect(text).not.toContain('Starting a new session')
})

test.runIf(EXTENDED)('a client starts a new session when a row changes but the file size and time do not', async () => {
  await killedClient('SIGKILL')
  const [file] = readdirSync(join(folder, 'sales/stores'))
  const path = join(folder, 'sales/stores', file!)
  const { atime, mtime, size } = statSync(path)
  const text = readFileSync(path, 'utf8')
  writeFileSync(path, text.replace(/(\n1,"?)\w/, '$1X'))
  utimesSync(path, atime, mtime)
  expect([statSync(path).size, readFileSync(path, 'utf8') === text]).toEqual([size, false])
  expect(await rerunClient()).toMatch(/\(batch 0 of stores has changed\)\. Starting a new session\.$/m)
})

test("an I/O error in the client's journal is no bug in Petrel", async () => {
  const errors = failing('client/disk/upload')
  errors.begin()
  const client = running(CLIENT, folder, errors.environment)
  expect(await client.closed).toBe(69)
  expect(client.text()).toContain('Check the disk.')
})

test('Ctrl-C ends the session and removes its output', async () => {
  const { text } = await killedClient('SIGINT')
  expect(text()).toContain('petrel: Interrupted. Partial output was removed.')
  expect(foldersOfSessions()).toEqual([])
})

test.runIf(EXTENDED)('an unreadable file ends the session and frees its slot immediately', async () => {
  const [file] = readdirSync(join(folder, 'sales/transaction_items')).slice(-1)
  const path = join(folder, 'sales/transaction_items', file!)
  const whole = readFileSync(path, 'utf8')
  writeFileSync(path, `${whole}1,"2\n`)
  for (let time = 0; time < 6; time++) {
    const { status, stderr } = petrel(folder, CLIENT)
    expect([status, stderr]).toEqual([
      64,
      expect.stringMatching(/line \d+: a quote opens in this row and is never closed/),
    ])
  }
  expect(foldersOfSessions()).toEqual([])
  writeFileSync(path, whole)
  await rerunClient()
})
