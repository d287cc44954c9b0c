import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { endLeftServers } from '../../../runner/chaos/servers/left-servers.ts'
import { lockFileOf } from '../../../runtime/host/data/data-lock.ts'
import { makeFolder } from '../../../runtime/disk/make-folder.ts'
import { temporaryFolder } from '../../../runtime/host/data/temporary-folder.ts'
import { temporaryFolder as testFolder } from '../../support/temp-folder.ts'
import { until } from './support/hosted.ts'
import { spawn, spawnSync } from '../../support/child-process.ts'

/** Points TMPDIR at a new directory for the duration of the test. */
function stubTmpdir(): string {
  const folder = testFolder()
  vi.stubEnv('TMPDIR', folder)
  onTestFinished(() => void vi.unstubAllEnvs())
  return folder
}

describe('a temporary folder', () => {
  test('exists until it is removed, independently of other folders in use', async () => {
    stubTmpdir()
    const one = await temporaryFolder('kind')
    const other = await temporaryFolder('kind')
    expect([one, other].map(({ path }) => existsSync(path))).toEqual([true, true])
    one.remove()
    expect([one, other].map(({ path }) => existsSync(path))).toEqual([false, true])
    other.remove()
    expect(existsSync(other.path)).toBe(false)
  })

  test('is cleaned up after a killed process when another of its kind is created, unless it was kept deliberately', async () => {
    const folder = stubTmpdir()
    const { pid } = spawnSync(process.execPath, ['--eval', ''])
    const left = (name: string): string => {
      const path = join(folder, name)
      mkdirSync(path)
      writeFileSync(lockFileOf(path), JSON.stringify({ pid, started: '1', token: '' }))
      return path
    }
    const dead = left('petrel-kind-abc123')
    const ofOthers = [left('petrel-other-abc123'), left('petrel-kind-kept-abc123'), left('petrel-kind')]
    const unlocked = mkdtempSync(join(folder, 'petrel-kind-'))
    const heard: string[] = []
    const { remove } = await temporaryFolder('kind', (path) => heard.push(path))
    remove()
    expect(heard).toEqual([dead])
    expect(existsSync(dead)).toBe(false)
    expect([...ofOthers, unlocked].map((path) => existsSync(path))).toEqual([true, true, true, true])
  })

  test('from another container or host is removed in the background only after a day without changes', async () => {
    const folder = stubTmpdir()
    const leftElsewhere = (name: string, hours: number): string => {
      const path = join(folder, name)
      mkdirSync(path)
      writeFileSync(lockFileOf(path), JSON.stringify({ pid: 1, started: '1', place: 'elsewhere', token: name }))
      const atS = Date.now() / 1_000 - hours * 3_600
      utimesSync(lockFileOf(path), atS, atS)
      return path
    }
    const young = leftElsewhere('petrel-kind-abc123', 23)
    const old = leftElsewhere('petrel-kind-def456', 25)
    const { remove } = await temporaryFolder('kind')
    expect([young, old].map((path) => existsSync(path))).toEqual([true, true])
    await until(() => !existsSync(old))
    remove()
    expect(readdirSync(folder)).toEqual(['petrel-kind-abc123'])
  })
})

test.skipIf(process.platform !== 'linux')('kills a suspended server left behind by a killed chaos run', async () => {
  const folder = testFolder()
  const child = spawn(process.execPath, ['--eval', 'setInterval(() => undefined, 1000)'])
  onTestFinished(() => void child.kill('SIGKILL'))
  const ended = new Promise<NodeJS.Signals | null>((resolve) => child.once('exit', (_code, signal) => resolve(signal)))
  child.kill('SIGSTOP')
  const started = readFileSync(`/proc/${child.pid}/stat`, 'utf8').split(') ')[1]!.split(' ')[19]!
  const lockOf = (node: string, words: object): void => {
    mkdirSync(join(folder, 'seed-0x1', node), { recursive: true })
    writeFileSync(lockFileOf(join(folder, 'seed-0x1', node)), JSON.stringify({ token: '', ...words }))
  }
  // A different start time means that the pid was reused, so the process must not be killed.
  lockOf('n1', { pid: child.pid, started: `${Number(started) + 1}` })
  endLeftServers(folder)
  expect(child.signalCode).toBe(null)
  process.kill(child.pid!, 0)
  lockOf('n2', { pid: child.pid, started })
  endLeftServers(folder)
  expect(await ended).toBe('SIGKILL')
})

test('makeFolder creates parent directories, and throws immediately if it cannot', () => {
  const folder = testFolder({ file: '' })
  makeFolder(join(folder, 'a', 'b', 'c'))
  expect(existsSync(join(folder, 'a', 'b', 'c'))).toBe(true)
  makeFolder(join(folder, 'a'))
  expect(() => makeFolder(join(folder, 'file'))).toThrow(/EEXIST/)
  expect(() => makeFolder(join(folder, 'file', 'x'))).toThrow(/EEXIST|ENOTDIR/)
  if (process.platform === 'linux') expect(() => makeFolder('/proc/petrel/x')).toThrow(/ENOENT/)
})
