import { existsSync, readdirSync, readFileSync, renameSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { DataDirectoryInUse, lockDataDirectory, lockFileOf } from '../../../runtime/host/data/data-lock.ts'
import { ROOT } from '../../support/compiler.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { hosted, until } from './support/hosted.ts'
import { spawn } from '../../support/child-process.ts'

interface Holder {
  readonly text: () => string
  readonly signal: (name: NodeJS.Signals) => void
  readonly kill: () => Promise<void>
}

/**
 * Starts a process that locks a directory and prints the outcome. On SIGUSR2 it checks that it still holds the lock.
 */
function holder(folder: string): Holder {
  const script = `
    import { lockDataDirectory } from ${JSON.stringify(join(ROOT, 'dist/runtime/host/data/data-lock.js'))}
    try {
      const { mustHold } = await lockDataDirectory(${JSON.stringify(folder)})
      process.on('SIGUSR2', () => { try { mustHold(); console.log('mine') } catch (error) { console.log(error.message) } })
      console.log('locked')
      setInterval(() => undefined, 1000)
    } catch (error) { console.log(error.message) }`
  const child = spawn(process.execPath, ['--input-type=module', '-e', script])
  let output = ''
  child.stdout.on('data', (chunk: Buffer) => (output += chunk.toString()))
  const ended = new Promise<void>((resolve) => child.once('exit', () => resolve()))
  onTestFinished(() => void child.kill('SIGKILL'))
  return {
    text: () => output,
    signal: (name) => void child.kill(name),
    kill: () => {
      child.kill('SIGKILL')
      return ended
    },
  }
}

/** A lock created by a process in another container. */
const FOREIGN = JSON.stringify({ pid: 7, started: '1', place: 'elsewhere', token: 'foreign' })

/** Simulates another process taking over the directory. */
function replaceLock(folder: string): void {
  writeFileSync(join(folder, 'new'), FOREIGN)
  renameSync(join(folder, 'new'), lockFileOf(folder))
}

describe('a data directory', () => {
  test('has one lock holder at a time, until it is unlocked', async () => {
    const folder = join(temporaryFolder(), 'deep', 'data')
    const first = await lockDataDirectory(folder)
    await expect(lockDataDirectory(folder)).rejects.toThrow(DataDirectoryInUse)
    first.unlock()
    const second = await lockDataDirectory(folder)
    first.unlock()
    expect(first.mustHold).toThrow('another process has taken')
    second.mustHold()
    await expect(lockDataDirectory(folder)).rejects.toThrow('stop it first, or use another directory')
    second.unlock()
    expect(readdirSync(folder)).toEqual([])
  })

  test('can be taken over from a dead process but not from a suspended one', async () => {
    const folder = temporaryFolder()
    const first = holder(folder)
    await until(() => first.text() !== '', first.text)
    expect(first.text()).toBe('locked\n')
    first.signal('SIGSTOP')
    await expect(lockDataDirectory(folder)).rejects.toThrow(/is in use by process \d+: stop it first/)
    await first.kill()
    expect(existsSync(join(folder, 'lock'))).toBe(true)
    const { unlock } = await lockDataDirectory(folder)
    unlock()
    expect(readdirSync(folder)).toEqual([])
  })

  test('goes to exactly one of several processes that race for a stale lock', async () => {
    const folder = temporaryFolder()
    const dead = holder(folder)
    await until(() => dead.text() !== '')
    await dead.kill()
    const rivals = Array.from({ length: 4 }, () => holder(folder))
    await until(() => rivals.every(({ text }) => text() !== ''))
    const won = rivals.filter(({ text }) => text() === 'locked\n')
    expect(won).toHaveLength(1)
    for (const { text } of rivals) expect(text()).toMatch(/^locked|is in use by process \d+/)
    expect(readdirSync(folder)).toEqual(['lock'])
  })

  test('is taken over if a power loss has emptied its lock, but not while such a lock has a heartbeat', async () => {
    const [lost, held] = [temporaryFolder(), temporaryFolder()]
    for (const folder of [lost, held]) writeFileSync(lockFileOf(folder), '')
    const heartbeat = setInterval(() => utimesSync(lockFileOf(held), new Date(), new Date()), 200)
    onTestFinished(() => clearInterval(heartbeat))
    await expect(lockDataDirectory(held)).rejects.toThrow('in use by an unknown process')
    const lock = await lockDataDirectory(lost)
    expect(readFileSync(lockFileOf(lost), 'utf8')).toContain(`"pid":${process.pid}`)
    lock.unlock()
  })

  test.skipIf(process.platform !== 'linux')(
    'honours a lock in the format of the first release while its process is alive',
    async () => {
      const folder = temporaryFolder()
      const started = readFileSync('/proc/self/stat', 'utf8').split(') ')[1]!.split(' ')[19]
      writeFileSync(join(folder, 'lock'), JSON.stringify({ pid: process.pid, started, token: '0123456789abcdef' }))
      await expect(lockDataDirectory(folder)).rejects.toThrow(DataDirectoryInUse)
      // A different start time means that the pid was reused.
      writeFileSync(join(folder, 'lock'), JSON.stringify({ pid: process.pid, started: '1', token: '0123456789abcdef' }))
      const { unlock } = await lockDataDirectory(folder)
      unlock()
    },
  )
})

describe('a lock holder in another container or on another host', () => {
  test('keeps its data directory while it sends heartbeats, regardless of its clock', async () => {
    const folder = temporaryFolder()
    writeFileSync(lockFileOf(folder), FOREIGN)
    let atS = 2_000_000_000
    const signs = setInterval(() => utimesSync(lockFileOf(folder), atS, atS--), 200)
    onTestFinished(() => clearInterval(signs))
    const messages: string[] = []
    await expect(lockDataDirectory(folder, { onWait: (message) => messages.push(message) })).rejects.toThrow(
      /is in use by process 7 of another container or host/,
    )
    expect(messages).toEqual([expect.stringContaining('whether that process is alive')])
    expect(readFileSync(lockFileOf(folder), 'utf8')).toBe(FOREIGN)
  })

  test('loses the directory to one waiting process after its heartbeats stop', async () => {
    const folder = temporaryFolder()
    writeFileSync(lockFileOf(folder), FOREIGN)
    const rivals = await Promise.allSettled([lockDataDirectory(folder), lockDataDirectory(folder)])
    expect(rivals.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected'])
    for (const rival of rivals) if (rival.status === 'fulfilled') rival.value.unlock()
    expect(readdirSync(folder)).toEqual([])
  })

  test('detects a takeover as soon as it resumes from being suspended', async () => {
    const folder = temporaryFolder()
    const first = holder(folder)
    await until(() => first.text() === 'locked\n', first.text)
    first.signal('SIGSTOP')
    // Wait until the holder's last check of the lock has expired.
    await new Promise((resolve) => setTimeout(resolve, 1_100))
    replaceLock(folder)
    first.signal('SIGUSR2')
    first.signal('SIGCONT')
    await until(() => first.text() !== 'locked\n', first.text)
    expect(first.text()).toMatch(/^locked\nanother process has taken .* over while this one was paused\n$/)
    expect(readFileSync(lockFileOf(folder), 'utf8')).toBe(FOREIGN)
  })
})

test('a node whose data directory is taken over stops, writes nothing more and leaves the new lock intact', async () => {
  const folder = temporaryFolder()
  const disk = join(folder, 'disk', 'log')
  const node = await hosted(
    'a',
    {
      start: (ctx) => ctx.setTimer('write', 1),
      onTimer: (ctx) => {
        ctx.disk.append('log', new Uint8Array(1))
        ctx.setTimer('write', 1)
      },
    },
    { dataDirectory: folder },
  )
  await until(() => existsSync(disk) && readFileSync(disk).length > 3)
  replaceLock(folder)
  const { how, reason, error } = await node.ended
  expect({ how, reason }).toEqual({ how: 'failed', reason: expect.stringContaining('another process has taken') })
  expect(error).toBeInstanceOf(DataDirectoryInUse)
  const written = readFileSync(disk).length
  await new Promise((resolve) => setTimeout(resolve, 50))
  expect(readFileSync(disk).length).toBe(written)
  expect(readFileSync(lockFileOf(folder), 'utf8')).toBe(FOREIGN)
})
